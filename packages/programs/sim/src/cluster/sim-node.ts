/**
 * A machine of a simulated cluster. It has a disk and at most one process. The process runs the real node code.
 *
 * The process can be killed, paused and shut down cleanly. The machine can lose power, so that unflushed writes are
 * lost or incomplete.
 */
import { type Logger, type Random, seededRandom } from '@skarab/base';
import { KafkaNode } from '@skarab/broker';
import { ProcessClock } from '@skarab/broker/testing';
import { BrokerConfig, type ConfigProviderFactory } from '@skarab/config';
import { formatDirectories, type InitialController } from '@skarab/metadata';
import { type Storage, WriteBehindStorage } from '@skarab/storage';
import { FaultyStorage } from '@skarab/storage/testing';
import { portOf, type SimNetwork } from '../world/network.ts';
import type { SimBucket } from '../world/sim-bucket.ts';
import { SlowStorage } from '../world/slow-storage.ts';
import { SlowWriter } from '../world/slow-writer.ts';

export interface SimNodeOptions {
  readonly id: number;
  readonly clusterId: string;
  /** The initial voters. */
  readonly controllers: readonly InitialController[];
  readonly properties: Readonly<Record<string, string>>;
  /** Overrides feature levels. Features that are not listed are at their latest level. */
  readonly features: Readonly<Record<string, number>>;
  readonly network: SimNetwork;
  readonly bucket: SimBucket;
  readonly seed: number;
  readonly logger: Logger;
  /** Called if the process fails or cannot start. */
  readonly onFailure: (node: SimNode, error: unknown) => void;
}

export interface DiskSpeed {
  readonly maxLatencyMs: number;
}

/** A disk whose latency exceeds this value also throttles writes. */
const MAX_NORMAL_LATENCY_MS = 50;
/** The duration of a write, as a fraction of the duration of a sync. */
const WRITE_SHARE = 0.1;

export class SimNode {
  readonly id: number;
  readonly storage: FaultyStorage;
  disk: DiskSpeed = { maxLatencyMs: 1 };
  /** A hanging log directory, which completes no write before the simulated time `untilMs`. */
  hang: { readonly directory: string; readonly untilMs: number } | undefined;
  /** Difference between the machine's wall clock and the right time. */
  wallOffsetMs = 0;
  /** Changes to the node's properties, which take effect at its next start. */
  overrides: Readonly<Record<string, string>> = {};
  /** Resolves the variables in dynamic configurations. */
  configProviders: ConfigProviderFactory = () => undefined;
  readonly #options: SimNodeOptions;
  readonly #diskRandom: Random;
  #process: { readonly clock: ProcessClock; kafka?: KafkaNode } | undefined;
  #startCount = 0;
  #isPaused = false;

  constructor(options: SimNodeOptions) {
    const { id, seed, network } = options;
    this.id = id;
    this.#options = options;
    this.#diskRandom = seededRandom(seed * 7919 + id);
    this.storage = new FaultyStorage(seededRandom(seed * 31 + id), {
      nowMs: () => network.clock.nowMs() + this.wallOffsetMs,
    });
  }

  /** The running node; undefined while it starts and when it is dead. */
  get kafka(): KafkaNode | undefined {
    return this.#process?.kafka;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  get isServing(): boolean {
    return !this.#isPaused && this.kafka !== undefined && this.kafka.broker?.reasonNotReady === undefined;
  }

  /** The log directories that do not hold the metadata log. */
  get dataDirectories(): string[] {
    const { logDirs, metadataLogDir } = this.config;
    return logDirs.filter((directory) => directory !== metadataLogDir);
  }

