/**
 * Writes staged batches and makes them visible.
 *
 * The log writer calls `writeStaged` for every log with staged batches, then `publish`. Publishing normally makes the
 * written records visible immediately.
 *
 * If `flush.messages` or more records are not synced yet, publishing flushes the log first. Only the records that were
 * written before the flush began then become visible.
 */
import type { StorageFile } from '@skarab/storage';
import { PARTITION_METADATA } from './file-names.ts';
import type { LogState } from './log-state.ts';
import type { LogOffsetMetadata } from './results.ts';
import type { StagedBatch } from './staged-batches.ts';

/**
 * Writes the staged batches to the active segment in one call, and adds them to the indexes.
 *
 * Code path: produce, step 9 — writes to the active segment with one gathered write; updates leader epochs and indexes.
 *
 * @throws StorageError. The log is then no longer usable in this process.
 */
export function writeStaged(state: LogState): void {
  const { staged } = state;
  if (staged.isEmpty) return;
  const segment = state.segments.active;
  segment.log.write(staged.chunks, segment.size);
  // This write supersedes a background write of the same batches. The background write still writes the same bytes to
  // the same position, which is harmless.
  state.backgroundWrite = null;
  onWritten(state, staged.batches);
  staged.clear();
}

/** Adds batches to the indexes once they are in the active segment's file. */
export function onWritten(state: LogState, batches: readonly StagedBatch[]): void {
  const { epochs, environment, segments } = state;
  for (const { leaderEpoch, baseOffset, lastOffset, maxTimestamp, sizeInBytes } of batches) {
    if (leaderEpoch >= 0) epochs.assign(leaderEpoch, baseOffset);
    segments.active.onBatchWritten(lastOffset, maxTimestamp, sizeInBytes);
    environment.recentWrites.note(sizeInBytes);
    state.writtenEndOffset = lastOffset + 1;
  }
}

/** True if written records become visible only after a sync. Future logs have no readers and are exempt. */
export function mustSyncFirst(state: LogState): boolean {
  return state.writtenEndOffset - state.recoveryPoint >= state.config.flushMessages && !state.isFuture;
}

/**
 * Makes the log visible up to `end`; returns whether its end has advanced.
 * Code path: produce, step 10 — advances the log end offset and notifies the broker with `onAppended`.
 */
export function completeAppend(state: LogState, end: LogOffsetMetadata): boolean {
  if (end.offset <= state.logEnd.offset || state.isPaused) return false;
  state.logEnd = end;
  return true;
}

/** The files to sync for the log to be durable up to `end`. */
export interface FlushPlan {
  readonly end: LogOffsetMetadata;
  readonly files: readonly StorageFile[];
  /** Files that can be closed after the sync. */
  readonly smallFiles: readonly StorageFile[];
  readonly directory: string | null;
  readonly truncationCount: number;
}

/**
 * Writes everything that is only in memory, and returns the files that must be synced. Returns null if the log is
 * already durable.
 *
 * @throws StorageError
 */
export function planFlush(state: LogState): FlushPlan | null {
  writeStaged(state);
  const end = state.writtenEnd();
  state.isDirectoryDirty ||= state.config.isTiered && state.snapshots.unsynced.size > 0;
  if (end.offset <= state.recoveryPoint && !state.isDirectoryDirty) return null;
  const files: StorageFile[] = [];
  // Start one offset earlier, because a roll since the last flush may have changed the segment that ends at the
  // recovery point.
  const from = Math.max(state.recoveryPoint - 1, 0);
  for (const segment of state.segments.range(from, Math.max(end.offset, state.recoveryPoint) + 1)) {
    segment.writeIndexes();
    files.push(...segment.takeFilesToSync());
  }
  const directory = state.isDirectoryDirty ? state.directory : null;
  const smallFiles = directory === null ? [] : filesOfDirectory(state);
  state.isDirectoryDirty = false;
  return { end, files, smallFiles, directory, truncationCount: state.truncationCount };
}

/**
 * Returns the small files that were written without a sync: `partition.metadata` and the newest producer snapshot. For
 * a tiered log, the list includes all unsynced snapshots.
 */
function filesOfDirectory({ environment, snapshots, directory, config }: LogState): StorageFile[] {
  const offsets = new Set(snapshots.offsets.slice(-1)).union(config.isTiered ? snapshots.unsynced : new Set<number>());
  if (config.isTiered) snapshots.unsynced.clear();
  const paths = [`${directory}/${PARTITION_METADATA}`, ...[...offsets].map((offset) => snapshots.pathOf(offset))];
  return paths.map((path) => environment.storage.file(path));
}

/** Advances the recovery point after the files of a plan have been synced. */
export function completeFlush(state: LogState, plan: FlushPlan): void {
  // Do not advance the recovery point if the log was truncated during the flush, because the synced offsets may now
  // hold other records.
  if (plan.truncationCount !== state.truncationCount) return;
  state.tiering.durableBaseOffset = plan.end.segmentBaseOffset;
  if (plan.end.offset <= state.recoveryPoint) return;
  state.recoveryPoint = plan.end.offset;
  state.lastFlushMs = state.environment.clock.nowMs();
}
