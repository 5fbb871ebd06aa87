/**
 * Keeps one caller from taking all places of a limited kind, such as open queues. The last tenth of them is reserved for callers that have few.
 */

const RESERVED_SHARE = 0.1;
/** A caller has few places if it has less than this share of all. */
const SMALL_SHARE = 0.01;

/** Whether a caller may take another place. `countOwn` counts its places, and is called only if few are left. */
export function hasPlace(max: number, taken: number, countOwn: () => number): boolean {
  if (taken >= max) return false;
  return taken < max - Math.floor(max * RESERVED_SHARE) || countOwn() < max * SMALL_SHARE;
}
