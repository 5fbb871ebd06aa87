/**
 * One directory of `log.dirs`: its lock, its ID, its checkpoints, and whether the previous process shut down cleanly.
 *
 * Source: kafka.log.LogManager (the parts about directories).
 */
import {
  CorruptDataError,
  type Logger,
  StateError,
  type Steps,
  StorageError,
  type TopicPartition,
  type Uuid,
} from '@skarab/base';
import type { ReleaseLock, Storage } from '@skarab/storage';
import { decodeCleanShutdown, encodeCleanShutdown, type PartitionOffset } from '../core/checkpoint-text.ts';
import {
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_CHECKPOINT,
  LOCK_FILE,
  LOG_START_OFFSET_CHECKPOINT,
  META_PROPERTIES,
  OPENED_FILE,
  RECOVERY_POINT_CHECKPOINT,
  REPLICATION_OFFSET_CHECKPOINT,
  SUMMARIES_FILE,
} from '../core/file-names.ts';
import { decodeSummaries, encodeSummaries, type LogSummary, summarize } from '../core/log-summary.ts';
import { decodeMetaProperties } from '../core/meta-properties.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import { OffsetCheckpoint } from './offset-checkpoint.ts';

/** The checkpointed state of one log. */
export interface CheckpointedOffsets {
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** True if the log has been compacted. Also true if it is unknown whether it has been. */
  readonly wasCompacted: boolean;
  /** The log's sizes at the last shutdown. Only present after a clean shutdown of Skarab. */
  readonly summary?: LogSummary | undefined;
}

/** The state of a log that no checkpoint describes. */
export const NOT_CHECKPOINTED: CheckpointedOffsets = {
  recoveryPoint: 0,
  logStartOffset: 0,
  highWatermark: 0,
  wasCompacted: false,
};

/** If the checkpoint files list more logs than this, each file is read in a separate event loop iteration. */
const MAX_LOGS_PER_TURN = 1000;

export class LogDirectory {
  readonly path: string;
  readonly recoveryPoints: OffsetCheckpoint;
  readonly logStartOffsets: OffsetCheckpoint;
  readonly highWatermarks: OffsetCheckpoint;
  /** From `meta.properties`; null if it has none. */
  id: Uuid | null = null;
  /** True if the previous process shut down cleanly. */
  wasClean = false;
  /**
   * True if the machine has been restarted since Skarab last opened the directory. If that is unknown, the value is
   * false, which is also what JVM Kafka assumes.
   */
  mayHaveLostPower = false;
  /** The broker epoch of the previous process, if it was recorded. */
  previousBrokerEpoch: number | null = null;
  /**
   * Looks up a log in the checkpoints of the previous process. This field is set when the logs are loaded, and
   * cleared by `takeCommittedOffsets`.
   */
  closedOffsets: ((log: string) => CheckpointedOffsets) | undefined;
  /** True once all logs have been loaded, so that the next shutdown can be marked as clean. */
  isLoaded = false;
  readonly #storage: Storage;
  readonly #logger: Logger;
  readonly #isOnline: () => boolean;
  #release: ReleaseLock | null = null;

  /** `logs` returns the logs in this directory, or null once the directory has failed. */
  constructor(path: string, storage: Storage, logger: Logger, logs: () => Iterable<PartitionLog> | null) {
    this.path = path;
    this.#storage = storage;
    this.#logger = logger;
    this.#isOnline = () => logs() !== null;
    const checkpoint = (name: string, offsetOf: (log: PartitionLog) => number | null): OffsetCheckpoint =>
      new OffsetCheckpoint(storage, `${path}/${name}`, () => {
        const known = logs();
        return known === null ? null : offsetsOf(known, offsetOf);
      });
    this.recoveryPoints = checkpoint(RECOVERY_POINT_CHECKPOINT, (log) => log.recoveryPoint);
    this.logStartOffsets = checkpoint(LOG_START_OFFSET_CHECKPOINT, startOffsetToCheckpoint);
    this.highWatermarks = checkpoint(REPLICATION_OFFSET_CHECKPOINT, (log) => log.highWatermark);
  }

  /**
   * Locks the directory, creating it if necessary. Then reads its ID and its clean shutdown marker.
   *
   * @throws StateError if another process uses the directory.
   * @throws StorageError if a file operation fails.
   * @throws CorruptDataError if `meta.properties` is invalid.
   */
  open(): void {
    this.#storage.makeDirectory(this.path);
    this.#release = this.#storage.lock(this.path, LOCK_FILE);
    if (this.#release === null) {
      throw new StateError(
        `Failed to acquire lock on file .lock in ${this.path}. A Kafka instance in another process or thread is using this directory.`,
      );
    }
    const metaPath = `${this.path}/${META_PROPERTIES}`;
    const meta = this.#storage.readFile(metaPath);
    if (meta !== null) this.id = decodeMetaProperties(meta, metaPath).directoryId;
    const marker = this.#storage.readFile(`${this.path}/${CLEAN_SHUTDOWN_FILE}`);
    this.wasClean = marker !== null;
    this.previousBrokerEpoch = marker === null ? null : decodeCleanShutdown(marker);
    const opened = this.#storage.readFile(`${this.path}/${OPENED_FILE}`);
    this.mayHaveLostPower = opened !== null && Number(new TextDecoder().decode(opened)) <= this.#storage.upSinceMs();
  }

