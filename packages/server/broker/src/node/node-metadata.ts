/**
 * Creates the node's replica of the metadata log. The node's configuration determines whether the replica is a voter or
 * an observer.
 */
import { CorruptDataError, UnknownFormatError } from '@skarab/base';
import type { BrokerConfig, DynamicBrokerConfig } from '@skarab/config';
import { LogHost, SpaceMonitor } from '@skarab/log';
import {
  type DelegationTokenSettings,
  MetadataNode,
  type RegisteredEndpoint,
  readBootstrap,
  tokenHmac,
} from '@skarab/metadata';
import { openRaftLog, type RaftTransport, ReplacedLogError, raftLogDirectory, requestReplacement } from '@skarab/raft';
import { buildConfigSchema } from '../config/config-schema.ts';
import { buildLogSettings } from '../config/log-settings.ts';
import type { NodeEnvironment } from './node-environment.ts';

interface NodeMetadataOptions extends NodeEnvironment {
  /** The advertised controller listeners. Empty if the node does not have the controller role. */
  readonly endpoints: readonly RegisteredEndpoint[];
  readonly transport: RaftTransport;
  readonly onFault: (error: unknown) => void;
  /** Adds a step to the node's shutdown. */
  readonly onStop: (step: () => void) => void;
}

/**
 * Opens the metadata log. Its records are loaded later, by `start`.
 *
 * @throws CorruptDataError if the stored data is damaged.
 * @throws StorageError if a disk operation fails.
 */
export async function openNodeMetadata(options: NodeMetadataOptions): Promise<MetadataNode> {
  const { clusterId, storage, directoryIds, endpoints, transport, clock, random, logger, onFault } = options;
  const { current: config } = options.config;
  const host = new LogHost({
    storage,
    clock,
    random,
    logger,
    tailCacheBytes: 0,
    settings: buildLogSettings(config),
    onLogDirFailure: (_directory, error) => onFault(error),
  });

  // A broker monitors the directories of `log.dirs` itself.
  if (!config.processRoles.has('broker') || !config.logDirs.includes(config.metadataLogDir)) {
    await host.quarantine.load(config.metadataLogDir);
    const monitor = new SpaceMonitor(host, config.metadataLogDir);
    options.onStop(() => monitor.stop());
  }

  const fileDeleteDelayMs = config.get('internal.metadata.delete.delay.millis');
  const log = await openRaftLog(host, config.metadataLogDir, {
    segmentBytes: config.get('internal.metadata.log.segment.bytes') ?? config.get('metadata.log.segment.bytes'),
    segmentMs: config.get('metadata.log.segment.ms'),
    fileDeleteDelayMs,
  });
  const [controllerListener] = config.get('controller.listener.names');

  return new MetadataNode({
    nodeId: config.nodeId,
    clusterId,
    directoryId: directoryIds.get(config.metadataLogDir) ?? '',
    isController: config.processRoles.has('controller'),
    endpoints,
    ...(controllerListener !== undefined && { controllerListener }),
    staticVoters: [...config.quorumVoters].map(([id, { host: voterHost, port }]) => ({ id, host: voterHost, port })),
    bootstrapServers: config.quorumBootstrapServers,
    ...quorumSettings(options.config),
    transport,
    log,
    storage,
    directory: raftLogDirectory(config.metadataLogDir),
    bootstrap: readBootstrap(storage, config.metadataLogDir),
    configSchema: buildConfigSchema(options.config),
    staticConfig: config.originals,
    topicDefaults: {
      numPartitions: config.get('num.partitions'),
      replicationFactor: config.get('default.replication.factor'),
    },
    isTopicDeletionEnabled: config.get('delete.topic.enable'),
    delegationTokens: delegationTokenSettings(config),
    areUnstableFeaturesEnabled: config.get('unstable.feature.versions.enable'),
    times: {
      brokerSessionTimeoutMs: config.get('broker.session.timeout.ms'),
      maxIdleIntervalMs: config.metadataMaxIdleIntervalMs ?? 0,
      leaderImbalanceCheckIntervalMs: config.get('auto.leader.rebalance.enable')
        ? config.get('leader.imbalance.check.interval.seconds') * 1000
        : null,
      uncleanElectionCheckIntervalMs: config.get('unclean.leader.election.interval.ms'),
      tokenExpiryCheckIntervalMs: config.get('delegation.token.expiry.check.interval.ms'),
    },
    mutationBurstSeconds:
      config.get('controller.quota.window.num') * config.get('controller.quota.window.size.seconds'),
    snapshots: {
      maxBytes: config.get('metadata.log.max.record.bytes.between.snapshots'),
      maxIntervalMs: config.get('metadata.log.max.snapshot.interval.ms'),
    },
    retention: { maxBytes: config.get('metadata.max.retention.bytes'), maxMs: config.get('metadata.max.retention.ms') },
    fileDeleteDelayMs,
    clock,
    random,
    logger,
    onFault,
  });
}

/**
 * Requests a new metadata log if `error` shows that this one is damaged, and other voters have a copy. Returns the
 * error with which the start ends.
 */
export function replaceDamagedLog({ config, storage }: NodeEnvironment, error: unknown): unknown {
  const { metadataLogDir, processRoles, quorumVoters, quorumBootstrapServers } = config.current;
  const directory = raftLogDirectory(metadataLogDir);
  const isDamaged =
    error instanceof CorruptDataError &&
    !(error instanceof UnknownFormatError) &&
    error.file.startsWith(directory) &&
    !error.file.endsWith('/quorum-state');
  const hasCopies = !processRoles.has('controller') || Math.max(quorumVoters.size, quorumBootstrapServers.length) > 1;
  if (!isDamaged || !hasCopies) return error;

  requestReplacement(storage, directory, 'damaged');
  return new ReplacedLogError(error.message, { cause: error });
}

/**
 * Returns the `controller.quorum.*` settings. Unless a linger time is configured, the leader batches only the appends
 * of one turn of the event loop, which adds no delay.
 */
function quorumSettings({ current: config }: DynamicBrokerConfig) {
  const linger = 'controller.quorum.append.linger.ms';
  return {
    quorum: {
      electionTimeoutMs: config.get('controller.quorum.election.timeout.ms'),
      electionBackoffMaxMs: config.get('controller.quorum.election.backoff.max.ms'),
      fetchTimeoutMs: config.get('controller.quorum.fetch.timeout.ms'),
      requestTimeoutMs: config.get('controller.quorum.request.timeout.ms'),
      retryBackoffMs: config.get('controller.quorum.retry.backoff.ms'),
      fetchMaxBytes: config.get('controller.quorum.fetch.max.bytes'),
      fetchSnapshotMaxBytes: config.get('controller.quorum.fetch.snapshot.max.bytes'),
      autoJoin: config.get('controller.quorum.auto.join.enable'),
    },
    ...(config.originals.has(linger) && { appendLingerMs: config.get(linger) }),
  };
}

/** `delegation.token.*`. */
function delegationTokenSettings(config: BrokerConfig): DelegationTokenSettings {
  return {
    hmac: tokenHmac(config.get('delegation.token.secret.key')),
    maxLifetimeMs: config.get('delegation.token.max.lifetime.ms'),
    expiryTimeMs: config.get('delegation.token.expiry.time.ms'),
  };
}
