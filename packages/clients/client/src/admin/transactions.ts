/**
 * Transactions, and the producers that have written to partitions.
 *
 * Source: org.apache.kafka.clients.admin.internals, the handlers of these requests.
 */
import { partitionName, type TopicPartition } from '@skarab/base';
import { CoordinatorType } from '@skarab/connections';
import {
  ApiError,
  describeProducersApi,
  describeTransactionsApi,
  ErrorCode,
  initProducerIdApi,
  listTransactionsApi,
  newInitProducerIdRequest,
  type PartitionResponse,
  type ProducerState,
  writeTxnMarkersApi,
} from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import { type Outcomes, onlyResult } from './outcomes.ts';
import { partitionIndex, partitionOutcomes, partitionsOf, topicsOf } from './partition-lists.ts';
import { checkResponse, errorIn } from './response-errors.ts';
import { requestFromAllBrokers, requestFromCoordinators, requestFromLeaders, requestFromNodes } from './routes.ts';

/** Selects the transactions to list. A field that is omitted matches every transaction. */
export interface TransactionFilter {
  /** The states to match, such as `Ongoing`. */
  readonly states?: readonly string[] | undefined;
  /** Matches only the transactions of producers with one of these IDs. */
  readonly producerIds?: readonly number[] | undefined;
  /** Matches only transactions that have been open for longer than this. */
  readonly minDurationMs?: number | undefined;
  /** A regular expression, in the syntax of RE2, that the transactional ID must match. */
  readonly transactionalIdPattern?: string | undefined;
}

/** A transactional ID and the state of its transaction, as `Admin.listTransactions` lists them. */
export interface TransactionListing {
  /** The name that the application has given its producer. */
  readonly transactionalId: string;
  /** The number that the cluster has given the producer. Batches and markers in the log carry it. */
  readonly producerId: number;
  /** The state of the latest transaction, such as `Ongoing`, `CompleteCommit` or `Empty`. */
  readonly state: string;
  /** The ID of the broker that manages the transactions of this transactional ID. */
  readonly coordinatorId: number;
}

/** A result of `Admin.describeTransactions`. */
export interface TransactionDescription extends TransactionListing {
  /** The current epoch of the producer ID. Producers with a lower epoch are fenced. */
  readonly producerEpoch: number;
  /** How long a transaction may stay open before the coordinator aborts it. */
  readonly timeoutMs: number;
  /** When the transaction began, in milliseconds since the epoch. Undefined if no transaction is open. */
  readonly startTimestamp: number | undefined;
  /** The partitions that belong to the open transaction. */
  readonly partitions: readonly TopicPartition[];
}

/** What a partition remembers about an idempotent or transactional producer. */
export interface ActiveProducer {
  /** The number that the cluster has given the producer. */
  readonly producerId: number;
  /** The latest epoch of the producer that the partition has seen. */
  readonly producerEpoch: number;
  /** The sequence number of the producer's last record in this partition, or -1 if there is none. */
  readonly lastSequence: number;
  /** The timestamp of the producer's last batch, in milliseconds since the epoch. */
  readonly lastTimestamp: number;
  /** The coordinator epoch of the producer's last transaction marker, or undefined if the partition has none. */
  readonly coordinatorEpoch: number | undefined;
  /** Where the open transaction starts; undefined if there is none. */
  readonly transactionStartOffset: number | undefined;
}

/** A result of `Admin.describeProducers`. */
export interface PartitionProducers extends TopicPartition {
  /** The idempotent and transactional producers whose state has not expired yet. */
  readonly producers: readonly ActiveProducer[];
}

/** A result of `Admin.fenceProducers`. */
export interface FencedProducer {
  /** The transactional ID whose producers were fenced. */
  readonly transactionalId: string;
  /** The producer ID that now belongs to the transactional ID. */
  readonly producerId: number;
  /** Producers with a lower epoch are fenced. */
  readonly producerEpoch: number;
}

/**
 * A transaction that is still open in one partition, though its coordinator has ended or forgotten it. See
 * `describeProducers`.
 */
