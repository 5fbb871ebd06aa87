/**
 * Deletes old segments. A segment is deleted if it lies before the log start offset, if the log exceeds
 * `retention.bytes`, or if the segment is older than `retention.ms`.
 *
 * Retention can only delete whole segments, and must never leave a gap. So it goes through them from the oldest, and
 * stops at the first that must stay. Suppose that `retention.bytes` is 250 MB, and the log has 340 MB:
 *
 * ```
 *  0.log (100 MB)    100.log (100 MB)    200.log (100 MB)    300.log (40 MB)
 * ```
 * The excess is 90 MB, which is less than the first segment, so nothing is deleted. At 350 MB, `0.log` is deleted and
 * the log start offset becomes 100, provided that the high watermark has reached 100.
 *
 * Records above the high watermark are never deleted, and neither is an empty last segment. A log that copies to remote
 * storage applies `local.retention.*` instead. It deletes only segments whose copies the store has just confirmed, and
 * keeps its log start offset.
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog (deleteOldSegments).
 */
import { ErrorCode } from '@skarab/protocol';
import { deferring } from '@skarab/storage';
import type { LogSegment } from './log-segment.ts';
import type { LogState } from './log-state.ts';
import { snapshotAt } from './producer-rebuild.ts';
import { deleteSnapshotsLater, removeSegments, roll } from './rolling.ts';
import { hasVerifiedTimestamps } from './verified-timestamps.ts';

/** The reason for a deletion, as logged. */
type Reason = 'log start offset' | 'retention size' | 'retention time';

/**
 * Limits how many segments are confirmed with the object store at a time. With a longer list, a confirmation could be
 * out of date by the time that its local segment is deleted.
 */
const MAX_DUE_SEGMENTS = 100;

interface Limits {
  /** See `PartitionLog.deleteOldSegments`. */
  readonly confirmedOffset: number;
  /** The most segments to delete for one reason. */
  readonly maxCount: number;
}

/** Deletes the segments that the configuration no longer retains; returns their number. */
export function deleteOldSegments(state: LogState, limits: Limits): number {
  state.tiering.dueOffset = 0;
  const deleted = deleteBeforeLogStart(state, limits);
  // A future log has no retention of its own: it follows the start offset of the current log.
  const { config } = state;
  if (state.isFuture || !(config.delete || config.copiesToRemote)) return deleted;
  const [bytes, ms] = config.copiesToRemote
    ? [config.localRetentionBytes, config.localRetentionMs]
    : [config.retentionBytes, config.retentionMs];
  // Skip retention by time if the log has remote segments but no longer copies to remote storage. Deleting a local
  // segment would raise the log start offset past all remote segments, and so drop them too. But the remote segments
  // need not have expired just because the local segment has.
  const passesRemote = !config.copiesToRemote && state.localStartOffset > state.logStartOffset;
  const bySize = deleteBeyondSize(state, bytes, limits);
  return deleted + bySize + (passesRemote ? 0 : deleteOlder(state, ms, limits));
}

/** The periodic retention deletes this many segments at a time, and then waits for the disk. */
export const SEGMENTS_PER_STEP = 8;

/** Reads the timestamps that the next step of retention by time will need. */
export function preloadRetention(state: LogState): void {
  const { config, segments, environment } = state;
  const retentionMs = config.copiesToRemote ? config.localRetentionMs : config.delete ? config.retentionMs : -1;
  if (retentionMs < 0) return;
  state.onStorage(() => {
    for (const segment of segments.all().slice(0, SEGMENTS_PER_STEP)) {
      if (segment.size === 0 || environment.clock.nowMs() - segment.largestTimestamp <= retentionMs) return;
      if (!segment.timestamps.verify()) return;
    }
  });
}

/** Removes the remote records from a log whose tiering is being disabled. */
export function endTiering(state: LogState): void {
  maybeIncrementLogStartOffset(state, state.localStartOffset);
  state.tiering.disabledRemoteEnd = state.pendingUploadOffset;
  state.tiering.highestRemoteOffset = 'unknown';
}

/**
 * Advances the log start offset, after a DeleteRecords request or to follow the leader. Does nothing if the log start
 * offset is already at or above `offset`. Returns OFFSET_OUT_OF_RANGE if `offset` is above the high watermark.
 */
