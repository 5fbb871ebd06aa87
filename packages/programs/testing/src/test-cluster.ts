/**
 * `startCluster()` runs several real brokers inside the test process, on free ports and with their storage in memory.
 *
 * The brokers replicate over loopback. They share one controller, which never fails. You therefore cannot test failures
 * of a controller quorum here.
 */

import { keepingAlive, type Logger, silentLogger } from '@skarab/base';
import type { BrokerServer } from '@skarab/broker';
import { BrokerCluster } from '@skarab/broker/testing';
import type { Kafka } from '@skarab/client';
import type { MetadataImage } from '@skarab/metadata';
import type { BrokerClock } from './clock/broker-clock.ts';
import { Conditions } from './conditions.ts';
import type { Faults } from './faults/faults.ts';
import { Inspector } from './inspect/inspector.ts';
import { describeMissingTopic, topicOf } from './inspect/local-brokers.ts';
import { waitFor } from './inspect/waiting.ts';
import type { NetworkFaults } from './network/network-faults.ts';
import { type ClientOptions, newClient } from './new-client.ts';
import { checkBrokerConfigs } from './options/config-names.ts';
import { checkFields } from './options/known-fields.ts';
import { checkedTopic, inLongForm, type TestTopic } from './options/test-topic.ts';
import { resetBrokers } from './reset.ts';

/** A topic to create in a test cluster. */
export interface ClusterTestTopic extends TestTopic {
  /** The number of replicas of each partition. Default: the number of brokers, but at most 3. */
  readonly replicationFactor?: number;
}

/** The options of `startCluster()`. */
export interface StartClusterOptions {
  /** Number of brokers; their IDs are 1, 2 … Default: 3. */
  readonly brokers?: number;
  /** Topics to create at start. A name alone stands for a topic with one partition. */
  readonly topics?: readonly (string | ClusterTestTopic)[];
  /**
   * Kafka's broker configurations by name, for all brokers. They override the defaults for tests, which detect failures
   * within two seconds.
   */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** `broker.rack` of each broker, in the order of their IDs. */
  readonly racks?: readonly string[];
  /** See `StartBrokerOptions`. */
  readonly topicsOnDemand?: boolean;
  /** Receives the log messages of all nodes. Default: no logs. */
  readonly logger?: Logger;
}

/** The leader and the replicas of a partition, as `partitionState()` returns them. */
export interface PartitionState {
  /** Broker ID; -1 if the partition has no leader. */
  readonly leader: number;
  /** The IDs of the brokers that store the partition, with the preferred leader first. */
  readonly replicas: readonly number[];
  /** The IDs of the replicas that are in sync with the leader. */
  readonly isr: readonly number[];
}

const OPTIONS = ['brokers', 'topics', 'config', 'racks', 'topicsOnDemand', 'logger'];
/** Defaults for tests. A short cleanup interval aborts timed-out transactions soon. */
const TEST_DEFAULTS = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000' };

/**
 * Several real brokers inside the test process, which a test can kill, pause and disconnect. `startCluster()` returns
 * it.
 */
export class TestCluster extends Inspector implements AsyncDisposable {
  /** Scripted faults for the next requests, whichever broker receives them. */
  readonly faults: Faults;
  /** Faults of the network between clients and brokers. */
  readonly network: NetworkFaults;
  /** The time of all brokers, which a test can advance. */
  readonly clock: BrokerClock;
  readonly #cluster: BrokerCluster;
  readonly #topics: readonly (string | ClusterTestTopic)[];
  /** The metadata before clients changed it. */
  #initialImage: MetadataImage;
  /** Rejects when the cluster is closed. */
  readonly #closed = Promise.withResolvers<never>();