export interface HangingTransaction extends TopicPartition {
  /** The `producerId` that `describeProducers` has returned for the open transaction. */
  readonly producerId: number;
  /** The `producerEpoch` that `describeProducers` has returned. The broker refuses a stale epoch. */
  readonly producerEpoch: number;
  /** The `coordinatorEpoch` that `describeProducers` has returned. The broker refuses a stale epoch. */
  readonly coordinatorEpoch: number;
}

/** Returns the matching transactions of all coordinators, sorted by transactional ID. */
export async function listTransactions(
  access: AdminCluster,
  filter: TransactionFilter = {},
): Promise<TransactionListing[]> {
  const { states = [], producerIds = [], minDurationMs = -1, transactionalIdPattern = null } = filter;
  const request = {
    stateFilters: [...states],
    producerIdFilters: producerIds.map(BigInt),
    transactionalIdPattern,
    durationFilter: BigInt(minDurationMs),
  };
  access.checkEndpoint(listTransactionsApi);

  const lists = await requestFromAllBrokers(access, async (brokerId) => {
    const response = await access.sendOnce(brokerId, listTransactionsApi, request);
    checkResponse(
      response.errorCode,
      `ListTransactions request sent to broker ${brokerId} failed with an unexpected exception`,
    );
    return response.transactionStates.map(({ transactionalId, producerId, transactionState: state }) => {
      return { transactionalId, producerId: Number(producerId), state, coordinatorId: brokerId };
    });
  });
  return lists.flat().sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
}

/** Returns the state and the partitions of the transaction of each transactional ID. */
export function describeTransactions(
  access: AdminCluster,
  transactionalIds: readonly string[],
): Promise<Outcomes<TransactionDescription>> {
  return requestFromCoordinators(access, CoordinatorType.TRANSACTION, transactionalIds, async (nodeId, those) => {
    const request = { transactionalIds: [...those] };
    const { transactionStates } = await access.sendOnce(nodeId, describeTransactionsApi, request);

    return new Map(
      transactionStates.map(({ errorCode, transactionalId, ...fields }) => {
        const { transactionState: state, producerEpoch, transactionTimeoutMs, transactionStartTimeMs } = fields;
        const description = {
          transactionalId,
          state,
          coordinatorId: nodeId,
          producerEpoch,
          timeoutMs: transactionTimeoutMs,
          producerId: Number(fields.producerId),
          startTimestamp: transactionStartTimeMs < 0n ? undefined : Number(transactionStartTimeMs),
          partitions: partitionsOf(
            fields.topics.map(({ topic: topicName, partitions }) => ({ topicName, partitions })),
          ),
        };
        const errorMessage = `DescribeTransactions request for transactionalId \`${transactionalId}\` failed ${describeReason(errorCode)}`;
        return [transactionalId, errorIn({ errorCode, errorMessage }) ?? description];
      }),
    );
  });
}

