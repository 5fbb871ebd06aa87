/**
 * Keeps the future log of a partition consistent with its current log. The future log is the copy that is being made in
 * another log directory.
 *
 * ```
 *  current  start ═══════════════════════════════ end        receives appends, truncations and deletions; is not compacted
 *  future   start ═══════════════ end ┄ copied ┄►            always contains a prefix of the same records from the same start offset
 * ```
 * When the two logs end at the same offset, the future log replaces the current log. It also takes over the state that
 * cannot be derived from the records.
 * Source: kafka.cluster.Partition (maybeReplaceCurrentWithFutureReplica), kafka.server.ReplicaAlterLogDirsThread.
 */
import { assert, StateError } from '@skarab/base';
import type { LogState } from './log-state.ts';
import type { PartitionLog } from './partition-log.ts';
import { findOffset } from './reading.ts';

/**
 * Returns whether two logs have the same topic ID. A log without a topic ID matches any topic. Such a log lost its ID
 * in a crash that happened before any of its records was durable.
 */
export function areOfSameTopic(log: PartitionLog, other: PartitionLog): boolean {
  return log.topicId === other.topicId || log.topicId === null || other.topicId === null;
}

/** @throws StateError if the logs belong to different topics that had the same name at different times. */
export function checkSameTopic(log: PartitionLog, other: PartitionLog): void {
  if (areOfSameTopic(log, other)) return;
  throw new StateError(
    `${log.directory} (topic ID ${log.topicId}) and ${other.directory} (topic ID ${other.topicId}) belong to different topics of the same name: ` +
      'delete the directory whose topic ID kafka-topics --describe does not show',
  );
}

/**
 * Returns true if a log is more recent than another log of the same partition. The log with the later leader epoch is
 * more recent. If the epochs are equal or one is unknown, the log with more records is more recent.
 *
 * After a crash or a directory failure during a move, the result shows which of the two logs was replaced or
 * incompletely copied.
 */
export function isAhead({ state, isEmpty }: PartitionLog, { state: other }: PartitionLog): boolean {
  const epoch = state.epochs.latestEpoch;
  const otherEpoch = other.epochs.latestEpoch;
  if (epoch !== null && otherEpoch !== null && epoch !== otherEpoch) return epoch > otherEpoch;
  // An empty log without an epoch is never ahead, because its start offset may come from a stale checkpoint.
  return state.writtenEndOffset > other.writtenEndOffset && !(isEmpty && epoch === null);
}

/**
 * Returns true if every record of `other` is in `log`, or was deliberately deleted from `log`. That holds if `other` is
 * empty. Otherwise it requires both of these:
 * - `log` reaches the end of `other`.
 * - The last record of `other` has the same leader epoch in both logs, and that epoch is known.
 */
export function includes({ state }: PartitionLog, { state: other }: PartitionLog): boolean {
  const endOffset = other.writtenEndOffset;
  if (other.segments.sizeInBytes === 0 || other.logStartOffset >= endOffset) return true;
  const epoch = other.epochs.epochAt(endOffset - 1);
  return endOffset <= state.writtenEndOffset && epoch !== null && state.epochs.epochAt(endOffset - 1) === epoch;
}

/**
 * Raises the log start offset and the high watermark of `log` to at least the values of `replaced`, the older log that
 * it replaces.
 */
export function keepBounds(log: PartitionLog, replaced: PartitionLog): void {
  log.updateHighWatermark(Math.max(log.highWatermark, replaced.highWatermark));
  log.maybeIncrementLogStartOffset(Math.min(replaced.logStartOffset, log.highWatermark));
}

/**
 * Truncates a future log to the prefix it shares with the current log, which may have been truncated while the future
 * log was offline.
 *
 * @throws StorageError
 */
export function alignFuture(future: PartitionLog, log: PartitionLog): void {
  const endOffset = Math.min(future.logEndOffset, log.logEndOffset);
  const commonEndOffset = future.state.epochs.commonEndOffset(log.state.epochs, endOffset);
  // If some records of the current log are only in remote storage, always empty the future log and copy it again. A
  // power loss may have destroyed the future log's producer state for those records.
  const hasRemote = log.localStartOffset > log.logStartOffset;
  if (commonEndOffset <= future.logStartOffset || hasRemote) future.truncateFullyAndStartAt(log.logStartOffset);
  else if (commonEndOffset < future.logEndOffset) future.truncateTo(commonEndOffset);
  future.followStart(log);
}

/**
 * Returns true if a future log can replace the current log. It must contain everything that was written to the current
 * log. The records that clients can see must also be at least as durable as in the current log.
 */
export function isComplete({ state: future }: PartitionLog, { state: log }: PartitionLog): boolean {
  const hasAll = future.writtenEndOffset === log.writtenEndOffset && future.staged.isEmpty && log.staged.isEmpty;
  return hasAll && future.logEnd.offset >= log.logEnd.offset && future.recoveryPoint >= promisedDurable(log);
}

/** Returns the offset below which clients may rely on the records of a log to survive a power loss. */
export function promisedDurable({ recoveryPoint, logEnd, logStartOffset, localStartOffset }: LogState): number {
  // A tiered log must be durable up to its local start offset, because the epochs of remote records cannot be recovered
  // from batches.
  return Math.min(Math.max(recoveryPoint, localStartOffset > logStartOffset ? localStartOffset : 0), logEnd.offset);
}

/**
 * Copies the state that cannot be derived from the records, such as the producer state, from the current log to its
 * complete future log.
 *
 * @throws StorageError
 */
export function takeOver(future: PartitionLog, log: PartitionLog): void {
  assert(isComplete(future, log), `the future log of ${log.name} is incomplete`);
  const { state } = future;
  state.config = log.config;
  state.tiering.highestRemoteOffset = log.state.tiering.highestRemoteOffset;
  state.epochs.replaceWith(log.epochEntries);
  // Take over the producer state of the current log. Unlike the state built from the copied records, it includes
  // producers whose records were deleted, and pending transaction verifications.
  state.producers = log.state.producers;
  // Unsynced records stay invisible until they are synced.
  state.logEnd = state.writtenEnd();
  state.logEnd = findOffset(state, log.logEndOffset);
  future.followStart(log);
}
