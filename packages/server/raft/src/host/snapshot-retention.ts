/**
 * Retention of snapshots by age and total size. Deletes the oldest snapshots, and the part of the log before the first
 * remaining snapshot.
 *
 * The newest snapshot always remains, so nothing is deleted until there are two snapshots.
 * Source: kafka-raft KafkaRaftLog (cleanSnapshotsRetentionSize, cleanSnapshotsRetentionMs); KIP-630.
 */
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import type { RaftLog } from '../ports.ts';
import type { SnapshotFiles } from './snapshot-files.ts';

/** Retention limits; negative values mean no limit. */
export interface RetentionLimits {
  /** `metadata.max.retention.bytes`: total size of the log and its snapshots. */
  readonly maxBytes: number;
  /** `metadata.max.retention.ms`. */
  readonly maxMs: number;
}

/** Kafka's defaults. */
export const DEFAULT_RETENTION: RetentionLimits = { maxBytes: 100 * 1024 * 1024, maxMs: 7 * 24 * 60 * 60 * 1000 };

/** Returns the oldest snapshot to keep, or null if nothing has to be deleted. */
export function firstToKeep(
  snapshots: SnapshotFiles,
  log: RaftLog,
  limits: RetentionLimits,
  nowMs: number,
): OffsetAndEpoch | null {
  const { ids } = snapshots;
  let total = log.sizeInBytes;
  for (const id of ids) total += snapshots.sizeOf(id);
  let kept = 0;
  for (; kept < ids.length - 1; kept++) {
    const id = ids[kept]!;
    const isTooMuch = limits.maxBytes >= 0 && total > limits.maxBytes;
    const isTooOld = limits.maxMs >= 0 && nowMs - snapshots.timestampOf(id) > limits.maxMs;
    if (!isTooMuch && !isTooOld) break;
    total -= snapshots.sizeOf(id);
  }
  return kept === 0 ? null : ids[kept]!;
}
