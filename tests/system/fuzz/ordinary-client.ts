/**
 * A client that does what applications do: creates topics, appends and fetches records, commits offsets, joins groups.
 *
 * It retries errors as real clients do, and fails when a step takes longer than `maxWaitMs`. It uses the raw client
 * instead of `@skarab/connections`, so that it judges the broker independently.
 */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ApiKey,
  type CreateTopicsResponse,
  type DeleteTopicsResponse,
  ErrorCode,
  type FetchResponse,
  type FindCoordinatorResponse,
  type JoinGroupResponse,
  type MetadataResponse,
  newCreatableTopic,
  newCreatableTopicConfig,
  newCreateTopicsRequest,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newFindCoordinatorRequest,
  newJoinGroupRequest,
  newJoinGroupRequestProtocol,
  newLeaveGroupRequest,
  newMemberIdentity,
  newMetadataRequest,
  newMetadataRequestTopic,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetCommitRequestTopic,
  newPartitionProduceData,
  newProduceRequest,
  newSyncGroupRequest,
  newTopicProduceData,
  type OffsetCommitResponse,
  type ProduceResponse,
  type SyncGroupResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { RawClient } from '../../harness/raw-client/raw-client.ts';

const RETRY_MS = 20;
const MEMBER_ID_REQUIRED = ErrorCode.MEMBER_ID_REQUIRED;

export class OrdinaryClient {
  readonly #ports: readonly number[];
  readonly #maxWaitMs: number;
  readonly #clients = new Map<number, RawClient>();
  /** The slowest step. */
  longest = { what: 'nothing', tookMs: 0 };

  constructor(ports: readonly number[], maxWaitMs: number) {
    this.#ports = ports;
    this.#maxWaitMs = maxWaitMs;
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }

  /**
   * Sets configurations that keep all records, because fuzzed requests may change the broker's defaults. Resolves to
   * the topic ID.
   */
  async createTopic(name: string, replicationFactor: number): Promise<string> {
    const configs = Object.entries({ 'retention.ms': '-1', 'cleanup.policy': 'delete', 'min.insync.replicas': '1' });
    const topic = newCreatableTopic({
      name,
      numPartitions: 1,
      replicationFactor,
      configs: configs.map(([key, value]) => newCreatableTopicConfig({ name: key, value })),
    });
    return this.#until(`creating ${name}`, async () => {
      const request = newCreateTopicsRequest({ topics: [topic], timeoutMs: this.#maxWaitMs });
      const { topics } = await this.#call<CreateTopicsResponse>(this.#ports[0]!, ApiKey.CREATE_TOPICS, 7, request);
      const { errorCode } = topics[0]!;
      assert(errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS, `error ${errorCode}`);
      return topics[0]!.topicId;
    });
  }

  topics(): Promise<MetadataResponse['topics']> {
    const request = newMetadataRequest({ topics: null });
    return this.#until(
      'listing topics',
      async () => (await this.#call<MetadataResponse>(this.#ports[0]!, ApiKey.METADATA, 12, request)).topics,
    );
  }

  removeTopics(names: readonly string[]): Promise<void> {
    const topics = names.map((name) => newDeleteTopicState({ name }));
    const request = newDeleteTopicsRequest({ topics, timeoutMs: this.#maxWaitMs });
    return this.#until(`deleting ${names.length} topics`, async () => {
      await this.#call<DeleteTopicsResponse>(this.#ports[0]!, ApiKey.DELETE_TOPICS, 6, request);
    });
  }