  /** Formats the log directories that are not formatted yet. */
  async format(): Promise<void> {
    const { id, clusterId, controllers, features, network, seed } = this.#options;
    const { config } = this;
    const random = seededRandom(seed * 17 + id + this.#startCount * 1_000_003);
    const environment = { storage: this.storage, clock: network.clock, random };
    const isVoter = controllers.some((controller) => controller.id === id);

    const request = {
      directories: [config.metadataLogDir, ...config.logDirs],
      metadataLogDir: config.metadataLogDir,
      nodeId: id,
      clusterId,
      controllerListenerName: 'CONTROLLER',
      isController: config.processRoles.has('controller'),
      hasDynamicQuorum: true,
      ...(isVoter && { initialControllers: controllers }),
      ignoreFormatted: true,
      featureLevels: new Map(Object.entries(features)),
      unstableFeatureVersionsEnabled: false,
    };
    await formatDirectories(environment, request, () => {});
  }

  /** Starts a process without waiting until it accepts requests. */
  start(): void {
    if (this.#process !== undefined) return;
    const { id, network, bucket, seed, logger, onFailure } = this.#options;
    const clock = new ProcessClock(network.clock, () => this.wallOffsetMs);
    const process: { readonly clock: ProcessClock; kafka?: KafkaNode } = { clock };
    this.#process = process;
    this.#startCount++;
    this.#trace('start');
    network.dns.onStart(id);

    const fail = (error: unknown): void => {
      if (this.#process !== process) return;
      this.kill();
      onFailure(this, error);
    };

    KafkaNode.start({
      config: this.config,
      configProviders: (...provider) => this.configProviders(...provider),
      storage: this.#openStorage(clock),
      clock,
      random: seededRandom(seed * 1009 + id * 101 + this.#startCount),
      ...bucket.clientOf(id, clock, network.createDialer(id)),
      nameService: network.dns.serviceOf(id),
      listen: network.listenerOf(id),
      logger: logger.child({ node: id }),
    }).then((kafka) => {
      if (this.#process !== process) return;
      process.kafka = kafka;
      this.#trace('started');
      kafka.ended.catch(fail);
    }, fail);
  }

  /**
   * Opens the storage. As in a real node, each directory gets a writer, which has only deferred changes if it is the
   * only one.
   */
  #openStorage(clock: ProcessClock): Storage {
    const latencyMs = (): number => this.#diskRandom.next() * this.disk.maxLatencyMs;
    const isThrottling = (): boolean => this.disk.maxLatencyMs > MAX_NORMAL_LATENCY_MS;
    const disk = new SlowStorage(this.storage.openForProcess(), clock, latencyMs, isThrottling);
    const { logDirs, metadataLogDir } = this.config;
    const directories = [...new Set([metadataLogDir, ...logDirs])];
    const newWriter = (directory: string): SlowWriter => {
      const hangMs = (): number =>
        this.hang?.directory === directory ? this.hang.untilMs - this.#options.network.clock.monotonicMs() : 0;
      return new SlowWriter(disk, clock, () => Math.max(hangMs(), latencyMs() * WRITE_SHARE));
    };
    return new WriteBehindStorage({ disk, directories, newWriter, writesThrough: directories.length === 1, clock });
  }

  /** Shuts the process down cleanly; resolves once it has ended. */
  async stop(): Promise<void> {
    const process = this.#process;
    if (process?.kafka === undefined) return;
    await process.kafka.stop();
    if (this.#process === process) this.kill();
  }

  /** Kills the process. Unflushed writes survive. */
  kill(): void {
    if (this.#process === undefined) return;
    this.#trace('kill');
    this.#process.clock.kill();
    this.#process = undefined;
    this.#isPaused = false;
    this.storage.detach();
    this.#options.network.kill(this.id);
    this.#options.bucket.onDeath(this.id);
  }

  /** Simulates a power loss: unflushed writes are lost or incomplete. */
  crash(): void {
    this.kill();
    this.#trace('crash');
    this.storage.crash();
  }

  /** Suspends the process like SIGSTOP. */
  pause(): void {
    if (this.#process === undefined || this.#isPaused) return;
    this.#trace('pause');
    this.#isPaused = true;
    this.#options.network.pause(this.id);
    this.#process.clock.pause();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#trace('resume');
    this.#isPaused = false;
    this.#process?.clock.resume();
    this.#options.network.resume(this.id);
  }

  #trace(what: string): void {
    const { network, id, logger } = this.#options;
    network.trace.add(network.clock.monotonicMs(), `${what} ${id}`);
    logger.info({ node: id }, `-- ${what}`);
  }

  get config(): BrokerConfig {
    const { id, controllers, properties, network } = this.#options;
    const host = network.dns.hostOf(id);
    const listeners = `PLAINTEXT://${host}:${portOf(id, 0)},CONTROLLER://${host}:${portOf(id, 1)}`;

    return BrokerConfig.fromProperties(
      new Map(
        Object.entries({
          'process.roles': 'broker,controller',
          'node.id': String(id),
          listeners,
          'advertised.listeners': listeners,
          'controller.listener.names': 'CONTROLLER',
          'controller.quorum.bootstrap.servers': controllers.map(({ host, port }) => `${host}:${port}`).join(','),
          'log.dirs': '/data',
          ...properties,
          ...this.overrides,
        }),
      ),
    );
  }
}
