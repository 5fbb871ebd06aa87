/**
 * Appends the batches of one produce request, and builds its response.
 * Source: kafka.server.KafkaApis.handleProduceRequest.
 */
import { type Clock, partitionName, TimeSlice, toBytes, ZERO_UUID } from '@skarab/base';
import type { BatchInspector, Inspection } from '@skarab/log';
import {
  ErrorCode,
  newPartitionProduceResponse,
  newProduceResponse,
  type PartitionProduceResponse,
  type ProduceRequest,
  type TopicProduceData,
  type TopicProduceResponse,
} from '@skarab/protocol';
import { validateProduceBatches } from '@skarab/records';
import type { Audit } from '@skarab/security';
import type { ProduceVerdict } from '../coordinator/produce-verification.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Partition } from '../replica/partition.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';

import { Acknowledgements } from './acknowledgements.ts';

export interface AppendDependencies {
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly inspector: BatchInspector;
  readonly clock: Clock;
}

export const TOPIC_IDS_VERSION = 13;
/** For these errors, JVM Kafka's response does not include the log start offset. */
const WITHOUT_LOG_START: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
]);
/** The only client that can write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client';

/** Returns the key of a topic in the response: its ID if the request uses IDs, otherwise its name. */
const topicOf = ({ name, topicId }: TopicProduceResponse): string => (topicId === ZERO_UUID ? name : topicId);

/** A topic as the request identifies it. `topicId` is the zero UUID if the request uses topic names. */
type RequestedTopic = Pick<TopicProduceResponse, 'name' | 'topicId'>;

/** A batch that could not be appended immediately. */
interface Delayed {
  readonly topic: RequestedTopic;
  readonly result: PartitionProduceResponse;
  readonly records: Uint8Array | null;
  /**
   * The partition for which the batch must be inspected before it is appended; undefined if no append has been tried
   * yet.
   */
  readonly partition: Partition | undefined;
}

export class ProduceAppends {
  readonly response = newProduceResponse();
  readonly acknowledgements: Acknowledgements;
  readonly #deps: AppendDependencies;
  readonly #context: RequestContext;
  readonly #request: ProduceRequest;
  /** The topic entries of the response, by topic. The map is created only once the response has more than one topic. */
  #resultsByTopic: Map<string, TopicProduceResponse> | undefined;
  /** The verification result of each partition's transactional batch. */
  #verdicts: ReadonlyMap<string, ProduceVerdict> | undefined;
  readonly #delayed: Delayed[] = [];
  /** Maps each partition's `records` field in the request to its validation result from a worker thread. */
  #inspections: Map<unknown, Inspection | null> | undefined;
  /** Created lazily, so that requests for a single partition do not read the clock. */
  #slice: TimeSlice | undefined;

  constructor(deps: AppendDependencies, context: RequestContext, request: ProduceRequest) {
    this.#deps = deps;
    this.#context = context;
    this.#request = request;
    this.acknowledgements = new Acknowledgements(request.acks);
  }

  /** True if `begin` has delayed some batches, which `finish` must append. */
  get hasDelayed(): boolean {
    return this.#delayed.length > 0;
  }

