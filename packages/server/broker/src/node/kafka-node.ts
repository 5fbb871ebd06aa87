/**
 * One Kafka node, with the controller role, the broker role, or both. This is the composition root.
 *
 * A node starts in three stages:
 * 1. It identifies its log directories.
 * 2. It opens the metadata log and joins the quorum (node-quorum.ts).
 * 3. It starts the broker (broker-components.ts).
 *
 * Each stage takes the components of the earlier stages. Source: kafka.server.KafkaRaftServer, SharedServer.
 */
import {
  type Clock,
  LevelledLogger,
  type Logger,
  type Random,
  StateError,
  systemClock,
  systemRandom,
} from '@skarab/base';
import { type BrokerConfig, type ConfigProviderFactory, checkRestrictions, DynamicBrokerConfig } from '@skarab/config';
import { type Dialer, tcpDialer } from '@skarab/connections';
import type { MetadataNode } from '@skarab/metadata';
import type { ListenerOptions, ServerListener } from '@skarab/network';
import { ReplacedLogError } from '@skarab/raft';
import { type Storage, separateDisks, singleDisk } from '@skarab/storage';
import { MetricsRegistry } from '@skarab/telemetry';
import type { TraceSettings } from '@skarab/telemetry/export';
import type { RequestInterceptor } from '../dispatch/dispatcher.ts';
import { addCertificateMetrics } from '../metrics/certificate-metrics.ts';
import type { NameService } from '../readiness/advertised-name-check.ts';
import { MetadataRollback } from '../repair/metadata-rollback.ts';
import { LoginContexts } from '../security/login-contexts.ts';
import { NodeTls } from '../security/node-tls.ts';
import { BrokerServer } from './broker-server.ts';
import type { BrokerOptions } from './broker-stages.ts';
import { createOwnTopic } from './create-own-topic.ts';
import type { NodeEnvironment } from './node-environment.ts';
import { identifyDirectories } from './node-identity.ts';
import { NodeLifecycle } from './node-lifecycle.ts';
import { replaceDamagedLog } from './node-metadata.ts';
import { joinQuorum, type NodeQuorum } from './node-quorum.ts';
import { nodeReadiness } from './node-readiness.ts';
import { MIN_CORES_FOR_THREADS, NodeThreads } from './node-threads.ts';

export interface KafkaNodeOptions {
  readonly config: BrokerConfig;
  readonly logger: Logger;
  /** Resolves config provider variables in dynamic configurations. Variables in `config` must already be resolved. */
  readonly configProviders?: ConfigProviderFactory;
  /** The Java system properties that Skarab supports, such as `java.security.auth.login.config`. */
  readonly systemProperties?: ReadonlyMap<string, string>;
  /** How many cores the node may use. With four or more, TLS and compression run in worker threads. Default: 1. */
  readonly cores?: number;
  /**
   * If true, the store of tiered storage runs in worker threads, whatever `cores` is. Those threads do not use
   * `objectStore`, `storage` and `clock`. Default: false.
   */
  readonly tiersInThreads?: boolean;
  /** Default: the file system. */
  readonly storage?: Storage;
  /** Replaces the configured store of tiered storage, for tests. */
  readonly objectStore?: NodeEnvironment['objectStore'];
  readonly clock?: Clock;
  /**
   * The clock for records, groups, transactions and delayed requests. Tests can advance it separately. Default:
   * `clock`.
   */
  readonly dataClock?: Clock;
  readonly random?: Random;
  /** Connects to other nodes. Default: TCP. */
  readonly dialer?: Dialer;
  /** Resolves the node's advertised host names for the readiness check. Default: the machine's resolver. */
  readonly nameService?: NameService;
  /** Creates the listeners. Default: TCP. */
  readonly listen?: (options: ListenerOptions) => ServerListener;
  /** The address of `/metrics`, `/healthz` and `/readyz`. Default: not served. */
  readonly observability?: { readonly host: string; readonly port: number; readonly allowedHosts?: readonly string[] };
  /**
   * Where client metrics (KIP-714) are sent by OTLP over HTTP, such as `http://localhost:4318/v1/metrics`. Default: the
   * broker doesn't accept them.
   */
  readonly clientMetricsUrl?: URL;
  /** Where the broker exports the spans that it adds to its clients' traces. Default: tracing is off. */
  readonly traces?: TraceSettings | undefined;
  /** Aborts the start. */
  readonly signal?: AbortSignal;
  /** Injects faults, for tests. */
  readonly intercept?: RequestInterceptor;
  /**
   * For tests: if true, a request for missing topics waits until the topics have been created.
   * If false, the request gets an error and the client retries, as in JVM Kafka. Default: false.
   */
  readonly topicsOnDemand?: boolean;
}

/** How long a metrics scrape in flight may continue when the node stops. */
const OBSERVABILITY_GRACE_MS = 500;
const LOCK_FILE = '.lock';

