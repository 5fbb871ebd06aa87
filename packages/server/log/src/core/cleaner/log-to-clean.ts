/**
 * Determines how dirty a log is, and whether it needs cleaning.
 *
 * A log has three sections:
 * - The clean section ends at `firstDirtyOffset`.
 * - The cleanable section reaches from `firstDirtyOffset` to `upperBoundOffset`.
 * - The uncleanable section is the rest. It begins at the first segment that is active, contains the last stable
 *   offset, or is younger than `min.compaction.lag.ms`.
 *
 * Source: org.apache.kafka.storage.internals.log.LogCleanerManager (cleanableOffsets, calculateCleanableBytes),
 * LogToClean.
 */
import type { LogSegment } from '../log-segment.ts';
import type { PartitionLog } from '../partition-log.ts';

/** Describes how dirty a log is, and which part of it can be cleaned. */
export interface LogToClean {
  readonly log: PartitionLog;
  readonly firstDirtyOffset: number;
  readonly upperBoundOffset: number;
  readonly cleanBytes: number;
  readonly cleanableBytes: number;
  /** The cleanable bytes as a fraction of all bytes below `upperBoundOffset`; 0 if there are no such bytes. */
  readonly cleanableRatio: number;
  /**
   * How far the oldest dirty record is past `max.compaction.lag.ms`, in milliseconds; 0 if the record is not that old.
   */
  readonly compactionDelayMs: number;
  /**
   * True if the cleaner checkpoint was outside the log's offset range. `firstDirtyOffset` is then the log start offset.
   */
  readonly isCheckpointInvalid: boolean;
}

/**
 * Computes how dirty a log is. `checkpoint` is the offset up to which the log was cleaned, or null if it was never
 * cleaned.
 *
 * @throws StorageError
 */
export function assessLog(log: PartitionLog, checkpoint: number | null, nowMs: number): LogToClean {
  const { segments, logStartOffset, logEnd } = log.state;
  const isCheckpointInvalid = checkpoint !== null && (checkpoint < logStartOffset || checkpoint > logEnd.offset);
  const firstDirtyOffset = checkpoint === null || isCheckpointInvalid ? logStartOffset : checkpoint;
  const firstUncleanable = Math.max(firstDirtyOffset, firstUncleanableOffset(log, firstDirtyOffset, nowMs));

  // Only whole segments are cleaned.
  const upperBoundOffset = (segments.inactiveFrom(firstUncleanable)[0] ?? segments.active).baseOffset;
  const cleanBytes = sizeOf(segments.range(-1, firstDirtyOffset));
  const cleanableBytes = sizeOf(segments.range(Math.min(firstDirtyOffset, upperBoundOffset), upperBoundOffset));
  const totalBytes = cleanBytes + cleanableBytes;

  return {
    log,
    firstDirtyOffset,
    upperBoundOffset,
    cleanBytes,
    cleanableBytes,
    cleanableRatio: totalBytes === 0 ? 0 : cleanableBytes / totalBytes,
    compactionDelayMs: compactionDelayMs(log, firstDirtyOffset, nowMs),
    isCheckpointInvalid,
  };
}

/** True if the log is dirty enough, or if its oldest dirty record has exceeded `max.compaction.lag.ms`. */
export function needsCleaning({ log, cleanableBytes, cleanableRatio, compactionDelayMs }: LogToClean): boolean {
  return (compactionDelayMs > 0 && cleanableBytes > 0) || cleanableRatio > log.config.minCleanableDirtyRatio;
}

/** Returns the dirtiest log that needs cleaning, or null. */
export function dirtiest(candidates: readonly LogToClean[]): LogToClean | null {
  let found: LogToClean | null = null;
  for (const candidate of candidates) {
    if (!needsCleaning(candidate)) continue;
    if (found === null || candidate.cleanableRatio > found.cleanableRatio) found = candidate;
  }
  return found;
}

function firstUncleanableOffset(log: PartitionLog, firstDirtyOffset: number, nowMs: number): number {
  const { segments, config } = log.state;
  const bound = Math.min(log.lastStableOffset, segments.active.baseOffset);
  if (config.minCompactionLagMs <= 0) return bound;
  const young = segments
    .inactiveFrom(firstDirtyOffset)
    .find((segment) => segment.largestTimestamp > nowMs - config.minCompactionLagMs);
  return young === undefined ? bound : Math.min(bound, young.baseOffset);
}

function compactionDelayMs({ state }: PartitionLog, firstDirtyOffset: number, nowMs: number): number {
  const { maxCompactionLagMs } = state.config;
  // If `max.compaction.lag.ms` is so large that no record can exceed it, skip reading the first timestamps of the
  // segments.
  if (maxCompactionLagMs >= nowMs) return 0;
  const cleanUntilMs = nowMs - Math.max(maxCompactionLagMs, 0);
  let earliestMs = Number.POSITIVE_INFINITY;
  for (const segment of state.segments.inactiveFrom(firstDirtyOffset)) {
    const timestamp = segment.firstBatchTimestamp;
    if (timestamp > 0) earliestMs = Math.min(earliestMs, timestamp);
  }
  return Math.max(0, cleanUntilMs - earliestMs);
}

function sizeOf(segments: readonly LogSegment[]): number {
  return segments.reduce((sum, { size }) => sum + size, 0);
}
