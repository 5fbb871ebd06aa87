/**
 * Recognizes a log that was restored from a backup and has grown again. Such a log can have the same topic ID and
 * leader epoch as before, so only its records show that it is another one.
 */
import { CorruptDataError } from '@skarab/base';
import { batchAt, wholeBatchSize } from '@skarab/records';

/** The last record that was read from a partition: its offset, and an upper bound of its timestamp in milliseconds. */
export interface LastRecord {
  readonly offset: number;
  readonly timestamp: number;
}

/**
 * Whether the log now has a newer record at the offset of `last`. `bytes` were fetched from that offset, and `epoch` is
 * the leader epoch of the reader's position, or -1. A record that compaction has removed, or that is unreadable, proves
 * nothing. Another epoch is left to the broker, which can tell the exact offset of the truncation.
 */
export function isReplaced(last: LastRecord, epoch: number, bytes: Uint8Array): boolean {
  try {
    if (wholeBatchSize(bytes, 0) < 0) return false;
    const batch = batchAt(bytes, 0);
    if ((epoch >= 0 && batch.partitionLeaderEpoch !== epoch) || batch.maxTimestamp <= last.timestamp) return false;
    return Iterator.from(batch.records()).some((one) => one.offset === last.offset && one.timestamp > last.timestamp);
  } catch (error) {
    if (error instanceof CorruptDataError) return false;
    throw error;
  }
}