export class KafkaNode {
  readonly clusterId: string;
  readonly metrics: MetricsRegistry;
  readonly metadata: MetadataNode;
  /** undefined for a node without the broker role. */
  readonly broker: BrokerServer | undefined;
  readonly #tls: NodeTls;
  readonly #lifecycle: NodeLifecycle;

  /**
   * Starts the node that `config` describes. If that fails, nothing is left running.
   *
   * @throws ConfigError if the configuration is invalid.
   * @throws CorruptDataError if stored data is damaged.
   * @throws StateError if the node cannot start in the current state, for example because a directory is not formatted.
   * @throws StorageError if a disk operation fails.
   * @throws TransportError if a port cannot be bound.
   */
  static async start(options: KafkaNodeOptions): Promise<KafkaNode> {
    try {
      return await KafkaNode.#start(options);
    } catch (error) {
      if (!(error instanceof ReplacedLogError)) throw error;
      options.logger.warn({ reason: error.message }, 'replacing the metadata log with that of the quorum');
      return KafkaNode.#start(options);
    }
  }

  static async #start(options: KafkaNodeOptions): Promise<KafkaNode> {
    const { config, cores = 1, dialer = tcpDialer, listen } = options;
    const { clock = systemClock, random = systemRandom } = options;
    const logger = LevelledLogger.over(options.logger);
    checkRestrictions(config);

    const lifecycle = new NodeLifecycle(clock, logger);
    const storage = options.storage ?? openStorage(config, lifecycle);
    const identity = await identifyDirectories({ storage, clock, random }, config);
    const dynamicConfig = new DynamicBrokerConfig(config, options.configProviders);
    const metrics = new MetricsRegistry();
    const onFailed = (error: unknown): void => lifecycle.fail(error);
    const threads =
      cores < MIN_CORES_FOR_THREADS
        ? undefined
        : new NodeThreads({ cores, config: dynamicConfig, onFailed, metrics, clock, logger });
    const tls = new NodeTls({ config: dynamicConfig, threads, dialer, clock, logger });
    addCertificateMetrics(metrics, () => tls.uses);

    const environment: NodeEnvironment = {
      ...identity,
      config: dynamicConfig,
      logins: new LoginContexts(options.systemProperties),
      storage,
      objectStore: options.objectStore,
      tiersInThreads: options.tiersInThreads,
      dialer,
      tls,
      threads,
      metrics,
      clock,
      random,
      logger,
      ...(listen !== undefined && { listen }),
    };

    lifecycle.onStop(() => threads?.stop());
    lifecycle.onStop(() => tls.stop());
    const limits = { maxMs: config.get('server.max.startup.time.ms'), signal: options.signal };
    const components = await lifecycle.start(() => startComponents(options, environment, lifecycle), limits);
    return new KafkaNode(environment, components, lifecycle);
  }

  private constructor(
    { clusterId, metrics, tls }: NodeEnvironment,
    { metadata, broker }: NodeComponents,
    lifecycle: NodeLifecycle,
  ) {
    this.clusterId = clusterId;
    this.metrics = metrics;
    this.metadata = metadata;
    this.broker = broker;
    this.#tls = tls;
    this.#lifecycle = lifecycle;
  }

  /** Settles when the node has stopped; rejects after a fatal error. */
  get ended(): Promise<void> {
    return this.#lifecycle.ended;
  }

  /** `host:port` of every broker listener, as advertised. */
  get bootstrapServers(): string {
    const listeners = this.broker?.listeners.advertised() ?? [];
    return listeners.map(({ host, port }) => `${host}:${port}`).join(',');
  }

  /** The port that a listener is bound to; -1 if it is unknown. */
  port(listener: string): number {
    return this.broker?.listeners.port(listener) ?? -1;
  }

  /**
   * Reloads the TLS keys and certificates of all listeners, for use by new connections. Logs any key or certificate
   * that cannot be used.
   */
  reloadCertificates(): void {
    this.#tls.reload();
  }

  /**
   * The reason why this node is not ready, as `/readyz` reports it; undefined if the node is ready. A node is not ready
   * if it does not serve requests, or if it cannot yet take over the work of another node.
   */
  get reasonNotReady(): string | undefined {
    return this.#lifecycle.reasonNotReady();
  }

  /**
   * Creates a topic unless it exists. Resolves once clients can use it.
   *
   * @throws ApiError if the controller rejects the topic.
   */
  async createTopic(name: string, numPartitions: number, configs: Readonly<Record<string, string>>): Promise<void> {
    const { metadata } = this;
    await createOwnTopic(metadata.controller, { name, numPartitions, replicationFactor: -1 }, configs);
    await this.broker?.whenPublished(metadata.highWatermark - 1);
  }

  /** Holds all requests until `resume`. */
  pause(): void {
    this.broker?.pause();
  }

  resume(): void {
    this.broker?.resume();
  }

  /** Closes all client connections. */
  dropConnections(): void {
    this.broker?.listeners.dropConnections();
  }

  /** Performs a controlled shutdown. A second call waits for the same shutdown. */
  stop(): Promise<void> {
    return this.#lifecycle.stop();
  }
}

interface NodeComponents {
  readonly metadata: MetadataNode;
  readonly broker: BrokerServer | undefined;
}

