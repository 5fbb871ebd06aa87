/**
 * The rules for sharing throttles with other people. An execution records which values are its own, and takes back
 * only those. It looks at the current value every time, because others may have changed it.
 *
 * For example, a broker has a rate of 80 MB/s, and the execution's throttle is 10 MB/s:
 *
 * - The execution lowers the rate to 10 MB/s, and sets 80 MB/s again at its end, or as soon as another reassignment
 *   runs.
 * - If somebody sets or removes the rate meanwhile, that change stays.
 * - A rate of 5 MB/s would not be raised. The moves would be slower instead.
 */

/** What an execution knows about one rate of one broker, or of the brokers' defaults. */
export interface RateClaim {
  /** The value that others want, or null if they want none. */
  readonly foreign: string | null;
  /** The latest values that the execution may have written. A broker that lags can still report an older one. */
  readonly written: readonly string[];
  /** Whether `foreign` was set during the execution. It is then left alone even if it is high. */
  readonly isOverruled: boolean;
}

const MAX_WRITTEN = 8;

/** Updates a claim with the rate's current value, which is null if it is not set. */
export function observeRate(claim: RateClaim | undefined, current: string | null): RateClaim {
  if (claim === undefined) return { foreign: current, written: [], isOverruled: false };
  if (current === claim.foreign || (current !== null && claim.written.includes(current))) return claim;
  return { foreign: current, written: claim.written, isOverruled: current !== null };
}

/**
 * Returns the value that a rate should have while the execution's throttle is `rate`. A broker without a rate of its
 * own needs none, because the default applies to it.
 */
export function wantedRate(
  claim: RateClaim,
  rate: number,
  isDefault: boolean,
  hasForeignMoves: boolean,
): string | null {
  const { foreign, isOverruled } = claim;
  if (foreign === null) return isDefault ? String(rate) : null;
  return isOverruled || hasForeignMoves || Number(foreign) <= rate ? foreign : String(rate);
}

/** Records that the execution is about to write a value. */
export function withWritten(claim: RateClaim, value: string | null): RateClaim {
  if (value === null || value === claim.foreign) return claim;
  return { ...claim, written: [...claim.written.filter((other) => other !== value), value].slice(-MAX_WRITTEN) };
}

/** The change to one list of throttled replicas. Entries have the form `PARTITION:BROKER`. */
export interface ListChange {
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /** Whether nothing is left afterwards, so that the configuration can be deleted. */
  readonly isEmptied: boolean;
}

/** Adds the `wanted` entries that the list lacks, and removes the `own` entries that are no longer wanted. */
export function reviseList(current: string | null, own: readonly string[], wanted: readonly string[]): ListChange {
  const present = new Set((current ?? '').split(',').flatMap((entry) => entry.trim() || []));
  const added = present.has('*') ? [] : wanted.filter((entry) => !present.has(entry));
  const removed = new Set(own).difference(new Set(wanted));
  return { added, removed: [...removed], isEmptied: wanted.length === 0 && present.isSubsetOf(removed) };
}
