/**
 * AddPartitionsToTxn (24), versions 0-5: adds partitions to transactions. If one partition is rejected, the others fail
 * with OPERATION_NOT_ATTEMPTED.
 *
 * v2 PRODUCER_FENCED; v3 flexible; v4 KIP-890 several transactions, and verification without adding; v5
 * TRANSACTION_ABORTABLE. Producers use versions 0-3, and brokers use version 4 and later.
 */
import {
  type AddPartitionsToTxnRequest,
  type AddPartitionsToTxnResult,
  type AddPartitionsToTxnTransaction,
  addPartitionsToTxnApi,
  ErrorCode,
  newAddPartitionsToTxnResponse,
} from '@skarab/protocol';
import type { TransactionCoordinatorHost } from '../coordinator/transaction-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { handleEach } from '../dispatch/handle-each.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

const PRODUCER_FENCED_VERSION = 2;
const BROKER_VERSION = 4;

interface AddPartitionsDependencies {
  readonly transactions: TransactionCoordinatorHost;
  readonly metadata: MetadataCache;
}

export function addPartitionsToTxnHandler(deps: AddPartitionsDependencies): HandlerOf<typeof addPartitionsToTxnApi> {
  return {
    api: addPartitionsToTxnApi,
    handle: async (context, request) => {
      const isFromBroker = context.apiVersion >= BROKER_VERSION;
      if (isFromBroker && !context.isAuthorizedForCluster('CLUSTER_ACTION'))
        return newAddPartitionsToTxnResponse({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED });
      const results = await handleEach(
        context,
        transactionsOf(request, context),
        (transaction) => add(deps, context, transaction),
        (transaction, errorCode) => resultOf(transaction, () => errorCode),
      );
      return isFromBroker
        ? newAddPartitionsToTxnResponse({ resultsByTransaction: results })
        : newAddPartitionsToTxnResponse({ resultsByTopicV3AndBelow: results[0]!.topicResults });
    },
    failure: (request, errorCode, context) => {
      if (context.apiVersion >= BROKER_VERSION) return newAddPartitionsToTxnResponse({ errorCode });
      const [result] = transactionsOf(request, context).map((transaction) => resultOf(transaction, () => errorCode));
      return newAddPartitionsToTxnResponse({ resultsByTopicV3AndBelow: result!.topicResults });
    },
  };
}

/** Returns the request's transactions as a list, even for the older versions that carry only one transaction. */
function transactionsOf(request: AddPartitionsToTxnRequest, context: RequestContext): AddPartitionsToTxnTransaction[] {
  if (context.apiVersion >= BROKER_VERSION) return request.transactions;
  return [
    {
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      verifyOnly: false,
      topics: request.v3AndBelowTopics,
    },
  ];
}

async function add(
  { transactions, metadata }: AddPartitionsDependencies,
  context: RequestContext,
  transaction: AddPartitionsToTxnTransaction,
): Promise<AddPartitionsToTxnResult> {
  const { transactionalId, producerEpoch, topics, verifyOnly } = transaction;
  const isFromBroker = context.apiVersion >= BROKER_VERSION;
  if (!isFromBroker && !context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', transactionalId))
    return resultOf(transaction, () => ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

  const errorOfPartition = (topic: string, partition: number): ErrorCode => {
    if (!isFromBroker && (isInternalTopic(topic) || !context.isAuthorized('WRITE', 'TOPIC', topic)))
      return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const exists = metadata.topic(topic)?.partitions[partition] !== undefined;
    return exists ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  };

  const partitions = topics.flatMap((topic) => topic.partitions.map((partition) => ({ topic: topic.name, partition })));
  if (partitions.some(({ topic, partition }) => errorOfPartition(topic, partition) !== ErrorCode.NONE))
    return resultOf(
      transaction,
      (topic, partition) => errorOfPartition(topic, partition) || ErrorCode.OPERATION_NOT_ATTEMPTED,
    );

  const producer = { transactionalId, producerId: Number(transaction.producerId), producerEpoch, partitions };
  if (verifyOnly) {
    const errors = await transactions.send('verifyPartitions', producer);
    let next = 0;
    return resultOf(transaction, () => errors[next++]!);
  }

  const error = await transactions.send('addPartitions', { ...producer, transactionVersion: isFromBroker ? 2 : 0 });
  const isForOld = error === ErrorCode.PRODUCER_FENCED && context.apiVersion < PRODUCER_FENCED_VERSION;
  return resultOf(transaction, () => (isForOld ? ErrorCode.INVALID_PRODUCER_EPOCH : error));
}

function resultOf(
  { transactionalId, topics }: AddPartitionsToTxnTransaction,
  errorOf: (topic: string, partition: number) => ErrorCode,
): AddPartitionsToTxnResult {
  const topicResults = topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: errorOf(name, partitionIndex),
    })),
  }));
  return { transactionalId, topicResults };
}