  private constructor(
    cluster: BrokerCluster,
    { faults, network, clock }: Conditions,
    topics: readonly (string | ClusterTestTopic)[],
  ) {
    super({ image: () => cluster.controller.image, servers: () => serversOf(cluster), nowMs: () => clock.now() });
    this.#closed.promise.catch(() => {});
    this.#cluster = cluster;
    this.faults = faults;
    this.network = network;
    this.clock = clock;
    this.#topics = topics;
    this.#initialImage = cluster.controller.image;
  }

  /** Use `startCluster()` instead. */
  static start(options: StartClusterOptions): Promise<TestCluster> {
    return keepingAlive(() => TestCluster.#start(options));
  }

  static async #start(options: StartClusterOptions): Promise<TestCluster> {
    checkFields('the options of a cluster', options, OPTIONS);
    const { brokers = 3, topics = [], config = {}, racks = [], logger = silentLogger, topicsOnDemand = true } = options;
    checkBrokerConfigs(config);
    const conditions = new Conditions({
      image: () => cluster.controller.image,
      brokers: () => serversOf(cluster),
    });

    const cluster: BrokerCluster = await BrokerCluster.start({
      brokers,
      properties: {
        ...TEST_DEFAULTS,
        ...Object.fromEntries(Object.entries(config).map(([name, value]) => [name, String(value)])),
      },
      propertiesOf: (id) => ({ ...(racks[id - 1] !== undefined && { 'broker.rack': racks[id - 1]! }) }),
      interceptorOf: (id) => conditions.interceptorOf(id),
      network: conditions.network,
      dataClock: conditions.dataClock,
      topicsOnDemand,
      logger,
    });

    const test = new TestCluster(cluster, conditions, topics);
    try {
      await test.#createTopics();
      test.#initialImage = cluster.controller.image;
    } catch (error) {
      await test.close();
      throw error;
    }

    return test;
  }

  /** The addresses of all brokers for clients (`bootstrap.servers`): `127.0.0.1:PORT`, separated by commas. */
  get bootstrapServers(): string {
    return this.#cluster.bootstrapServers;
  }

  /** Returns a client of `@skarab/client` for this cluster; see `TestBroker.client`. */
  client(options?: ClientOptions): Promise<Kafka> {
    return newClient(this, options);
  }

  /** The addresses as an array. */
  get brokers(): string[] {
    return this.bootstrapServers.split(',');
  }

  /**
   * Creates a topic unless it exists, and resolves once clients can use it.
   *
   * @throws ApiError with Kafka's error code if the cluster rejects the topic.
   * @throws TypeError if an option is invalid.
   */
  async createTopic(given: ClusterTestTopic): Promise<void> {
    const { topic, partitions, configs } = checkedTopic(given, ['replicationFactor']);
    const { replicationFactor } = given;
    const factor = replicationFactor === undefined ? {} : { replicationFactor };
    await this.#whileOpen(() => this.#cluster.createTopic({ topic, partitions, configs, ...factor }));
  }

