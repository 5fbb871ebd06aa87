/**
 * Produce (0), versions 3-13: appends record batches to partitions.
 *
 * v3 requires batches of magic 2; v5 log start offset; v7 zstd; v8 KIP-467 record errors; v9 flexible; v10 KIP-951 current leader;
 * v11 TRANSACTION_ABORTABLE; v12 KIP-890 adds partitions to the transaction implicitly; v13 KIP-516 topic IDs. Versions 0-2 are advertised for
 * librdkafka, but not served.
 *
 * acks=1 responds after the write, acks=all once the in-sync replicas have the records. acks=0 has no response, and any error closes the connection.
 * A batch that is expensive to check (more than 2 MiB decompressed, or megabytes to recompress) is checked in slices, while later requests of its
 * connection wait. If 500 requests or 256 MiB are waiting for that, the next fails with NOT_ENOUGH_REPLICAS, which producers retry.
 * A client above producer_byte_rate is throttled after its records are appended (KIP-13, KIP-219).
 */
import { type Clock, toBytes, ZERO_UUID, nextTurn } from '@skarab/base';
import type { BatchInspector, Inspection } from '@skarab/log';
import {
  ErrorCode,
  newPartitionProduceResponse,
  newProduceResponse,
  type PartitionProduceResponse,
  type ProduceRequest,
  type ProduceResponse,
  produceApi,
  type TopicProduceData,
  type TopicProduceResponse,
} from '@skarab/protocol';
import { validateProduceBatches } from '@skarab/records';
import {
  keyOf,
  type ProduceVerdict,
  soleProducerOf,
  type TransactionalBatch,
  transactionalBatchOf,
  verifyProduce,
} from '../coordinator/produce-verification.ts';
import type { TransactionVerification } from '../coordinator/transaction-verification.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import { ConnectionTurns } from '../dispatch/connection-turns.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import { leaderHint } from '../metadata/leader-hints.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { Partition } from '../replica/partition.ts';
import type { ParkedOperation, Purgatory } from '../replica/purgatory.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { hasTransactionalBatch } from '../replica/transactional-batch.ts';

export interface ProduceParts {
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly purgatory: Purgatory;
  readonly verification: TransactionVerification;
  readonly quotas: ClientQuotas;
  readonly inspector: BatchInspector;
  readonly clock: Clock;
}

const TOPIC_IDS_VERSION = 13;
const LEADER_HINT_VERSION = 10;
/** How long the partitions of a request are appended before the request yields to the event loop. */
const SLICE_MS = 4;
/** Errors that Kafka reports without the log start offset. */
const WITHOUT_LOG_START: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
]);
/** The only client that can write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client';

/** The key of a topic in the response: its ID, if the request uses IDs. */
const topicOf = ({ name, topicId }: TopicProduceResponse): string => (topicId === ZERO_UUID ? name : topicId);

/** Walk: produce 4 — checks acks, topics and authorization; appends to each partition and waits for all of them. */
export function produceHandler(parts: ProduceParts): ApiHandler<ProduceRequest, ProduceResponse> {
  const turns = new ConnectionTurns();
  return {
    api: produceApi,
    overlaps: true,
    recyclesFrame: true,
    handle: (context, request) => new ProduceCall(parts, turns, context, request).run(),
    failure: (request, errorCode) => (request.acks === 0 ? null : failedResponse(request, errorCode)),
  };
}

/** The ID is zero if the request names topics by name. */
type RequestedTopic = Pick<TopicProduceResponse, 'name' | 'topicId'>;

/** A batch that could not be appended immediately. */
interface Delayed {
  readonly topic: RequestedTopic;
  readonly result: PartitionProduceResponse;
  readonly records: Uint8Array | null;
  /** The partition whose log must inspect the batch; undefined if no append was tried yet. */
  readonly partition: Partition | undefined;
}

/** A partition that has appended its batch, but has not acknowledged it yet. */
interface Wait {
  readonly result: PartitionProduceResponse;
  isPending: boolean;
  /** Removes the waiter from the partition. */
  cancel: (() => void) | undefined;
}

/** One produce request, from its appends to its response. */
class ProduceCall {
  readonly #parts: ProduceParts;
  readonly #turns: ConnectionTurns;
  readonly #context: RequestContext;
  readonly #request: ProduceRequest;
  readonly #response = newProduceResponse();
  /** Used once the response has more than one topic. */
  #resultsByTopic: Map<string, TopicProduceResponse> | undefined;
  /** Results of the verification of transactional batches, by partition. */
  #verdicts: ReadonlyMap<string, ProduceVerdict> | undefined;
  /** Partitions that have not acknowledged yet, and 1 until all batches are appended. */
  #pending = 1;
  #hasError = false;
  #parked: ParkedOperation | undefined;
  #finish: ((response: ProduceResponse | null) => void) | undefined;
  readonly #waits: Wait[] = [];
  readonly #delayed: Delayed[] = [];
  /** When a request for several partitions must yield to the event loop. */
  #sliceEndMs = Number.POSITIVE_INFINITY;

