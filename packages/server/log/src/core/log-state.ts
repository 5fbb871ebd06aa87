/**
 * The state of one partition's log, shared by the functions that operate on it. Nothing outside this package may modify
 * it.
 *
 * ```
 *  logStartOffset ≤ lastStableOffset ≤ highWatermark ≤ logEndOffset ≤ writtenEndOffset ≤ stagedEndOffset
 *                                                      visible         in the file        offsets assigned
 *  recoveryPoint ≤ writtenEndOffset: everything below it is durable
 *  logStartOffset ≤ localStartOffset ≤ highWatermark: the records in between are in remote storage only
 * ```
 */
import { assert, type CorruptDataError, StorageError, type TopicPartition, type Uuid } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import { baseName, parentOf, type StorageFile } from '@skarab/storage';
import type { LeaderEpochs } from './leader-epochs.ts';
import type { LogEnvironment } from './log-environment.ts';
import type { LogSegment } from './log-segment.ts';
import type { ProducerSnapshots } from './producer-snapshots.ts';
import type { ProducerState } from './producer-state.ts';
import type { LogOffsetMetadata } from './results.ts';
import { LogSegments } from './segments.ts';
import { StagedBatches } from './staged-batches.ts';
import { LogTail } from './tail-cache.ts';

interface LogStateOptions {
  readonly topicPartition: TopicPartition;
  readonly directory: string;
  readonly config: LogConfig;
  readonly topicId: Uuid | null;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  /** True if large batches may be written in the background. Truncations must then wait for `unfinishedWrites`. */
  readonly allowsBackgroundWrites: boolean;
  /** Called after a new segment was started: the previous one should be made durable. */
  readonly onRolled: () => void;
  /** Called after a truncation: checkpointed offsets may now be too high. */
  readonly onTruncated: (oldRecoveryPoint: number) => void;
}

/**
 * A truncation below the high watermark. The records that it removes are quarantined first. See
 * committed-truncation.ts.
 */
export interface PreparedTruncation {
  readonly offset: number;
  /**
   * `endOffset` and `truncationCount` record the state of the log when the copy to quarantine began. The log must still
   * be in that state when it is truncated.
   */
  readonly endOffset: number;
  readonly truncationCount: number;
  readonly quarantine: { take(segments: readonly LogSegment[]): void };
  isCopied: boolean;
}

/** The records that a log has lost. See missing-records.ts. */
export interface LogDamage {
  /** The missing offsets before the log end. In a compacted log, they include gaps that compaction has left. */
  readonly gaps: readonly (readonly [from: number, to: number])[];
  readonly hasLostEnd: boolean;
  /** The records below this offset were committed and flushed, so a power loss does not explain their absence. */
  readonly durableOffset: number;
}

/** What a log knows about its records in remote storage. */
class TieringState {
  /** The highest offset that has been copied to remote storage; -1 if no record has been copied. */
  highestRemoteOffset: number | 'unknown' = 'unknown';
  /**
   * The segments below this offset have exceeded local retention. They are deleted as soon as the object store has
   * confirmed their copies.
   */
  dueOffset = 0;
  /**
   * The end offset of the remote records that were dropped when tiering was disabled. It is 0 if tiering has not been
   * disabled since the log was loaded.
   */
  disabledRemoteEnd = 0;
  /**
   * The base offset of the latest segment whose file and producer snapshot are known to survive a power loss. This
   * cannot be derived from the recovery point, because a segment that begins exactly at the recovery point may not be
   * durable yet.
   */
  durableBaseOffset = 0;
}

export class LogState {
  readonly topicPartition: TopicPartition;
  /** `<topic>-<partition>`. */
  readonly name: string;
  readonly environment: LogEnvironment;
  readonly segments = new LogSegments();
  readonly epochs: LeaderEpochs;
  /**
   * The state of the producers. When a future log replaces the current log, it takes over this object from that log.
   */
  producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly tail: LogTail;
  readonly staged = new StagedBatches();
  /**
   * The running background write, which covers the oldest staged batches. Null if no such write is running, or if
   * `writeStaged` has already written those batches.
   */
  backgroundWrite: BackgroundWrite | null = null;
  /** Number of background writes that have not finished, including superseded ones. */
  unfinishedWrites = 0;
  readonly onRolled: () => void;
  readonly onTruncated: (oldRecoveryPoint: number) => void;
  readonly #allowsBackgroundWrites: boolean;
  /** Removed segments whose files have been renamed and will be deleted later. */
  readonly removedSegments = new Set<LogSegment>();
  /** The partition directory; changes when it is renamed. */
  directory: string;
  /** The log directory that contains `directory`. */
  logDir: string;
  config: LogConfig;
  topicId: Uuid | null;
  #logStartOffset = 0;
  readonly tiering = new TieringState();
  /** The visible log end offset, and its position in the segment file. */
  logEnd: LogOffsetMetadata = { offset: 0, segmentBaseOffset: 0, position: 0 };
  writtenEndOffset = 0;
  stagedEndOffset = 0;
  highWatermark = 0;
  recoveryPoint = 0;
  /** The number of truncations that have lowered the recovery point, and whose checkpoint is not durable yet. */
  pendingCheckpoints = 0;
  lastFlushMs: number;
  /** True if files were created or renamed since the partition directory was last synced. */
  isDirectoryDirty = false;
  isClosed = false;
  /** The records that the log had lost when it was loaded; null if it is intact. */
  damage: LogDamage | null = null;
  /**
   * True during the last step of a move to another log directory. No further records become visible, so that the copy
   * can catch up.
   */
  isPaused = false;
  /** Caches the file positions of recent read limits, such as the high watermark. */
  knownBounds: readonly LogOffsetMetadata[] = [];
  /**
   * Counts the truncations. An operation compares this count to detect a truncation since it started, because it must
   * not complete after one.
   */
  truncationCount = 0;
  /** The state of the last `prepareTruncation` call that had to quarantine committed records. */
  preparedTruncation: PreparedTruncation | undefined;
  #reportedDamage = '';

