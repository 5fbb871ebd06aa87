/**
 * The controller of an in-process cluster: a quorum with one voter and storage in memory, which the brokers call
 * directly.
 */
import { type Clock, type Logger, type Random, randomUuid } from '@skarab/base';
import { BrokerConfig, DynamicBrokerConfig } from '@skarab/config';
import { LogHost } from '@skarab/log';
import { formatDirectories, MetadataNode, readBootstrap } from '@skarab/metadata';
import { openRaftLog, raftLogDirectory } from '@skarab/raft';
import { MemoryStorage } from '@skarab/storage';
import { buildConfigSchema } from '../config/config-schema.ts';

interface ClusterControllerOptions {
  readonly clusterId: string;
  /** The brokers' configuration, from which the controller takes the topic defaults and session timeouts. */
  readonly properties: ReadonlyMap<string, string>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly onFault: (error: Error) => void;
}

const NODE_ID = 3000;
const DIRECTORY = '/metadata';
const ENDPOINT = { name: 'CONTROLLER', host: '127.0.0.1', port: 1, securityProtocol: 0 };

/** Formats the storage and starts the controller; resolves once it is active. */
export async function startClusterController(options: ClusterControllerOptions): Promise<MetadataNode> {
  const { clusterId, clock, random, logger, onFault } = options;
  const storage = new MemoryStorage({ nowMs: () => clock.nowMs() });
  const directoryId = randomUuid(random.bytes);
  const config = new DynamicBrokerConfig(BrokerConfig.fromProperties(propertiesOf(options.properties)));
  const { current } = config;

  const format = {
    directories: [DIRECTORY],
    metadataLogDir: DIRECTORY,
    nodeId: NODE_ID,
    clusterId,
    controllerListenerName: 'CONTROLLER',
    hasDynamicQuorum: true,
    initialControllers: [{ id: NODE_ID, directoryId, host: ENDPOINT.host, port: ENDPOINT.port }],
    ignoreFormatted: true,
    featureLevels: new Map<string, number>(),
    unstableFeatureVersionsEnabled: false,
  };
  await formatDirectories({ storage, clock, random }, format, () => {});

  const node = new MetadataNode({
    nodeId: NODE_ID,
    clusterId,
    directoryId,
    endpoints: [ENDPOINT],
    staticVoters: [],
    log: await openRaftLog(new LogHost({ storage, clock, random, logger, tailCacheBytes: 0 }), DIRECTORY),
    storage,
    directory: raftLogDirectory(DIRECTORY),
    bootstrap: readBootstrap(storage, DIRECTORY),
    configSchema: buildConfigSchema(config),
    staticConfig: current.originals,
    topicDefaults: {
      numPartitions: current.get('num.partitions'),
      replicationFactor: current.get('default.replication.factor'),
    },
    isTopicDeletionEnabled: current.get('delete.topic.enable'),
    times: {
      brokerSessionTimeoutMs: current.get('broker.session.timeout.ms'),
      maxIdleIntervalMs: 0,
      leaderImbalanceCheckIntervalMs: current.get('auto.leader.rebalance.enable')
        ? current.get('leader.imbalance.check.interval.seconds') * 1000
        : null,
      uncleanElectionCheckIntervalMs: current.get('unclean.leader.election.interval.ms'),
    },
    clock,
    random,
    logger,
    onFault,
  });

  await node.start();
  return node;
}

/** Returns the configuration of a node that has only the controller role. */
function propertiesOf(properties: ReadonlyMap<string, string>): Map<string, string> {
  return new Map([
    ...properties,
    ['process.roles', 'controller'],
    ['node.id', String(NODE_ID)],
    ['listeners', 'CONTROLLER://127.0.0.1:1'],
    ['controller.listener.names', 'CONTROLLER'],
    ['controller.quorum.bootstrap.servers', '127.0.0.1:1'],
    ['log.dirs', DIRECTORY],
  ]);
}