  constructor(parts: ProduceParts, turns: ConnectionTurns, context: RequestContext, request: ProduceRequest) {
    this.#parts = parts;
    this.#turns = turns;
    this.#context = context;
    this.#request = request;
  }

  run(): ProduceResponse | null | Promise<ProduceResponse | null> {
    if (hasTransactionalBatch(this.#request.topicData)) return this.#verifyAndAppend();
    const decided = this.#whenTopicsDecided();
    if (decided !== undefined || this.#turns.isTaken(this.#context.connection)) return this.#appendInTurn(decided);
    this.#append();
    return this.#delayed.length === 0 ? this.#acknowledge() : this.#appendDelayedInTurn();
  }

  /** A remote authorizer decides before the first append, because a request must not append twice, nor after a later one. */
  #whenTopicsDecided(): Promise<void> | undefined {
    if (!this.#context.isRemotelyAuthorized) return undefined;
    const usesIds = this.#context.apiVersion >= TOPIC_IDS_VERSION;
    const names = (): string[] =>
      this.#request.topicData.flatMap(({ name, topicId }) =>
        usesIds ? (this.#parts.metadata.topicById(topicId)?.name ?? []) : name,
      );
    return this.#context.whenDecided('WRITE', 'TOPIC', names);
  }

  /** `decided`: resolves once the client's permissions are known; undefined if they are. */
  async #appendInTurn(decided: Promise<void> | undefined): Promise<ProduceResponse | null> {
    const turn = await this.#turns.take(this.#context.connection);
    try {
      if (decided !== undefined) await decided;
      this.#append();
      await this.#appendDelayed();
      // Not awaited: the turn ends when the batches are staged, not when they are replicated.
      return this.#acknowledge();
    } finally {
      turn[Symbol.dispose]();
    }
  }

  async #appendDelayedInTurn(): Promise<ProduceResponse | null> {
    const turn = await this.#turns.take(this.#context.connection);
    try {
      await this.#appendDelayed();
      return this.#acknowledge();
    } finally {
      turn[Symbol.dispose]();
    }
  }

  /** Verifies the transaction first. The logs need the result to append its batches. */
  async #verifyAndAppend(): Promise<ProduceResponse | null> {
    const turn = await this.#turns.take(this.#context.connection);
    try {
      const { transactionalId } = this.#request;
      await this.#context.whenDecided('WRITE', 'TRANSACTIONAL_ID', () =>
        transactionalId === null ? [] : [transactionalId],
      );
      if (transactionalId === null || !this.#context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', transactionalId))
        return failedResponse(this.#request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      await this.#whenTopicsDecided();
      const batches = this.#transactionalBatches();
      const producer = soleProducerOf(batches);
      if (producer === null && batches.length > 0)
        return failedResponse(this.#request, ErrorCode.INVALID_PRODUCER_ID_MAPPING);
      if (producer !== null) {
        const { verification } = this.#parts;
        const { producerId, producerEpoch } = producer;
        const transaction = { transactionalId, producerId, producerEpoch };
        this.#verdicts = await verifyProduce(verification, transaction, batches, this.#context.apiVersion);
      }
      this.#append();
      await this.#appendDelayed();
      return this.#acknowledge();
    } finally {
      turn[Symbol.dispose]();
    }
  }

  /** Returns the transactional batches that pass all checks before the verification. */
  #transactionalBatches(): TransactionalBatch[] {
    const { apiVersion } = this.#context;
    const usesIds = apiVersion >= TOPIC_IDS_VERSION;
    return this.#request.topicData.flatMap((topic) => {
      const known = usesIds ? this.#parts.metadata.topicById(topic.topicId) : this.#parts.metadata.topic(topic.name);
      if (known === undefined || this.#topicError(known.name, usesIds) !== ErrorCode.NONE) return [];
      return topic.partitionData.flatMap(({ index, records }) => {
        const bytes = records && toBytes(records);
        if (known.partitions[index] === undefined || validateProduceBatches(bytes, apiVersion) !== null) return [];
        return transactionalBatchOf(known.name, index, bytes!) ?? [];
      });
    });
  }