  /**
   * Sends compressed batches to worker threads for validation. Batches that the client may not append are skipped.
   * The caller must await the returned promise before it calls `begin`. Returns undefined if no thread has taken a
   * batch.
   */
  inspectAhead(): Promise<unknown> | undefined {
    const { replicas, inspector } = this.#deps;
    const context = this.#context;
    const running: Promise<unknown>[] = [];
    for (const topic of this.#request.topicData) {
      const name = this.#nameOf(topic);
      if (checkTopicAccess(context, name, 'never') !== ErrorCode.NONE) continue;
      for (const { index, records } of topic.partitionData) {
        const partition = replicas.get(name, index);
        if (partition?.isLeader !== true || !(records instanceof Uint8Array)) continue;
        if (validateProduceBatches(records, context.apiVersion) !== null) continue;
        const inspected = inspector.inspectAhead(partition.log, records);
        if (inspected === undefined) continue;
        this.#inspections ??= new Map();
        running.push(inspected.then((inspection) => this.#inspections?.set(records, inspection)));
      }
    }
    return running.length > 0 ? Promise.all(running) : undefined;
  }

  /**
   * Appends the batches that need no inspection, until the time slice is used up. The remaining batches are left for
   * `finish`.
   */
  begin(verdicts?: ReadonlyMap<string, ProduceVerdict>): void {
    const { topicData } = this.#request;
    this.#verdicts = verdicts;
    if (topicData.length > 1 || (topicData[0]?.partitionData.length ?? 0) > 1)
      this.#slice = new TimeSlice(this.#deps.clock);
    for (const topic of topicData) this.#appendTopic(topic);
  }

  /** Appends the delayed batches. Checks each partition again, because its state may have changed during the delay. */
  async finish(): Promise<void> {
    const { inspector } = this.#deps;
    for (const { topic, result, records, partition } of this.#delayed) {
      if (this.#slice?.isOver) await this.#slice.renew();
      let uninspected = partition ?? this.#appendPartition(topic, result, records);
      while (uninspected !== undefined) {
        const inspection = await inspector.inspect(uninspected.log, records!, this.#context.frameBytes);
        if (inspection === null) fail(result, ErrorCode.NOT_ENOUGH_REPLICAS);
        uninspected = inspection === null ? undefined : this.#appendPartition(topic, result, records, inspection);
      }
    }
  }

  /** Returns an empty name for an unknown topic ID. */
  #nameOf({ name, topicId }: TopicProduceData): string {
    if (this.#context.apiVersion < TOPIC_IDS_VERSION) return name;
    return this.#deps.metadata.topicById(topicId)?.name ?? '';
  }

  #appendTopic(topic: TopicProduceData): void {
    const usesIds = this.#context.apiVersion >= TOPIC_IDS_VERSION;
    const name = this.#nameOf(topic);
    const topicError = checkTopicAccess(this.#context, name);
    const response = this.#entryOf(name, usesIds ? topic.topicId : ZERO_UUID);
    for (const { index, records } of topic.partitionData) {
      const result = newPartitionProduceResponse();
      result.index = index;
      result.baseOffset = -1n;
      response.partitionResponses.push(result);
      if (topicError !== ErrorCode.NONE) fail(result, topicError);
      else this.#appendOrDelay(response, result, records && toBytes(records));
    }
  }

  /** Returns the topic's entry in the response. A topic that the request names twice has one entry. */
  #entryOf(name: string, topicId: string): TopicProduceResponse {
    const { responses } = this.response;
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

  #appendOrDelay(topic: RequestedTopic, result: PartitionProduceResponse, records: Uint8Array | null): void {
    const isDelayed = this.#slice?.isOver === true;
    const partition = isDelayed ? undefined : this.#appendPartition(topic, result, records);
    if (isDelayed || partition !== undefined) this.#delayed.push({ topic, result, records, partition });
  }

  /**
   * Appends a batch, or sets an error in the batch's result.
   * If the batch must be inspected first, this method changes nothing and returns the partition.
   */
  #appendPartition(
    { name: topic, topicId }: RequestedTopic,
    result: PartitionProduceResponse,
    records: Uint8Array | null,
    inspection: Inspection | null = this.#inspections?.get(records) ?? null,
  ): Partition | undefined {
    const { metadata, replicas } = this.#deps;
    const { acks } = this.#request;
    if (metadata.topic(topic)?.partitions[result.index] === undefined) {
      fail(result, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return undefined;
    }

    const malformed = validateProduceBatches(records, this.#context.apiVersion);
    if (malformed !== null) {
      // As in JVM Kafka, the result has an error message only if the batch is unreadable.
      fail(result, malformed.error, malformed.error === ErrorCode.CORRUPT_MESSAGE ? malformed.message : null);
      return undefined;
    }

    const verdict = this.#verdicts?.get(partitionName({ topic, partition: result.index }));
    if (verdict !== undefined && 'message' in verdict) {
      fail(result, verdict.errorCode, verdict.message);
      return undefined;
    }

    if (acks !== 0 && acks !== 1 && acks !== -1) {
      fail(result, ErrorCode.INVALID_REQUIRED_ACKS);
      return undefined;
    }

    if (isInternalTopic(topic) && this.#context.clientId !== ADMIN_CLIENT_ID) {
      fail(result, ErrorCode.INVALID_TOPIC_EXCEPTION);
      return undefined;
    }

    const partition = replicas.get(topic, result.index);
    if (partition === undefined) {
      fail(result, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return undefined;
    }

    // The topic was deleted and recreated, and the request's topic ID differs from that of the local replica.
    if (topicId !== ZERO_UUID && partition.topicId !== topicId) {
      fail(result, ErrorCode.UNKNOWN_TOPIC_ID);
      return undefined;
    }

    const appended = partition.tryAppend(records!, acks, inspection, verdict?.guard ?? undefined);
    if (appended === null) return partition;

    result.logStartOffset = BigInt(WITHOUT_LOG_START.has(appended.errorCode) ? -1 : appended.logStartOffset);
    if ('errorMessage' in appended) {
      // As in JVM Kafka, the result has an error message only if the error can be traced to individual records.
      fail(result, appended.errorCode, appended.recordErrors.length > 0 ? appended.errorMessage : null);
      result.recordErrors = appended.recordErrors.map(({ batchIndex, message }) => ({
        batchIndex,
        batchIndexErrorMessage: message,
      }));
      return undefined;
    }

    this.acknowledgements.add(partition, appended, result);
    return undefined;
  }
}

/** Returns why the client cannot write to a topic, or NONE. `name` is empty for an unknown topic ID. */
export function checkTopicAccess(context: RequestContext, name: string, audit: Audit = 'always'): ErrorCode {
  if (context.apiVersion >= TOPIC_IDS_VERSION && name === '') return ErrorCode.UNKNOWN_TOPIC_ID;
  // The topic was created after the authorization decisions were requested, so there is no decision for it. Return a
  // retriable error instead of running the handler again, which would append the other batches twice.
  if (context.isRemotelyAuthorized && context.whenDecided('WRITE', 'TOPIC', () => [name]) !== undefined)
    return ErrorCode.UNKNOWN_TOPIC_ID;
  if (!context.isAuthorized('WRITE', 'TOPIC', name, audit)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return ErrorCode.NONE;
}

function fail(result: PartitionProduceResponse, errorCode: ErrorCode, message: string | null = null): void {
  result.errorCode = errorCode;
  result.errorMessage = message;
}
