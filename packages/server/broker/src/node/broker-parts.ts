/**
 * Creates the parts of a broker in stages. Each stage takes the finished parts of those before it and adds its own.
 *
 * ```
 *  metadata and logs ─► replicas, lifecycle ─► coordinators ─► APIs, listeners
 * ```
 * So no part refers to one that does not exist yet. A part that needs another one belongs into the same or a later stage.
 */

import type { Clock, LevelledLogger, Random, Uuid } from '@skarab/base';
import type { DynamicBrokerConfig } from '@skarab/config';
import {
  type ControllerApi,
  isCordonedLogDirsSupported,
  type MetadataImage,
  type MetadataPublisher,
} from '@skarab/metadata';
import { type FramePool, type ListenerOptions, openFramePool, type ServerListener } from '@skarab/network';
import type { Storage } from '@skarab/storage';
import type { MetricsRegistry } from '@skarab/telemetry';
import { SpanQueue, type TraceSettings } from '@skarab/telemetry/export';
import { ClientMetrics } from '../client-metrics/client-metrics.ts';
import { BrokerRequests } from '../controller/broker-requests.ts';
import { ProducerIds } from '../controller/producer-ids.ts';
import type { RequestInterceptor } from '../dispatch/dispatcher.ts';
import { BrokerLifecycle } from '../lifecycle/broker-lifecycle.ts';
import { AutoTopicCreation } from '../metadata/auto-topic-creation.ts';
import { autoTopicSettings } from '../metadata/auto-topic-settings.ts';
import { BrokerMetadataPublisher } from '../metadata/broker-metadata-publisher.ts';
import { addBrokerMetrics } from '../metrics/broker-metrics.ts';
import { Purgatory } from '../replica/purgatory.ts';
import { LoginContexts } from '../security/login-contexts.ts';
import type { NodeTls } from '../security/node-tls.ts';
import { type BrokerApis, createBrokerApis } from './broker-apis.ts';
import { BrokerCoordinators } from './broker-coordinators.ts';
import { type BrokerLogs, openBrokerLogs } from './broker-logs.ts';
import { BrokerReplication } from './broker-replication.ts';
import { NodeLinks } from './node-links.ts';
import { NodeListeners } from './node-listeners.ts';

export interface BrokerOptions {
  readonly clusterId: string;
  readonly config: DynamicBrokerConfig;
  readonly storage: Storage;
  readonly controller: ControllerApi;
  /** Resolves with the high watermark of the metadata log, according to the active controller. */
  readonly committedOffset: () => Promise<number>;
  /** Resolves with an image that contains all records below an offset. */
  readonly committedImage: (offset: number) => Promise<MetadataImage>;
  /** Subscribes to committed metadata. The first update contains the whole image. */
  readonly subscribe: (publisher: MetadataPublisher) => void;
  readonly unsubscribe: (publisher: MetadataPublisher) => void;
  /** Default: only those in `config`. */
  readonly logins?: LoginContexts;
  /** Secures the listeners, and the connections to other brokers. */
  readonly tls: NodeTls;
  /** Creates the listeners. Default: TCP. */
  readonly listen?: (options: ListenerOptions) => ServerListener;
  readonly kraftVersion: () => number;
  /** Resolves with false if too few voters are running for a controller to be active. */
  readonly isQuorumPossible: () => Promise<boolean>;
  readonly metrics: MetricsRegistry;
  /** See `KafkaNodeOptions`. */
  readonly clientMetricsUrl?: URL;
  /** See `KafkaNodeOptions`. */
  readonly traces?: TraceSettings | undefined;
  readonly clock: Clock;
  /** The time of records, groups, transactions and delayed requests, which tests can advance. Default: `clock`. */
  readonly dataClock?: Clock;
  readonly random: Random;
  readonly logger: LevelledLogger;
  /** Called when all log directories or the metadata log directory have failed. */
  readonly onFatal: (error: unknown) => void;
  readonly intercept?: RequestInterceptor;
  /**
   * Responds to requests for missing topics only once these have been created, for tests. Kafka responds with an error, and clients retry.
   * Default: false.
   */
  readonly topicsOnDemand?: boolean;
}

/** Stage 2: the replicas, and the broker's registration and heartbeats. */
interface ReplicaParts extends BrokerLogs {
  readonly framePool: FramePool;
  readonly requests: BrokerRequests;
  readonly links: NodeLinks;
  readonly lifecycle: BrokerLifecycle;
  readonly replication: BrokerReplication;
}

/** Stage 3: the coordinators, and the publisher of metadata to replicas and coordinators. */
export interface CoordinatorParts extends ReplicaParts {
  readonly purgatory: Purgatory;
  readonly producerIds: ProducerIds;
  readonly autoTopicCreation: AutoTopicCreation;
  readonly coordinators: BrokerCoordinators;
  /** undefined if the metrics of clients are not exported. */
  readonly clientMetrics: ClientMetrics | undefined;
  /** undefined if there is no collector for traces. */
  readonly spans: SpanQueue | undefined;
  readonly publisher: BrokerMetadataPublisher;
}

/** Stage 4: the APIs and listeners for clients. */
export interface BrokerParts extends CoordinatorParts, BrokerApis {
  readonly listeners: NodeListeners;
}

const FRAME_POOL_BYTES = 8 << 20;

