/**
 * The names of files and directories in a log directory, as Kafka defines them.
 *
 * A partition directory `<topic>-<partition>` contains `<20 digits>.log`, `.index`, `.timeindex`, `.txnindex` and
 * `.snapshot`. A second suffix marks a file in transition. Source: org.apache.kafka.storage.internals.log.LogFileUtils,
 * LocalLog.
 */
import { Buffer } from 'node:buffer';
import type { Random, TopicPartition } from '@skarab/base';

export const LOG_SUFFIX = '.log';
export const INDEX_SUFFIX = '.index';
export const TIME_INDEX_SUFFIX = '.timeindex';
export const TXN_INDEX_SUFFIX = '.txnindex';
export const SNAPSHOT_SUFFIX = '.snapshot';
/** Second suffix of a file that will be deleted. */
export const DELETED_SUFFIX = '.deleted';
/** Second suffix of a file that compaction is writing. */
export const CLEANED_SUFFIX = '.cleaned';
/** Second suffix of a file that compaction has completed and that is replacing older ones. */
export const SWAP_SUFFIX = '.swap';
/** Suffix of a KRaft snapshot that will be deleted. The metadata log manages these files itself. */
export const CHECKPOINT_DELETED_SUFFIX = '.checkpoint.deleted';

export const LEADER_EPOCH_CHECKPOINT = 'leader-epoch-checkpoint';
export const PARTITION_METADATA = 'partition.metadata';
export const RECOVERY_POINT_CHECKPOINT = 'recovery-point-offset-checkpoint';
export const LOG_START_OFFSET_CHECKPOINT = 'log-start-offset-checkpoint';
export const REPLICATION_OFFSET_CHECKPOINT = 'replication-offset-checkpoint';
export const CLEANER_OFFSET_CHECKPOINT = 'cleaner-offset-checkpoint';
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown';
export const META_PROPERTIES = 'meta.properties';
export const LOCK_FILE = '.lock';
/** The name of a copy in a quarantine directory until it is complete. */
export const PARTIAL_COPY = 'partial-copy';

/** The topic of KRaft's metadata log, which is loaded separately. */
export const METADATA_TOPIC = '__cluster_metadata';

/** The state of a partition directory, from the suffix of its name. */
export type DirectoryState = 'current' | 'future' | 'delete' | 'stray';

/**
 * Returns the name of a segment file: `offset` padded to 20 digits, then `suffix`, then `transition`. `transition` is
 * '', `.deleted`, `.cleaned` or `.swap`.
 */
export function segmentFileName(offset: number, suffix: string, transition = ''): string {
  return `${offset.toString().padStart(20, '0')}${suffix}${transition}`;
}

/** Returns the offset at the start of a file name, or null if there is none. */
export function offsetOfFileName(name: string): number | null {
  const match = /^(\d+)\./.exec(name);
  if (match === null) return null;
  const offset = Number(match[1]);
  return Number.isSafeInteger(offset) ? offset : null;
}

/** Returns the directory name of a partition. */
export function logDirectoryName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

const MAX_NAME_LENGTH = 255;

/**
 * Returns a unique directory name for a partition in a state other than `current`:
 * `<topic>-<partition>.<unique>-<state>`.
 */
export function transientDirectoryName(
  { topic, partition }: TopicPartition,
  state: Exclude<DirectoryState, 'current'>,
  random: Pick<Random, 'bytes'>,
): string {
  const uniqueId = Buffer.from(random.bytes(16)).toString('hex');
  const end = `-${partition}.${uniqueId}-${state}`;
  // The directory name of a future log must contain the whole topic name, because the future log will become the
  // partition's current log.
  const kept = state === 'future' ? topic : topic.slice(0, MAX_NAME_LENGTH - end.length);
  return `${kept}${end}`;
}

/**
 * False if the topic name is too long for the name of a future directory, so the log cannot be moved to another log
 * directory.
 */
export function canHaveFuture(topicPartition: TopicPartition): boolean {
  return (
    transientDirectoryName(topicPartition, 'future', { bytes: (length) => new Uint8Array(length) }).length <=
    MAX_NAME_LENGTH
  );
}

/** Parses the name of a partition directory; returns null for other names. */
export function parseLogDirectoryName(name: string): (TopicPartition & { readonly state: DirectoryState }) | null {
  const marked = /^(\S+)\.\S+-(future|delete|stray)$/.exec(name);
  const match = /^(.+)-(\d{1,10})$/.exec(marked === null ? name : marked[1]!);
  if (match === null) return null;
  const partition = Number(match[2]);
  if (partition > 0x7fffffff) return null;
  const state = marked === null ? 'current' : (marked[2] as DirectoryState);
  return { topic: match[1]!, partition, state };
}

/** True for index files, which are useless without their `.log` file. */
export function isIndexFileName(name: string): boolean {
  return name.endsWith(INDEX_SUFFIX) || name.endsWith(TIME_INDEX_SUFFIX) || name.endsWith(TXN_INDEX_SUFFIX);
}

/**
 * A marker file in a partition directory. It means that the checkpoints may describe an earlier log that had the same
 * name. If JVM Kafka loads the directory, it removes this file because of the `.deleted` suffix.
 */
export const STALE_CHECKPOINTS_MARKER = `stale-checkpoints${DELETED_SUFFIX}`;
/**
 * A file in a log directory that holds the time at which Skarab opened the directory, in milliseconds since the epoch.
 * A clean shutdown removes the file.
 */
export const OPENED_FILE = '.skarab_opened';
/** A file in a log directory that records how large each log was at the last clean shutdown. */
export const SUMMARIES_FILE = '.skarab_logs';
/** A marker file in a partition directory. It means that the log has lost records somewhere before its end. */
export const MISSING_RECORDS_MARKER = 'missing-records';