  /** Resolves to the offset of the record. */
  write(topic: string, value: string): Promise<number> {
    const records = buildBatch({
      records: [{ key: null, value: Buffer.from(value), timestamp: Date.now(), headers: [] }],
    });
    const partitionData = [newPartitionProduceData({ index: 0, records })];
    const request = newProduceRequest({
      acks: -1,
      timeoutMs: this.#maxWaitMs,
      topicData: [newTopicProduceData({ name: topic, partitionData })],
    });
    return this.#until(`appending to ${topic}`, async () => {
      const port = await this.#leaderOf(topic);
      const { responses } = await this.#call<ProduceResponse>(port, ApiKey.PRODUCE, 12, request);
      const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
      assert.equal(errorCode, ErrorCode.NONE, `error ${errorCode}`);
      return Number(baseOffset);
    });
  }

  /** Fetches batches from an offset on, up to 1 MiB. */
  read(topic: string, fetchOffset: number): Promise<Uint8Array> {
    const partition = newFetchRequestFetchPartition({ fetchOffset: BigInt(fetchOffset), partitionMaxBytes: 1 << 20 });
    const topics = [newFetchRequestFetchTopic({ topic, partitions: [partition] })];
    const request = newFetchRequest({ maxBytes: 1 << 20, minBytes: 1, maxWaitMs: 100, sessionEpoch: -1, topics });
    return this.#until(`fetching from ${topic} at ${fetchOffset}`, async () => {
      const port = await this.#leaderOf(topic);
      const { responses } = await this.#call<FetchResponse>(port, ApiKey.FETCH, 12, request);
      const { errorCode, records } = responses[0]!.partitions[0]!;
      assert.equal(errorCode, ErrorCode.NONE, `error ${errorCode}`);
      assert(records instanceof Uint8Array && records.length > 0, 'no records');
      return records;
    });
  }

  commit(groupId: string, topic: string, offset: number): Promise<void> {
    const partitions = [newOffsetCommitRequestPartition({ committedOffset: BigInt(offset) })];
    const topics = [newOffsetCommitRequestTopic({ name: topic, partitions })];
    const request = newOffsetCommitRequest({ groupId, generationIdOrMemberEpoch: -1, topics });
    return this.#until(`committing an offset of ${groupId}`, async () => {
      const port = await this.#coordinatorOf(groupId);
      const response = await this.#call<OffsetCommitResponse>(port, ApiKey.OFFSET_COMMIT, 9, request);
      const { errorCode } = response.topics[0]!.partitions[0]!;
      assert.equal(errorCode, ErrorCode.NONE, `error ${errorCode}`);
    });
  }

  /** Joins a group, receives an assignment and leaves. */
  joinAndLeave(groupId: string): Promise<void> {
    let memberId = '';

    return this.#until(`joining ${groupId}`, async () => {
      const port = await this.#coordinatorOf(groupId);
      const protocols = [newJoinGroupRequestProtocol({ name: 'range' })];
      const common = { groupId, sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, protocolType: 'consumer' };

      const join = () =>
        this.#call<JoinGroupResponse>(
          port,
          ApiKey.JOIN_GROUP,
          9,
          newJoinGroupRequest({ ...common, memberId, protocols }),
        );

      let joined = await join();
      if (joined.errorCode === MEMBER_ID_REQUIRED) {
        memberId = joined.memberId;
        joined = await join();
      }
      assert.equal(joined.errorCode, ErrorCode.NONE, `error ${joined.errorCode}`);

      const { generationId } = joined;
      const assignments = [{ memberId, assignment: new Uint8Array(4) }];
      const sync = newSyncGroupRequest({
        groupId,
        generationId,
        memberId,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments,
      });
      const { errorCode } = await this.#call<SyncGroupResponse>(port, ApiKey.SYNC_GROUP, 5, sync);
      assert.equal(errorCode, ErrorCode.NONE, `error ${errorCode}`);

      const leave = newLeaveGroupRequest({ groupId, members: [newMemberIdentity({ memberId })] });
      await this.#call(port, ApiKey.LEAVE_GROUP, 5, leave);
    });
  }

  /** True if a request gets any response. */
  async getsResponse(port: number, apiKey: number, version: number, request: object): Promise<boolean> {
    try {
      const client = await RawClient.connect(port);
      try {
        await client.callForBody(apiKey, version, request, this.#maxWaitMs);
        return true;
      } finally {
        client.close();
      }
    } catch {
      return false;
    }
  }

  async #until<T>(what: string, attempt: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    let lastError = '';
    for (;;) {
      try {
        const result = await attempt();
        const tookMs = Math.round(performance.now() - startedAt);
        if (tookMs > this.longest.tookMs) this.longest = { what: `${what}${lastError}`, tookMs };
        return result;
      } catch (error) {
        const tookMs = Math.round(performance.now() - startedAt);
        if (tookMs > this.#maxWaitMs)
          throw new Error(`${what} failed for ${tookMs} ms: ${error instanceof Error ? error.message : error}`);
        lastError = ` (${error instanceof Error ? error.message : error})`;
        await sleep(RETRY_MS);
      }
    }
  }

  async #call<Response extends object>(port: number, apiKey: number, version: number, request: object) {
    let client = this.#clients.get(port);
    if (client === undefined || client.isClosed) {
      client = await RawClient.connect(port, { clientId: 'ordinary' });
      this.#clients.set(port, client);
    }
    return client.call<Response>(apiKey, version, request, this.#maxWaitMs);
  }

  async #leaderOf(topic: string): Promise<number> {
    const request = newMetadataRequest({ topics: [newMetadataRequestTopic({ name: topic })] });
    const response = await this.#call<MetadataResponse>(this.#ports[0]!, ApiKey.METADATA, 12, request);
    const leaderId = response.topics[0]?.partitions[0]?.leaderId;
    const leader = response.brokers.find(({ nodeId }) => nodeId === leaderId);
    assert(leader !== undefined, `${topic} has no leader`);
    return leader.port;
  }

  async #coordinatorOf(groupId: string): Promise<number> {
    const request = newFindCoordinatorRequest({ keyType: 0, coordinatorKeys: [groupId] });
    const response = await this.#call<FindCoordinatorResponse>(this.#ports[0]!, ApiKey.FIND_COORDINATOR, 4, request);
    const { errorCode, port } = response.coordinators[0]!;
    assert.equal(errorCode, ErrorCode.NONE, `no coordinator: ${errorCode}`);
    return port;
  }
}
