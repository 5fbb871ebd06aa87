/**
 * Reads the settings of `__remote_log_metadata`, whose names start with `rlmm.config.`.
 * Source: TopicBasedRemoteLogMetadataManagerConfig.
 */
import { type BrokerConfig, misspelledName } from '@skarab/config';
import { integer, readSettings, type SettingsOf, withFullName } from '@skarab/config/settings';
import { type CreatableTopic, newCreatableTopic } from '@skarab/protocol';
import { REMOTE_LOG_METADATA_TOPIC } from '@skarab/tiered';
import { KEEP_ALL, NO_UNCLEAN_ELECTION } from './metadata-topic-rules.ts';

const table = {
  partitionCount: integer('remote.log.metadata.topic.num.partitions', 50, 1),
  replicationFactor: integer('remote.log.metadata.topic.replication.factor', undefined, 1, 0x7fff),
  minIsr: integer('remote.log.metadata.topic.min.isr', 2, 1, 0x7fff),
  appendTimeoutMs: integer('remote.log.metadata.consume.wait.ms', 120_000),
  retryIntervalMs: integer('remote.log.metadata.initialization.retry.interval.ms', 100),
};

export interface MetadataTopicSettings {
  readonly topic: CreatableTopic;
  readonly appendTimeoutMs: number;
  /** The delay before the first retry if creating the topic fails. */
  readonly retryIntervalMs: number;
  /**
   * The configured settings that have no effect. Each entry has the setting's full name and, if there is one, the name
   * that was probably meant.
   */
  readonly unused: readonly string[];
}

/** @throws ConfigError */
export function metadataTopicSettings(config: BrokerConfig): MetadataTopicSettings {
  const prefix = config.get('remote.log.metadata.manager.impl.prefix');
  const given = config.withPrefix(prefix);
  const { partitionCount, replicationFactor, minIsr, ...rest } = read(given, prefix);

  const configs = {
    ...KEEP_ALL,
    'remote.storage.enable': 'false',
    'min.insync.replicas': String(minIsr),
    // Replicas delete local segments based on the records in this topic, so neither a power loss nor an election may
    // lose those records.
    'flush.messages': '1',
    ...NO_UNCLEAN_ELECTION,
  };

  const topic = newCreatableTopic({
    name: REMOTE_LOG_METADATA_TOPIC,
    numPartitions: partitionCount,
    // The default is the replication factor of the offsets topic. In JVM Kafka, both factors default to 3. A cluster
    // with fewer than 3 brokers has already lowered the factor of the offsets topic, so it needs no second setting.
    replicationFactor: replicationFactor ?? config.get('offsets.topic.replication.factor'),
    configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
  });
  const known = Object.values(table).map(({ kafkaName }) => kafkaName);

  const described = (name: string): string => {
    const meant = misspelledName(name, known);
    return meant === undefined ? prefix + name : `${prefix}${name} (did you mean ${prefix}${meant}?)`;
  };
  return { ...rest, topic, unused: [...given.keys()].filter((name) => !known.includes(name)).map(described) };
}

function read(given: ReadonlyMap<string, string>, prefix: string): SettingsOf<typeof table> {
  try {
    return readSettings(table, given);
  } catch (error) {
    throw withFullName(prefix, error);
  }
}
