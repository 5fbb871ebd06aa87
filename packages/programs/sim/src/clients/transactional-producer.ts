/**
 * A transactional producer with one request in flight, which it repeats until there is a final response.
 *
 * With transaction version 2, brokers add partitions to the transaction, and every transaction has its own epoch.
 *
 * Before version 2, the producer itself adds partitions and the offsets of groups. An abandoned request may then arrive
 * late and count for the next transaction, which is the reason for KIP-890. So if the producer has repeated a request,
 * it gets a new epoch after the transaction.
 */
import { getOrInsert } from '@skarab/base';
import { Attempts, type ClusterClient, CoordinatorType, type PartitionLeader } from '@skarab/connections';
import {
  type Api,
  ApiError,
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  ErrorCode,
  endTxnApi,
  errorName,
  initProducerIdApi,
  newAddOffsetsToTxnRequest,
  newAddPartitionsToTxnRequest,
  newEndTxnRequest,
  newInitProducerIdRequest,
  newProduceRequest,
  newTxnOffsetCommitRequest,
  newTxnOffsetCommitRequestPartition,
  newTxnOffsetCommitRequestTopic,
  produceApi,
  txnOffsetCommitApi,
  withVersions,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { CoordinatorClient } from './coordinator-client.ts';
import { TRANSIENT_PRODUCE_ERRORS } from './idempotent-producer.ts';

// Later versions of AddPartitionsToTxn are only for requests between brokers.
const addPartitionsApi = withVersions(addPartitionsToTxnApi, { max: 3 });
/** The last API versions that predate transaction version 2. */
const oldApis = {
  produce: withVersions(produceApi, { max: 11 }),
  commit: withVersions(txnOffsetCommitApi, { max: 4 }),
  end: withVersions(endTxnApi, { max: 4 }),
};
const newApis = { produce: produceApi, commit: withVersions(txnOffsetCommitApi, { max: 5 }), end: endTxnApi };
const ACKS_TIMEOUT_MS = 1500;

/**
 * The errors that fence a producer. Either another producer has taken the transactional ID, or the coordinator has
 * aborted the transaction after its timeout. The last two errors in the list occur if the producer continues an aborted
 * transaction.
 */
const FENCED: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
]);

interface ProducerIdAndEpoch {
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

/** The transaction cannot continue; see `FENCED`. */
export class ProducerFencedError extends Error {}

/** The transaction must be aborted; the next one may succeed. */
export class TransactionAbortableError extends Error {}

export interface TransactionalProducerOptions {
  readonly timeoutMs: number;
  /** The transaction version of the cluster. */
  readonly transactionVersion: number;
}

/**
 * Runs one transaction after the other.
 *
 * @throws ProducerFencedError
 * @throws TransactionAbortableError
 */
export interface Transactor {
  /** Fences the previous producer with this transactional ID and aborts its open transaction. */
  initialize(): Promise<void>;
  begin(): Promise<void>;
  send(topic: string, partition: number, values: readonly string[]): Promise<void>;
  commitOffset(groupId: string, topic: string, partition: number, offset: number): Promise<void>;
  end(committed: boolean): Promise<void>;
}

export class TransactionalProducer implements Transactor {
  readonly transactionalId: string;
  readonly #cluster: ClusterClient;
  readonly #coordinator: CoordinatorClient;
  /** The clients of the group coordinators, by group ID. */
  readonly #groups = new Map<string, CoordinatorClient>();
  readonly #attempts: Attempts;
  readonly #timeoutMs: number;
  readonly #isVersion2: boolean;
  readonly #apis: typeof oldApis | typeof newApis;
  /** Number of attempts that had no final response. */
  retries = 0;
  #producerId = -1n;
  #producerEpoch = -1;
  /** Next sequence number in this epoch, by partition. */
  readonly #sequences = new Map<string, number>();
  /** Partitions that the producer has added to the transaction. */
  readonly #added = new Set<string>();
  /** The value of `retries` at the start of the current producer epoch. */
  #earlierRetries = 0;

  constructor(
    cluster: ClusterClient,
    transactionalId: string,
    { timeoutMs, transactionVersion }: TransactionalProducerOptions,
  ) {
    this.#cluster = cluster;
    this.#coordinator = new CoordinatorClient(cluster, CoordinatorType.TRANSACTION, transactionalId);
    this.#attempts = new Attempts(cluster.settings.retry, cluster.settings);
    this.transactionalId = transactionalId;
    this.#timeoutMs = timeoutMs;
    this.#isVersion2 = transactionVersion >= 2;
    this.#apis = this.#isVersion2 ? newApis : oldApis;
  }

  /** Fences the previous producer with this transactional ID and aborts its open transaction. */
  initialize(): Promise<void> {
    return this.#initialize(newInitProducerIdRequest());
  }

  async #initialize({ producerId, producerEpoch }: ProducerIdAndEpoch): Promise<void> {
    const request = newInitProducerIdRequest({
      transactionalId: this.transactionalId,
      transactionTimeoutMs: this.#timeoutMs,
      producerId,
      producerEpoch,
    });
    const response = await this.#send(this.#coordinator, initProducerIdApi, request, (whole) => whole);
    this.#check('InitProducerId', response.errorCode);
    this.#enter(response.producerId, response.producerEpoch);
    this.#earlierRetries = this.retries;
  }