function describeReason(errorCode: ErrorCode): string {
  if (errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return 'because the ID could not be found';
  if (errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) return 'due to authorization failure';
  return 'due to unexpected error';
}

/** Aborts the open transactions of transactional IDs, and fences their producers. */
export function fenceProducers(
  access: AdminCluster,
  transactionalIds: readonly string[],
): Promise<Outcomes<FencedProducer>> {
  return requestFromCoordinators(access, CoordinatorType.TRANSACTION, transactionalIds, async (nodeId, those) => {
    const outcomes = those.map(async (transactionalId) => {
      const request = newInitProducerIdRequest({
        transactionalId,
        producerId: -1n,
        producerEpoch: -1,
        transactionTimeoutMs: access.requestTimeoutMs,
      });
      const response = await access.sendOnce(nodeId, initProducerIdApi, request);
      const errorMessage = `InitProducerId request for transactionalId \`${transactionalId}\` failed ${fencingReason(response.errorCode)}`;
      const { producerId, producerEpoch } = response;
      const fenced = { transactionalId, producerId: Number(producerId), producerEpoch };
      return [transactionalId, errorIn({ errorCode: response.errorCode, errorMessage }) ?? fenced] as const;
    });
    return new Map(await Promise.all(outcomes));
  });
}

function fencingReason(errorCode: ErrorCode): string {
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return 'due to cluster authorization failure';
  if (errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
    return 'due to transactional ID authorization failure';
  return 'due to unexpected error';
}

/** Returns the active producers of each partition. It asks the partition's leader, unless a broker is given. */
export function describeProducers(
  access: AdminCluster,
  partitions: readonly TopicPartition[],
  { brokerId }: { readonly brokerId?: number | undefined } = {},
): Promise<Outcomes<PartitionProducers>> {
  const send = async (nodeId: number, those: readonly TopicPartition[]) => {
    const topics = topicsOf(those, partitionIndex).map(({ name, partitions: partitionIndexes }) => {
      return { name, partitionIndexes };
    });
    const request = { topics };
    const response = await access.sendOnce(nodeId, describeProducersApi, request);
    const explained = response.topics.map(({ name, partitions: results }) => ({
      name,
      partitions: results.map((result) => ({ ...result, errorMessage: failureText(name, result, brokerId) })),
    }));
    return partitionOutcomes(explained, ({ activeProducers }, partition) => {
      return { ...partition, producers: activeProducers.map(producerOf) };
    });
  };

  if (brokerId === undefined) return requestFromLeaders(access, partitions, send);
  return requestFromNodes(access, partitions, partitionName, () => brokerId, send);
}

function failureText(topic: string, result: PartitionResponse, brokerId: number | undefined): string | null {
  if (brokerId === undefined) return result.errorMessage;
  return `Failed to describe active producers for partition ${topic}-${result.partitionIndex} on brokerId ${brokerId}`;
}

function producerOf(state: ProducerState): ActiveProducer {
  const { producerEpoch, lastSequence, coordinatorEpoch, currentTxnStartOffset } = state;
  return {
    producerId: Number(state.producerId),
    producerEpoch,
    lastSequence,
    lastTimestamp: Number(state.lastTimestamp),
    coordinatorEpoch: coordinatorEpoch < 0 ? undefined : coordinatorEpoch,
    transactionStartOffset: currentTxnStartOffset < 0n ? undefined : Number(currentTxnStartOffset),
  };
}

/**
 * Writes the marker that aborts a transaction in one partition.
 *
 * @throws ApiError
 */
export async function abortTransaction(access: AdminCluster, transaction: HangingTransaction): Promise<void> {
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction;
  const marker = {
    producerId: BigInt(producerId),
    producerEpoch,
    coordinatorEpoch,
    transactionVersion: 0,
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
  };
  const request = { markers: [marker] };

  const outcomes = await requestFromLeaders(access, [transaction], async (nodeId) => {
    const { markers } = await access.sendOnce(nodeId, writeTxnMarkersApi, request);
    return partitionOutcomes(
      markers.flatMap(({ topics }) => topics),
      () => true as const,
    );
  });
  const [outcome] = outcomes.values();
  if (!(outcome instanceof ApiError)) {
    onlyResult(outcomes);
    return;
  }

  const reason =
    {
      [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: 'due to cluster authorization error',
      [ErrorCode.INVALID_PRODUCER_EPOCH]: 'due an invalid producer epoch',
      [ErrorCode.TRANSACTION_COORDINATOR_FENCED]: `since the provided coordinator epoch ${coordinatorEpoch} has been fenced by the active coordinator`,
    }[outcome.errorCode as number] ?? `due to unexpected error: ${outcome.message}`;
  throw new ApiError(
    outcome.errorCode,
    `WriteTxnMarkers request with ${transactionText(transaction)} failed ${reason}`,
  );
}

/** Formats a transaction as Java's `AbortTransactionSpec` does, for error messages. */
export function transactionText(transaction: HangingTransaction): string {
  const { producerId, producerEpoch, coordinatorEpoch } = transaction;
  return `AbortTransactionSpec(topicPartition=${partitionName(transaction)}, producerId=${producerId}, producerEpoch=${producerEpoch}, coordinatorEpoch=${coordinatorEpoch})`;
}
