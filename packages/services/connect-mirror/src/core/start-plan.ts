/**
 * Decides where a task starts to replicate a partition.
 *
 * A stored position is valid only for the remote topic that it was written for. And if topics keep their names, the
 * source partition may end with records that the opposite flow has brought from the target. For example:
 *
 * ```text
 * A   0 … 99   written in A           100 … 149   replicated from B during a failover
 * B   0 … 99   replicated from A      100 … 149   written in B
 * ```
 *
 * The position of the flow from A to B is still 100, and B must not get its own records again. The opposite flow's
 * offset map shows that it has written up to 150, so the task continues there. It does so only once that flow has been
 * stopped by a failover, because otherwise more such records could follow.
 */
import { checkVersion, isUuid, type Uuid } from '@skarab/base';
import type { LastRecord } from '@skarab/client/batches';
import type { SourceKey } from '@skarab/connector';

/** A stored source offset. The JVM stores only `offset`. */
export interface StoredPosition {
  /** The next offset to replicate. */
  readonly offset: number;
  readonly topicId: Uuid | undefined;
  /** The leader epoch of the record before `offset`. */
  readonly leaderEpoch: number | undefined;
  readonly lastRecord?: LastRecord | undefined;
  readonly targetTopicId: Uuid | undefined;
  /** See `WithheldRuns.baseOffset`. It is also a lower bound on the end of the remote partition. */
  readonly copyOffset: number | undefined;
  /** If the source has just lost the offsets from this position on: the offset after them. */
  readonly truncatedEnd: number | undefined;
  /** Whether the remote partition has no committed record beyond this position, as is the case with exactly-once. */
  readonly isExact: boolean;
}

const idOf = (value: unknown): Uuid | undefined => (typeof value === 'string' && isUuid(value) ? value : undefined);
const numberOf = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);

/** @throws NewerFormatError */
export function parsePosition(stored: SourceKey | undefined): StoredPosition | undefined {
  checkVersion('mirror-offset', stored?.['version'], 'the source offset of a partition');
  if (typeof stored?.['offset'] !== 'number') return undefined;
  const offset = numberOf(stored['lastOffset']);
  const timestamp = numberOf(stored['lastTimestamp']);
  return {
    ...(offset !== undefined && timestamp !== undefined && { lastRecord: { offset, timestamp } }),
    offset: Math.max(0, stored['offset'] + 1),
    topicId: idOf(stored['topicId']),
    leaderEpoch: numberOf(stored['leaderEpoch']),
    targetTopicId: idOf(stored['targetTopicId']),
    copyOffset: numberOf(stored['copyOffset']),
    truncatedEnd: numberOf(stored['truncatedEnd']),
    isExact: stored['exact'] === true,
  };
}

export interface StartFacts {
  readonly stored: StoredPosition | undefined;
  readonly sourceId: Uuid;
  /** Undefined if there is no remote partition, because a transform routes the records elsewhere. */
  readonly target: { readonly topicId: Uuid; readonly endOffset: number } | undefined;
  /** The source's start offset, and where a partition without a position begins. Undefined if they are not known. */
  readonly offsets: { readonly earliest: number; readonly initial: number } | undefined;
  readonly startsAtLatest: boolean;
  /** The source offset after the last record that the opposite flow has written, or 0. */
  readonly returnedOffset: number;
  readonly isOppositeStopped: boolean;
}

export type StartPlan =
  | { readonly kind: 'resume'; readonly position: StoredPosition }
  /** `isAtStart` means that the whole partition is replicated, so that earlier runs are superseded. */
  | { readonly kind: 'begin'; readonly offset: number; readonly isAtStart: boolean; readonly isRecopy: boolean }
  | { readonly kind: 'needsOffsets' | 'cycle' };

export function planStart(facts: StartFacts): StartPlan {
  const { stored, target, offsets, returnedOffset } = facts;
  // The JVM stores no ID, so an empty remote partition is the only sign that it was recreated.
  const isRecopy =
    stored !== undefined &&
    target !== undefined &&
    (stored.targetTopicId === undefined
      ? target.endOffset === 0 && stored.offset > 0 && stored.topicId === undefined && !facts.startsAtLatest
      : stored.targetTopicId !== target.topicId);
  const position = isRecopy ? undefined : stored;

  // A position in a deleted source topic is resumed too, so that the fetch reports the gap.
  const isSameSource = (position?.topicId ?? facts.sourceId) === facts.sourceId;
  if (position !== undefined && (isSameSource ? position.offset : 0) >= returnedOffset)
    return { kind: 'resume', position };
  if (offsets === undefined) return { kind: 'needsOffsets' };

  const wanted = position !== undefined ? 0 : isRecopy ? offsets.earliest : offsets.initial;
  if (wanted < returnedOffset && !facts.isOppositeStopped) return { kind: 'cycle' };
  const offset = Math.max(wanted, returnedOffset);
  const isAtStart = offset === offsets.earliest && returnedOffset === 0 && (isRecopy || !facts.startsAtLatest);
  return { kind: 'begin', offset, isAtStart, isRecopy };
}
