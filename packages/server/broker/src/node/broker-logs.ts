/**
 * The first stage of starting a broker, which loads its logs. It uses the metadata that has been committed when the
 * broker starts.
 */
import { type Clock, ConfigError, type Random } from '@skarab/base';
import {
  ConfigResourceType,
  isTieredTopic,
  REMOTE_LOG_METADATA_TOPIC,
  resolveTopicConfig,
  type TopicConfig,
} from '@skarab/config';
import { buildCleanerSettings, LogManager, type PartitionLog } from '@skarab/log';
import { isReservedDirectory, type MetadataImage, replicaDirectory, type TopicsImage } from '@skarab/metadata';
import type { Storage } from '@skarab/storage';
import { buildLogSettings, buildMaintenanceIntervals } from '../config/log-settings.ts';
import { applyBrokerConfigs } from '../metadata/dynamic-config-publisher.ts';
import { canBeTiered } from '../metadata/internal-topics.ts';
import { MetadataCache } from '../metadata/metadata-cache.ts';
import { type DamagedReplica, findDamagedReplicas, isEligible } from '../repair/damaged-replica.ts';
import type { MetadataRollback } from '../repair/metadata-rollback.ts';
import { KEEP_ALL } from '../tiering/metadata-topic-rules.ts';
import { type CurrentMetadataOptions, currentMetadata } from './current-metadata.ts';
import type { NodeIdentity } from './node-identity.ts';

interface BrokerLogsOptions extends CurrentMetadataOptions, Pick<NodeIdentity, 'failedDirectories' | 'hasAllDisks'> {
  readonly storage: Storage;
  readonly dataClock?: Clock;
  readonly rollback?: MetadataRollback | undefined;
  readonly random: Random;
  /** Called when the metadata log directory has failed. */
  readonly onFatal: (error: unknown) => void;
}

export interface BrokerLogs {
  /** The metadata cache. Its contents are not visible to clients yet. */
  readonly metadata: MetadataCache;
  readonly logs: LogManager;
  /** Returns the configuration in force for a topic. */
  readonly topicConfig: (topic: string) => TopicConfig;
  /**
   * True if the controller expects this broker to have a log that it does not have. The last shutdown then does not
   * count as clean.
   */
  readonly hasLostLogs: boolean;
  readonly damaged: readonly DamagedReplica[];
}

const TIERED = 'remote.storage.enable';

/**
 * Waits for the committed metadata, and loads the broker's logs.
 *
 * @throws ConfigError if the configuration is invalid.
 * @throws StateError if the broker cannot start in the current state, for example because no controller responds.
 * @throws StorageError if a disk operation fails.
 */
export async function openBrokerLogs(options: BrokerLogsOptions): Promise<BrokerLogs> {
  const { config, storage, clock, dataClock = clock, random, logger, onFatal } = options;
  const { nodeId, logDirs, metadataLogDir } = config.current;
  const metadata = new MetadataCache();
  metadata.newestImage = await currentMetadata(options);
  for (const name of ['', String(nodeId)]) applyBrokerConfigs(config, metadata.newestImage, name, logger);
  const tiers = config.current.get('remote.log.storage.system.enable');
  if (!tiers) checkNoneIsTiered(metadata.newestImage, nodeId);
  let hasWarned = false;

  const topicConfig = (topic: string): TopicConfig => {
    const overrides = metadata.newestImage.configs.get(ConfigResourceType.TOPIC, topic);
    if (!tiers && !hasWarned && isTiered(metadata.newestImage, topic)) {
      hasWarned = true;
      logger.error({}, `${needsSettings(topic)}. Without them, its replicas of tiered topics stay on disk`);
    }
    const kept = Object.entries(topic === REMOTE_LOG_METADATA_TOPIC ? KEEP_ALL : {});
    const resolved = resolveTopicConfig(
      canBeTiered(topic) ? overrides : new Map([...overrides, ...kept, [TIERED, 'false']]),
      config.current,
    );
    const retained = options.rollback?.withLongerRetention(topic, resolved) ?? resolved;
    return config.isRetentionKnown ? retained : { ...resolved, delete: false, compact: false };
  };

  const registrationOf = (log: PartitionLog) => findRegistration(metadata.newestImage.topics, log);

  const logs = await LogManager.open({
    storage,
    logDirs,
    failedLogDirs: options.failedDirectories,
    clock: dataClock,
    random,
    logger: logger.child({ component: 'log' }),
    configFor: topicConfig,
    isStray: (log) => registrationOf(log)?.replicas.includes(nodeId) !== true,
    isAssigned: (log, id) => {
      const assigned = replicaDirectory(registrationOf(log)!, nodeId)!;
      return assigned === id || isReservedDirectory(assigned);
    },
    settings: buildLogSettings(config.current),
    intervals: buildMaintenanceIntervals(config.current),
    cleaner: buildCleanerSettings((name) => config.current.get(name)),
    fileDeleteDelayMs: () => config.current.get('log.segment.delete.delay.ms'),
    onLogDirFailure: (directory, error) => {
      if (directory === metadataLogDir) onFatal(error);
    },
  });

  const damaged = findDamagedReplicas(metadata.newestImage.topics, { ...options, nodeId, logs });
  // A damaged log gets no changes of its configuration, so it must not delete records until it is repaired.
  for (const replica of damaged)
    logs.updateConfig(replica, { ...topicConfig(replica.topic), delete: false, compact: false });
  const hasLostLogs = damaged.some(({ registration }) => isEligible(registration, nodeId));
  return { metadata, logs, topicConfig, hasLostLogs, damaged };
}

/**
 * Checks that this broker has no replica of a tiered topic. Call this if tiered storage is disabled. Without tiered
 * storage, such a topic's remote records would appear to be lost.
 *
 * @throws ConfigError if the broker has such a replica.
 */
function checkNoneIsTiered(image: MetadataImage, nodeId: number): void {
  for (const { name, partitions } of image.topics.byId.values()) {
    if (!isTiered(image, name) || !partitions.some(({ replicas }) => replicas.includes(nodeId))) continue;
    const text =
      `${needsSettings(name)}. ` +
      `You have to delete all topics with the property ${TIERED}=true before disabling tiered storage cluster-wide`;
    throw new ConfigError('remote.log.storage.system.enable', null, text, text);
  }
}

function isTiered({ configs }: MetadataImage, topic: string): boolean {
  return isTieredTopic(configs.get(ConfigResourceType.TOPIC, topic)) && canBeTiered(topic);
}

function needsSettings(topic: string): string {
  return `The topic ${topic} is tiered, so this broker needs the settings of tiered storage, such as rsm.config.url`;
}

/** Returns the metadata of the partition that a log belongs to. */
function findRegistration({ byId, byName }: TopicsImage, { topicId, topicPartition }: PartitionLog) {
  const topic = topicId === null ? byName.get(topicPartition.topic) : byId.get(topicId);
  return topic?.partitions[topicPartition.partition];
}
