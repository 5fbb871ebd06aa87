/**
 * What the console remembers about one group in one partition. A few numbers are enough to tell how long the group has
 * been stuck, and to bound the age of its lag without reading a record.
 *
 * For example, the end offset is 500 at 10:00:00, and the console sets a mark there. While the group is below 500, its
 * next record has waited at least since 10:00:00. Once it has passed 500, its next record has arrived after 10:00:00,
 * and the console sets a new mark.
 */

/** One measurement of a group's position. `endOffset` must have been read after `committed`. */
export interface Position {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  /** Undefined if the partition is assigned to the group, but has no commit yet. */
  readonly committed: number | undefined;
  /** Where the group goes on: at the committed offset, but not before the start of the log. */
  readonly offset: number;
  readonly endOffset: number;
  /** The lag that Kafka reports for a share group. */
  readonly reportedLag?: number | undefined;
  /** The member to which the partition is assigned. */
  readonly owner?: string | undefined;
  /** Whether the group has no members. */
  readonly isEmpty?: boolean | undefined;
  readonly timeMs: number;
}

/** What is known about the first unread record. It stays true until the group moves. */
export interface Head {
  /** The offsets from the group's offset up to this one have no record, but only markers, aborted records or gaps. */
  readonly emptyUntil: number;
  /** Whether a fetch has returned the record. */
  readonly isFetched: boolean;
  /** The bounds of the record's timestamp. */
  readonly minTimestamp: number;
  readonly maxTimestamp: number;
  /** When the console last tried to fetch the record, or 0. */
  readonly triedMs: number;
}

export interface PositionTrack extends Position {
  readonly lag: number;
  readonly head: Head;
  /** Since when records have been waiting without a new commit. */
  readonly stalledSinceMs: number | undefined;
  /** For how much of that time the group may have had no members. */
  readonly emptyMs: number;
  /** The group has read all records that had arrived by this time. */
  readonly reachedMs: number;
  readonly markOffset: number;
  readonly markMs: number;
}

/** The bounds of the age of the first unread record. */
export interface Age {
  readonly minMs: number;
  readonly maxMs: number;
}

const NOTHING_KNOWN: Head = {
  emptyUntil: 0,
  isFetched: false,
  minTimestamp: Number.NEGATIVE_INFINITY,
  maxTimestamp: Number.POSITIVE_INFINITY,
  triedMs: 0,
};

/** Whether the group has gone on in the same log. After a reset or a truncation, the past says nothing. */
export const continues = (before: Position | undefined, now: Position): boolean =>
  before?.topicId === now.topicId &&
  now.offset >= before.offset &&
  now.endOffset >= before.endOffset &&
  now.timeMs >= before.timeMs;

/** The number of offsets that were deleted before the group had committed past them. */
export const lostIn = ({ offset, committed = offset }: Position): number => offset - committed;

export const nextOffset = ({ offset, head }: Pick<PositionTrack, 'offset' | 'head'>): number =>
  Math.max(offset, head.emptyUntil);

/**
 * A single unread offset may be a transaction marker, which many consumers never commit past. Only a fetch can tell.
 */
export const mayBeMarker = ({ lag, head }: Pick<PositionTrack, 'lag' | 'head'>): boolean =>
  lag === 1 && !head.isFetched;

/** Adds a measurement to a track. `learned` is the head after a lookup of the first unread record. */
export function advance(before: PositionTrack | undefined, now: Position, learned?: Head): PositionTrack {
  const { topic, partition, topicId, committed, offset, endOffset, reportedLag, owner, isEmpty, timeMs } = now;
  const last = continues(before, now) ? before : undefined;
  const head = learned ?? (last?.offset === offset ? last.head : NOTHING_KNOWN);
  const next = nextOffset({ offset, head });
  const lag = next >= endOffset ? 0 : (reportedLag ?? endOffset - offset);

  // A group without a commit may have started at the end. Only records that arrive later are certain to be for it.
  const isWaiting = committed !== undefined || (last !== undefined && endOffset > last.endOffset);
  const earlierStallMs = last?.committed === committed ? last?.stalledSinceMs : undefined;
  const stalledSinceMs =
    lag === 0 || mayBeMarker({ lag, head }) ? undefined : (earlierStallMs ?? (isWaiting ? timeMs : undefined));
  const isStillStalled = last !== undefined && earlierStallMs !== undefined;
  const emptyMs = isStillStalled ? last.emptyMs + (last.isEmpty || isEmpty ? timeMs - last.timeMs : 0) : 0;

  const keepsMark = lag > 0 && last !== undefined && next < last.markOffset;
  const reachedMs = lag === 0 ? timeMs : keepsMark ? last.reachedMs : (last?.markMs ?? Number.NEGATIVE_INFINITY);
  const [markOffset, markMs] = keepsMark ? [last.markOffset, last.markMs] : [endOffset, timeMs];
  return {
    topic,
    partition,
    topicId,
    committed,
    offset,
    endOffset,
    reportedLag,
    owner,
    isEmpty,
    timeMs,
    lag,
    head,
    stalledSinceMs,
    emptyMs,
    reachedMs,
    markOffset,
    markMs,
  };
}

/**
 * What the console has seen outweighs the record's timestamp, which a producer may have set to any time, as when it
 * replays old events.
 */
export function ageOf(track: PositionTrack): Age {
  const { lag, head, timeMs, stalledSinceMs = timeMs, reachedMs, markOffset, markMs } = track;
  if (lag === 0) return { minMs: 0, maxMs: 0 };
  const isBelowMark = markOffset - nextOffset(track) > (head.isFetched ? 0 : 1);
  const waitedMs = timeMs - Math.min(stalledSinceMs, isBelowMark ? markMs : timeMs);
  const clamp = (ms: number): number => Math.max(waitedMs, Math.min(timeMs - reachedMs, ms));
  return {
    minMs: mayBeMarker(track) ? 0 : clamp(timeMs - head.maxTimestamp),
    maxMs: clamp(timeMs - head.minTimestamp),
  };
}

/** Whether the bounds are close enough to show as one number. */
export const isPrecise = ({ minMs, maxMs }: Age): boolean => maxMs - minMs <= Math.max(1000, minMs / 10);
