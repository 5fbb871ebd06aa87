/**
 * The requests of the transaction coordinator, by kind. These types do not depend on API versions: the broker's request
 * handlers convert to and from them.
 */
import type { TopicPartition } from '@skarab/base';
import type {
  DescribeTransactionsResponseTransactionState,
  ErrorCode,
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '@skarab/protocol';

export interface ProducerIdAndEpoch {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/**
 * A result with a producer ID and epoch. Both are -1 if there is an error, or if the transaction version does not
 * return them.
 */
export interface ProducerResult extends ProducerIdAndEpoch {
  readonly errorCode: ErrorCode;
}

export interface InitProducerIdCall {
  readonly transactionalId: string;
  readonly timeoutMs: number;
  /** The producer's previous ID and epoch (KIP-360). Null if the producer has just started. */
  readonly expected: ProducerIdAndEpoch | null;
  /** Whether the producer asks for two-phase commit (KIP-939). */
  readonly enableTwoPhaseCommit: boolean;
  readonly keepPreparedTransaction: boolean;
}

export interface AddPartitionsCall extends ProducerIdAndEpoch {
  readonly transactionalId: string;
  readonly partitions: readonly TopicPartition[];
  /** The transaction version of the client. */
  readonly transactionVersion: number;
}

export interface VerifyPartitionsCall extends ProducerIdAndEpoch {
  readonly transactionalId: string;
  readonly partitions: readonly TopicPartition[];
}

export interface EndTransactionCall extends ProducerIdAndEpoch {
  readonly transactionalId: string;
  readonly isCommit: boolean;
  /** The transaction version of the client. */
  readonly transactionVersion: number;
}

/** One error code per partition, in the order of the request. */
export type PartitionErrors = readonly ErrorCode[];

export interface TransactionRequests {
  initProducerId: { request: InitProducerIdCall; response: ProducerResult };
  addPartitions: { request: AddPartitionsCall; response: ErrorCode };
  verifyPartitions: { request: VerifyPartitionsCall; response: PartitionErrors };
  endTransaction: { request: EndTransactionCall; response: ProducerResult };
  describeTransaction: { request: string; response: DescribeTransactionsResponseTransactionState };
  listTransactions: { request: ListTransactionsRequest; response: ListTransactionsResponse };
}

export type TransactionRequestKind = keyof TransactionRequests;

export type TransactionRequest<K extends TransactionRequestKind> = TransactionRequests[K]['request'];

export type TransactionResponse<K extends TransactionRequestKind> = TransactionRequests[K]['response'];
