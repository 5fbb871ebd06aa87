/**
 * A client that ignores throttle times, and measures the delays that the broker enforces.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import {
  type AlterClientQuotasResponse,
  ApiKey,
  type CreatePartitionsResponse,
  type CreateTopicsResponse,
  type DeleteTopicsResponse,
  type DescribeClientQuotasResponse,
  type FetchResponse,
  type MetadataResponse,
  newAlterClientQuotasRequest,
  newCreatableTopic,
  newCreatePartitionsRequest,
  newCreatePartitionsTopic,
  newCreateTopicsRequest,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newMetadataRequest,
  newMetadataRequestTopic,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { until } from '../eventually.ts';
import { RawClient } from './raw-client.ts';

const TIMEOUT_MS = 20_000;
/** The last version of Produce and Fetch with topic names instead of IDs. */
const NAMES_VERSION = 12;

/** The result of a request, as far as it concerns quotas. */
export interface TimedResponse {
  readonly throttleMs: number;
  /** When the request was sent, by `performance.now()`. */
  readonly startMs: number;
  /** Time from the request to the response. */
  readonly tookMs: number;
  readonly bytes: number;
  /** The error code of each topic. */
  readonly errorCodes: readonly number[];
}

export class QuotaClient {
  readonly #client: RawClient;
  #markers = 0;

  private constructor(client: RawClient) {
    this.#client = client;
  }

  /** Connects with a client ID; the connection is closed when the test ends. */
  static async connect(t: TestContext, { port }: { readonly port: number }, clientId: string): Promise<QuotaClient> {
    const client = await RawClient.connect(port, { clientId });
    t.after(() => client.close());
    return new QuotaClient(client);
  }

  /** Sets a quota; null removes it. */
  async setQuota(entity: Readonly<Record<string, string | null>>, key: string, value: number | null): Promise<void> {
    await this.#alterQuota(entity, key, value);
    // A broker may report a change just before it enforces it. It applies changes in order, so wait until it reports a
    // second, marker change.
    await this.#alterQuota({ 'client-id': 'marker' }, 'producer_byte_rate', ++this.#markers);
  }

  /** Resolves once the broker describes the new value. */
  async #alterQuota(entity: Readonly<Record<string, string | null>>, key: string, value: number | null): Promise<void> {
    const parts = Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
    const ops = [{ key, value: value ?? 0, remove: value === null }];
    const request = newAlterClientQuotasRequest({ entries: [{ entity: parts, ops }] });
    const { entries } = await this.#client.call<AlterClientQuotasResponse>(ApiKey.ALTER_CLIENT_QUOTAS, 1, request);
    assert.equal(entries[0]?.errorCode, 0, entries[0]?.errorMessage ?? '');

    // Match type 0 is an exact name, and 1 the default.
    const components = parts.map(({ entityType, entityName: match }) => ({
      entityType,
      matchType: match === null ? 1 : 0,
      match,
    }));
    await until(async () => {
      const described = await this.#client.call<DescribeClientQuotasResponse>(ApiKey.DESCRIBE_CLIENT_QUOTAS, 1, {
        components,
        strict: true,
      });
      return (described.entries?.[0]?.values.find((one) => one.key === key)?.value ?? null) === value;
    });
  }

  /** From version 6 on, the controller rejects mutations above the quota. */
  createTopic(name: string, numPartitions = 1, version = 7): Promise<TimedResponse> {
    const topics = [newCreatableTopic({ name, numPartitions, replicationFactor: 1 })];
    const request = newCreateTopicsRequest({ topics, timeoutMs: TIMEOUT_MS });
    return this.#measure<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, version, request, (response) => ({
      errorCodes: response.topics.map(({ errorCode }) => errorCode),
    }));
  }

  deleteTopic(name: string): Promise<TimedResponse> {
    const request = newDeleteTopicsRequest({ topics: [newDeleteTopicState({ name })], timeoutMs: TIMEOUT_MS });
    return this.#measure<DeleteTopicsResponse>(ApiKey.DELETE_TOPICS, 6, request, ({ responses }) => ({
      errorCodes: responses.map(({ errorCode }) => errorCode),
    }));
  }

  createPartitions(name: string, count: number): Promise<TimedResponse> {
    const topics = [newCreatePartitionsTopic({ name, count, assignments: null })];
    const request = newCreatePartitionsRequest({ topics, timeoutMs: TIMEOUT_MS });
    return this.#measure<CreatePartitionsResponse>(ApiKey.CREATE_PARTITIONS, 3, request, ({ results }) => ({
      errorCodes: results.map(({ errorCode }) => errorCode),
    }));
  }

  /** Appends a record whose value has this size. */
  produce(topic: string, bytes: number): Promise<TimedResponse> {
    const value = Buffer.alloc(bytes);
    const records = buildBatch({ records: [{ key: null, value, timestamp: Date.now(), headers: [] }] });
    const partitionData = [newPartitionProduceData({ index: 0, records })];
    const topicData = [newTopicProduceData({ name: topic, partitionData })];
    const request = newProduceRequest({ acks: 1, timeoutMs: TIMEOUT_MS, topicData });
    return this.#measure<ProduceResponse>(ApiKey.PRODUCE, NAMES_VERSION, request, ({ responses }) => ({
      bytes,
      errorCodes: responses.map(({ partitionResponses }) => partitionResponses[0]?.errorCode ?? -1),
    }));
  }

  /** Fetches one batch without a session. */
  fetch(topic: string, fetchOffset: number): Promise<TimedResponse> {
    const partition = newFetchRequestFetchPartition({ fetchOffset: BigInt(fetchOffset), partitionMaxBytes: 1 });
    const topics = [newFetchRequestFetchTopic({ topic, partitions: [partition] })];
    const request = newFetchRequest({ maxBytes: 1 << 20, minBytes: 1, sessionEpoch: -1, topics });
    return this.#measure<FetchResponse>(ApiKey.FETCH, NAMES_VERSION, request, ({ responses }) => ({
      bytes: (responses[0]?.partitions[0]?.records as Uint8Array | undefined)?.length ?? 0,
    }));
  }

  metadata(): Promise<TimedResponse> {
    return this.#measure(ApiKey.METADATA, NAMES_VERSION, newMetadataRequest({ topics: null }), () => ({}));
  }

  /** Requests the metadata of one topic. */
  describeTopic(name: string, options: { readonly create: boolean }): Promise<TimedResponse> {
    const topics = [newMetadataRequestTopic({ name })];
    const request = newMetadataRequest({ topics, allowAutoTopicCreation: options.create });
    return this.#measure<MetadataResponse>(ApiKey.METADATA, NAMES_VERSION, request, (response) => ({
      errorCodes: response.topics.map(({ errorCode }) => errorCode),
    }));
  }

  async #measure<Response extends { readonly throttleTimeMs: number }>(
    apiKey: number,
    version: number,
    request: object,
    look: (response: Response) => Partial<TimedResponse>,
  ): Promise<TimedResponse> {
    const startMs = performance.now();
    const response = await this.#client.call<Response>(apiKey, version, request, TIMEOUT_MS);
    const tookMs = performance.now() - startMs;
    return { throttleMs: response.throttleTimeMs, startMs, tookMs, bytes: 0, errorCodes: [], ...look(response) };
  }
}
