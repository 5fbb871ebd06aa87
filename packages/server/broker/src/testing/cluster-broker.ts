/**
 * One broker of an in-process cluster: a `BrokerServer` with its own storage, clock and network, so that it can be
 * stopped, paused or killed separately.
 */
import { type Clock, LevelledLogger, type Logger, type Random, StateError } from '@skarab/base';
import { BrokerConfig, DynamicBrokerConfig } from '@skarab/config';
import { type ControllerApi, formatDirectories } from '@skarab/metadata';
import type { ListenerOptions, ServerListener } from '@skarab/network';
import type { ObjectStore } from '@skarab/object-store';
import type { MemoryStorage } from '@skarab/storage';
import { MetricsRegistry } from '@skarab/telemetry';
import type { RequestInterceptor } from '../dispatch/dispatcher.ts';
import { BrokerServer } from '../node/broker-server.ts';
import { NodeTls } from '../security/node-tls.ts';
import type { BreakableNetwork } from './breakable-network.ts';
import { ControllerLink, type MetadataSource } from './controller-link.ts';
import { ProcessClock } from './process-clock.ts';

export interface ClusterBrokerOptions {
  readonly id: number;
  readonly clusterId: string;
  readonly properties: ReadonlyMap<string, string>;
  /** The broker's storage. Its contents survive when the broker is stopped or killed. */
  readonly storage: MemoryStorage;
  /** Called at each start. See `BrokerClusterOptions`. */
  readonly objectStore: (clock: Clock) => ObjectStore | undefined;
  readonly controller: ControllerApi;
  readonly source: MetadataSource;
  readonly kraftVersion: () => number;
  readonly network: BreakableNetwork;
  /** Latency of messages between broker and controller, in each direction. Default: none. */
  readonly controllerLatencyMs?: () => number;
  readonly listen?: (options: ListenerOptions) => ServerListener;
  readonly intercept?: RequestInterceptor;
  readonly topicsOnDemand?: boolean;
  readonly clock: Clock;
  /**
   * The clock for records, groups, transactions and delayed requests. Tests can advance it separately. Default:
   * `clock`.
   */
  readonly dataClock?: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** One run of the broker's process. */
interface Incarnation {
  readonly server: BrokerServer;
  readonly clocks: readonly ProcessClock[];
  readonly link: ControllerLink;
}

export class ClusterBroker {
  /** The metrics of the broker's latest start. */
  metrics = new MetricsRegistry();
  readonly #options: ClusterBrokerOptions;
  #incarnation: Incarnation | undefined;
  #isPaused = false;
  /** The listener's port. It stays the same after restarts, so that clients can reconnect. */
  #port = 0;
  #isFormatted = false;

  constructor(options: ClusterBrokerOptions) {
    this.#options = options;
  }

  get id(): number {
    return this.#options.id;
  }

  get port(): number {
    return this.#port;
  }

  get storage(): MemoryStorage {
    return this.#options.storage;
  }

  get isRunning(): boolean {
    return this.#incarnation !== undefined;
  }

