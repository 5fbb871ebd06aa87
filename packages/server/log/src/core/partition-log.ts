/**
 * The log of one partition, as used by the broker and the raft layer.
 *
 * This class is a facade over the functions of this package. Each method first checks that the log directory is online,
 * and reports any storage failure. All methods are synchronous.
 * Source: org.apache.kafka.storage.internals.log.UnifiedLog.
 */
import { AssertionError, StorageError, type TopicPartition, type Uuid } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { baseName, parentOf } from '@skarab/storage';
import { encodePartitionMetadata } from './checkpoint-text.ts';
import { prepareTruncation } from './committed-truncation.ts';
import { PARTITION_METADATA } from './file-names.ts';
import type { EpochEndOffset, EpochEntry } from './leader-epochs.ts';
import type { LogSegment } from './log-segment.ts';
import type { LogDamage, LogState } from './log-state.ts';
import { LogTier } from './log-tier.ts';
import { clearDamage, expectOffsets } from './missing-records.ts';
import { planRead } from './reading.ts';
import type { AppendOptions, AppendResult, ProducerDescription, ReadOptions, ReadResult } from './results.ts';
import { deleteOldSegments, endTiering, maybeIncrementLogStartOffset } from './retention.ts';
import { roll } from './rolling.ts';
import { stageAsLeader, stageWithOffsets } from './staging.ts';
import { offsetForTimestamp, type TimestampAndOffset } from './timestamp-search.ts';
import { historyOf, type LogHistory, noHistory, startAfter, truncateTo } from './truncation.ts';
import type { VerificationGuard } from './verification-state.ts';
import { writeStaged } from './writing.ts';

/** Schedules the writes and flushes of logs. */
interface LogScheduler {
  /**
   * Called when batches have been staged. The scheduler must write and publish them by the end of the event-loop turn.
   */
  onStaged(log: PartitionLog): void;
  /**
   * Makes everything appended so far durable, then calls back. Calls that arrive during a flush share the next flush.
   */
  flush(log: PartitionLog, onFlushed: (error: StorageError | null) => void): void;
}

export class PartitionLog {
  /** The internal state. Only functions of this package may use it. */
  readonly state: LogState;
  /**
   * The future log, or null if there is none. A future log is a copy of this log that is being made in another log
   * directory. Truncations and deletions of this log also apply to it.
   */
  future: PartitionLog | null = null;
  readonly #scheduler: LogScheduler;

  constructor(state: LogState, scheduler: LogScheduler) {
    this.state = state;
    this.#scheduler = scheduler;
  }

  /** The operations for tiered storage. */
  get tier(): LogTier {
    return new LogTier(this.state);
  }

  get topicPartition(): TopicPartition {
    return this.state.topicPartition;
  }

  /** `<topic>-<partition>`. */
  get name(): string {
    return this.state.name;
  }

  /** The partition directory. */
  get directory(): string {
    return this.state.directory;
  }

  /** The log directory that contains the partition directory. */
  get logDir(): string {
    return this.state.logDir;
  }

  /** True for a copy that will replace the log in another log directory. */
  get isFuture(): boolean {
    return this.state.isFuture;
  }

  get topicId(): Uuid | null {
    return this.state.topicId;
  }

  get config(): LogConfig {
    return this.state.config;
  }

  get logStartOffset(): number {
    return this.state.logStartOffset;
  }

  /**
   * The first offset in the local segments. In a tiered log, the records below this offset are only in remote storage.
   */
  get localStartOffset(): number {
    return this.state.localStartOffset;
  }

  /** The offset after the last record that is visible to readers. */
  get logEndOffset(): number {
    return this.state.logEnd.offset;
  }

  /**
   * The offset that the next appended record will get. Records below it have been accepted, but some of them may not be
   * written, synced or visible yet.
   */
  get stagedEndOffset(): number {
    return this.state.stagedEndOffset;
  }

  /** True until all background writes have ended. The log must not be truncated while this is true. */
  get isBeingWritten(): boolean {
    return this.state.unfinishedWrites > 0;
  }

  /**
   * True from a truncation below the recovery point until the lower recovery point is durable. Recovery could skip
   * records that are appended meanwhile.
   */
  get isCheckpointPending(): boolean {
    return this.state.pendingCheckpoints > 0;
  }

  get highWatermark(): number {
    return this.state.highWatermark;
  }

  get lastStableOffset(): number {
    return this.state.lastStableOffset;
  }

