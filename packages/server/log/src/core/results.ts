/**
 * The options and results of log operations. Expected failures are results with an error code.
 */
import type { LogConfig } from '@skarab/config';
import type { ErrorCode, RecordsPayload } from '@skarab/protocol';
import type { AppendOrigin, InspectedBatch, RecordError, ValidationFailure } from '@skarab/records';
import type { AbortedTxn } from './transaction-index.ts';
import type { VerificationGuard } from './verification-state.ts';

/**
 * The result of validating a batch ahead of its append. The validation has run either in time slices or in another
 * thread.
 */
export interface Inspection {
  /**
   * The configuration with which the batch was validated. The result is valid only while the log has this
   * configuration.
   */
  readonly config: LogConfig;
  readonly outcome: InspectedBatch | ValidationFailure;
}

export interface AppendOptions {
  readonly leaderEpoch: number;
  /** Default `client`. With `raftLeader`, the batches already have their offsets and epoch. */
  readonly origin?: AppendOrigin;
  /** From `startTransactionVerification`; required for the first batch of a transaction. */
  readonly verificationGuard?: VerificationGuard | undefined;
  /** `transaction.version` of the coordinator that sends a marker; default 0. */
  readonly transactionVersion?: number;
  /**
   * Controls how an expensive batch is validated:
   * - undefined: the batch is always validated synchronously.
   * - null: if validation would block the event loop, the batch is not appended and the result has `needsInspection`
   *   set. The caller then passes the batch to `BatchInspector`, and repeats the append.
   * - An inspection: the result of `BatchInspector` for this batch, which replaces the validation.
   */
  readonly inspection?: Inspection | null;
}

/** The outcome of an append. The append may be acknowledged once the log end offset is greater than `lastOffset`. */
export interface AppendResult {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  /** The invalid records, if the error is about individual ones. */
  readonly recordErrors: readonly RecordError[];
  /**
   * The offset of the first record, or -1 if nothing was appended. For a duplicate, the first offset of the original
   * batch.
   */
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Largest timestamp of the batches; -1 if there is none. */
  readonly maxTimestamp: number;
  /**
   * The timestamp that the broker assigned to the records, or -1 if they keep the producer's timestamps. For a
   * duplicate, the timestamp of the original batch.
   */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  /** True if the batch was already in the log. */
  readonly isDuplicate: boolean;
  /** True if nothing was appended because the batch must first be validated by a `BatchInspector`. */
  readonly needsInspection: boolean;
  readonly recordCount: number;
  /** Bytes added to the log. */
  readonly sizeInBytes: number;
  /** Leader epoch of the last batch; -1 if unknown or if nothing was appended. */
  readonly lastLeaderEpoch: number;
}

/** An offset, and the file position of the batch that contains it. The position is -1 if it is unknown. */
export interface LogOffsetMetadata {
  readonly offset: number;
  readonly segmentBaseOffset: number;
  readonly position: number;
}

/**
 * How far a read may go:
 * - `written`: all written records, even those that are not synced yet. This is for copying a log.
 * - `logEnd`: all visible records.
 * - `highWatermark`: all replicated records.
 * - `lastStable`: the replicated records before the first open transaction.
 */
export type UpperBound = 'written' | 'logEnd' | 'highWatermark' | 'lastStable';

export interface ReadOptions {
  readonly startOffset: number;
  readonly maxBytes: number;
  /** Return the first batch even if it is larger than `maxBytes`. */
  readonly minOneMessage: boolean;
  /**
   * True if a small amount of recent data may be returned as a copy. The copy costs the caller memory until the caller
   * has sent it.
   */
  readonly mayCopy?: boolean;
  readonly upperBound: UpperBound;
}

export interface ReadResult {
  /**
   * One of:
   * - NONE.
   * - OFFSET_OUT_OF_RANGE.
   * - OFFSET_MOVED_TO_TIERED_STORAGE, if the offset is below the local start offset.
   * - CORRUPT_MESSAGE, if the segment is damaged.
   */
  readonly errorCode: ErrorCode;
  /**
   * The bytes that were read. They begin with the batch that contains the start offset, and the last batch may be
   * incomplete. The caller must release them.
   */
  readonly records: RecordsPayload;
  /** Position of the first batch, or of the start offset if nothing was read. */
  readonly fetchOffset: LogOffsetMetadata;
  /** True if even the first batch exceeds `maxBytes`. */
  readonly firstEntryIncomplete: boolean;
  /** True if the records are in an earlier segment than the upper bound. A read never continues in the next segment. */
  readonly isInOlderSegment: boolean;
  /** Aborted transactions whose records the consumer must skip; null unless reading up to `lastStable`. */
  readonly abortedTransactions: readonly AbortedTxn[] | null;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

/** The state of a producer, as returned by DescribeProducers. */
export interface ProducerDescription {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestamp: number;
  readonly coordinatorEpoch: number;
  /** First offset of the open transaction; -1 if there is none. */
  readonly currentTxnStartOffset: number;
  /** Offset of the last data record; -1 if there is none. */
  readonly lastDataOffset: number;
}
