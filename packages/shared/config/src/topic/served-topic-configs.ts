/**
 * Maps each topic configuration of Kafka to the component that implements it.
 *
 * The compiler ensures that the table is complete, so that no configuration is accepted and ignored.
 */
import type { TopicConfigValues } from '../generated/topic-configs.ts';

export const servedTopicConfigs: Readonly<Record<keyof TopicConfigValues, string>> = {
  'cleanup.policy': 'the log: retention and compaction',
  'compression.gzip.level': 'the log: recompression with gzip',
  'compression.lz4.level': 'the log: recompression with lz4',
  'compression.type': 'the log: recompression of produced batches',
  'compression.zstd.level': 'the log: recompression with zstd',
  'delete.retention.ms': 'the log: how long compaction keeps tombstones',
  'errors.deadletterqueue.group.enable': 'share groups: dead letter queues',
  'file.delete.delay.ms': 'the log: deletion of segment files',
  'flush.messages': 'the log: fsync',
  'flush.ms': 'the log: fsync',
  'follower.replication.throttled.replicas': 'the fetchers: throttled followers',
  'index.interval.bytes': 'the log: density of the offset index',
  'internal.segment.bytes': 'the log: rolling of segments',
  'leader.replication.throttled.replicas': 'the fetch handler: throttled replicas',
  'local.retention.bytes': 'the log: retention of the local segments of a tiered topic',
  'local.retention.ms': 'the log: retention of the local segments of a tiered topic',
  'max.compaction.lag.ms': 'the log: when compaction must happen',
  'max.decompressed.message.bytes': 'the log: the largest decompressed record',
  'max.message.bytes': 'the log: the largest batch',
  'message.timestamp.after.max.ms': 'the log: validation of produced timestamps',
  'message.timestamp.before.max.ms': 'the log: validation of produced timestamps',
  'message.timestamp.type': 'the log: timestamps of records',
  'min.cleanable.dirty.ratio': 'the log: when a log is compacted',
  'min.compaction.lag.ms': 'the log: which records are not compacted',
  'min.insync.replicas': 'the partition: acks=all, and the controller: eligible leaders',
  preallocate: 'the log: size of new segment files',
  'remote.copy.lag.bytes': 'tiered storage: when a segment is copied',
  'remote.copy.lag.ms': 'tiered storage: when a segment is copied',
  'remote.log.copy.disable': 'tiered storage: stops copying',
  'remote.log.delete.on.disable': 'tiered storage: deletion of remote segments',
  'remote.storage.enable': 'tiered storage',
  'retention.bytes': 'the log: retention',
  'retention.ms': 'the log: retention',
  'segment.bytes': 'the log: rolling of segments',
  'segment.index.bytes': 'the log: size of index files',
  'segment.jitter.ms': 'the log: rolling of segments',
  'segment.ms': 'the log: rolling of segments',
  'unclean.leader.election.enable': 'the controller: elections',
};