  /** First offset of the oldest transaction that holds back the last stable offset; null if there is none. */
  get firstUnstableOffset(): number | null {
    return this.state.firstUnstableOffset;
  }

  /** Records below this offset survive a power loss. */
  get recoveryPoint(): number {
    return this.state.recoveryPoint;
  }

  /** Time of the last flush. */
  get lastFlushMs(): number {
    return this.state.lastFlushMs;
  }

  /** Size of all segments in bytes. */
  get size(): number {
    return this.state.segments.sizeInBytes;
  }

  /** The records that the log has lost while it was closed. They are remembered across restarts until `clearDamage`. */
  get damage(): LogDamage | null {
    return this.state.damage;
  }

  /**
   * Marks a new log as the replacement of one that had committed and durable records up to `endOffset`.
   *
   * @throws StorageError
   */
  markAsLost(endOffset: number): void {
    this.state.onStorage(() => expectOffsets(this.state, { startOffset: null, endOffset, durableOffset: endOffset }));
  }

  /** @throws StorageError */
  clearDamage(): void {
    if (this.damage !== null) this.state.onStorage(() => clearDamage(this.state));
  }

  /** True if the disk has room for this many bytes from the leader. */
  hasRoomToFollow(bytes: number): boolean {
    return this.state.environment.spaceOf(this.logDir).hasRoom('follower', bytes);
  }

  get segmentCount(): number {
    return this.state.segments.count;
  }

  /** Base offsets of the segments, oldest first. */
  get segmentBaseOffsets(): readonly number[] {
    return this.state.segments.all().map((segment) => segment.baseOffset);
  }

  get isEmpty(): boolean {
    return this.logStartOffset === this.stagedEndOffset;
  }

  /** Replaces the configuration, with effect on later operations; returns the previous one. */
  updateConfig(config: LogConfig): LogConfig {
    const previous = this.state.config;
    if (previous.isTiered && !config.isTiered) endTiering(this.state);
    this.state.config = config;
    return previous;
  }

  /**
   * Persists the topic ID if the log has none; returns false if the log has a different one.
   *
   * @throws StorageError
   */
  assignTopicId(topicId: Uuid): boolean {
    const { state } = this;
    if (state.topicId !== null) return state.topicId === topicId;
    this.state.onStorage(() => {
      state.environment.storage.replaceFile(
        `${state.directory}/${PARTITION_METADATA}`,
        encodePartitionMetadata(topicId),
      );
      state.isDirectoryDirty = true;
    });
    state.topicId = topicId;
    return true;
  }

  /**
   * Appends a batch from a producer, a coordinator or the raft leader. An accepted batch is only staged: see
   * `AppendResult`.
   *
   * Code path: produce, step 6 — stages the batch and schedules its write, or fails if the log directory is offline.
   *
   * @throws StorageError
   */
  appendAsLeader(bytes: Uint8Array, options: AppendOptions): AppendResult {
    return this.#staging(() => stageAsLeader(this.state, bytes, options));
  }

  /**
   * Appends batches fetched from the leader.
   *
   * @throws StorageError
   */
  appendAsFollower(bytes: Uint8Array, options: Pick<AppendOptions, 'leaderEpoch'>): AppendResult {
    return this.#staging(() => stageWithOffsets(this.state, bytes, options.leaderEpoch, 'replication'));
  }

  /**
   * Reads batches. The result is a view of bytes in memory, or a slice of a file that must be released.
   *
   * Code path: fetch, step 6 — fails if the log directory is offline.
   *
   * @throws StorageError
   */
  read(options: ReadOptions): ReadResult {
    return this.state.onStorage(() => planRead(this.state, options));
  }

  /**
   * Sets the high watermark, clamped to the log's offset range, and returns the new value. The high watermark may
   * decrease.
   */
  updateHighWatermark(offset: number): number {
    this.state.setHighWatermark(offset);
    return this.state.highWatermark;
  }

  /** Advances the high watermark; returns whether it changed. */
  maybeIncrementHighWatermark(offset: number): boolean {
    if (offset > this.logEndOffset)
      throw new AssertionError(
        `high watermark ${offset} is beyond the log end offset ${this.logEndOffset} of ${this.name}`,
      );
    if (offset <= this.highWatermark) return false;
    this.state.setHighWatermark(offset);
    return true;
  }