  /**
   * Checks that a formatted directory is still mounted. If the disk is not mounted, a new log would be created in the
   * empty mount point, and would be hidden and so lost when the disk is mounted again.
   *
   * @throws StorageError
   */
  checkMounted(): void {
    if (this.id === null || this.#storage.status(`${this.path}/${META_PROPERTIES}`) !== null) return;
    throw new StorageError(
      this.path,
      'ENOENT',
      `${this.path} has lost its ${META_PROPERTIES}: is its disk still mounted?`,
    );
  }

  /**
   * Records the time at which the directory was opened. The next start compares that time with the machine's last
   * restart to determine `mayHaveLostPower`.
   *
   * @throws StorageError
   */
  async markOpened(nowMs: number): Promise<void> {
    await this.#storage.replaceFileDurably(`${this.path}/${OPENED_FILE}`, new TextEncoder().encode(`${nowMs}\n`));
  }

  /**
   * Removes the clean shutdown marker, so that a crash from now on counts as unclean, even while logs are being loaded.
   */
  unmarkClean(): void {
    this.#storage.delete(`${this.path}/${CLEAN_SHUTDOWN_FILE}`);
  }

  /**
   * Marks the directory as cleanly shut down.
   *
   * @throws StorageError
   */
  async markClean(brokerEpoch: number, logs: readonly PartitionLog[]): Promise<void> {
    const summaries = new Map(logs.map(({ name, state }) => [name, summarize(state)]));
    await this.#storage.replaceFileDurably(`${this.path}/${SUMMARIES_FILE}`, encodeSummaries(brokerEpoch, summaries));
    this.#storage.delete(`${this.path}/${OPENED_FILE}`);
    await this.#storage.replaceFileDurably(`${this.path}/${CLEAN_SHUTDOWN_FILE}`, encodeCleanShutdown(brokerEpoch));
  }

  /**
   * Returns a function that looks up the checkpointed state of a log. An unreadable checkpoint counts as empty, so that
   * everything is recovered.
   */
  *readCheckpoints(): Steps<(log: string) => CheckpointedOffsets> {
    const recoveryPoints = this.#read(this.recoveryPoints);
    const isLong = recoveryPoints !== null && recoveryPoints.size > MAX_LOGS_PER_TURN;
    if (isLong) yield;

    const logStartOffsets = this.#read(this.logStartOffsets);
    if (isLong) yield;
    const highWatermarks = this.#read(this.highWatermarks);
    if (isLong) yield;
    const cleaned = this.#read(
      new OffsetCheckpoint(this.#storage, `${this.path}/${CLEANER_OFFSET_CHECKPOINT}`, () => []),
    );
    if (isLong) yield;

    const summaries = this.#readSummaries();
    return (log) => ({
      summary: summaries?.get(log),
      recoveryPoint: recoveryPoints?.get(log)?.offset ?? 0,
      logStartOffset: logStartOffsets?.get(log)?.offset ?? 0,
      highWatermark: highWatermarks?.get(log)?.offset ?? 0,
      wasCompacted: cleaned === null || cleaned.has(log),
    });
  }

  /**
   * Removes logs from `closedOffsets`. Checkpoints identify logs only by name, and a new topic may have taken the name
   * since the shutdown.
   */
  forgetClosed(names: ReadonlySet<string>): void {
    const offsetsOf = this.closedOffsets;
    this.closedOffsets = offsetsOf && ((log) => (names.has(log) ? NOT_CHECKPOINTED : offsetsOf(log)));
  }

  /**
   * Writes all three checkpoints.
   *
   * @throws StorageError
   */
  async writeCheckpoints(): Promise<void> {
    await Promise.all([this.recoveryPoints.write(), this.logStartOffsets.write(), this.highWatermarks.write()]);
  }

  /** Releases the lock. It writes nothing to a directory that has failed, whose disk may hang. */
  release(): void {
    this.#release?.({ keepsFile: !this.#isOnline() });
    this.#release = null;
  }

  #readSummaries(): ReadonlyMap<string, LogSummary> | null {
    // Ignore the summaries if the broker epoch is -1. Every process that stops before it registers writes -1, so the
    // summaries could belong to any such shutdown.
    const epoch = this.previousBrokerEpoch ?? -1;
    return epoch < 0 ? null : decodeSummaries(this.#storage.readFile(`${this.path}/${SUMMARIES_FILE}`), epoch);
  }

  /** Returns null if the checkpoint is unreadable. */
  #read(checkpoint: OffsetCheckpoint): ReadonlyMap<string, PartitionOffset> | null {
    try {
      return checkpoint.read();
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      this.#logger.warn({ file: checkpoint.path, error: error.message }, 'ignoring unreadable checkpoint');
      return null;
    }
  }
}

/**
 * Returns the log start offset if it must be checkpointed. Returns null if it can be derived from the first segment.
 */
function startOffsetToCheckpoint(log: PartitionLog): number | null {
  return log.config.isTiered || log.logStartOffset > (log.segmentBaseOffsets[0] ?? 0) ? log.logStartOffset : null;
}

function offsetsOf(logs: Iterable<PartitionLog>, offsetOf: (log: PartitionLog) => number | null): PartitionOffset[] {
  const offsets: PartitionOffset[] = [];
  for (const log of logs) {
    const offset = offsetOf(log);
    const { topic, partition }: TopicPartition = log.topicPartition;
    if (offset !== null) offsets.push({ topic, partition, offset });
  }
  return offsets;
}
