/**
 * `startBroker()` runs a real broker inside the test process, on a free port and with its storage in memory. It works
 * with any test runner.
 */

import {
  keepingAlive,
  type Logger,
  randomUuid,
  StateError,
  silentLogger,
  systemClock,
  systemRandom,
} from '@skarab/base';
import { KafkaNode } from '@skarab/broker';
import type { Kafka } from '@skarab/client';
import { BrokerConfig } from '@skarab/config';
import { formatDirectories, type MetadataImage } from '@skarab/metadata';
import type { Service } from '@skarab/service';
import { MemoryStorage } from '@skarab/storage';
import { removeAbandonedClients } from './abandoned-clients.ts';
import type { BrokerClock } from './clock/broker-clock.ts';
import { Conditions } from './conditions.ts';
import type { Faults } from './faults/faults.ts';
import { Inspector } from './inspect/inspector.ts';
import type { NetworkFaults } from './network/network-faults.ts';
import { type ClientOptions, newClient } from './new-client.ts';
import { checkBrokerConfigs } from './options/config-names.ts';
import { checkFields } from './options/known-fields.ts';
import { MAIN_LISTENER, type TestListener, TestListeners } from './options/listeners.ts';
import { checkedTopic, inLongForm, type TestTopic } from './options/test-topic.ts';
import { resetBrokers } from './reset.ts';
import { type BrokerSnapshot, storageOf, takeSnapshot } from './snapshot.ts';
import { SCHEMA_REGISTRY, startTestService } from './test-service.ts';

/** The options of `startBroker()`. */
export interface StartBrokerOptions extends TestListener {
  /** Topics to create at start. A name alone stands for a topic with one partition. */
  readonly topics?: readonly (string | TestTopic)[];
  /**
   * Kafka's broker configurations by name. They override the defaults for tests, such as fast rebalances and one
   * replica.
   */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /**
   * Additional listeners, keyed by name, for clients that reach this process at another address. A client receives the
   * advertised address of the listener that it has connected to.
   */
  readonly listeners?: Readonly<Record<string, TestListener>>;
  /**
   * Whether the broker creates a missing topic before it responds to the client that has requested it. This lets
   * services start in any order. If false, the client gets an error and must retry, as with JVM Kafka. Default: true.
   *
   * To never create topics, set the configuration `auto.create.topics.enable` to false.
   */
  readonly topicsOnDemand?: boolean;
  /** Also starts a schema registry with Confluent's REST API, at `schemaRegistryUrl`. Default: false. */
  readonly schemaRegistry?: boolean;
  /** Receives the broker's log messages. Default: no logs. */
  readonly logger?: Logger;
  /**
   * Starts with the topics, messages, committed offsets and configurations of another broker; see
   * `TestBroker.snapshot()`.
   */
  readonly from?: BrokerSnapshot;
}

/** Defaults for tests: groups don't wait for more members, and internal topics are small. */
const TEST_DEFAULTS: Readonly<Record<string, string>> = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'min.insync.replicas': '1',
  'log.retention.check.interval.ms': '1000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
};

const OPTIONS = [
  'topics',
  'config',
  'listeners',
  'topicsOnDemand',
  'schemaRegistry',
  'logger',
  'from',
  'host',
  'advertisedHost',
  'port',
];
const NODE_ID = 1;
const LOG_DIR = '/memory';

/** A real broker inside the test process, with its data in memory. `startBroker()` returns it. */
export class TestBroker extends Inspector implements AsyncDisposable {
  readonly #conditions = new Conditions({ image: this.localBrokers.image, brokers: this.localBrokers.servers });
  /** Scripted faults for the next requests. */
  readonly faults: Faults = this.#conditions.faults;
  /** Faults of the network between clients and the broker. */
  readonly network: NetworkFaults = this.#conditions.network;
  /** The broker's time, which a test can advance. */
  readonly clock: BrokerClock = this.#conditions.clock;
  readonly #options: StartBrokerOptions;
  readonly #listeners: TestListeners;
  readonly #storage: MemoryStorage;
  #node: KafkaNode | undefined;
  #registry: Service | undefined;
  #isFormatted = false;
  /** The metadata before clients changed it. */
  #initialImage: MetadataImage | undefined;
  /** Settles when the last start, stop or reset has ended. */
  #lastChange: Promise<unknown> = Promise.resolve();