  #append(): void {
    const { topicData } = this.#request;
    if (topicData.length > 1 || (topicData[0]?.partitionData.length ?? 0) > 1) this.#beginSlice();
    for (const topic of topicData) this.#appendTopic(topic);
  }

  #beginSlice(): void {
    this.#sliceEndMs = this.#parts.clock.monotonicMs() + SLICE_MS;
  }

  get #isSliceOver(): boolean {
    return this.#sliceEndMs !== Number.POSITIVE_INFINITY && this.#parts.clock.monotonicMs() >= this.#sliceEndMs;
  }

  /** Appends delayed batches. Checks each partition again, because it may have changed since. */
  async #appendDelayed(): Promise<void> {
    const { clock, inspector } = this.#parts;
    for (const { topic, result, records, partition } of this.#delayed) {
      if (this.#isSliceOver) {
        await nextTurn(clock);
        this.#beginSlice();
      }
      let uninspected = partition ?? this.#appendPartition(topic, result, records, null);
      while (uninspected !== undefined) {
        const inspection = await inspector.inspect(uninspected.log, records!, this.#context.frameBytes);
        if (inspection === null) this.#fail(result, ErrorCode.NOT_ENOUGH_REPLICAS);
        uninspected = inspection === null ? undefined : this.#appendPartition(topic, result, records, inspection);
      }
    }
  }

  /** All batches are staged: responds once they are written or replicated. */
  #acknowledge(): ProduceResponse | null | Promise<ProduceResponse | null> {
    const { acks, timeoutMs } = this.#request;
    this.#settle();
    if (this.#pending === 0) return this.#conclude();
    const { promise, resolve } = Promise.withResolvers<ProduceResponse | null>();
    this.#finish = resolve;
    if (acks === -1) this.#parked = this.#parts.purgatory.park(timeoutMs, () => this.#onTimeout());
    return promise;
  }

  #appendTopic(topic: TopicProduceData): void {
    const usesIds = this.#context.apiVersion >= TOPIC_IDS_VERSION;
    const name = usesIds ? (this.#parts.metadata.topicById(topic.topicId)?.name ?? '') : topic.name;
    const topicError = this.#topicError(name, usesIds);
    const response = this.#entryOf(name, usesIds ? topic.topicId : ZERO_UUID);
    for (const { index, records } of topic.partitionData) {
      const result = newPartitionProduceResponse({ index, baseOffset: -1n });
      response.partitionResponses.push(result);
      if (topicError !== ErrorCode.NONE) this.#fail(result, topicError);
      else this.#appendOrDelay(response, result, records && toBytes(records));
    }
  }

  /** Returns the topic's entry in the response. A topic that the request names twice has one entry. */
  #entryOf(name: string, topicId: string): TopicProduceResponse {
    const { responses } = this.#response;
    const added = { name, topicId, partitionResponses: [] };
    if (responses.length > 0) {
      this.#resultsByTopic ??= new Map(responses.map((response) => [topicOf(response), response]));
      const known = this.#resultsByTopic.get(topicOf(added));
      if (known !== undefined) return known;
      this.#resultsByTopic.set(topicOf(added), added);
    }
    responses.push(added);
    return added;
  }

  #topicError(name: string, usesIds: boolean): ErrorCode {
    if (usesIds && name === '') return ErrorCode.UNKNOWN_TOPIC_ID;
    // The topic was created since the decisions were requested. Running again would append other batches twice.
    if (this.#context.isRemotelyAuthorized && this.#context.whenDecided('WRITE', 'TOPIC', () => [name]) !== undefined)
      return ErrorCode.UNKNOWN_TOPIC_ID;
    if (!this.#context.isAuthorized('WRITE', 'TOPIC', name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return ErrorCode.NONE;
  }

  #appendOrDelay(topic: RequestedTopic, result: PartitionProduceResponse, records: Uint8Array | null): void {
    const isDelayed = this.#isSliceOver;
    const partition = isDelayed ? undefined : this.#appendPartition(topic, result, records, null);
    if (isDelayed || partition !== undefined) this.#delayed.push({ topic, result, records, partition });
  }

  /** Appends a batch or fails it. Returns the partition, without doing either, if its log must inspect the batch first. */
  #appendPartition(
    { name: topic, topicId }: RequestedTopic,
    result: PartitionProduceResponse,
    records: Uint8Array | null,
    inspection: Inspection | null,
  ): Partition | undefined {
    const { metadata, replicas } = this.#parts;
    const { acks } = this.#request;
    if (metadata.topic(topic)?.partitions[result.index] === undefined) {
      this.#fail(result, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return undefined;
    }
    const malformed = validateProduceBatches(records, this.#context.apiVersion);
    if (malformed !== null) {
      // As in Kafka, only unreadable batches have a message.
      this.#fail(result, malformed.error, malformed.error === ErrorCode.CORRUPT_MESSAGE ? malformed.message : null);
      return undefined;
    }
    const verdict = this.#verdicts?.get(keyOf(topic, result.index));
    if (verdict !== undefined && 'message' in verdict) {
      this.#fail(result, verdict.errorCode, verdict.message);
      return undefined;
    }
    if (acks !== 0 && acks !== 1 && acks !== -1) {
      this.#fail(result, ErrorCode.INVALID_REQUIRED_ACKS);
      return undefined;
    }
    if (isInternalTopic(topic) && this.#context.clientId !== ADMIN_CLIENT_ID) {
      this.#fail(result, ErrorCode.INVALID_TOPIC_EXCEPTION);
      return undefined;
    }
    const partition = replicas.get(topic, result.index);
    if (partition === undefined) {
      this.#fail(result, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return undefined;
    }
    // The topic was deleted and recreated; the published metadata or this request is older.
    if (topicId !== ZERO_UUID && partition.topicId !== topicId) {
      this.#fail(result, ErrorCode.UNKNOWN_TOPIC_ID);
      return undefined;
    }
    const guard = verdict?.guard ?? null;
    const transaction = guard === null ? {} : { verificationGuard: guard };
    const appended = partition.tryAppend(records!, acks, inspection, transaction);
    if (appended === null) return partition;
    result.logStartOffset = BigInt(WITHOUT_LOG_START.has(appended.errorCode) ? -1 : appended.logStartOffset);
    if ('errorMessage' in appended) {
      // As in Kafka, only errors of single records have a message.
      this.#fail(result, appended.errorCode, appended.recordErrors.length > 0 ? appended.errorMessage : null);
      result.recordErrors = appended.recordErrors.map(({ batchIndex, message }) => ({
        batchIndex,
        batchIndexErrorMessage: message,
      }));
      return undefined;
    }
    const wait: Wait = { result, isPending: true, cancel: undefined };
    this.#waits.push(wait);
    this.#pending++;
    wait.cancel = partition.whenAcknowledged(acks, appended.nextOffset, (errorCode) => {
      if (!wait.isPending) return;
      wait.isPending = false;
      if (errorCode === ErrorCode.NONE) {
        result.baseOffset = BigInt(appended.baseOffset);
        result.logAppendTimeMs = BigInt(appended.logAppendTimeMs);
      } else this.#fail(result, errorCode);
      this.#settle();
    });
    return undefined;
  }

  #fail(result: PartitionProduceResponse, errorCode: ErrorCode, message: string | null = null): void {
    this.#hasError = true;
    result.errorCode = errorCode;
    result.errorMessage = message;
  }

  #settle(): void {
    this.#pending--;
    if (this.#pending === 0) this.#finish?.(this.#conclude());
  }

  #onTimeout(): void {
    for (const wait of this.#waits) {
      if (!wait.isPending) continue;
      wait.isPending = false;
      wait.cancel?.();
      this.#fail(wait.result, ErrorCode.REQUEST_TIMED_OUT);
      this.#pending--;
    }
    this.#finish?.(this.#conclude());
  }

  #conclude(): ProduceResponse | null {
    this.#parked?.complete();
    const { quotas } = this.#parts;
    const throttleMs = quotas.isEnabled ? quotas.onProduced(this.#context) : 0;
    if (this.#request.acks === 0) {
      if (this.#hasError) this.#context.connection.close('produce with acks=0 failed');
      else if (throttleMs > 0) this.#context.connection.mute(throttleMs);
      return null;
    }
    this.#response.throttleTimeMs = throttleMs;
    if (this.#hasError && this.#context.apiVersion >= LEADER_HINT_VERSION) this.#hintLeaders();
    return this.#response;
  }

  /** KIP-951: reports the current leaders of partitions that this broker does not lead. */
  #hintLeaders(): void {
    const { metadata } = this.#parts;
    const { responses, nodeEndpoints } = this.#response;
    for (const topic of responses) {
      for (const result of topic.partitionResponses) {
        if (result.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) continue;
        const partition = metadata.topic(topic.name)?.partitions[result.index];
        if (partition === undefined) continue;
        result.currentLeader = leaderHint(metadata, this.#context.listenerName, partition, nodeEndpoints);
      }
    }
  }
}

function failedResponse(request: ProduceRequest, errorCode: ErrorCode): ProduceResponse {
  return newProduceResponse({
    responses: request.topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) =>
        newPartitionProduceResponse({ index, errorCode, baseOffset: -1n }),
      ),
    })),
  });
}