  constructor(options: LogStateOptions, environment: LogEnvironment) {
    this.topicPartition = options.topicPartition;
    this.name = `${options.topicPartition.topic}-${options.topicPartition.partition}`;
    this.directory = options.directory;
    this.logDir = parentOf(options.directory);
    this.config = options.config;
    this.topicId = options.topicId;
    this.epochs = options.epochs;
    this.producers = options.producers;
    this.snapshots = options.snapshots;
    this.onRolled = options.onRolled;
    this.onTruncated = options.onTruncated;
    this.#allowsBackgroundWrites = options.allowsBackgroundWrites;
    this.environment = environment;
    this.tail = new LogTail(environment.tailCache, () => (this.unfinishedWrites === 0 ? this.writtenEndOffset : 0));
    this.lastFlushMs = environment.clock.nowMs();
  }

  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  /** Every truncation sets this offset too. */
  set logStartOffset(offset: number) {
    this.#logStartOffset = offset;
    this.environment.listener.onTrimmed?.(this.topicPartition);
  }

  /** The first offset in the local segments. It differs from the log start offset only in a tiered log. */
  get localStartOffset(): number {
    return this.config.isTiered
      ? Math.max(this.logStartOffset, this.segments.first?.baseOffset ?? 0)
      : this.logStartOffset;
  }

  /** The first offset that is not known to be in remote storage. */
  get pendingUploadOffset(): number {
    const { logStartOffset } = this;
    const { highestRemoteOffset } = this.tiering;
    return highestRemoteOffset === 'unknown' ? logStartOffset : Math.max(highestRemoteOffset + 1, logStartOffset);
  }

  get isFuture(): boolean {
    return baseName(this.directory).endsWith('-future');
  }

  /**
   * True if written records become visible only after the storage has confirmed the write. False for the metadata log,
   * which does not need this wait, because its records only count once they are synced.
   */
  get waitsForStorage(): boolean {
    return this.#allowsBackgroundWrites;
  }

  get allowsBackgroundWrites(): boolean {
    return this.#allowsBackgroundWrites && !this.isFuture;
  }

  /** The first offset that `read_committed` consumers must not read; null without open transactions. */
  get firstUnstableOffset(): number | null {
    const offset = this.producers.firstUnstableOffset;
    // Clamp to the log start offset, because the first records of an open transaction may have been deleted.
    return offset === null ? null : Math.max(offset, this.logStartOffset);
  }

  get lastStableOffset(): number {
    return Math.min(this.firstUnstableOffset ?? this.highWatermark, this.highWatermark);
  }

  /**
   * Returns the offset and the position after the last written batch. They become the log end when the written batches
   * are published.
   */
  writtenEnd(): LogOffsetMetadata {
    const { active } = this.segments;
    return { offset: this.writtenEndOffset, segmentBaseOffset: active.baseOffset, position: active.size };
  }

  /** Sets the staged, the written and the visible end offset to `offset`. The log must have no staged batches. */
  setEnd(offset: number): void {
    assert(this.staged.isEmpty, 'log has staged batches');
    this.stagedEndOffset = offset;
    this.writtenEndOffset = offset;
    this.logEnd = this.writtenEnd();
    this.recoveryPoint = Math.min(this.recoveryPoint, offset);
  }

  /** Sets the high watermark, clamped to the range between the local start offset and the log end offset. */
  setHighWatermark(offset: number): void {
    this.highWatermark = Math.max(this.localStartOffset, Math.min(offset, this.logEnd.offset));
    this.producers.onHighWatermark(this.highWatermark);
  }

  /**
   * Runs an operation that may access storage. If it fails with a storage error, reports the error to the environment.
   *
   * @throws StorageError if the operation fails, or if the log is closed or offline.
   */
  onStorage<Result>(run: () => Result): Result {
    const { environment, logDir } = this;
    if (this.isClosed || !environment.isOnline(logDir)) {
      throw new StorageError(logDir, 'OFFLINE', `Log ${this.name} in ${logDir} is closed or offline`);
    }
    try {
      return run();
    } catch (error) {
      if (error instanceof StorageError) environment.onStorageError(this.logDir, error);
      throw error;
    }
  }

  /** Logs damage found by a read, but not repeatedly for the same position. */
  reportDamage({ file, position, message }: CorruptDataError): void {
    const place = `${file}:${position}`;
    if (place === this.#reportedDamage) return;
    this.#reportedDamage = place;
    this.environment.logger.error({ log: this.name, file, position, error: message }, 'damaged segment');
  }

  /** Returns the random number of milliseconds to subtract from `segment.ms` for a new segment. */
  rollJitterMs(): number {
    const { segmentJitterMs, segmentMs } = this.config;
    const bound = Math.min(segmentJitterMs, segmentMs);
    return bound === 0 ? 0 : Math.floor(this.environment.random.next() * bound);
  }
}

export interface BackgroundWrite {
  readonly file: StorageFile;
  readonly chunks: readonly Uint8Array[];
  readonly position: number;
}
