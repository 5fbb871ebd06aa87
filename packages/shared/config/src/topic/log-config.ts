/**
 * The part of a topic's configuration that applies to its logs.
 *
 * `Infinity` stands for Kafka's Long.MAX_VALUE ("never"). Source: org.apache.kafka.storage.internals.log.LogConfig.
 */

import { ConfigValues } from '../config-values.ts';
import type { TopicConfigValues } from '../generated/topic-configs.ts';
import { topicConfigDef } from '../resource-defs.ts';

/** The values of `compression.type`; `producer` keeps the producer's compression. */
type BrokerCompressionType = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** The value of `local.retention.*` that means "the same as `retention.*`". */
export const SAME_AS_WHOLE_LOG = -2;

export interface LogConfig {
  /** `segment.bytes`, or `internal.segment.bytes` if set. */
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  /** `segment.index.bytes`: maximum size of each index file. */
  readonly segmentIndexBytes: number;
  /**
   * `flush.messages`: once this many records are waiting for an fsync, new records become visible only after the fsync.
   */
  readonly flushMessages: number;
  readonly flushMs: number;
  /** `retention.bytes`, or -1 for unlimited. */
  readonly retentionBytes: number;
  /** `retention.ms`, or -1 for unlimited. */
  readonly retentionMs: number;
  /** `remote.storage.enable`: the log may start in remote storage. */
  readonly isTiered: boolean;
  /**
   * True for a tiered log without `remote.log.copy.disable`. Its local segments are deleted only after they have been
   * copied.
   */
  readonly copiesToRemote: boolean;
  /** True if `remote.log.delete.on.disable` is set for a log that is not tiered (any more). */
  readonly deletesRemote: boolean;
  /** The retention limits for the local segments of a tiered log, or -1 for unlimited. */
  readonly localRetentionBytes: number;
  readonly localRetentionMs: number;
  /**
   * How many newer bytes, or how much time after its newest record, let a closed segment be copied to remote storage.
   * Either suffices. `Infinity` means that this limit never applies.
   */
  readonly copyLagBytes: number;
  readonly copyLagMs: number;
  /**
   * True if a replica outside the ISR may become leader, which keeps the partition available but can lose committed
   * records.
   */
  readonly uncleanLeaderElectionEnable: boolean;
  readonly maxMessageBytes: number;
  /** `max.decompressed.message.bytes`: the maximum size of one record of a compressed batch. */
  readonly maxRecordBytes: number;
  readonly indexIntervalBytes: number;
  readonly deleteRetentionMs: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly fileDeleteDelayMs: number;
  readonly minCleanableDirtyRatio: number;
  /**
   * True if `cleanup.policy` contains `compact`. A tiered log is never compacted, even if the broker's default policy
   * changes to `compact`.
   */
  readonly compact: boolean;
  /** True if `cleanup.policy` contains `delete`. */
  readonly delete: boolean;
  readonly compressionType: BrokerCompressionType;
  /** The configured level for gzip, lz4 and zstd (-1 is gzip's default); undefined for other types. */
  readonly compressionLevel: number | undefined;
  readonly preallocate: boolean;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
}

/** Builds a `LogConfig` from a topic's parsed configuration values. */
export function buildLogConfig(values: ConfigValues<TopicConfigValues>): LogConfig {
  const cleanupPolicy = values.get('cleanup.policy');
  const compressionType = values.get('compression.type') as BrokerCompressionType;
  const isTiered = values.get('remote.storage.enable');

  const localRetention = (unit: 'bytes' | 'ms'): number => {
    const local = values.get(`local.retention.${unit}`);
    return local === SAME_AS_WHOLE_LOG ? values.get(`retention.${unit}`) : local;
  };

  // The lag ends with the local retention at the latest. Validation cannot ensure that, because the lag and the
  // retention may come from different layers, and a broker's defaults can change later.
  const copyLag = (unit: 'bytes' | 'ms'): number => {
    const limits = [values.get(`remote.copy.lag.${unit}`), localRetention(unit)];
    return orNever(Math.min(...limits.filter((limit) => limit >= 0)));
  };

  return {
    segmentBytes: values.get('internal.segment.bytes') ?? values.get('segment.bytes'),
    segmentMs: orNever(values.get('segment.ms')),
    segmentJitterMs: values.get('segment.jitter.ms'),
    segmentIndexBytes: values.get('segment.index.bytes'),
    flushMessages: orNever(values.get('flush.messages')),
    flushMs: orNever(values.get('flush.ms')),
    retentionBytes: values.get('retention.bytes'),
    retentionMs: orNever(values.get('retention.ms')),
    isTiered,
    copiesToRemote: isTiered && !values.get('remote.log.copy.disable'),
    deletesRemote: !isTiered && values.get('remote.log.delete.on.disable'),
    localRetentionBytes: localRetention('bytes'),
    localRetentionMs: orNever(localRetention('ms')),
    copyLagBytes: copyLag('bytes'),
    copyLagMs: copyLag('ms'),
    uncleanLeaderElectionEnable: values.get('unclean.leader.election.enable'),
    maxMessageBytes: values.get('max.message.bytes'),
    maxRecordBytes: values.get('max.decompressed.message.bytes'),
    indexIntervalBytes: values.get('index.interval.bytes'),
    deleteRetentionMs: values.get('delete.retention.ms'),
    minCompactionLagMs: values.get('min.compaction.lag.ms'),
    maxCompactionLagMs: orNever(values.get('max.compaction.lag.ms')),
    fileDeleteDelayMs: values.get('file.delete.delay.ms'),
    minCleanableDirtyRatio: values.get('min.cleanable.dirty.ratio'),
    compact: cleanupPolicy.includes('compact') && !isTiered,
    delete: cleanupPolicy.includes('delete'),
    compressionType,
    compressionLevel: compressionLevelOf(compressionType, values),
    preallocate: values.get('preallocate'),
    messageTimestampType: values.get('message.timestamp.type') as LogConfig['messageTimestampType'],
    messageTimestampBeforeMaxMs: orNever(values.get('message.timestamp.before.max.ms')),
    messageTimestampAfterMaxMs: orNever(values.get('message.timestamp.after.max.ms')),
  };
}

/**
 * Parses topic configurations into a `LogConfig`. Configurations that are missing from `texts` get Kafka's defaults.
 *
 * @throws ConfigError
 */
export function parseLogConfig(texts: Readonly<Record<string, string>> = {}): LogConfig {
  return buildLogConfig(new ConfigValues(topicConfigDef.parse(new Map(Object.entries(texts)))));
}

/** Kafka's defaults. */
export const defaultLogConfig: LogConfig = parseLogConfig();

function orNever(value: number): number {
  return value >= Number.MAX_SAFE_INTEGER ? Number.POSITIVE_INFINITY : value;
}

function compressionLevelOf(type: BrokerCompressionType, values: ConfigValues<TopicConfigValues>): number | undefined {
  if (type !== 'gzip' && type !== 'lz4' && type !== 'zstd') return undefined;
  return values.get(`compression.${type}.level`);
}