  /** Advances the log start offset. Returns OFFSET_OUT_OF_RANGE if `offset` is above the high watermark. */
  maybeIncrementLogStartOffset(offset: number): ErrorCode {
    const errorCode = this.state.onStorage(() => maybeIncrementLogStartOffset(this.state, offset));
    this.#onFuture((future) => future.followStart(this));
    return errorCode;
  }

  /**
   * Moves this future log's start offset to that of the current log, so that deleted records do not reappear.
   *
   * @throws StorageError
   */
  followStart(log: PartitionLog): void {
    const { logStartOffset, localStartOffset, highWatermark } = log;
    if (localStartOffset > this.stagedEndOffset) this.startAfter(historyOf(log.state));
    this.updateHighWatermark(highWatermark);
    this.maybeIncrementLogStartOffset(Math.min(logStartOffset, this.highWatermark));
  }

  /**
   * Returns true if `truncateTo` may be called now. Returns false while committed records are still being quarantined.
   *
   * @throws StorageError
   */
  prepareTruncation(offset: number): boolean {
    return this.state.onStorage(() => prepareTruncation(this.state, offset));
  }

  /**
   * Removes everything from `offset` on; returns whether any records were removed.
   *
   * @throws StorageError
   */
  truncateTo(offset: number): boolean {
    const hasCut = this.state.onStorage(() => truncateTo(this.state, offset));
    this.#onFuture((future) => future.truncateTo(Math.min(offset, this.stagedEndOffset)));
    return hasCut;
  }

  /**
   * Removes everything; the log continues, empty, at `offset`.
   *
   * @throws StorageError
   */
  truncateFullyAndStartAt(offset: number): void {
    this.startAfter(noHistory(offset));
  }

  /**
   * Removes all local records. The log then continues after the records that are in remote storage.
   *
   * The log must have been emptied and flushed before this call. Otherwise a power loss could leave the new segment
   * together with the old leader epochs.
   *
   * @throws StorageError
   */
  startAfter(history: LogHistory): void {
    this.state.onStorage(() => startAfter(this.state, history));
    this.#onFuture((future) => future.startAfter(history));
  }

  /**
   * Starts a new segment unless the active one is empty.
   *
   * @throws StorageError
   */
  roll(): void {
    this.state.onStorage(() => roll(this.state));
  }

  /**
   * Deletes segments according to retention, and returns how many were deleted.
   * `confirmedOffset` applies only to a tiered log: the object store has just confirmed its copies up to this offset,
   * and local retention stops there.
   *
   * @throws StorageError
   */
  deleteOldSegments(confirmedOffset = 0, maxCount = Number.POSITIVE_INFINITY): number {
    const count = this.state.onStorage(() => deleteOldSegments(this.state, { confirmedOffset, maxCount }));
    if (count > 0) this.#onFuture((future) => future.followStart(this));
    return count;
  }

  /**
   * Returns the first record whose timestamp is `timestamp` or later, or null if there is no such record. `timestamp`
   * may also be one of the special values of ListOffsets.
   *
   * Skips batches before `fromOffset`. If searching within a batch would take too long, the result identifies only the
   * batch: see `TimestampAndOffset.within`.
   *
   * @throws StorageError
   * @throws CorruptDataError
   */
  offsetForTimestamp(timestamp: number, fromOffset = 0): TimestampAndOffset | null {
    return this.state.onStorage(() => offsetForTimestamp(this.state, timestamp, fromOffset));
  }

  /** The latest leader epoch in the log, even if it has no records yet. Null if the log has no epochs. */
  get latestEpoch(): number | null {
    return this.state.epochs.latestEpoch;
  }

  get epochEntries(): readonly EpochEntry[] {
    return this.state.epochs.entries;
  }

  /**
   * Starts a new leader epoch when this replica becomes the leader. The epoch begins after all batches accepted so far,
   * and is recorded even if it never gets a record. Returns the epoch's start offset.
   *
   * @throws StorageError
   */
  startLeaderEpoch(epoch: number): number {
    const { state } = this;
    // Write the staged batches first. Writing them records their leader epochs, which must precede the new epoch.
    this.state.onStorage(() => writeStaged(state));
    state.epochs.assign(epoch, state.writtenEndOffset);
    return state.writtenEndOffset;
  }

  /** Sets the start offset of an epoch that another replica has started. */
  assignEpochStartOffset(epoch: number, startOffset: number): void {
    this.state.epochs.assign(epoch, startOffset);
  }

