/**
 * The startup stage in which a node joins the metadata quorum, as a voter or an observer. It creates the node's replica
 * of the metadata log, and the client for calling the active controller.
 */

import type { Dialer } from '@skarab/connections';
import type { BrokerIdAndEpoch, ControllerApi, MetadataNode } from '@skarab/metadata';
import { BrokerFailureDetector } from '../controller/broker-failure-detector.ts';
import { withChangeLog } from '../controller/change-log.ts';
import { ClusterEvents } from '../controller/cluster-events.ts';
import { EventPerformance } from '../controller/event-performance.ts';
import { InitialHeartbeatCheck } from '../controller/initial-heartbeat-check.ts';
import { OneHostWarning } from '../controller/one-host-warning.ts';
import { DynamicConfigPublisher } from '../metadata/dynamic-config-publisher.ts';
import { ControllerMetrics } from '../metrics/controller-metrics.ts';
import { addQuorumMetrics } from '../metrics/quorum-metrics.ts';
import { addMutationMetrics } from '../metrics/quota-metrics.ts';
import { ChannelTraffic } from '../quorum/channel-traffic.ts';
import { findQuorumObstacle } from '../quorum/quorum-obstacle.ts';
import { QuorumProbe } from '../quorum/quorum-probe.ts';
import { RaftChannels } from '../quorum/raft-channels.ts';
import { createRejectionLog } from '../quorum/rejection-log.ts';
import { ControllerServer } from './controller-server.ts';
import type { ControllerWait } from './current-metadata.ts';
import { InterNodeChannels } from './inter-node-channels.ts';
import { NodeController } from './node-controller.ts';
import type { NodeEnvironment } from './node-environment.ts';
import type { NodeLifecycle } from './node-lifecycle.ts';
import { openNodeMetadata } from './node-metadata.ts';

export interface NodeQuorum {
  readonly metadata: MetadataNode;
  readonly controller: NodeController;
  /** Resolves with false if so few voters accept connections that no controller can be active. */
  readonly isQuorumPossible: () => Promise<boolean>;
  readonly waitForController: ControllerWait;
}

/** Raft may send other requests to a node while a fetch is in flight. */
const RAFT_MAX_IN_FLIGHT = 16;
const RAFT_RECONNECT = { initialMs: 20, maxMs: 500 };

/**
 * Resolves once the committed metadata is loaded and the quorum has a leader.
 *
 * @throws CorruptDataError if stored metadata is damaged.
 * @throws StateError if the node cannot join the quorum in its current state, or if a broker finds no leader in time.
 * @throws StorageError if a disk operation fails.
 * @throws TransportError if a controller port cannot be bound.
 */
export async function joinQuorum(environment: NodeEnvironment, lifecycle: NodeLifecycle): Promise<NodeQuorum> {
  const { config, dialer, clock } = environment;
  const { nodeId } = config.current;
  const controllerServer = await bindController(environment, lifecycle);
  const interNodeChannels = linksToControllers(environment);
  const traffic = new ChannelTraffic();
  const transport = newRaftChannels(environment, traffic);

  const metadata = await openNodeMetadata({
    ...environment,
    endpoints: controllerServer?.advertised() ?? [],
    transport,
    onFault: (error) => lifecycle.fail(error),
    onStop: (step) => lifecycle.onStop(step),
  });
  addQuorumMetrics(environment.metrics, () => metadata.quorum, traffic, clock);

  const own = controllerServer === undefined ? metadata.controller : watchController(environment, metadata, lifecycle);
  const controller = new NodeController({
    ...environment,
    config: () => config.current,
    metadata,
    own,
    interNodeChannels,
  });

  const quorumProbe = new QuorumProbe({
    nodeId,
    voterCount: () => metadata.voterIds.length,
    addresses: () => metadata.voterAddresses,
    dialer,
    clock,
  });
  const isQuorumPossible = (): Promise<boolean> => quorumProbe.isQuorumPossible();
  lifecycle.onStop(() => transport.close());
  lifecycle.onStop(() => metadata.close(isQuorumPossible));
  lifecycle.onStop(() => controller.close());

  const failureDetector = new BrokerFailureDetector(metadata, dialer, clock);
  transport.onErrorCode = createRejectionLog(clock, environment.logger.child({ component: 'raft' }));
  transport.onRefused = (peerId) => failureDetector.suspectRegistered(peerId);
  metadata.install(controller);
  if (!config.current.processRoles.has('broker'))
    metadata.install(new DynamicConfigPublisher(config, environment.logger));

  if (controllerServer !== undefined) {
    const onSuspected = (broker: BrokerIdAndEpoch): void => failureDetector.suspect(broker);
    const initialCheck = new InitialHeartbeatCheck(nodeId, metadata, onSuspected, clock);
    lifecycle.onStop(() => initialCheck.stop());
    metadata.install(initialCheck);
    // Open the listeners now, because other voters need responses to elect a leader.
    controllerServer.open(metadata, own, onSuspected);
  }

  const obstacle = (): string | undefined =>
    metadata.quorum.state === 'leader'
      ? undefined
      : findQuorumObstacle(nodeId, metadata.leader.leaderId, transport.peers);
  // As in Kafka, a node without the broker role waits for the other voters without a limit.
  const setting = 'initial.broker.registration.timeout.ms';
  const timeout = config.current.processRoles.has('broker') ? { setting, ms: config.current.get(setting) } : undefined;
  await lifecycle.waitFor({ what: 'the metadata quorum', obstacle, timeout }, metadata.start(controller.api));
  return {
    metadata,
    controller,
    isQuorumPossible,
    waitForController: newControllerWait(metadata, lifecycle, obstacle),
  };
}

