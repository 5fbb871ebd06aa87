/**
 * The first stage of a broker's start: loads its logs according to the metadata committed at that time.
 */
import type { Clock, Random } from '@skarab/base';
import { ConfigResourceType, resolveTopicConfig, type TopicConfig } from '@skarab/config';
import { cleanerSettingsOf, LogManager, type PartitionLog } from '@skarab/log';
import type { TopicsImage } from '@skarab/metadata';
import type { Storage } from '@skarab/storage';
import { logSettingsOf, upkeepIntervalsOf } from '../config/log-settings.ts';
import { applyBrokerConfigs } from '../metadata/dynamic-config-publisher.ts';
import { MetadataCache } from '../metadata/metadata-cache.ts';
import { type CurrentMetadataOptions, currentMetadata } from './current-metadata.ts';

interface BrokerLogsOptions extends CurrentMetadataOptions {
  readonly storage: Storage;
  readonly dataClock?: Clock;
  readonly random: Random;
  /** Called when the metadata log directory has failed. */
  readonly onFatal: (error: unknown) => void;
}

export interface BrokerLogs {
  /** Not visible to clients yet. */
  readonly metadata: MetadataCache;
  readonly logs: LogManager;
  /** Returns the configuration in force for a topic. */
  readonly topicConfig: (topic: string) => TopicConfig;
}

/** Errors: `ConfigError`, `StateError`, `StorageError`. */
export async function openBrokerLogs(options: BrokerLogsOptions): Promise<BrokerLogs> {
  const { config, storage, clock, dataClock = clock, random, logger, onFatal } = options;
  const { nodeId, logDirs, metadataLogDir } = config.current;
  const metadata = new MetadataCache();
  metadata.newestImage = await currentMetadata(options);
  for (const name of ['', String(nodeId)]) applyBrokerConfigs(config, metadata.newestImage, name, logger);
  const topicConfig = (topic: string): TopicConfig =>
    resolveTopicConfig(metadata.newestImage.configs.get(ConfigResourceType.TOPIC, topic), config.current);
  const logs = await LogManager.open({
    storage,
    logDirs,
    clock: dataClock,
    random,
    logger: logger.child({ component: 'log' }),
    configFor: topicConfig,
    isStray: (log) => !isReplicaOf(metadata.newestImage.topics, log, nodeId),
    settings: logSettingsOf(config.current),
    intervals: upkeepIntervalsOf(config.current),
    cleaner: cleanerSettingsOf((name) => config.current.get(name)),
    fileDeleteDelayMs: () => config.current.get('log.segment.delete.delay.ms'),
    onLogDirFailure: (directory, error) => {
      if (directory === metadataLogDir) onFatal(error);
    },
  });
  return { metadata, logs, topicConfig };
}

/** Whether the log belongs to a replica that the metadata assigns to this broker. */
function isReplicaOf(
  { byId, byName }: TopicsImage,
  { topicId, topicPartition }: PartitionLog,
  nodeId: number,
): boolean {
  const topic = topicId === null ? byName.get(topicPartition.topic) : byId.get(topicId);
  return topic?.partitions[topicPartition.partition]?.replicas.includes(nodeId) === true;
}