async function startComponents(
  options: KafkaNodeOptions,
  environment: NodeEnvironment,
  lifecycle: NodeLifecycle,
): Promise<NodeComponents> {
  const { processRoles, logDirs, metadataLogDir } = environment.config.current;
  const releaseMetadata = lockMetadata(environment, lifecycle);
  await startObservability(options, environment, lifecycle);

  const quorum = await joinQuorum(environment, lifecycle).catch((error: unknown) => {
    throw replaceDamagedLog(environment, error);
  });
  const staticConfig = new DynamicBrokerConfig(options.config, options.configProviders);
  const rollback = await MetadataRollback.load(environment, staticConfig, quorum.metadata.image);
  let broker: BrokerServer | undefined;
  if (processRoles.has('broker')) {
    // Release the lock on the metadata log directory if it is also a log directory, because the broker locks all its
    // log directories itself.
    if (logDirs.includes(metadataLogDir)) releaseMetadata();
    broker = await startBroker({ ...environment, rollback }, quorum, lifecycle, options);
  }

  lifecycle.reasonNotReady = nodeReadiness(environment, quorum.metadata, broker, options.nameService);
  // Start the DNS lookups now, so that the first readiness probe finds their results.
  if (options.observability !== undefined) lifecycle.reasonNotReady();
  return { metadata: quorum.metadata, broker };
}

/**
 * Opens the storage. With one directory, small writes are synchronous, which is faster. With several, all writes are
 * asynchronous, so that a slow disk cannot block the others.
 */
function openStorage({ processRoles, logDirs, metadataLogDir }: BrokerConfig, lifecycle: NodeLifecycle): Storage {
  const directories = [...new Set([metadataLogDir, ...logDirs])];
  const isSingle = directories.length === 1 || !processRoles.has('broker');
  const storage = isSingle ? singleDisk(directories) : separateDisks(directories);
  lifecycle.onStop(() => storage.stop());
  return storage;
}

/**
 * Locks the metadata log directory, so that no other process can use it. Returns a function that releases the lock.
 *
 * @throws StateError if another process holds the lock.
 */
function lockMetadata({ storage, config }: NodeEnvironment, lifecycle: NodeLifecycle): () => void {
  const { metadataLogDir } = config.current;
  const release = storage.lock(metadataLogDir, LOCK_FILE);
  if (release === null) {
    throw new StateError(
      `Failed to acquire lock on file ${LOCK_FILE} in ${metadataLogDir}. A Kafka instance in another process or thread is using this directory.`,
    );
  }
  let isHeld = true;
  const releaseOnce = (): void => {
    if (isHeld) release();
    isHeld = false;
  };
  lifecycle.onStop(releaseOnce);
  return releaseOnce;
}

async function startBroker(
  environment: NodeEnvironment & Pick<BrokerOptions, 'rollback'>,
  { metadata, controller, isQuorumPossible, waitForController }: NodeQuorum,
  lifecycle: NodeLifecycle,
  { intercept, dataClock, clientMetricsUrl, traces, topicsOnDemand = false }: KafkaNodeOptions,
): Promise<BrokerServer> {
  const broker = await BrokerServer.create({
    ...environment,
    controller: controller.api,
    committedOffset: controller.committedOffset,
    committedImage: (offset) => metadata.committedImage(offset),
    subscribe: (publisher) => metadata.install(publisher),
    unsubscribe: (publisher) => metadata.remove(publisher),
    kraftVersion: () => metadata.kraftVersion,
    isQuorumPossible,
    waitForController,
    onFatal: (error) => lifecycle.fail(error),
    topicsOnDemand,
    traces,
    ...(intercept !== undefined && { intercept }),
    ...(dataClock !== undefined && { dataClock }),
    ...(clientMetricsUrl !== undefined && { clientMetricsUrl }),
  });

  lifecycle.onStop(() => broker.stop());
  await broker.bind();
  controller.onHeartbeatConnectionLost = () => broker.sendHeartbeat();
  await broker.start();
  return broker;
}

async function startObservability(
  { observability, config: { listeners } }: KafkaNodeOptions,
  { metrics, logger }: NodeEnvironment,
  lifecycle: NodeLifecycle,
): Promise<void> {
  if (observability === undefined) return;

  // Imported on demand: HTTP and process metrics cost several megabytes.
  const { observabilityServer, watchEventLoop, watchProcess } = await import('../observability/index.ts');
  lifecycle.onStop(watchEventLoop(metrics));
  lifecycle.onStop(watchProcess(metrics));

  const server = observabilityServer({
    ...observability,
    ownHosts: [...listeners.advertisedBroker, ...listeners.advertisedController].flatMap(({ host }) => host || []),
    metrics,
    reasonNotReady: () => lifecycle.reasonNotReady(),
    logger,
  });
  await server.start();
  lifecycle.onStop(() => server.stop(OBSERVABILITY_GRACE_MS));
  logger.info({ port: server.port }, 'serving /metrics, /healthz and /readyz');
}
