/**
 * The port through which coordinators append to and read the partitions of their internal topic.
 * `ReplicaCoordinatorLog` implements it.
 */
import type { VerificationGuard } from '@skarab/log';
import type { ErrorCode } from '@skarab/protocol';
import type { RecordBatch } from '@skarab/records';

/** A batch to append, and the extra options that are needed if it is transactional or a marker. */
export interface AppendedBatch {
  readonly bytes: Uint8Array;
  /** Proves to the log that the transaction coordinator has verified the batch's transaction. */
  readonly verificationGuard?: VerificationGuard;
  /** The transaction version of a marker. Not set for other batches. */
  readonly transactionVersion?: number;
}

export interface CoordinatorLog {
  /**
   * Appends one batch with acks=all, provided that this broker is the leader in `leaderEpoch`. Returns the offset after
   * the batch, without waiting for replication. Returns an error code if nothing was appended.
   */
  append(
    partition: number,
    leaderEpoch: number,
    batch: AppendedBatch,
  ): { readonly nextOffset: number } | { readonly errorCode: ErrorCode };
  /**
   * Calls `onBatch` for every batch of the log, and stops early if `onBatch` returns false. Yields to the event loop
   * between reads. Rejects if the log cannot be read.
   */
  readAll(
    partition: number,
    onBatch: (batch: RecordBatch, highWatermark: number) => boolean,
  ): Promise<{ highWatermark: number; logEndOffset: number }>;
  /** `max.message.bytes` of the topic. */
  maxBatchBytes(): number;
}