export function maybeIncrementLogStartOffset(state: LogState, offset: number): ErrorCode {
  if (offset > state.highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE;
  if (offset <= state.logStartOffset) return ErrorCode.NONE;
  state.logStartOffset = offset;
  state.epochs.truncateFromStart(offset);
  state.producers.onLogStartOffset(offset);
  state.snapshots.onLogStartOffset(offset);
  return ErrorCode.NONE;
}

function deleteBeforeLogStart(state: LogState, { maxCount }: Limits): number {
  return deleteWhile(
    state,
    'log start offset',
    { confirmedOffset: state.logStartOffset, maxCount },
    (_segment, next) => next !== undefined && next.baseOffset <= state.logStartOffset,
  );
}

function deleteBeyondSize(state: LogState, retentionBytes: number, limits: Limits): number {
  let excess = state.segments.sizeInBytes - retentionBytes;
  if (retentionBytes < 0 || excess < 0) return 0;
  return deleteWhile(state, 'retention size', limits, (segment) => {
    if (excess - segment.size < 0) return false;
    excess -= segment.size;
    return true;
  });
}

function deleteOlder(state: LogState, retentionMs: number, limits: Limits): number {
  if (retentionMs < 0) return 0;
  const nowMs = state.environment.clock.nowMs();
  // In a tiered log, use the file's modification time if the segment's timestamp lies in the future. Otherwise this
  // segment would not expire, and would keep all later segments on the local disk too (KAFKA-20609).
  const timeOf = (segment: LogSegment): number =>
    state.config.copiesToRemote && segment.largestTimestamp > nowMs ? segment.modifiedMs : segment.largestTimestamp;
  const isExpired = (segment: LogSegment): boolean => nowMs - timeOf(segment) > retentionMs;
  // Check the segment's age again after verifying its timestamps, because the verification may find a later timestamp.
  const isDeletable = (segment: LogSegment): boolean =>
    isExpired(segment) && hasVerifiedTimestamps(state, segment) && isExpired(segment);
  return deleteWhile(state, 'retention time', limits, isDeletable);
}

function deleteWhile(
  state: LogState,
  reason: Reason,
  { confirmedOffset, maxCount }: Limits,
  isDeletable: (segment: LogSegment, next: LogSegment | undefined) => boolean,
): number {
  const all = state.segments.all();
  const deletable: LogSegment[] = [];
  for (const [index, segment] of all.entries()) {
    const next = all[index + 1];
    // The last segment ends at the staged end offset, because the staged batches will be written to it.
    const endOffset = next?.baseOffset ?? state.stagedEndOffset;
    if (next === undefined && segment.size === 0) break;
    if (state.highWatermark < endOffset || !isDeletable(segment, next)) break;
    if (state.config.copiesToRemote && !isSafeInRemote(state, endOffset, next === undefined)) break;
    if (!state.config.copiesToRemote || endOffset <= confirmedOffset) deletable.push(segment);
    else state.tiering.dueOffset = Math.max(state.tiering.dueOffset, endOffset);
    if (index + 1 - deletable.length >= MAX_DUE_SEGMENTS || deletable.length === maxCount) break;
  }

  return deletable.length > 0 && deleteSegments(state, deletable, reason) ? deletable.length : 0;
}

/**
 * Returns true if the local segment that ends at `endOffset` is in remote storage and can be deleted. Otherwise returns
 * false, and starts any roll or flush that is needed before the deletion.
 */
function isSafeInRemote(state: LogState, endOffset: number, isActive: boolean): boolean {
  // Roll the active segment, because only closed segments are copied to remote storage.
  if (isActive) roll(state);
  if (isActive || endOffset > state.pendingUploadOffset) return false;
  // Before the segment is deleted, the leader epochs and the producer snapshot at its end must be durable. Otherwise a
  // power loss would leave a log without any state for its remote records.
  if (endOffset > state.logStartOffset) snapshotAt(state, endOffset);
  if (state.snapshots.unsynced.has(endOffset)) state.tiering.durableBaseOffset = 0;
  if (endOffset <= state.tiering.durableBaseOffset) return true;
  state.isDirectoryDirty = true;
  state.onRolled();
  return false;
}

/** Deletes segments; returns false if the log start offset cannot advance past them. */
function deleteSegments(state: LogState, deletable: readonly LogSegment[], reason: Reason): boolean {
  // There must always be an active segment.
  if (deletable.length === state.segments.count) roll(state);
  const last = deletable.at(-1)!;
  const { baseOffset: startOffset } = state.segments.higher(last.baseOffset)!;
  if (!state.config.copiesToRemote && maybeIncrementLogStartOffset(state, startOffset) !== ErrorCode.NONE) return false;
  deferring(state.environment.storage, state.directory, () => {
    removeSegments(state, deletable);
    deleteSnapshotsLater(state, deletable);
  });
  const baseOffsets = deletable.map((segment) => segment.baseOffset);
  state.environment.logger.info(
    { log: state.name, baseOffsets, logStartOffset: state.logStartOffset },
    `deleting segments: ${reason}`,
  );
  return true;
}
