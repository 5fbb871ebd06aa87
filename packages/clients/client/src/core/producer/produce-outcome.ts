/**
 * Decides what to do with a batch, based on its error code in the Produce response.
 *
 * Source: org.apache.kafka.clients.producer.internals.Sender.completeBatch, TransactionManager.canRetry.
 */
import { ErrorCode, isRetriable } from '@skarab/protocol';

/**
 * What to do with a batch. `restart` means that the broker lacks an earlier batch, so the partition needs new sequence
 * numbers.
 */
export type ProduceOutcome = 'written' | 'failed' | 'split' | 'retry' | 'restart';

/** The errors after which the partition may have another leader. */
const STALE_LEADER: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INCONSISTENT_TOPIC_ID,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NETWORK_EXCEPTION,
]);

export function isStaleLeader(errorCode: ErrorCode): boolean {
  return STALE_LEADER.has(errorCode);
}

export interface OutcomeContext {
  readonly recordCount: number;
  /** Whether all earlier batches of the partition have succeeded or failed. */
  readonly isOldest: boolean;
  readonly isIdempotent: boolean;
  readonly isTransactional: boolean;
  /** Whether retention has deleted all records that the producer has written to the partition. */
  readonly isForgotten: boolean;
}

export function outcomeOf(errorCode: ErrorCode, context: OutcomeContext): ProduceOutcome {
  const { recordCount, isOldest, isIdempotent, isTransactional, isForgotten } = context;

  switch (errorCode) {
    case ErrorCode.NONE:
    // An earlier attempt has written the batch. That was so long ago that the broker no longer remembers the batch's
    // offset.
    case ErrorCode.DUPLICATE_SEQUENCE_NUMBER:
      return 'written';
    case ErrorCode.MESSAGE_TOO_LARGE:
    // The batch is larger than a segment of the log.
    case ErrorCode.RECORD_LIST_TOO_LARGE:
      return recordCount > 1 ? 'split' : 'failed';
    case ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER:
    case ErrorCode.UNKNOWN_PRODUCER_ID:
      if (!isIdempotent) return 'failed';
      if (!isOldest) return 'retry';
      // A transactional producer normally cannot restart its sequence numbers under a new epoch. It can do so only if
      // the broker has merely forgotten the producer, and no batch is missing.
      return isTransactional && !(errorCode === ErrorCode.UNKNOWN_PRODUCER_ID && isForgotten) ? 'failed' : 'restart';
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return isTransactional || !isIdempotent ? 'failed' : 'restart';
    default:
      return isRetriable(errorCode) ? 'retry' : 'failed';
  }
}