function newControllerWait(
  metadata: MetadataNode,
  lifecycle: NodeLifecycle,
  quorumObstacle: () => string | undefined,
): ControllerWait {
  return (action, work, lastError) => {
    const obstacle = (): string | undefined => {
      const active = metadata.activeController;
      const error = lastError();
      return quorumObstacle() ?? (error && active ? `${error} (controller ${active.host}:${active.port})` : error);
    };
    return lifecycle.waitFor({ what: `the controller to ${action}`, obstacle }, work);
  };
}

/** Returns undefined for a node without the controller role. */
async function bindController(
  environment: NodeEnvironment,
  lifecycle: NodeLifecycle,
): Promise<ControllerServer | undefined> {
  if (!environment.config.current.processRoles.has('controller')) return undefined;
  const server = new ControllerServer(environment);
  await server.bind();
  lifecycle.onStop(() => server.stop());
  return server;
}

/**
 * Adds the metrics and logging of the controller role. Returns a wrapper around the controller that times and logs its
 * operations.
 */
function watchController(
  { config, metrics, clock, logger }: NodeEnvironment,
  metadata: MetadataNode,
  lifecycle: NodeLifecycle,
): ControllerApi {
  const { current } = config;
  const controllerMetrics = new ControllerMetrics(metrics, {
    nodeId: current.nodeId,
    image: () => metadata.image,
    leaderId: () => metadata.leader.leaderId ?? -1,
    clock,
  });
  metadata.install(controllerMetrics);
  addMutationMetrics(metrics, () => metadata.mutationUsage);

  const performance = new EventPerformance({
    alwaysLogThresholdMs: current.get('controller.performance.always.log.threshold.ms'),
    samplePeriodMs: current.get('controller.performance.sample.period.ms'),
    onEvent: (_name, elapsedMs) => controllerMetrics.onEvent(elapsedMs),
    clock,
    logger: logger.child({ component: 'controller' }),
  });
  lifecycle.onStop(() => performance.stop());

  const clusterLogger = logger.child({ component: 'cluster' });
  const isActive = (): boolean => metadata.leader.leaderId === current.nodeId;
  const events = new ClusterEvents({ isActive, clock, logger: clusterLogger });
  metadata.install(events);
  lifecycle.onStop(() => events.stop());
  const oneHostWarning = new OneHostWarning({ image: () => metadata.image, isActive, clock, logger: clusterLogger });
  metadata.install(oneHostWarning);
  lifecycle.onStop(() => oneHostWarning.stop());
  return withChangeLog(events.withHeartbeats(performance.timed(metadata.controller)), clusterLogger);
}

function linksToControllers(
  environment: NodeEnvironment,
  observed = (dialer: Dialer): Dialer => dialer,
): InterNodeChannels {
  const { config, tls } = environment;
  const [listener = ''] = config.current.listeners.controllerNames;
  return new InterNodeChannels('controllers', {
    ...environment,
    config: () => config.current,
    dialer: observed(tls.dialerTo(listener)),
  });
}

function newRaftChannels(environment: NodeEnvironment, traffic: ChannelTraffic): RaftChannels {
  const { config } = environment;
  const interNodeChannels = linksToControllers(environment, (dialer) => traffic.counted(dialer));
  const purpose = {
    clientId: `raft-${config.current.nodeId}`,
    maxInFlight: RAFT_MAX_IN_FLIGHT,
    requestTimeoutMs: config.current.get('controller.quorum.request.timeout.ms'),
    reconnect: RAFT_RECONNECT,
  };
  return new RaftChannels((nodeId, address) => interNodeChannels.channelTo(purpose, nodeId, address), traffic);
}
