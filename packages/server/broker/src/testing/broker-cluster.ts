/**
 * A cluster of brokers in one process, in which tests can cut connections and stop, pause or kill brokers.
 *
 * The brokers are real `BrokerServer`s with storage in memory. They communicate over loopback unless `network` is
 * given. The single controller is called directly and never fails.
 */

import {
  type Clock,
  type Logger,
  type Random,
  randomUuid,
  silentLogger,
  sleep,
  systemClock,
  systemRandom,
} from '@skarab/base';
import { type Dialer, tcpDialer } from '@skarab/connections';
import type { MetadataNode, PartitionRegistration } from '@skarab/metadata';
import type { ListenerOptions, ServerListener } from '@skarab/network';
import type { ObjectStore } from '@skarab/object-store';
import { MemoryStorage } from '@skarab/storage';
import type { RequestInterceptor } from '../dispatch/dispatcher.ts';
import { createOwnTopic } from '../node/create-own-topic.ts';
import { BreakableNetwork } from './breakable-network.ts';
import { ClusterBroker } from './cluster-broker.ts';
import { startClusterController } from './cluster-controller.ts';

export interface BrokerClusterOptions {
  /** Number of brokers; their IDs start at 1. */
  readonly brokers: number;
  /** Configurations of all brokers. They override defaults that suit tests. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Returns the configuration overrides for one broker. They take precedence over `properties`. */
  readonly propertiesOf?: (id: number) => Readonly<Record<string, string>>;
  readonly storageOf?: (id: number) => MemoryStorage;
  /**
   * Replaces the object store that is configured for tiered storage. Called each time a broker starts, and given the
   * clock of that broker's process.
   */
  readonly objectStoreOf?: (id: number, clock: Clock) => ObjectStore;
  /** Default: loopback. */
  readonly network?: Dialer & { listen(options: ListenerOptions, brokerId: number): ServerListener };
  /** Latency of messages between brokers and controller, in each direction. Default: none. */
  readonly controllerLatencyMs?: () => number;
  readonly interceptorOf?: (id: number) => RequestInterceptor;
  /** See `KafkaNodeOptions`. */
  readonly topicsOnDemand?: boolean;
  readonly clock?: Clock;
  /**
   * The clock for records, groups, transactions and delayed requests. Tests can advance it separately. Default:
   * `clock`.
   */
  readonly dataClock?: Clock;
  readonly random?: Random;
  readonly logger?: Logger;
}

export interface ClusterTopic {
  /**
   * The broker IDs of each partition's replicas, with the leader first. If set, it replaces `partitions` and
   * `replicationFactor`.
   */
  readonly replicas?: readonly (readonly number[])[];
  readonly topic: string;
  readonly partitions: number;
  /** Default: the number of brokers, at most three. */
  readonly replicationFactor?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/** Short intervals and timeouts, so that tests don't wait long for failure detection. */
const TEST_DEFAULTS: Readonly<Record<string, string>> = {
  'broker.heartbeat.interval.ms': '100',
  'broker.session.timeout.ms': '1500',
  'replica.lag.time.max.ms': '1500',
  'replica.fetch.wait.max.ms': '100',
  'replica.fetch.backoff.ms': '50',
  'replica.socket.timeout.ms': '2000',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'log.retention.check.interval.ms': '1000',
};

export class BrokerCluster {
  readonly network: BreakableNetwork;
  readonly #brokers = new Map<number, ClusterBroker>();
  readonly #controller: MetadataNode;
  readonly #clock: Clock;

  /** Starts the controller and all brokers. Rejects if a broker fails to start. */
  static async start(options: BrokerClusterOptions): Promise<BrokerCluster> {
    const { clock = systemClock, random = systemRandom, logger = silentLogger } = options;
    const properties = new Map(Object.entries({ ...defaultsFor(options.brokers), ...options.properties }));
    const clusterId = randomUuid(random.bytes);
    const onFault = (error: Error): void => logger.error({ error: String(error) }, 'controller failed');
    const controller = await startClusterController({ clusterId, properties, clock, random, logger, onFault });
    const cluster = new BrokerCluster(controller, options, clock);

    for (let id = 1; id <= options.brokers; id++) {
      const own = Object.entries(options.propertiesOf?.(id) ?? {});
      const broker = new ClusterBroker({
        id,
        clusterId,
        properties: new Map([...properties, ...own]),
        storage: options.storageOf?.(id) ?? new MemoryStorage({ nowMs: () => clock.nowMs() }),
        objectStore: (processClock) => options.objectStoreOf?.(id, processClock),
        controller: controller.controller,
        source: controller,
        kraftVersion: () => controller.kraftVersion,
        network: cluster.network,
        ...(options.controllerLatencyMs !== undefined && { controllerLatencyMs: options.controllerLatencyMs }),
        ...(options.network !== undefined && { listen: (listener) => options.network!.listen(listener, id) }),
        ...(options.interceptorOf !== undefined && { intercept: options.interceptorOf(id) }),
        ...(options.dataClock !== undefined && { dataClock: options.dataClock }),
        topicsOnDemand: options.topicsOnDemand ?? false,
        clock,
        random,
        logger,
      });
      cluster.#brokers.set(id, broker);
    }

    try {
      await Promise.all(cluster.brokers.map((broker) => broker.start()));
    } catch (error) {
      await cluster.close();
      throw error;
    }

    return cluster;
  }

