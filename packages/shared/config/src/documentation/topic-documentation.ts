import type { TopicConfigValues } from '../generated/topic-configs.ts';
import type { Documentation } from './documentation.ts';

export const topicDocumentation: Documentation<TopicConfigValues> = {
  'cleanup.policy':
    'Deletes old segments (delete), keeps only the latest record per key (compact), or both; empty keeps all records.',
  'compression.gzip.level':
    'Level at which the broker compresses with gzip; higher is smaller but slower, -1 is the default of gzip.',
  'compression.lz4.level': 'Level at which the broker compresses with lz4; higher is smaller but slower.',
  'compression.type': 'Compression of stored batches; producer keeps the compression that the producer chose.',
  'compression.zstd.level': 'Level at which the broker compresses with zstd; higher is smaller but slower.',
  'delete.retention.ms':
    'Milliseconds for which compaction keeps tombstones, so that consumers can still read the deletions.',
  'errors.deadletterqueue.group.enable': 'Whether share groups may use this topic as their dead letter queue.',
  'file.delete.delay.ms':
    'Milliseconds for which the files of a deleted segment stay on disk, so that reads in flight can finish.',
  'flush.messages': 'Number of records appended to a partition before the broker flushes it to disk with fsync.',
  'flush.ms': 'Maximum milliseconds before appended records are flushed to disk with fsync.',
  'follower.replication.throttled.replicas':
    'Replicas (partition:broker, or * for all) that follower.replication.throttled.rate limits while they are followers.',
  'index.interval.bytes':
    'Approximate bytes of records per index entry; smaller values speed up look-ups but enlarge the index.',
  'internal.segment.bytes': 'Replaces segment.bytes in tests that need segments smaller than its minimum.',
  'leader.replication.throttled.replicas':
    'Replicas (partition:broker, or * for all) that leader.replication.throttled.rate limits while they are leaders.',
  'local.retention.bytes':
    'Bytes of a partition to keep on local disks when remote storage is enabled; -2 uses retention.bytes.',
  'local.retention.ms':
    'Milliseconds for which segments stay on local disks when remote storage is enabled; -2 uses retention.ms.',
  'max.compaction.lag.ms': 'Maximum milliseconds before a new record becomes eligible for compaction.',
  'max.decompressed.message.bytes': 'Maximum bytes of one record of a compressed batch after decompression.',
  'max.message.bytes': 'Maximum bytes of a record batch after compression; the broker rejects larger batches.',
  'message.timestamp.after.max.ms':
    'Maximum milliseconds that a CreateTime timestamp may be ahead of the broker clock; later records are rejected.',
  'message.timestamp.before.max.ms':
    'Maximum milliseconds that a CreateTime timestamp may be behind the broker clock; older records are rejected.',
  'message.timestamp.type':
    'Whether records keep the timestamp set by the producer (CreateTime) or get the time of the append (LogAppendTime).',
  'min.cleanable.dirty.ratio':
    'Fraction of a log, from 0 to 1, that must be uncompacted before the log is compacted again.',
  'min.compaction.lag.ms': 'Milliseconds for which a new record is exempt from compaction.',
  'min.insync.replicas': 'Number of in-sync replicas required for writes with acks=all; with fewer, such writes fail.',
  preallocate: 'Whether a new segment file is allocated at its full size instead of growing with each append.',
  'remote.copy.lag.bytes':
    'Bytes of newer local data after which a segment is copied to remote storage; -1 uses local.retention.bytes.',
  'remote.copy.lag.ms':
    'Milliseconds after its newest record at which a segment is copied to remote storage; -1 uses local.retention.ms.',
  'remote.log.copy.disable': 'Stops copying segments to remote storage; segments already copied remain readable.',
  'remote.log.delete.on.disable':
    'Whether disabling remote.storage.enable also deletes the data of the topic from remote storage.',
  'remote.storage.enable':
    'Whether closed segments are copied to remote storage, so that local disks can keep fewer of them.',
  'retention.bytes': 'Size in bytes above which the oldest segments of a partition are deleted; -1 sets no limit.',
  'retention.ms':
    'Milliseconds for which records are kept; a segment is deleted once its newest record is older, and -1 sets no limit.',
  'segment.bytes': 'Maximum bytes of a segment file; an append that would exceed it starts a new segment.',
  'segment.index.bytes': 'Maximum bytes of a segment index; a full index starts a new segment.',
  'segment.jitter.ms':
    'Maximum random reduction of segment.ms in milliseconds, so that partitions do not all roll segments at once.',
  'segment.ms': 'Milliseconds after which a new segment starts, even if the current one is not full.',
  'unclean.leader.election.enable':
    'Whether an out-of-sync replica may become leader if no in-sync replica is left, which loses the records it lacks.',
};