/** Loads the logs and creates all parts, but binds no port yet. Errors: `ConfigError`, `StateError`, `StorageError`. */
export async function createBrokerParts(options: BrokerOptions): Promise<BrokerParts> {
  return withListeners(options, withCoordinators(options, withReplicas(options, await openBrokerLogs(options))));
}

function withReplicas(options: BrokerOptions, loaded: BrokerLogs): ReplicaParts {
  const { config, controller, clock, logger } = options;
  const { logs } = loaded;
  const framePool = openFramePool(FRAME_POOL_BYTES);
  const requests = new BrokerRequests(controller, config.current.nodeId);
  const links = newLinks(options);
  const lifecycle = newLifecycle(options, loaded, requests);
  const replication = new BrokerReplication({
    ...loaded,
    config,
    controller,
    requests,
    lifecycle,
    links,
    frameMemory: framePool,
    clock,
    logger,
  });
  logs.host.listener = replication;
  return { ...loaded, framePool, requests, links, lifecycle, replication };
}

function withCoordinators(options: BrokerOptions, parts: ReplicaParts): CoordinatorParts {
  const { config, clock, dataClock = clock, random, logger } = options;
  const { metadata, requests, links, lifecycle, replication } = parts;
  const purgatory = new Purgatory(dataClock);
  const producerIds = new ProducerIds(() => requests.allocateProducerIds(lifecycle.brokerEpoch));
  const autoTopicCreation = new AutoTopicCreation(
    autoTopicSettings(config.current),
    (request, client) => requests.createTopics(request, client),
    logger,
  );
  const coordinators = new BrokerCoordinators({
    config,
    metadata,
    newestImage: () => metadata.newestImage,
    replicas: replication.replicas,
    replicaManager: replication.manager,
    purgatory,
    producerIds,
    autoTopicCreation,
    links,
    clock: dataClock,
    random,
    logger,
  });
  const clientMetrics = newClientMetrics(options);
  const spans = options.traces && new SpanQueue({ ...options.traces, clock, random, logger });
  const publisher = new BrokerMetadataPublisher({
    cache: metadata,
    replicas: replication.manager,
    config,
    onPublished: (image, delta) => {
      coordinators.onPublished(image, delta);
      clientMetrics?.onPublished(image, delta);
    },
    onTopicsDeleted: (topics) => coordinators.onTopicsDeleted(topics),
    onControllerChange: ({ leaderId }) => leaderId !== null && lifecycle.sendHeartbeat(),
    clock,
    logger,
  });
  return { ...parts, purgatory, producerIds, autoTopicCreation, coordinators, clientMetrics, spans, publisher };
}

function withListeners(options: BrokerOptions, parts: CoordinatorParts): BrokerParts {
  const { config, logins = new LoginContexts(), tls, metrics, clock, random, logger, listen } = options;
  const { metadata, replication, framePool } = parts;
  const apis = createBrokerApis(options, parts);
  const listeners = new NodeListeners({
    endpoints: () => config.current.listeners.broker,
    advertised: config.current.listeners.advertisedBroker,
    config: () => config.current,
    image: () => metadata.image,
    logins,
    handler: apis.dispatcher,
    framePool,
    tls,
    metrics,
    clock,
    random,
    logger: logger.child({ component: 'network' }),
    ...(listen !== undefined && { listen }),
  });
  const { nodeId } = config.current;
  addBrokerMetrics(metrics, { ...parts, ...apis, nodeId, replicas: replication.replicas, clock });
  return { ...parts, ...apis, listeners };
}

function newClientMetrics({ clientMetricsUrl: url, config, ...options }: BrokerOptions): ClientMetrics | undefined {
  if (url === undefined) return undefined;
  const { nodeId } = config.current;
  return new ClientMetrics({ ...options, url, nodeId, maxBytes: config.current.get('telemetry.max.bytes') });
}

/** Creates the connections to other brokers. */
function newLinks({ config, logins = new LoginContexts(), tls, ...options }: BrokerOptions): NodeLinks {
  const dialer = tls.dialerTo(config.current.listeners.interBroker.name);
  return new NodeLinks('brokers', { ...options, config: () => config.current, logins, dialer });
}

function newLifecycle(
  options: BrokerOptions,
  { metadata, logs }: BrokerLogs,
  controller: BrokerRequests,
): BrokerLifecycle {
  const { config, isQuorumPossible, clock, logger } = options;
  const cordonedDirectories = (): Uuid[] | null => {
    const { metadataVersion } = metadata.newestImage.features;
    if (metadataVersion === null || !isCordonedLogDirsSupported(metadataVersion)) return null;
    const { cordonedLogDirs } = config.current;
    return cordonedLogDirs.map((directory) => logs.directoryId(directory)).filter((id) => id !== null);
  };
  return new BrokerLifecycle({
    nodeId: config.current.nodeId,
    controller,
    isQuorumPossible,
    metadataOffset: () => metadata.image.provenance.lastContainedOffset,
    offlineDirectories: () => logs.offlineDirectoryIds(),
    cordonedDirectories,
    heartbeatIntervalMs: config.current.get('broker.heartbeat.interval.ms'),
    registrationTimeoutMs: config.current.get('initial.broker.registration.timeout.ms'),
    clock,
    logger,
  });
}
