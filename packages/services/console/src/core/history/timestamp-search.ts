/**
 * Finds the timestamp of a group's first unread record by bisection with ListOffsets, which needs only the DESCRIBE
 * permission. A lookup returns the first record whose timestamp is at or after a time. If that record comes after the
 * group's offset, the first unread record is older than that time.
 */
import { type Head, isPrecise, nextOffset, type PositionTrack } from './position-track.ts';

type Target = Pick<PositionTrack, 'offset' | 'endOffset' | 'head' | 'timeMs'>;

/** Returns the time to look up next, or undefined if the timestamp is known well enough. */
export function nextLookup(target: Target, warningMs: number): number | undefined {
  const { head, timeMs, endOffset } = target;
  if (head.isFetched || nextOffset(target) >= endOffset) return undefined;

  // The first lookup decides whether the group is late. The second bounds the search by the oldest record.
  const limit = Math.max(1, timeMs - warningMs - 1);
  if (head.minTimestamp < limit && limit < head.maxTimestamp) return limit;
  if (head.minTimestamp < 0) return head.maxTimestamp > 0 ? 0 : undefined;

  const age = { minMs: Math.max(0, timeMs - head.maxTimestamp), maxMs: timeMs - head.minTimestamp };
  // The geometric mean, because an age may be seconds or months, and only its first digits matter.
  return isPrecise(age) ? undefined : Math.round(timeMs - Math.sqrt(Math.max(500, age.minMs) * age.maxMs));
}

/** Adds the result of a lookup in the target's partition. The offset -1 means that no record is that new. */
export function narrow(target: Target, time: number, found: { offset: number; timestamp: number }): Head {
  const { head, endOffset } = target;
  const next = nextOffset(target);
  const { offset, timestamp } = found;
  if (offset === -1 && time === 0) return { ...head, emptyUntil: endOffset, maxTimestamp: Number.POSITIVE_INFINITY };
  // If even the oldest record comes later, the records at the group's offset have been deleted.
  if (offset === next || (offset > next && time === 0))
    return { ...head, minTimestamp: timestamp, maxTimestamp: timestamp };
  if (offset === -1 || offset > next) return { ...head, maxTimestamp: Math.min(head.maxTimestamp, time) };
  return { ...head, minTimestamp: Math.max(head.minTimestamp, timestamp) };
}