  /**
   * Call this before each transaction.
   *
   * @throws ProducerFencedError
   */
  async begin(): Promise<void> {
    if (!this.#isVersion2 && this.retries > this.#earlierRetries) await this.#initialize(this.#identity);
  }

  /** @throws ProducerFencedError */
  async send(topic: string, index: number, values: readonly string[]): Promise<void> {
    const key = `${topic}-${index}`;
    if (!this.#isVersion2) await this.#addPartition(topic, index);
    const baseSequence = this.#sequences.get(key) ?? 0;
    const timestamp = this.#cluster.settings.clock.nowMs();

    const records = buildBatch({
      producerId: Number(this.#producerId),
      producerEpoch: this.#producerEpoch,
      baseSequence,
      isTransactional: true,
      records: values.map((value) => ({ key: null, value: Buffer.from(value), timestamp, headers: [] })),
    });

    const errorCode = await this.#attempts.repeat(() => {
      this.retries++;
      return this.#produce(topic, index, records);
    }, Number.POSITIVE_INFINITY);
    this.retries--;
    this.#check(`Produce to ${key}`, errorCode);
    this.#sequences.set(key, baseSequence + values.length);
  }

  /**
   * Commits a group's offset as part of the transaction.
   *
   * @throws ProducerFencedError
   */
  async commitOffset(groupId: string, name: string, partitionIndex: number, offset: number): Promise<void> {
    if (!this.#isVersion2) await this.#addOffsets(groupId);
    const partition = newTxnOffsetCommitRequestPartition({ partitionIndex, committedOffset: BigInt(offset) });
    const request = newTxnOffsetCommitRequest({
      ...this.#identity,
      groupId,
      topics: [newTxnOffsetCommitRequestTopic({ name, partitions: [partition] })],
    });
    const response = await this.#send(this.#groupOf(groupId), this.#apis.commit, request, ({ topics }) => {
      return topics[0]?.partitions[0];
    });
    this.#check('TxnOffsetCommit', response.errorCode);
  }

  /**
   * Commits or aborts the transaction.
   *
   * @throws ProducerFencedError if the producer is fenced. The transaction may still have been committed.
   */
  async end(committed: boolean): Promise<void> {
    const request = newEndTxnRequest({ ...this.#identity, committed });
    const response = await this.#send(this.#coordinator, this.#apis.end, request, (whole) => whole);
    this.#check('EndTxn', response.errorCode);
    this.#added.clear();
    if (this.#isVersion2) this.#enter(response.producerId, response.producerEpoch);
  }

  async #addPartition(name: string, index: number): Promise<void> {
    const key = `${name}-${index}`;
    if (this.#added.has(key)) return;
    const { transactionalId, producerId, producerEpoch } = this.#identity;
    const request = newAddPartitionsToTxnRequest({
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [index] }],
    });
    const { errorCode } = await this.#send(this.#coordinator, addPartitionsApi, request, (response) => {
      const result = response.resultsByTopicV3AndBelow[0]?.resultsByPartition[0];
      return result && { errorCode: result.partitionErrorCode };
    });
    this.#check(`AddPartitionsToTxn of ${key}`, errorCode);
    this.#added.add(key);
  }

  async #addOffsets(groupId: string): Promise<void> {
    const request = newAddOffsetsToTxnRequest({ ...this.#identity, groupId });
    const { errorCode } = await this.#send(this.#coordinator, addOffsetsToTxnApi, request, (response) => response);
    this.#check('AddOffsetsToTxn', errorCode);
  }

  async #send<Request, Response, Result extends { readonly errorCode: ErrorCode }>(
    coordinator: CoordinatorClient,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    read: (response: Response) => Result | undefined,
  ): Promise<Result> {
    const { retries } = coordinator;
    const result = await coordinator.untilFinal(api, request, read);
    this.retries += coordinator.retries - retries;
    return result;
  }

  /**
   * Sends one Produce request, and resolves with its error code.
   *
   * @throws ApiError if the error is transient.
   */
  async #produce(name: string, index: number, records: Uint8Array): Promise<ErrorCode> {
    const leader = await this.#cluster.leaderOf(name, index);
    const response = await this.#cluster.send(
      leader.nodeId,
      this.#apis.produce,
      this.#produceRequest(name, leader, index, records),
    );
    const { errorCode } = response.responses[0]!.partitionResponses[0]!;
    if (!TRANSIENT_PRODUCE_ERRORS.has(errorCode)) return errorCode;
    this.#cluster.metadata.markStale(leader);
    throw new ApiError(errorCode);
  }

  #produceRequest(name: string, { topicId }: PartitionLeader, index: number, records: Uint8Array) {
    return newProduceRequest({
      transactionalId: this.transactionalId,
      acks: -1,
      timeoutMs: ACKS_TIMEOUT_MS,
      topicData: [{ name, topicId, partitionData: [{ index, records }] }],
    });
  }

  get #identity(): ProducerIdAndEpoch & { readonly transactionalId: string } {
    const { transactionalId } = this;
    return { transactionalId, producerId: this.#producerId, producerEpoch: this.#producerEpoch };
  }

  #groupOf(groupId: string): CoordinatorClient {
    const create = () => new CoordinatorClient(this.#cluster, CoordinatorType.GROUP, groupId);
    return getOrInsert(this.#groups, groupId, create);
  }

  #check(what: string, errorCode: ErrorCode): void {
    if (errorCode === ErrorCode.NONE) return;
    const text = `${this.transactionalId}: ${what} failed with ${errorName(errorCode)}`;
    if (errorCode === ErrorCode.TRANSACTION_ABORTABLE) throw new TransactionAbortableError(text);
    throw FENCED.has(errorCode) ? new ProducerFencedError(text) : new Error(text);
  }

  /** Starts a new epoch, in which sequence numbers begin at 0. */
  #enter(producerId: bigint, producerEpoch: number): void {
    this.#producerId = producerId;
    this.#producerEpoch = producerEpoch;
    this.#sequences.clear();
    this.#added.clear();
  }
}
