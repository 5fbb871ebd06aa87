/**
 * The log and snapshots of a replica as the core sees them: offsets and epochs, but no content.
 *
 * To find the point where two logs diverge, a replica compares the last epoch and end offset of one log with the offset
 * at which that epoch ends in the other log.
 * Source: org.apache.kafka.raft.RaftLog (validateOffsetAndEpoch, truncateToEndOffset), KafkaRaftLog
 * (endOffsetForEpoch); KIP-595, KIP-630.
 */
import { BOOTSTRAP_SNAPSHOT_ID, compareOffsetAndEpoch, type OffsetAndEpoch } from './offset-and-epoch.ts';

/** The replica's log and snapshots, including staged batches. */
export interface LogView {
  readonly startOffset: number;
  readonly endOffset: number;
  /**
   * The epoch of the last record. An empty log uses the epoch of the preceding snapshot, or 0 if there is no snapshot.
   */
  readonly lastEpoch: number;
  /**
   * Finds the log's latest epoch that is not greater than `epoch`. Returns that epoch with its end offset, or null if
   * the log has no such epoch.
   */
  endOffsetForEpoch(epoch: number): OffsetAndEpoch | null;
  readonly earliestSnapshot: OffsetAndEpoch | null;
  readonly latestSnapshot: OffsetAndEpoch | null;
  /** Returns the size in bytes, or null if the snapshot doesn't exist. */
  snapshotSizeInBytes(id: OffsetAndEpoch): number | null;
}

/**
 * How another replica's log relates to this log. If it is 'valid', that replica can continue by appending this log's
 * batches. Otherwise it must first truncate its log or load a snapshot.
 */
type Validity =
  | { readonly kind: 'valid' }
  /** The other replica must truncate its log, because its records after `end` differ from this log's. */
  | { readonly kind: 'diverging'; readonly end: OffsetAndEpoch }
  /** The other replica's log ends before this log starts, so the other replica needs a snapshot. */
  | { readonly kind: 'snapshot'; readonly id: OffsetAndEpoch };

const VALID: Validity = { kind: 'valid' };

/** Compares the end of another replica's log with this log; `epoch` is the epoch of the record before `offset`. */
export function validateEnd(log: LogView, offset: number, epoch: number): Validity {
  const { earliestSnapshot, latestSnapshot, startOffset } = log;
  // An empty replica gets the newest snapshot instead of the whole log. The bootstrap snapshot is never sent, because
  // each replica has its own.
  if (offset === 0 && latestSnapshot !== null && compareOffsetAndEpoch(latestSnapshot, BOOTSTRAP_SNAPSHOT_ID) !== 0) {
    return { kind: 'snapshot', id: latestSnapshot };
  }
  if (startOffset === 0 && offset === 0) return VALID;
  const isBeforeLog =
    earliestSnapshot !== null &&
    (offset < startOffset ||
      (offset === startOffset && epoch !== earliestSnapshot.epoch) ||
      epoch < earliestSnapshot.epoch);
  if (isBeforeLog && latestSnapshot !== null) return { kind: 'snapshot', id: latestSnapshot };
  const end = endOfEpoch(log, epoch);
  return end.epoch !== epoch || end.offset < offset ? { kind: 'diverging', end } : VALID;
}

/** Returns where a follower must truncate its log if it diverges from the leader's at `end`. */
export function truncationOffset(log: LogView, end: OffsetAndEpoch): number {
  if (end.epoch === 0) return Math.min(end.offset, log.endOffset);
  const local = endOfEpoch(log, end.epoch);
  return local.epoch === end.epoch ? Math.min(local.offset, end.offset) : local.offset;
}

function endOfEpoch(log: LogView, epoch: number): OffsetAndEpoch {
  const end = log.endOffsetForEpoch(epoch);
  if (end === null) return { offset: log.endOffset, epoch: log.lastEpoch };
  const { earliestSnapshot } = log;
  const isFirst = earliestSnapshot !== null && end.offset === earliestSnapshot.offset && end.epoch === epoch;
  return isFirst ? earliestSnapshot : end;
}
