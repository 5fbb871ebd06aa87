/**
 * The cluster connection of one kafkajs producer, consumer or admin client. It holds the underlying Skarab client, and
 * caches metadata in the kafkajs format.
 */

import { type Clock, keepingAlive } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { ClusterClient } from '@skarab/connections';
import {
  type Api,
  ErrorCode,
  type MetadataResponse,
  type MetadataResponseTopic,
  metadataApi,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { ensure } from './checks.ts';
import { KafkaJSProtocolError, KafkaJSSASLAuthenticationError } from './errors.ts';
import type { NetworkObserver } from './observed-requests.ts';
import type { AssignerCluster, PartitionMetadata } from './partition-metadata.ts';
import { type RetryOptions, retrying } from './retry.ts';
import { protocolFailure, translatedError } from './translated-error.ts';

export interface ClusterOptions {
  readonly openKafka: (observe: NetworkObserver) => Kafka;
  readonly clock: Clock;
  /** The SASL mechanism, for error messages. */
  readonly mechanism?: string | undefined;
  readonly retry: RetryOptions | undefined;
  readonly allowAutoTopicCreation?: boolean | undefined;
  /** How long the partitions of a topic are cached, in milliseconds. */
  readonly metadataMaxAge?: number | undefined;
}

interface KnownTopic {
  readonly partitions: Promise<PartitionMetadata[]>;
  readonly untilMs: number;
}

const METADATA_MAX_AGE_MS = 300_000;

export class Cluster implements AssignerCluster {
  /** A stand-in for the broker pool of kafkajs. It exists because tracing libraries read this field. */
  readonly brokerPool: {
    metadata: { clusterId: string | null } | undefined;
    readonly versions: Readonly<Record<number, { readonly minVersion: number; readonly maxVersion: number }>>;
  } = { metadata: undefined, versions: { 0: { minVersion: 3, maxVersion: 7 } } };
  /** Called with the events of all connections. */
  observe: NetworkObserver = () => {};
  readonly clock: Clock;
  readonly #options: ClusterOptions;
  readonly #topics = new Map<string, KnownTopic>();
  readonly #partitions = new Map<string, PartitionMetadata[]>();
  /** Topics whose partitions are being requested by `refresh`. */
  readonly #refreshed = new Set<string>();
  #nodeIds: number[] = [];
  #cancellations = 0;
  #kafka: Kafka | undefined;
  #client: ClusterClient | undefined;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.clock = options.clock;
  }

  get metadataMaxAgeMs(): number {
    return this.#options.metadataMaxAge ?? METADATA_MAX_AGE_MS;
  }

  get allowAutoTopicCreation(): boolean {
    return this.#options.allowAutoTopicCreation ?? true;
  }

  /**
   * The underlying `Kafka` object. It outlives `disconnect`, so that the brokers' addresses are remembered.
   *
   * @throws the errors of `openKafka`.
   */
  get kafka(): Kafka {
    this.#kafka ??= this.#options.openKafka((event, payload) => this.observe(event, payload));
    return this.#kafka;
  }

  /**
   * Waits for `disconnecting`, and then connects to a broker.
   *
   * @throws KafkaJSNumberOfRetriesExceeded
   * @throws KafkaJSSASLAuthenticationError
   * @throws KafkaJSNonRetriableError if `cancelConnects` is called in the meantime.
   */
  async connect(disconnecting?: Promise<void>): Promise<void> {
    const cancellations = this.#cancellations;
    const checkWanted = () =>
      ensure(cancellations === this.#cancellations, 'Failed to connect: disconnect was called meanwhile');
    if (disconnecting !== undefined) await disconnecting;

    try {
      await retrying(this.#options.retry, this.clock, async () => {
        checkWanted();
        await this.metadata([]);
        checkWanted();
      });
    } catch (error) {
      const { cause } = error as Error;
      // Throw an authentication failure unwrapped, as kafkajs does, so that applications recognize it by its name.
      if (!(cause instanceof KafkaJSSASLAuthenticationError)) throw error;
      if (cause.message.startsWith('SASL ')) throw cause;
      const name = String(this.#options.mechanism).toUpperCase().replace('SCRAM-SHA-', 'SCRAM SHA');
      const text = this.#options.mechanism ? `SASL ${name} authentication failed: ${cause.message}` : cause.message;
      throw new KafkaJSSASLAuthenticationError(text);
    }
  }

  /**
   * Fails the pending calls of `connect`. Call this as soon as the application calls `disconnect`, so that `disconnect`
   * takes precedence over an earlier `connect`.
   */
  cancelConnects(): void {
    this.#cancellations++;
  }

  disconnect(): void {
    this.#client?.close();
    this.#client = undefined;
    this.#topics.clear();
  }

  /**
   * Sends a request to the given broker, or to any broker if no node ID is given.
   *
   * @throws KafkaJSError
   */
  async send<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    nodeId?: number,
    timeoutMs?: number,
  ): Promise<Response> {
    try {
      const { client } = this;
      return await keepingAlive(() =>
        nodeId === undefined ? client.sendToAny(api, request, timeoutMs) : client.send(nodeId, api, request, timeoutMs),
      );
    } catch (error) {
      throw translatedError(error);
    }
  }

  get client(): ClusterClient {
    // Disable metrics push: `disconnect` only closes the connections, and would leave the metrics reporter running.
    const options = { metricsPush: false };
    this.#client ??= this.kafka.open(options, this.allowAutoTopicCreation).cluster;
    return this.#client;
  }

  /** Requests the metadata of these topics, or of all topics for null. */
  async metadata(names: readonly string[] | null): Promise<MetadataResponse> {
    const topics = names?.map((name) => newMetadataRequestTopic({ name })) ?? null;
    const allowAutoTopicCreation = this.allowAutoTopicCreation;
    const response = await this.send(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation }));
    this.brokerPool.metadata = { clusterId: response.clusterId };
    this.#nodeIds = response.brokers.map(({ nodeId }) => nodeId);
    for (const topic of response.topics)
      if (topic.errorCode === ErrorCode.NONE) this.#partitions.set(topic.name!, partitionsOf(topic));
    return response;
  }

  /**
   * Returns the partitions of a topic. It uses the cached partitions unless they have expired.
   *
   * @throws KafkaJSNumberOfRetriesExceeded if there is no such topic.
   */
  partitionsOf(name: string): Promise<PartitionMetadata[]> {
    const known = this.#topics.get(name);
    const nowMs = this.clock.monotonicMs();
    if (known !== undefined && nowMs < known.untilMs) return known.partitions;
    const partitions = retrying(this.#options.retry, this.clock, async () => {
      const { topics } = await this.metadata([name]);
      const { errorCode } = topics[0]!;
      if (errorCode !== ErrorCode.NONE) throw new KafkaJSProtocolError(protocolFailure(errorCode));
      return this.findTopicPartitionMetadata(name);
    });
    this.#topics.set(name, { partitions, untilMs: nowMs + this.metadataMaxAgeMs });
    partitions.catch(() => this.forget(name));
    return partitions;
  }

  /** Requests a topic's partitions again. Until the response arrives, `partitionsOf` returns the cached partitions. */
  async refresh(name: string): Promise<void> {
    const known = this.#topics.get(name);
    if (known === undefined || this.#refreshed.has(name)) return;
    this.#refreshed.add(name);
    try {
      const { topics } = await this.metadata([name]);
      const isCurrent = topics[0]!.errorCode === ErrorCode.NONE && this.#topics.get(name) === known;
      const partitions = Promise.resolve(this.findTopicPartitionMetadata(name));
      if (isCurrent) this.#topics.set(name, { partitions, untilMs: this.clock.monotonicMs() + this.metadataMaxAgeMs });
    } catch {
      // If no broker responds, keep the cached partitions.
    } finally {
      this.#refreshed.delete(name);
    }
  }

  /** Drops the cached partitions, so that the next call of `partitionsOf` requests them again. */
  forget(name: string): void {
    this.#topics.delete(name);
  }

  /** Returns what the last metadata response said about a topic. Assigners call this. */
  findTopicPartitionMetadata(name: string): PartitionMetadata[] {
    return this.#partitions.get(name) ?? [];
  }

  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] } {
    const led = this.findTopicPartitionMetadata(topic).filter(({ partitionId }) => partitions.includes(partitionId));
    const byLeader = [...Map.groupBy(led, ({ leader }) => leader)];
    return Object.fromEntries(byLeader.map(([leader, those]) => [leader, those.map(({ partitionId }) => partitionId)]));
  }

  getNodeIds(): number[] {
    return [...this.#nodeIds];
  }

  async addTargetTopic(topic: string): Promise<void> {
    await this.partitionsOf(topic);
  }

  async addMultipleTargetTopics(topics: string[]): Promise<void> {
    await Promise.all(topics.map((topic) => this.partitionsOf(topic)));
  }

  async refreshMetadata(): Promise<void> {
    await Promise.all([this.metadata([]), ...[...this.#topics.keys()].map((topic) => this.refresh(topic))]);
  }

  async refreshMetadataIfNecessary(): Promise<void> {
    if (this.brokerPool.metadata === undefined) await this.metadata([]);
  }
}

export function partitionsOf({ partitions }: MetadataResponseTopic): PartitionMetadata[] {
  return partitions.map(({ errorCode, partitionIndex, leaderId, replicaNodes, isrNodes, offlineReplicas }) => ({
    partitionErrorCode: errorCode,
    partitionId: partitionIndex,
    leader: leaderId,
    replicas: replicaNodes,
    isr: isrNodes,
    offlineReplicas,
  }));
}
