/**
 * Creates topics, changes a configuration and commits offsets, and verifies that all acknowledged changes survive a
 * restart.
 */

import {
  ApiKey,
  type CreateTopicsResponse,
  type DescribeConfigsResponse,
  ErrorCode,
  errorName,
  type IncrementalAlterConfigsResponse,
  newCreatableTopic,
  newCreateTopicsRequest,
  newDescribeConfigsRequest,
  newDescribeConfigsResource,
  newIncrementalAlterConfigsRequest,
  newIncrementalAlterConfigsRequestAlterableConfig,
  newIncrementalAlterConfigsRequestAlterConfigsResource,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetCommitRequestTopic,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  newOffsetFetchRequestTopics,
  type OffsetCommitResponse,
  type OffsetFetchResponse,
} from '@skarab/protocol';
import { until } from '../../harness/eventually.ts';
import { waitForTopics } from '../../harness/raw-client/brokers.ts';
import { ConnectionClosed, RawClient } from '../../harness/raw-client/raw-client.ts';
import type { LoadControl } from './load.ts';

const TOPIC_RESOURCE = 2;
/** Kafka's default of retention.ms; the altered values are larger. */
const DEFAULT_RETENTION_MS = 604_800_000;

/** An increasing value: the last one that was acknowledged and the last one that was sent. */
class IncreasingValue {
  acknowledged = -1;
  attempted = -1;

  next(): number {
    this.attempted++;
    return this.attempted;
  }

  expectKept(value: number, what: string): void {
    if (value >= this.acknowledged && value <= this.attempted) return;
    throw new Error(`${what} is ${value}; acknowledged was ${this.acknowledged}, attempted ${this.attempted}`);
  }
}

export class AcknowledgedChanges {
  readonly #topic: string;
  readonly #groups: readonly string[];
  readonly #topics = new Set<string>();
  readonly #offsets: ReadonlyMap<string, IncreasingValue>;
  readonly #retention = new IncreasingValue();
  #sequence = 0;

  /** `topic` must exist. */
  constructor(topic: string, groups: readonly string[]) {
    this.#topic = topic;
    this.#groups = groups;
    this.#offsets = new Map(groups.map((group) => [group, new IncreasingValue()]));
  }

  get topicCount(): number {
    return this.#topics.size;
  }

  /** Makes changes until it is stopped or the broker dies. */
  async run(port: number, control: LoadControl): Promise<void> {
    const client = await RawClient.connect(port);
    try {
      while (!control.stopped) {
        await this.#createTopic(client);
        await this.#alterRetention(client);
        for (const group of this.#groups) await this.#commit(client, group);
      }
    } catch (error) {
      if (!(error instanceof ConnectionClosed)) throw error;
    } finally {
      client.close();
    }
  }

  /** @throws Error if an acknowledged change is lost. */
  async verify(client: RawClient): Promise<void> {
    await waitForTopics(client, Object.fromEntries([...this.#topics].map((name) => [name, 1])));
    this.#retention.expectKept(await this.#describeRetention(client), 'retention.ms');
    for (const group of this.#groups) {
      this.#offsets.get(group)?.expectKept(await this.#committed(client, group), `the offset of ${group}`);
    }
  }

  async #createTopic(client: RawClient): Promise<void> {
    const name = `created-${this.#sequence++}`;
    const request = newCreateTopicsRequest({
      timeoutMs: 10_000,
      topics: [newCreatableTopic({ name, numPartitions: 1, replicationFactor: 1 })],
    });
    const { topics } = await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request);
    const errorCode = topics[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (errorCode === ErrorCode.NONE) this.#topics.add(name);
    else if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) throw new Error(`create ${name}: ${errorName(errorCode)}`);
  }

  async #alterRetention(client: RawClient): Promise<void> {
    const value = this.#retention.next();
    const config = newIncrementalAlterConfigsRequestAlterableConfig({
      name: 'retention.ms',
      value: String(DEFAULT_RETENTION_MS + 1 + value),
    });
    const resource = newIncrementalAlterConfigsRequestAlterConfigsResource({
      resourceType: TOPIC_RESOURCE,
      resourceName: this.#topic,
      configs: [config],
    });

    const request = newIncrementalAlterConfigsRequest({ resources: [resource] });
    const { responses } = await client.call<IncrementalAlterConfigsResponse>(
      ApiKey.INCREMENTAL_ALTER_CONFIGS,
      1,
      request,
    );
    const errorCode = responses[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (errorCode !== ErrorCode.NONE) throw new Error(`alter retention.ms: ${errorName(errorCode)}`);
    this.#retention.acknowledged = value;
  }

  async #describeRetention(client: RawClient): Promise<number> {
    const resource = newDescribeConfigsResource({
      resourceType: TOPIC_RESOURCE,
      resourceName: this.#topic,
      configurationKeys: ['retention.ms'],
    });
    const request = newDescribeConfigsRequest({ resources: [resource] });
    const { results } = await client.call<DescribeConfigsResponse>(ApiKey.DESCRIBE_CONFIGS, 4, request);
    return Number(results[0]?.configs[0]?.value) - 1 - DEFAULT_RETENTION_MS;
  }

  async #commit(client: RawClient, groupId: string): Promise<void> {
    const value = this.#offsets.get(groupId)!;
    const offset = value.next();
    const partition = newOffsetCommitRequestPartition({ partitionIndex: 0, committedOffset: BigInt(offset) });
    const request = newOffsetCommitRequest({
      groupId,
      generationIdOrMemberEpoch: -1,
      topics: [newOffsetCommitRequestTopic({ name: this.#topic, partitions: [partition] })],
    });
    await until(async () => {
      const { topics } = await client.call<OffsetCommitResponse>(ApiKey.OFFSET_COMMIT, 8, request);
      const errorCode = topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (errorCode === ErrorCode.NONE) return true;
      if (!isLoading(errorCode)) throw new Error(`commit of ${groupId}: ${errorName(errorCode)}`);
      return false;
    }, `the commit of ${groupId}`);
    value.acknowledged = offset;
  }

  async #committed(client: RawClient, groupId: string): Promise<number> {
    const topics = [newOffsetFetchRequestTopics({ name: this.#topic, partitionIndexes: [0] })];
    const request = newOffsetFetchRequest({ groups: [newOffsetFetchRequestGroup({ groupId, topics })] });
    const { offset } = await until(async () => {
      const { groups } = await client.call<OffsetFetchResponse>(ApiKey.OFFSET_FETCH, 8, request);
      const errorCode = groups[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (errorCode === ErrorCode.NONE) return { offset: Number(groups[0]?.topics[0]?.partitions[0]?.committedOffset) };
      if (!isLoading(errorCode)) throw new Error(`offsets of ${groupId}: ${errorName(errorCode)}`);
      return false;
    }, `the offsets of ${groupId}`);
    return offset;
  }
}

/** True for the errors of a coordinator that has not loaded its partition yet. */
function isLoading(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ||
    errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE ||
    errorCode === ErrorCode.NOT_COORDINATOR
  );
}
