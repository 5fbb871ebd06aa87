/**
 * Tracks the partitions' leaders and in-sync replicas, and the active controller.
 *
 * As in Kafka's clients, metadata with an older leader epoch is ignored. A request is sent to each broker in turn until
 * one responds within a second.
 */
import {
  ApiKey,
  type CreateTopicsResponse,
  type DescribeQuorumResponse,
  ErrorCode,
  errorName,
  type MetadataResponse,
  newCreatableTopic,
  newCreatableTopicConfig,
  newCreateTopicsRequest,
  newDescribeQuorumRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { RawClient } from '../raw-client/raw-client.ts';

/** The latest metadata of a partition. */
export interface PartitionView {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

const REQUEST_TIMEOUT_MS = 1000;
const QUORUM = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };

export class ClusterWatch {
  readonly topic: string;
  readonly #ports: ReadonlyMap<number, number>;
  readonly #partitions = new Map<number, PartitionView>();
  #refreshing: Promise<void> | undefined;
  #turn = 0;

  /** `ports` contains the ports of the brokers by ID. */
  constructor(topic: string, ports: ReadonlyMap<number, number>) {
    this.topic = topic;
    this.#ports = ports;
  }

  get partitions(): ReadonlyMap<number, PartitionView> {
    return this.#partitions;
  }

  /** Returns the port of a partition's leader; undefined if there is none. */
  leaderPort(partition: number): number | undefined {
    return this.#ports.get(this.#partitions.get(partition)?.leaderId ?? -1);
  }

  /** Updates the metadata. Concurrent calls share one request. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** True if every partition has a leader and all its replicas are in sync. */
  async isInSync(): Promise<boolean> {
    this.#partitions.clear();
    await this.refresh();
    const all = [...this.#partitions.values()];
    return (
      all.length > 0 && all.every(({ leaderId, replicas, isr }) => leaderId >= 0 && isr.length === replicas.length)
    );
  }

  /** Returns the ID of the active controller; undefined if it is unknown. */
  async activeController(): Promise<number | undefined> {
    const request = newDescribeQuorumRequest(QUORUM);
    const response = await this.#call<DescribeQuorumResponse>(ApiKey.DESCRIBE_QUORUM, 2, request).catch(
      () => undefined,
    );
    const leaderId = response?.topics[0]?.partitions[0]?.leaderId ?? -1;
    return leaderId < 0 ? undefined : leaderId;
  }

  /** @throws Error if the topic cannot be created. */
  async createTopic(partitions: number, replicas: number, configs: Readonly<Record<string, string>>): Promise<void> {
    const topic = newCreatableTopic({
      name: this.topic,
      numPartitions: partitions,
      replicationFactor: replicas,
      configs: Object.entries(configs).map(([name, value]) => newCreatableTopicConfig({ name, value })),
    });
    const request = newCreateTopicsRequest({ timeoutMs: 10_000, topics: [topic] });
    const response = await this.#call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request, 10_000);
    const { errorCode, errorMessage } = response.topics[0]!;
    if (errorCode !== ErrorCode.NONE)
      throw new Error(`create ${this.topic}: ${errorName(errorCode)} ${errorMessage ?? ''}`);
  }

  async #refresh(): Promise<void> {
    const topics = [newMetadataRequestTopic({ name: this.topic })];
    const request = newMetadataRequest({ topics, allowAutoTopicCreation: false });
    const response = await this.#call<MetadataResponse>(ApiKey.METADATA, 12, request).catch(() => undefined);
    for (const known of response?.topics[0]?.partitions ?? []) {
      const { partitionIndex, leaderId, leaderEpoch, replicaNodes: replicas, isrNodes: isr } = known;
      if (leaderEpoch < (this.#partitions.get(partitionIndex)?.leaderEpoch ?? -1)) continue;
      this.#partitions.set(partitionIndex, { leaderId, leaderEpoch, replicas, isr });
    }
  }

  /**
   * Returns the first response, trying another broker first each time.
   *
   * @throws Error with the last broker's error if none responds.
   */
  async #call<Response extends object>(
    apiKey: number,
    version: number,
    request: object,
    timeoutMs = REQUEST_TIMEOUT_MS,
  ): Promise<Response> {
    const ports = [...this.#ports.values()];
    let failure: unknown;
    const first = this.#turn++;

    for (let i = 0; i < ports.length; i++) {
      let client: RawClient | undefined;
      try {
        client = await RawClient.connect(ports[(first + i) % ports.length]!);
        return await client.call<Response>(apiKey, version, request, timeoutMs);
      } catch (error) {
        failure = error;
      } finally {
        client?.close();
      }
    }

    throw failure;
  }
}
