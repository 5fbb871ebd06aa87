/**
 * Operations on lists of replica IDs.
 *
 * Source: org.apache.kafka.metadata.Replicas.
 */

const ascending = (a: number, b: number): number => a - b;

/** Whether both lists contain the same IDs in the same order. */
export function sameReplicas(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index]);
}

/** Whether `isr` contains no negative or duplicate ID and is a subset of `replicas`. */
export function isValidIsr(replicas: readonly number[], isr: readonly number[]): boolean {
  return new Set(isr).size === isr.length && isr.every((id) => id >= 0 && replicas.includes(id));
}

export function containsAll(list: readonly number[], wanted: readonly number[]): boolean {
  return wanted.every((id) => list.includes(id));
}

/** Returns the IDs of `list` that are not in `excluded`, in ascending order. */
export function sortedDifference(list: readonly number[], excluded: readonly number[]): number[] {
  return list.filter((id) => !excluded.includes(id)).sort(ascending);
}

/** Returns `list` without the IDs in `excluded`, in the same order. */
export function without(list: readonly number[], excluded: readonly number[]): number[] {
  return list.filter((id) => !excluded.includes(id));
}
