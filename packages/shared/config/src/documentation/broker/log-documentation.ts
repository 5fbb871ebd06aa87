import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';
import { topicDocumentation } from '../topic-documentation.ts';

/**
 * Log files, retention and compaction. A broker configuration that is the default of a topic configuration has the same
 * description as that topic configuration.
 */
export const logDocumentation = {
  'compression.gzip.level': topicDocumentation['compression.gzip.level'],
  'compression.lz4.level': topicDocumentation['compression.lz4.level'],
  'compression.type': topicDocumentation['compression.type'],
  'compression.zstd.level': topicDocumentation['compression.zstd.level'],
  'cordoned.log.dirs': 'Log directories that receive no new partitions; * selects all of them.',
  'log.cleaner.backoff.ms': 'Milliseconds that a cleaner thread sleeps when there is nothing to compact.',
  'log.cleaner.dedupe.buffer.size':
    'Bytes of memory, shared by all cleaner threads, for the keys seen during compaction.',
  'log.cleaner.delete.retention.ms': topicDocumentation['delete.retention.ms'],
  'log.cleaner.enable': 'Whether the broker compacts topics whose cleanup.policy includes compact.',
  'log.cleaner.io.buffer.load.factor':
    'Fraction of the dedupe buffer to fill, from 0 to 1; higher values compact more records per pass, but slower.',
  'log.cleaner.io.buffer.size': 'Bytes of memory, shared by all cleaner threads, for reading and writing segments.',
  'log.cleaner.io.max.bytes.per.second': 'Maximum bytes per second that all cleaner threads together read and write.',
  'log.cleaner.max.compaction.lag.ms': topicDocumentation['max.compaction.lag.ms'],
  'log.cleaner.min.cleanable.ratio': topicDocumentation['min.cleanable.dirty.ratio'],
  'log.cleaner.min.compaction.lag.ms': topicDocumentation['min.compaction.lag.ms'],
  'log.cleaner.threads': 'Maximum number of partitions that are compacted at the same time.',
  'log.cleanup.policy': topicDocumentation['cleanup.policy'],
  'log.dir': 'Directories for the partitions of the broker if log.dirs is not set.',
  'log.dir.failure.timeout.ms':
    'Milliseconds that the broker has to report a failed log directory to the controller before it shuts down.',
  'log.dirs': 'Directories over which the broker spreads its partitions; if not set, log.dir applies.',
  'log.flush.interval.messages': topicDocumentation['flush.messages'],
  'log.flush.interval.ms': topicDocumentation['flush.ms'],
  'log.flush.offset.checkpoint.interval.ms':
    'Milliseconds between checkpoints of the offsets up to which logs are flushed; recovery starts from them.',
  'log.flush.scheduler.interval.ms':
    'Milliseconds between checks for partitions that are due to be flushed to disk with fsync.',
  'log.flush.start.offset.checkpoint.interval.ms': 'Milliseconds between checkpoints of the log start offsets.',
  'log.index.interval.bytes': topicDocumentation['index.interval.bytes'],
  'log.index.size.max.bytes': topicDocumentation['segment.index.bytes'],
  'log.initial.task.delay.ms': 'Milliseconds after startup before retention and other periodic log tasks first run.',
  'log.message.timestamp.after.max.ms': topicDocumentation['message.timestamp.after.max.ms'],
  'log.message.timestamp.before.max.ms': topicDocumentation['message.timestamp.before.max.ms'],
  'log.message.timestamp.type': topicDocumentation['message.timestamp.type'],
  'log.preallocate': topicDocumentation.preallocate,
  'log.retention.bytes': topicDocumentation['retention.bytes'],
  'log.retention.check.interval.ms': 'Milliseconds between checks for segments that have exceeded their retention.',
  'log.retention.hours':
    'Retention time in hours; applies only if neither log.retention.ms nor log.retention.minutes is set.',
  'log.retention.minutes': 'Retention time in minutes; applies only if log.retention.ms is not set.',
  'log.retention.ms': topicDocumentation['retention.ms'],
  'log.roll.hours': 'Hours after which a new segment starts; applies only if log.roll.ms is not set.',
  'log.roll.jitter.hours':
    'Maximum random reduction of the roll time in hours; applies only if log.roll.jitter.ms is not set.',
  'log.roll.jitter.ms': topicDocumentation['segment.jitter.ms'],
  'log.roll.ms': topicDocumentation['segment.ms'],
  'log.segment.bytes': topicDocumentation['segment.bytes'],
  'log.segment.delete.delay.ms': topicDocumentation['file.delete.delay.ms'],
  'max.decompressed.message.bytes': topicDocumentation['max.decompressed.message.bytes'],
  'message.max.bytes': topicDocumentation['max.message.bytes'],
  'num.recovery.threads.per.data.dir':
    'Threads per log directory that recover logs at startup and flush them at shutdown.',
  'num.replica.alter.log.dirs.threads': 'Threads that move partitions between log directories.',
  'replica.alter.log.dirs.io.max.bytes.per.second':
    'Maximum bytes per second copied to move partitions between log directories.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