  /**
   * Returns the end offset of `epoch`. If the log does not have that epoch, uses the latest epoch before it. Returns
   * null if the end offset is unknown.
   */
  endOffsetForEpoch(epoch: number): EpochEndOffset | null {
    return this.state.epochs.endOffsetFor(epoch, this.state.writtenEndOffset);
  }

  activeProducers(): ProducerDescription[] {
    return [...this.state.producers.producers.values()].map((entry) => entry.describe());
  }

  /**
   * Starts the verification of a transaction. Returns one of:
   * - The verification guard to pass to the append.
   * - Null, if the transaction is already ongoing and needs no guard.
   * - INVALID_PRODUCER_EPOCH.
   */
  startTransactionVerification(
    producerId: number,
    sequence: number,
    producerEpoch: number,
    supportsEpochBump: boolean,
  ): VerificationGuard | null | typeof ErrorCode.INVALID_PRODUCER_EPOCH {
    const { producers, environment } = this.state;
    const known = producers.producers.get(producerId);
    if (known !== undefined && producerEpoch < known.producerEpoch) return ErrorCode.INVALID_PRODUCER_EPOCH;
    if (producers.hasOngoingTransaction(producerId, producerEpoch)) return null;
    const nowMs = environment.clock.nowMs();
    return producers.startVerification(producerId, sequence, producerEpoch, supportsEpochBump, nowMs);
  }

  hasOngoingTransaction(producerId: number, producerEpoch: number): boolean {
    return this.state.producers.hasOngoingTransaction(producerId, producerEpoch);
  }

  /** True if an open transaction has long exceeded its timeout. */
  hasLateTransaction(): boolean {
    const { producers, environment } = this.state;
    return producers.hasLateTransaction(environment.clock.nowMs(), environment.settings.transactionMaxTimeoutMs);
  }

  removeExpiredProducers(): void {
    const { producers, environment } = this.state;
    producers.removeExpired(environment.clock.nowMs(), environment.settings.producerIdExpirationMs);
  }

  /**
   * Writes the pending index entries, so that tools that read the files can see them. Returns whether any entries were
   * pending.
   *
   * @throws StorageError
   */
  exposeIndexes(): boolean {
    return this.state.onStorage(() => this.state.segments.active.exposeIndexes());
  }

  /** Makes everything appended so far durable, advances the recovery point, then calls back. */
  flush(onFlushed: (error: StorageError | null) => void = () => {}): void {
    this.#scheduler.flush(this, onFlushed);
  }

  /**
   * Writes indexes and producer snapshot, so that the next start is fast. Must be followed by a flush and `abandon`, as
   * in `closePartitionLog`.
   *
   * @throws StorageError
   */
  complete(): void {
    const { state } = this;
    this.state.onStorage(() => {
      writeStaged(state);
      const hasSnapshot = state.snapshots.take(state.producers) !== null;
      const hasIndexes = state.segments.active.complete();
      if (hasSnapshot || hasIndexes) state.isDirectoryDirty = true;
    });
  }

  /**
   * Closes the log without writing anything. Call this method only if the log is durable, if it is being deleted, or if
   * its log directory is offline.
   */
  abandon(): void {
    const { state } = this;
    state.isClosed = true;
    state.backgroundWrite = null;
    state.staged.clear();
    state.tail.clear();
    for (const segment of this.#allSegments()) segment.closeFiles();
  }

  /** Updates the paths after the partition directory was renamed. */
  relocate(directory: string): void {
    const { state } = this;
    state.directory = directory;
    state.logDir = parentOf(directory);
    state.snapshots.relocate(directory);
    for (const segment of this.#allSegments()) segment.relocate(directory);
  }

  toString(): string {
    return `PartitionLog(${baseName(this.directory)}, start ${this.logStartOffset}, end ${this.logEndOffset})`;
  }

  #allSegments(): LogSegment[] {
    return [...this.state.segments.all(), ...this.state.removedSegments];
  }

  #staging(run: () => AppendResult): AppendResult {
    const { state } = this;
    const result = this.state.onStorage(run);
    if (!state.staged.isEmpty) this.#scheduler.onStaged(this);
    return result;
  }

  /**
   * Repeats an operation of this log on its future log. A storage failure in the future log ends the move, but does not
   * affect this log.
   */
  #onFuture(run: (future: PartitionLog) => void): void {
    if (this.future === null) return;
    try {
      run(this.future);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
    }
  }
}