  /** Use `startBroker()` instead. */
  constructor(options: StartBrokerOptions) {
    super({
      image: () => this.#running().metadata.image,
      servers: () => new Map([[NODE_ID, this.#running().broker!]]),
      nowMs: () => this.clock.now(),
    });
    checkFields('the options of a broker', options, OPTIONS);
    this.#options = options;
    this.#storage = options.from === undefined ? new MemoryStorage() : storageOf(options.from);
    this.#isFormatted = options.from !== undefined;
    this.#listeners = new TestListeners(options, options.listeners);
    checkBrokerConfigs(options.config ?? {});
  }

  /** The address for clients (`bootstrap.servers`): `127.0.0.1:PORT`, or the advertised host. */
  get bootstrapServers(): string {
    return this.addressOf(MAIN_LISTENER);
  }

  /** The TCP port in `bootstrapServers`. It stays the same after a restart. */
  get port(): number {
    return this.#listeners.portOf(MAIN_LISTENER);
  }

  /**
   * Returns the client address of one of the `listeners`.
   *
   * @throws RangeError if no listener has this name.
   */
  addressOf(listener: string): string {
    return this.#listeners.addressOf(listener);
  }

  /**
   * The address of the schema registry.
   *
   * @throws StateError without the option `schemaRegistry`.
   */
  get schemaRegistryUrl(): string {
    if (this.#registry === undefined) throw new StateError('start the broker with schemaRegistry: true');
    return this.#registry.url;
  }

  /** Called by `startBroker()`. */
  start(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#start();
      await this.#startRegistry(0);
    });
  }

  async #start(): Promise<void> {
    const config = BrokerConfig.fromProperties(this.#properties());
    if (!this.#isFormatted) await this.#format();
    this.#node = await KafkaNode.start({
      config,
      storage: this.#storage,
      logger: this.#options.logger ?? silentLogger,
      dataClock: this.#conditions.dataClock,
      intercept: this.#conditions.interceptorOf(NODE_ID),
      dialer: this.#conditions.network,
      listen: (listener) => this.#conditions.network.listen(listener, NODE_ID),
      topicsOnDemand: this.#options.topicsOnDemand ?? true,
    });
    this.#listeners.onBound((name) => this.#node!.port(name));
    await this.#createTopics();
    if (this.#initialImage !== undefined) return;
    if (this.#options.from !== undefined) await removeAbandonedClients(this.localBrokers);
    this.#initialImage = this.#node.metadata.image;
  }

  async #startRegistry(port: number): Promise<void> {
    if (this.#options.schemaRegistry === true)
      this.#registry = await startTestService(SCHEMA_REGISTRY, this.bootstrapServers, port);
  }

  async #createTopics(): Promise<void> {
    await Promise.all(inLongForm(this.#options.topics ?? []).map((topic) => this.createTopic(topic)));
  }

  /**
   * Creates a topic unless it exists, and resolves once clients can use it.
   *
   * @throws ApiError with Kafka's error code if the broker rejects the topic.
   * @throws TypeError if an option is invalid.
   */
  async createTopic(given: TestTopic): Promise<void> {
    const { topic, partitions, configs } = checkedTopic(given);
    await keepingAlive(() => this.#running().createTopic(topic, partitions, configs));
  }

  /**
   * Returns a `Kafka` instance of `@skarab/client` for this broker. `options` are those of `new Kafka()`. You must
   * close the producers, consumers and admin clients that you create with it.
   */
  client(options?: ClientOptions): Promise<Kafka> {
    return newClient(this, options);
  }

  /**
   * Returns the broker to its state after the start, within milliseconds.
   *
   * The topics that it started with are empty again. Everything else that clients have created is gone, such as other
   * topics, groups and their offsets, transactions, quotas, ACLs and dynamic configurations. Scripted faults and
   * network faults are gone too.
   *
   * Clients stay connected, and consumers that wait for messages stay in their groups. A transactional producer must be
   * started again.
   */
  reset(): Promise<void> {
    return this.#inTurn(async () => {
      this.faults.clear();
      this.network.heal();
      const initial = { image: this.#initialImage!, createTopics: () => this.#createTopics() };
      // Close the schema registry, which would keep serving schemas whose topic is being deleted.
      await this.#registry?.close();
      await resetBrokers(this.localBrokers, initial);
      this.#initialImage = this.localBrokers.image();
      if (this.#registry !== undefined) await this.#startRegistry(Number(new URL(this.#registry.url).port));
    });
  }

  /**
   * Returns the present topics, messages, committed offsets and configurations. Pass the result to
   * `startBroker({ from: snapshot })` to start any number of brokers with this content. The new brokers affect neither
   * each other, nor the snapshot, nor this broker.
   */
  async snapshot(): Promise<BrokerSnapshot> {
    this.#running();
    return takeSnapshot(this.#storage);
  }

  /** Restarts the broker on the same port. Records, topics and committed offsets are kept. */
  restart(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#running().stop();
      await this.#start();
    });
  }

  /** Stops processing requests until `resume()`. Connections stay open. */
  pause(): void {
    this.#running().pause();
  }

  /** Ends a `pause()`, and processes the requests that have arrived since. */
  resume(): void {
    this.#running().resume();
  }

  /** Closes all connections; clients can reconnect at once. */
  dropConnections(): void {
    this.#running().dropConnections();
  }

  /** Stops the broker and discards its data. */
  close(): Promise<void> {
    return this.#inTurn(async () => {
      const node = this.#node;
      const registry = this.#registry;
      this.#node = undefined;
      this.#registry = undefined;
      await registry?.close();
      await node?.stop();
    });
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #format(): Promise<void> {
    const environment = { storage: this.#storage, clock: systemClock, random: systemRandom };
    const request = {
      directories: [LOG_DIR],
      metadataLogDir: LOG_DIR,
      nodeId: NODE_ID,
      clusterId: randomUuid(systemRandom.bytes),
      controllerListenerName: 'CONTROLLER',
      hasDynamicQuorum: true,
      initialControllers: [{ id: NODE_ID, directoryId: randomUuid(systemRandom.bytes), host: '127.0.0.1', port: 0 }],
      ignoreFormatted: true,
      featureLevels: new Map<string, number>(),
      unstableFeatureVersionsEnabled: false,
    };
    await formatDirectories(environment, request, () => {});
    this.#isFormatted = true;
  }

  /** Runs lifecycle changes one after the other, so that none of them sees a half-started broker. */
  #inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.#lastChange.then(change);
    this.#lastChange = done.catch(() => {});
    return keepingAlive(() => done);
  }

  #running(): KafkaNode {
    if (this.#node === undefined) throw new Error('the broker is closed');
    return this.#node;
  }

  #properties(): Map<string, string> {
    const given = Object.entries(this.#options.config ?? {}).map(([name, value]) => [name, String(value)] as const);
    return new Map([
      ['process.roles', 'broker,controller'],
      ['node.id', String(NODE_ID)],
      ...Object.entries(this.#listeners.configs()),
      ['controller.quorum.bootstrap.servers', '127.0.0.1:1'],
      ['log.dirs', LOG_DIR],
      ...Object.entries(TEST_DEFAULTS),
      ...given,
    ]);
  }
}

/**
 * Starts a broker in this process. If the start fails, nothing is left running.
 *
 * Close it to free its memory and port: write `await using`, or call `close()`. A broker that is still open does not
 * keep the process alive.
 *
 * @example
 * await using broker = await startBroker({ topics: ['orders'] });
 * await placeOrder(broker.bootstrapServers);
 * const [order] = await broker.waitForMessages('orders', 1);
 */
export async function startBroker(options: StartBrokerOptions = {}): Promise<TestBroker> {
  const broker = new TestBroker(options);
  try {
    await broker.start();
  } catch (error) {
    await broker.close();
    throw error;
  }
  return broker;
}
