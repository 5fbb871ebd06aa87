/**
 * Summarizes repeated measurements and compares two systems. This file does no I/O.
 *
 * There is no mean or standard deviation: for three to ten runs they would suggest a precision that the results don't
 * have.
 */

export interface Summary {
  readonly count: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

/** Returns undefined if `values` is empty. */
export function summarize(values: readonly number[]): Summary | undefined {
  if (values.length === 0) return undefined;
  const sorted = values.toSorted((a, b) => a - b);
  return { count: sorted.length, min: sorted[0]!, median: medianOfSorted(sorted), max: sorted.at(-1)! };
}

function medianOfSorted(sorted: readonly number[]): number {
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/**
 * Divides Skarab's median by the other system's median. Returns undefined if either is missing, or if the other
 * system's is 0.
 */
export function ratioOf(ours: Summary | undefined, theirs: Summary | undefined): number | undefined {
  if (ours === undefined || theirs === undefined || theirs.median === 0) return undefined;
  return ours.median / theirs.median;
}
