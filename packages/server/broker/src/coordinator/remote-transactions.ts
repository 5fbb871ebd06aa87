/**
 * Asks transaction coordinators on other brokers to add partitions to transactions, or to verify that the partitions
 * were added.
 *
 * Uses the batched form of AddPartitionsToTxn, which only brokers send. One request per broker is in flight, and
 * further transactions are batched into the next request.
 * Source: org.apache.kafka.server.transaction.AddPartitionsToTxnManager (KIP-890).
 */
import { type Logger, TransportError } from '@skarab/base';
import { BatchPerBroker, type NodeChannels } from '@skarab/connections';
import type { TopicPartition } from '@skarab/coordinator';
import {
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnApi,
  ErrorCode,
  newAddPartitionsToTxnRequest,
  newAddPartitionsToTxnTransaction,
  withVersions,
} from '@skarab/protocol';
import { byTopic } from './by-topic.ts';

export interface TransactionPartitions {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly partitions: readonly TopicPartition[];
  /** Verifies that the transaction contains the partitions, instead of adding them. */
  readonly verifyOnly: boolean;
}

/**
 * Asks the transaction coordinator on another broker to add or verify partitions. Resolves with an error code for each
 * partition, in order. Never rejects.
 */
export type AddRemotePartitions = (
  brokerId: number,
  transaction: TransactionPartitions,
) => Promise<readonly ErrorCode[]>;

/** The first version with several transactions per request. Older versions are for producers. */
const MIN_VERSION = 4;

const brokerApi = withVersions(addPartitionsToTxnApi, { min: MIN_VERSION });

export function remoteTransactions(peers: Pick<NodeChannels, 'send'>, logger: Logger): AddRemotePartitions {
  const batches = new BatchPerBroker<TransactionPartitions, readonly ErrorCode[]>({
    keyOf: ({ transactionalId }) => transactionalId,
    send: async (brokerId, transactions) => {
      const request = newAddPartitionsToTxnRequest({ transactions: transactions.map(requestOf) });
      try {
        const response = await peers.send(brokerId, brokerApi, request);
        return transactions.map((transaction) => errorsIn(response, transaction));
      } catch (error) {
        logger.warn(
          { brokerId, error: String(error) },
          'cannot send AddPartitionsToTxn to the transaction coordinator',
        );
        const errorCode = errorOf(error);
        return transactions.map(({ partitions }) => partitions.map(() => errorCode));
      }
    },
  });

  return (brokerId, transaction) => batches.submit(brokerId, transaction);
}

function requestOf({ transactionalId, producerId, producerEpoch, partitions, verifyOnly }: TransactionPartitions) {
  return newAddPartitionsToTxnTransaction({
    transactionalId,
    producerId: BigInt(producerId),
    producerEpoch,
    verifyOnly,
    topics: byTopic(partitions).map(([name, indexes]) => ({ name, partitions: indexes })),
  });
}

/**
 * Returns the error code for a failed request. A coordinator that lacks the required API version cannot verify
 * transactions, so its transactions continue without verification.
 */
function errorOf(error: unknown): ErrorCode {
  const isUnsupported = error instanceof TransportError && error.code === 'UNSUPPORTED_VERSION';
  return isUnsupported ? ErrorCode.NONE : ErrorCode.NETWORK_EXCEPTION;
}

function errorsIn(
  { errorCode, resultsByTransaction }: AddPartitionsToTxnResponse,
  { transactionalId, partitions }: TransactionPartitions,
): ErrorCode[] {
  if (errorCode !== ErrorCode.NONE) {
    // CLUSTER_AUTHORIZATION_FAILED is about this broker's permissions, not the producer's. So the producer gets a
    // different error.
    const isUnauthorized = errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    return partitions.map(() => (isUnauthorized ? ErrorCode.INVALID_TXN_STATE : errorCode));
  }
  const topics = resultsByTransaction.find((result) => result.transactionalId === transactionalId)?.topicResults ?? [];
  return partitions.map(({ topic, partition }) => {
    const found = topics
      .find(({ name }) => name === topic)
      ?.resultsByPartition.find(({ partitionIndex }) => partitionIndex === partition);
    return found?.partitionErrorCode ?? ErrorCode.NETWORK_EXCEPTION;
  });
}
