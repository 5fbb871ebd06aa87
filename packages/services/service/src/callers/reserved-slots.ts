/**
 * Keeps one caller from exhausting a limited resource, such as open queues. The last tenth of the slots is reserved for
 * callers that hold only a few slots.
 */

const RESERVED_SHARE = 0.1;
/** A caller may take a reserved slot only while it holds less than this fraction of all slots. */
const SMALL_SHARE = 0.01;

/**
 * Returns whether a caller may take another slot. `countOwn` counts the caller's slots. It is called only when few
 * slots are free.
 */
export function hasFreeSlot(max: number, taken: number, countOwn: () => number): boolean {
  if (taken >= max) return false;
  return taken < max - Math.floor(max * RESERVED_SHARE) || countOwn() < max * SMALL_SHARE;
}