  private constructor(controller: MetadataNode, { network }: BrokerClusterOptions, clock: Clock) {
    this.#controller = controller;
    this.#clock = clock;
    this.network = new BreakableNetwork(
      network ?? tcpDialer,
      ({ port }) => this.brokers.find((broker) => broker.port === port)?.id,
    );
  }

  get controller(): MetadataNode {
    return this.#controller;
  }

  get brokers(): ClusterBroker[] {
    return [...this.#brokers.values()];
  }

  /** @throws RangeError for an id that no broker has. */
  broker(id: number): ClusterBroker {
    const broker = this.#brokers.get(id);
    if (broker === undefined)
      throw new RangeError(`unknown broker ${id}; the cluster has ${[...this.#brokers.keys()]}`);
    return broker;
  }

  /** The addresses of all brokers, for `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.brokers.map(({ port }) => `127.0.0.1:${port}`).join(',');
  }

  /** Returns the controller's metadata of a partition. */
  registration(topic: string, partition: number): PartitionRegistration | undefined {
    return this.#controller.image.topics.byName.get(topic)?.partitions[partition];
  }

  /**
   * Creates a topic unless it exists. Resolves once the topic is visible on all running brokers.
   *
   * @throws ApiError if the controller rejects the topic.
   */
  async createTopic({
    topic,
    partitions,
    replicationFactor,
    replicas = [],
    configs = {},
  }: ClusterTopic): Promise<void> {
    const fields = {
      name: topic,
      numPartitions: replicas.length > 0 ? -1 : partitions,
      replicationFactor: replicationFactor ?? -1,
      assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] })),
    };
    await createOwnTopic(this.#controller.controller, fields, configs);
    const offset = this.#controller.highWatermark - 1;
    const running = this.brokers.filter(({ isRunning }) => isRunning);
    await Promise.all(running.map(({ server }) => server.whenPublished(offset)));
  }

  /** Cuts the connection between two brokers. */
  partition(a: number, b: number): void {
    this.network.cut(this.broker(a).id, this.broker(b).id);
  }

  /** Cuts a broker off from all other brokers and the controller, but not from clients. */
  isolate(id: number): void {
    for (const other of this.brokers) if (other.id !== id) this.network.cut(id, other.id);
    this.broker(id).cutController();
  }

  /** Restores all connections. */
  heal(): void {
    this.network.heal();
    for (const broker of this.brokers) broker.healController();
  }

  /**
   * Checks `condition` every few milliseconds, and resolves once it returns true.
   *
   * @throws Error if it is still false after `timeoutMs`.
   */
  async until(condition: () => boolean, timeoutMs = 20_000): Promise<void> {
    const deadlineMs = this.#clock.monotonicMs() + timeoutMs;
    while (!condition()) {
      if (this.#clock.monotonicMs() > deadlineMs) throw new Error(`not true within ${timeoutMs} ms: ${condition}`);
      await sleep(this.#clock, 5);
    }
  }

  /** Kills all brokers and closes the controller. */
  async close(): Promise<void> {
    await Promise.all(this.brokers.map((broker) => broker.kill()));
    await this.#controller.close();
  }
}

function defaultsFor(brokers: number): Readonly<Record<string, string>> {
  const replicationFactor = String(Math.min(3, brokers));
  return {
    ...TEST_DEFAULTS,
    'default.replication.factor': replicationFactor,
    'offsets.topic.replication.factor': replicationFactor,
    'transaction.state.log.replication.factor': replicationFactor,
    'transaction.state.log.min.isr': String(Math.min(2, brokers)),
    'share.coordinator.state.topic.replication.factor': replicationFactor,
    'share.coordinator.state.topic.min.isr': String(Math.min(2, brokers)),
  };
}