  /** @throws StateError while the broker is stopped. */
  get server(): BrokerServer {
    if (this.#incarnation === undefined) throw new StateError(`broker ${this.id} is not running`);
    return this.#incarnation.server;
  }

  /** Starts the broker with the existing contents of its storage; resolves once it is unfenced. */
  async start(): Promise<void> {
    const { clusterId, storage, controller, source, kraftVersion, network, listen, intercept, random, logger } =
      this.#options;
    await this.#format();

    const clock = new ProcessClock(this.#options.clock);
    const dataClock = this.#options.dataClock === undefined ? clock : new ProcessClock(this.#options.dataClock);
    const { controllerLatencyMs: latencyMs } = this.#options;
    const latency = latencyMs === undefined ? undefined : { clock: this.#options.clock, latencyMs };
    const link = new ControllerLink(controller, source, latency);
    const config = new DynamicBrokerConfig(BrokerConfig.fromProperties(this.#properties()));
    const levelledLogger = LevelledLogger.over(logger.child({ broker: this.id }));
    const dialer = network.createDialer(this.id);
    this.metrics = new MetricsRegistry();

    const server = await BrokerServer.create({
      clusterId,
      failedDirectories: new Map(),
      hasAllDisks: false,
      config,
      storage: storage.openForProcess(),
      objectStore: this.#options.objectStore(clock),
      controller: link.controller,
      committedOffset: () => link.committedOffset(),
      committedImage: (offset) => link.committedImage(offset),
      subscribe: (publisher) => link.subscribe(publisher),
      unsubscribe: (publisher) => link.unsubscribe(publisher),
      tls: new NodeTls({ config, dialer, clock, logger: levelledLogger }),
      kraftVersion,
      waitForController: (_action, work) => work,
      isQuorumPossible: async () => true,
      metrics: this.metrics,
      clock,
      dataClock,
      random,
      logger: levelledLogger,
      onFatal: (error) => logger.error({ broker: this.id, error: String(error) }, 'broker failed'),
      ...(listen !== undefined && { listen }),
      topicsOnDemand: this.#options.topicsOnDemand ?? false,
      ...(intercept !== undefined && { intercept }),
    });

    await server.bind();
    this.#port = server.listeners.port('PLAINTEXT');
    this.#incarnation = { server, clocks: [...new Set([clock, dataClock])], link };
    await server.start();
  }

  /**
   * Runs a controlled and clean shutdown. A paused broker is resumed first, because it cannot shut down while it is
   * paused.
   */
  async stop(): Promise<void> {
    const { server } = this;
    if (this.#isPaused) this.resume();
    await server.stop();
    this.#incarnation = undefined;
    this.storage.detach();
  }

  /** Ends the process like SIGKILL. Everything written so far stays in the storage. */
  async kill(): Promise<void> {
    const incarnation = this.#incarnation;
    if (incarnation === undefined) return;
    this.#incarnation = undefined;
    this.#isPaused = false;
    const killed = incarnation.server.kill();
    incarnation.link.kill();
    this.storage.detach();
    await killed;
    for (const clock of incarnation.clocks) clock.kill();
  }

  /** Suspends the process like SIGSTOP. */
  pause(): void {
    if (this.#incarnation === undefined) return;
    const { server, clocks, link } = this.#incarnation;
    this.#isPaused = true;
    this.#options.network.pause(this.id);
    server.pause();
    for (const clock of clocks) clock.pause();
    link.cut();
  }

  resume(): void {
    if (this.#incarnation === undefined) return;
    const { server, clocks, link } = this.#incarnation;
    this.#isPaused = false;
    link.heal();
    for (const clock of clocks) clock.resume();
    server.resume();
    this.#options.network.resume(this.id);
  }

  cutController(): void {
    this.#incarnation?.link.cut();
  }

  healController(): void {
    this.#incarnation?.link.heal();
  }

  #properties(): Map<string, string> {
    return new Map([
      ['process.roles', 'broker'],
      ['node.id', String(this.id)],
      ['listeners', `PLAINTEXT://127.0.0.1:${this.#port}`],
      ['controller.listener.names', 'CONTROLLER'],
      ['controller.quorum.bootstrap.servers', '127.0.0.1:1'],
      ['log.dirs', '/memory'],
      ...this.#options.properties,
    ]);
  }

  async #format(): Promise<void> {
    if (this.#isFormatted) return;
    const { clusterId, storage, clock, random } = this.#options;
    const config = BrokerConfig.fromProperties(this.#properties());
    const request = {
      directories: config.logDirs,
      metadataLogDir: config.metadataLogDir,
      nodeId: this.id,
      clusterId,
      controllerListenerName: 'CONTROLLER',
      isController: false,
      hasDynamicQuorum: true,
      ignoreFormatted: true,
      featureLevels: new Map<string, number>(),
      unstableFeatureVersionsEnabled: false,
    };
    await formatDirectories({ storage, clock, random }, request, () => {});
    this.#isFormatted = true;
  }
}
