/**
 * Creates the components of a broker in stages. Each stage takes the components of the earlier stages and adds its own.
 *
 * 1. The metadata and the logs.
 * 2. The replicas and the broker lifecycle.
 * 3. The coordinators.
 * 4. The APIs and the listeners.
 *
 * In this order, no component refers to a component that does not exist yet. A new component belongs in the same stage
 * as its dependencies, or in a later stage.
 */

import type { Uuid } from '@skarab/base';
import { isCordonedLogDirsSupported } from '@skarab/metadata';
import { openFramePool } from '@skarab/network';
import { SpanQueue } from '@skarab/telemetry/export';
import { ClientMetrics } from '../client-metrics/client-metrics.ts';
import { BrokerRequests } from '../controller/broker-requests.ts';
import { ProducerIds } from '../controller/producer-ids.ts';
import { BrokerLifecycle } from '../lifecycle/broker-lifecycle.ts';
import { AutoTopicCreation } from '../metadata/auto-topic-creation.ts';
import { autoTopicSettings } from '../metadata/auto-topic-settings.ts';
import { BrokerMetadataPublisher } from '../metadata/broker-metadata-publisher.ts';
import { addBrokerMetrics } from '../metrics/broker-metrics.ts';
import { Purgatory } from '../replica/purgatory.ts';
import { LoginContexts } from '../security/login-contexts.ts';
import type { BrokerTiering, BrokerTieringOptions } from '../tiering/broker-tiering.ts';
import { type BrokerApis, createBrokerApis } from './broker-apis.ts';
import { BrokerCoordinators } from './broker-coordinators.ts';
import { type BrokerLogs, openBrokerLogs } from './broker-logs.ts';
import { BrokerReplication } from './broker-replication.ts';
import type { BrokerOptions, CoordinatorDependencies, ReplicaDependencies } from './broker-stages.ts';
import { InterNodeChannels } from './inter-node-channels.ts';
import { NodeListeners } from './node-listeners.ts';

/** Stage 4: the APIs and listeners for clients. */
export interface BrokerComponents extends CoordinatorDependencies, BrokerApis {
  readonly listeners: NodeListeners;
}

const FRAME_POOL_BYTES = 8 << 20;

/**
 * Loads the logs and creates all components, but binds no port yet.
 *
 * @throws ConfigError if the configuration is invalid.
 * @throws StateError if the broker cannot start in the current state, for example because no controller responds.
 * @throws StorageError if a disk operation fails.
 */
export async function createBrokerComponents(options: BrokerOptions): Promise<BrokerComponents> {
  return withListeners(options, withCoordinators(options, await withReplicas(options, await openBrokerLogs(options))));
}

async function withReplicas(options: BrokerOptions, loaded: BrokerLogs): Promise<ReplicaDependencies> {
  const { config, controller, clock, logger } = options;
  const { logs } = loaded;
  const framePool = openFramePool(FRAME_POOL_BYTES);
  const requests = new BrokerRequests(controller, config.current.nodeId);
  const interNodeChannels = createInterNodeChannels(options);
  const lifecycle = newLifecycle(options, loaded, requests);
  const tiering = await openTiering({ ...options, ...loaded, requests, interNodeChannels });

  const replication = new BrokerReplication({
    ...loaded,
    config,
    controller,
    requests,
    lifecycle,
    interNodeChannels,
    tls: options.tls,
    remote: tiering?.manager,
    onReplicasChanged: () => tiering?.onMetadataChanged(),
    frameMemory: framePool,
    clock,
    logger,
  });
  logs.host.listener = replication;
  return { ...loaded, framePool, requests, interNodeChannels, lifecycle, replication, tiering };
}

function withCoordinators(options: BrokerOptions, components: ReplicaDependencies): CoordinatorDependencies {
  const { config, clock, dataClock = clock, random, logger } = options;
  const { metadata, requests, interNodeChannels, lifecycle, replication } = components;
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
    requests,
    autoTopicCreation,
    interNodeChannels,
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
      if (delta.topics !== null || delta.configs !== null) components.tiering?.onMetadataChanged();
    },
    onTopicsDeleted: (topics) => coordinators.onTopicsDeleted(topics),
    onControllerChange: ({ leaderId }) => leaderId !== null && lifecycle.sendHeartbeat(),
    clock,
    logger,
  });
  return { ...components, purgatory, producerIds, autoTopicCreation, coordinators, clientMetrics, spans, publisher };
}

function withListeners(options: BrokerOptions, components: CoordinatorDependencies): BrokerComponents {
  const { config, logins = new LoginContexts(), tls, metrics, clock, random, logger, listen } = options;
  const { metadata, replication, framePool } = components;
  const apis = createBrokerApis(options, components);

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
  addBrokerMetrics(metrics, {
    ...components,
    ...apis,
    nodeId,
    rollback: options.rollback,
    replicas: replication.replicas,
    clock,
  });
  return { ...components, ...apis, listeners };
}

/**
 * Opens tiered storage if it is enabled. Its code is imported on demand, so that a broker without tiered storage does
 * not load it.
 */
async function openTiering(options: BrokerTieringOptions): Promise<BrokerTiering | undefined> {
  if (!options.config.current.get('remote.log.storage.system.enable')) return undefined;
  return (await import('../tiering/broker-tiering.ts')).BrokerTiering.open(options);
}

function newClientMetrics({ clientMetricsUrl: url, config, ...options }: BrokerOptions): ClientMetrics | undefined {
  if (url === undefined) return undefined;
  const { nodeId } = config.current;
  return new ClientMetrics({ ...options, url, nodeId, maxBytes: config.current.get('telemetry.max.bytes') });
}

/** Creates the connections to other brokers. */
function createInterNodeChannels({
  config,
  logins = new LoginContexts(),
  tls,
  ...options
}: BrokerOptions): InterNodeChannels {
  const dialer = tls.dialerTo(config.current.listeners.interBroker.name);
  return new InterNodeChannels('brokers', { ...options, config: () => config.current, logins, dialer });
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
    registeredAddresses: () => {
      const listeners = metadata.newestImage.cluster.brokers.get(config.current.nodeId)?.listeners ?? [];
      return [...listeners.values()].map(({ host, port }) => `${host}:${port}`);
    },
    offlineDirectories: () => logs.directories.ids('offline'),
    cordonedDirectories,
    heartbeatIntervalMs: config.current.get('broker.heartbeat.interval.ms'),
    registrationTimeoutMs: config.current.get('initial.broker.registration.timeout.ms'),
    clock,
    logger,
  });
}