  /**
   * Resets the cluster, like `TestBroker.reset()`. It does not start stopped brokers, and does not reconnect brokers
   * that are disconnected from each other.
   */
  async reset(): Promise<void> {
    this.faults.clear();
    this.network.heal();
    const initial = { image: this.#initialImage, createTopics: () => this.#createTopics() };
    await this.#whileOpen(() => resetBrokers(this.localBrokers, initial));
    this.#initialImage = this.localBrokers.image();
  }

  /**
   * Returns the current leader and replicas of a partition.
   *
   * @throws RangeError if the partition does not exist.
   */
  partitionState(topic: string, partition: number): PartitionState {
    const registration = this.#cluster.registration(topic, partition);
    if (registration === undefined) throw new RangeError(`unknown partition ${topic}-${partition}`);
    const { leader, replicas, isr } = registration;
    return { leader, replicas, isr };
  }

  /** Crashes a broker like `kill -9`, without flushing. Records that it has written survive. */
  kill(id: number): Promise<void> {
    return this.#whileOpen(() => this.#cluster.broker(id).kill());
  }

  /** Shuts a broker down cleanly: other brokers take over its partitions first. */
  stop(id: number): Promise<void> {
    return this.#whileOpen(() => this.#cluster.broker(id).stop());
  }

  /**
   * Restarts a killed or stopped broker with the same port and data.
   *
   * @throws Error if it is running.
   */
  start(id: number): Promise<void> {
    const broker = this.#cluster.broker(id);
    return this.#whileOpen(async () => {
      if (broker.isRunning) throw new Error(`broker ${id} is already running`);
      await broker.start();
    });
  }

  /** Suspends a broker like SIGSTOP until `resume()`. Its connections stay open, but it is soon fenced. */
  pause(id: number): void {
    this.#cluster.broker(id).pause();
  }

  /** Ends the `pause()` of a broker. */
  resume(id: number): void {
    this.#cluster.broker(id).resume();
  }

  /** Disconnects two brokers from each other. Clients and the controller still reach both. */
  partition(a: number, b: number): void {
    this.#cluster.partition(a, b);
  }

  /** Disconnects a broker from all others and from the controller. Clients still reach it. */
  isolate(id: number): void {
    this.#cluster.isolate(id);
  }

  /** Restores all connections between brokers, to the controller, and to clients. */
  heal(): void {
    this.network.heal();
    this.#cluster.heal();
  }

  /**
   * Resolves once all replicas of the topics are running and in sync.
   *
   * @throws Error if that takes longer than `timeoutMs`.
   * @throws Error if a topic is unknown.
   */
  async untilInSync(topics: readonly string[], timeoutMs = 20_000): Promise<void> {
    const isInSync = ({ isr, replicas }: PartitionState): boolean =>
      isr.length === replicas.length && replicas.every((id) => this.#cluster.broker(id).isRunning);
    const lagging = (): string[] =>
      topics.flatMap((topic) =>
        this.#states(topic).flatMap((state, partition) => (isInSync(state) ? [] : `${topic}-${partition}`)),
      );
    const attempt = async (): Promise<true | undefined> => (lagging().length === 0 ? true : undefined);
    await waitFor(attempt, { timeoutMs }, (within) => `replicas are not in sync ${within}: ${lagging().join(', ')}`);
  }

  /** Stops all brokers and discards their data. */
  close(): Promise<void> {
    this.#closed.reject(new Error('the cluster is closed'));
    return keepingAlive(() => this.#cluster.close());
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #createTopics(): Promise<void> {
    await Promise.all(inLongForm(this.#topics).map((topic) => this.createTopic(topic)));
  }

  /**
   * Runs an action, and rejects if the cluster closes meanwhile. Otherwise the action could wait forever and keep the
   * process alive.
   */
  #whileOpen(action: () => Promise<void>): Promise<void> {
    return keepingAlive(() => Promise.race([this.#closed.promise, action()]));
  }

  #states(topic: string): readonly PartitionState[] {
    const found = topicOf(this.localBrokers, topic);
    if (found === undefined) throw new Error(describeMissingTopic(this.localBrokers, topic));
    return found.partitions;
  }
}

/** Returns the running brokers by ID. */
function serversOf({ brokers }: BrokerCluster): ReadonlyMap<number, BrokerServer> {
  const running = brokers.filter(({ isRunning }) => isRunning);
  if (running.length === 0) throw new Error('no broker is running');
  return new Map(running.map(({ id, server }) => [id, server]));
}

/**
 * Starts several brokers in this process.
 *
 * Close them to free their memory and ports: write `await using`, or call `close()`. Brokers that are still open do not
 * keep the process alive.
 *
 * @example
 * await using cluster = await startCluster({ brokers: 3, topics: ['orders'] });
 * await cluster.kill(cluster.partitionState('orders', 0).leader);
 */
export function startCluster(options: StartClusterOptions = {}): Promise<TestCluster> {
  return TestCluster.start(options);
}
