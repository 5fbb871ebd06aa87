/**
 * One segment of a log: a `.log` file and its three indexes.
 *
 * The log's writer appends to the file and then calls `onBatchWritten` for each batch. New index entries stay in memory
 * until `writeIndexes`, which must precede every sync. Source: org.apache.kafka.storage.internals.log.LogSegment.
 */
import { CorruptDataError, StorageError } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import type { Storage, StorageFile } from '@skarab/storage';
import { type BatchPlace, BatchScan, SCAN_BLOCK_SIZE } from './batch-scan.ts';
import { INDEX_SUFFIX, LOG_SUFFIX, segmentFileName, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX } from './file-names.ts';
import { IndexRebuild } from './index-rebuild.ts';
import { MaxTimestamp } from './max-timestamp.ts';
import { OffsetIndex } from './offset-index.ts';
import { TimeIndex, type TimestampOffset } from './time-index.ts';
import { TransactionIndex } from './transaction-index.ts';

export interface SegmentOptions {
  readonly storage: Storage;
  readonly directory: string;
  readonly baseOffset: number;
  readonly config: LogConfig;
  readonly nowMs: number;
  /** The random time that is subtracted from `segment.ms`, so that many partitions do not roll at the same time. */
  readonly rollJitterMs: number;
  /** Second suffix of the file names: `.cleaned` or `.swap`. */
  readonly transition?: string;
  /** The size of an existing segment in bytes. Absent for a new segment, whose files must be created. */
  readonly existingSize?: number;
  /** The current value of `RecentWrites.total`. */
  readonly writesBefore: number;
  /** True if an existing segment has a `.txnindex`. */
  readonly hasTxnIndex?: boolean;
}

/** An append for which a new segment may be needed. */
interface PendingAppend {
  readonly config: LogConfig;
  /** Bytes already staged before this append. */
  readonly stagedBytes: number;
  readonly sizeInBytes: number;
  readonly maxTimestamp: number;
  readonly lastOffset: number;
  readonly nowMs: number;
}

/** A read buffer that all scans share. Scans never run at the same time. */
const shared = new Uint8Array(SCAN_BLOCK_SIZE);

export class LogSegment {
  readonly baseOffset: number;
  readonly log: StorageFile;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly txnIndex: TransactionIndex;
  readonly timestamps = new MaxTimestamp(this);
  readonly rollJitterMs: number;
  /** Total size of the batches in bytes; a preallocated file is longer. */
  size: number;
  readonly #storage: Storage;
  readonly #existingSize: number;
  readonly #writesBefore: number;
  readonly #indexIntervalBytes: number;
  readonly #isPreallocated: boolean;
  #createdMs: number;
  /** Timestamp of the first batch; undefined until read, -1 if it has none. */
  #firstTimestamp: number | undefined;
  #bytesSinceIndexEntry = 0;
  #hasChanged = false;
  #isLogDirty = false;
  /** A rebuild that a cold read has interrupted. */
  #rebuild: IndexRebuild | undefined;

  constructor(options: SegmentOptions) {
    const { storage, directory, baseOffset, config, transition, existingSize } = options;
    const isNew = existingSize === undefined;
    const fileOf = (suffix: string): StorageFile =>
      storage.file(`${directory}/${segmentFileName(baseOffset, suffix, transition)}`);
    this.#storage = storage;
    this.baseOffset = baseOffset;
    this.log = fileOf(LOG_SUFFIX);
    this.offsetIndex = new OffsetIndex(fileOf(INDEX_SUFFIX), baseOffset, config.segmentIndexBytes, isNew);
    this.timeIndex = new TimeIndex(fileOf(TIME_INDEX_SUFFIX), baseOffset, config.segmentIndexBytes, isNew);

    this.txnIndex = new TransactionIndex(fileOf(TXN_INDEX_SUFFIX), isNew || options.hasTxnIndex !== true);
    this.rollJitterMs = options.rollJitterMs;
    this.size = existingSize ?? 0;
    this.#existingSize = this.size;
    this.#writesBefore = options.writesBefore;
    this.#indexIntervalBytes = config.indexIntervalBytes;
    this.#isPreallocated = isNew && config.preallocate;
    this.#createdMs = options.nowMs;
    if (!isNew) return;
    this.timestamps.reset();
    this.#createFiles(config);
  }

  /** True if the append needs a new segment. */
  shouldRoll(append: PendingAppend): boolean {
    const { config, sizeInBytes, nowMs, maxTimestamp } = append;
    const size = this.size + append.stagedBytes;
    if (size > config.segmentBytes - sizeInBytes) return true;
    if (size > 0) {
      const waitedMs = this.#waitedForRoll(nowMs, maxTimestamp);
      if (waitedMs > maxSegmentMs(config) - this.rollJitterMs) return true;
    }
    return this.offsetIndex.isFull || this.timeIndex.isFull || !this.offsetIndex.canAppendOffset(append.lastOffset);
  }

  /** Sets the timestamp of the segment's first batch. */
  noteFirstTimestamp(timestamp: number): void {
    this.#firstTimestamp = timestamp;
  }

  /** Updates size and indexes after a batch was written at position `size`. */
  onBatchWritten(lastOffset: number, maxTimestamp: number, sizeInBytes: number): void {
    const position = this.size;
    if (maxTimestamp > this.maxTimestamp.timestamp) this.maxTimestamp = { timestamp: maxTimestamp, offset: lastOffset };
    if (this.#bytesSinceIndexEntry > this.#indexIntervalBytes) {
      this.appendIndexEntry(lastOffset, position);
      this.#bytesSinceIndexEntry = 0;
    }
    this.size = position + sizeInBytes;
    this.#hasChanged = true;
    this.#isLogDirty = true;
    this.#bytesSinceIndexEntry += sizeInBytes;
  }

  /** Adds a batch to the offset index and the time index. */
  appendIndexEntry(lastOffset: number, position: number): void {
    this.offsetIndex.append(lastOffset, position);
    this.timeIndex.maybeAppend(this.maxTimestamp.timestamp, this.maxTimestamp.offset);
  }

  /**
   * The largest timestamp, and the last offset of the batch that contains it. If no record has a timestamp, the values
   * are -1 and the segment's base offset.
   */
  get maxTimestamp(): TimestampOffset {
    return this.timestamps.value;
  }

  set maxTimestamp(found: TimestampOffset) {
    this.timestamps.value = found;
  }

  /**
   * The timestamp that retention by time uses: the largest timestamp of the records. The file's modification time is
   * used instead if the records have no timestamp, or if damage has made records unreadable.
   */
  get largestTimestamp(): number {
    const { timestamp } = this.maxTimestamp;
    return timestamp >= 0 && !this.timestamps.isLowerBound ? timestamp : Math.max(timestamp, this.modifiedMs);
  }

  /**
   * The modification time of the `.log` file.
   *
   * @throws StorageError if the file no longer exists, for example because its disk has failed.
   */
  get modifiedMs(): number {
    const status = this.#storage.status(this.log.path);
    if (status === null) throw new StorageError(this.log.path, 'ENOENT', `${this.log.path} has disappeared`);
    return status.modifiedMs;
  }

  /** The time from which the compaction lag is measured: the first batch's timestamp, or Infinity if there is none. */
  get firstBatchTimestamp(): number {
    const timestamp = this.#loadFirstTimestamp();
    return timestamp !== undefined && timestamp >= 0 ? timestamp : Number.POSITIVE_INFINITY;
  }

  /**
   * Returns the value that `RecentWrites.total` had at some time before the bytes at `position` were written.
   * `RecentWrites` compares it with the current total to estimate whether those bytes are still in the page cache.
   * Returns -Infinity if the bytes were written before this segment was opened.
   */
  writesBefore(position: number): number {
    if (position < this.#existingSize) return Number.NEGATIVE_INFINITY;
    return this.#writesBefore + position - this.#existingSize;
  }

  /**
   * Returns the batch that contains `offset`, or else the next batch. Returns null if all batches end before `offset`.
   *
   * @throws CorruptDataError if the data is invalid, or the last batch is incomplete.
   * @throws StorageError if the file cannot be read.
   */
  findBatch(offset: number): BatchPlace | null {
    const scan = this.scanFrom(offset, shared);
    while (scan.next()) {
      if (scan.lastOffset >= offset) return { baseOffset: scan.baseOffset, position: scan.position, size: scan.size };
    }
    if (scan.end === this.size) return null;
    throw new CorruptDataError(`Segment of ${this.size} bytes ends with an incomplete record batch`, {
      file: this.log.path,
      position: scan.end,
    });
  }

  /**
   * Returns a scan that starts at or before the batch that contains `offset`. If the offset index points to a wrong
   * position, the indexes are rebuilt.
   *
   * @throws CorruptDataError
   * @throws StorageError
   */
  scanFrom(offset: number, buffer?: Uint8Array): BatchScan {
    const scan = new BatchScan(this.log, this.offsetIndex.lookup(offset), this.size, buffer);
    if (scan.beginsAtOrBefore(offset, this.baseOffset)) return scan;
    this.rebuildIndexes();
    return new BatchScan(this.log, this.offsetIndex.lookup(offset), this.size, buffer);
  }

  /**
   * Returns the offset after the last batch, reading from the last index entry on.
   *
   * @throws CorruptDataError
   * @throws StorageError
   */
  readNextOffset(): number {
    return this.readTail().nextOffset;
  }

  /**
   * Returns the offset and the position after the last complete batch, and that batch's leader epoch (-1 if it has no
   * epoch). Starts reading at the last index entry.
   *
   * @throws CorruptDataError if the data is invalid.
   * @throws StorageError if the file cannot be read.
   */
  readTail(): { nextOffset: number; end: number; epoch: number } {
    const scan = this.scanFrom(this.offsetIndex.lastOffset);
    let tail = { nextOffset: this.baseOffset, end: scan.end, epoch: -1 };
    while (scan.next()) {
      const epoch = scan.header?.partitionLeaderEpoch ?? -1;
      tail = { nextOffset: scan.lastOffset + 1, end: scan.position + scan.size, epoch };
    }
    return tail;
  }

  /** Removes the batch that contains `offset` and all later batches. Returns the number of bytes removed. */
  truncateTo(offset: number, nowMs: number): number {
    const hasTimestamps = this.maxTimestamp.timestamp >= 0;
    const place = this.findBatch(offset);
    this.offsetIndex.truncateTo(offset);
    this.timeIndex.truncateTo(offset);
    this.txnIndex.truncateTo(offset);
    const removed = place === null ? 0 : this.size - place.position;
    if (place !== null) this.truncateFile(place.position, nowMs);
    this.#bytesSinceIndexEntry = 0;
    if (hasTimestamps) this.timestamps.reload();
    return removed;
  }

  /** Truncates only the file; the caller must adjust the indexes. */
  truncateFile(size: number, nowMs: number): void {
    this.log.truncate(size);
    this.#rebuild = undefined;
    this.size = size;
    this.#hasChanged = true;
    this.#isLogDirty = true;
    if (size > 0) return;
    this.#createdMs = nowMs;
    this.#firstTimestamp = undefined;
  }

  /** Clears the indexes before they are rebuilt. `writeIndexes` must follow. */
  resetIndexes(): void {
    this.offsetIndex.entries.startOver();
    this.timeIndex.startOver();
    if (this.txnIndex.entries.count > 0) this.txnIndex.entries.reset();
    this.timestamps.reset();
    this.#firstTimestamp = undefined;
    this.#bytesSinceIndexEntry = 0;
  }

  /** Writes the index entries that are in memory only. */
  writeIndexes(): void {
    this.offsetIndex.entries.writePending();
    this.timeIndex.entries.writePending();
    this.txnIndex.entries.writePending();
  }

  /**
   * Writes the pending index entries, so that tools can read them, and then closes the index files. Returns true if any
   * entries were pending.
   */
  exposeIndexes(): boolean {
    const pending = this.#indexes.filter(({ entries }) => entries.hasPending);
    for (const { entries } of pending) {
      entries.writePending();
      entries.file.close();
    }
    return pending.length > 0;
  }

  /**
   * Finishes a segment that will receive no more appends. Adds the last time index entry, and then frees the segment's
   * memory and preallocated disk space.
   */
  becomeInactive(): void {
    this.timeIndex.maybeAppend(this.maxTimestamp.timestamp, this.maxTimestamp.offset);
    this.writeIndexes();
    for (const { entries } of this.#indexes) entries.releaseMemory();
    if (this.#isPreallocated) this.log.truncate(this.size);
  }

  /**
   * Like `becomeInactive`, but called at shutdown. Does nothing and returns false if the segment has not changed since
   * it was opened.
   */
  complete(): boolean {
    if (!this.#hasChanged && !this.#isPreallocated) return false;
    this.becomeInactive();
    return true;
  }

  closeFiles(): void {
    for (const file of this.files) file.close();
  }

  /** All four files, whether or not they exist. */
  get files(): readonly StorageFile[] {
    return [this.log, ...this.#indexes.map((index) => index.entries.file)];
  }

  /** Returns the files that have changed since the last call. The caller must sync them. */
  takeFilesToSync(): StorageFile[] {
    const files: StorageFile[] = [];
    if (this.#isLogDirty) files.push(this.log);
    this.#isLogDirty = false;
    for (const { entries } of this.#indexes) {
      if (entries.isDirty) files.push(entries.file);
      entries.isDirty = false;
    }
    return files;
  }

  get isInTransition(): boolean {
    return !this.log.path.endsWith(LOG_SUFFIX);
  }

  /** Replaces the second suffix of the file names: '', `.cleaned`, `.swap` or `.deleted`. */
  renameFiles(from: string, to: string): void {
    for (const file of this.files) file.rename(file.path.slice(0, file.path.length - from.length) + to);
  }

  /** Updates the paths after the partition directory was renamed. */
  relocate(directory: string): void {
    for (const file of this.files) file.relocate(`${directory}${file.path.slice(file.path.lastIndexOf('/'))}`);
  }

  /** Deletes the files immediately. The segment must not be in use. */
  delete(): void {
    for (const file of this.files) file.delete();
  }

  /**
   * Sets the modification time of the files. Compaction uses this to give a new segment the modification time of the
   * segments that it replaces.
   */
  setModifiedMs(modifiedMs: number): void {
    for (const file of [this.log, this.offsetIndex.entries.file, this.timeIndex.entries.file]) {
      this.#storage.setModifiedMs(file.path, modifiedMs);
    }
  }

  /** Rebuilds wrong indexes from the batch headers. */
  rebuildIndexes(): void {
    const rebuild = this.#rebuild ?? new IndexRebuild(this, this.#indexIntervalBytes);
    this.#rebuild = rebuild;
    rebuild.scan();
    this.#rebuild = undefined;

    this.offsetIndex.entries.reset();
    this.timeIndex.reset();
    this.timestamps.reset();
    rebuild.apply();
    this.writeIndexes();
  }

  get #indexes(): readonly (OffsetIndex | TimeIndex | TransactionIndex)[] {
    return [this.offsetIndex, this.timeIndex, this.txnIndex];
  }

  #createFiles(config: LogConfig): void {
    if (config.preallocate) this.log.truncate(config.segmentBytes);
    else this.log.write([], 0);
    // Close the index files to save descriptors, because they will not be written for a while.
    for (const { file } of [this.offsetIndex.entries, this.timeIndex.entries]) {
      file.write([], 0);
      file.close();
    }
  }

  #waitedForRoll(nowMs: number, timestamp: number): number {
    const first = this.#loadFirstTimestamp() ?? -1;
    return first >= 0 ? timestamp - first : nowMs - this.#createdMs;
  }

  #loadFirstTimestamp(): number | undefined {
    if (this.#firstTimestamp === undefined) {
      const scan = new BatchScan(this.log, 0, this.size);
      if (scan.next()) this.#firstTimestamp = scan.maxTimestamp;
    }
    return this.#firstTimestamp;
  }
}

/**
 * Returns the longest time for which a segment may receive appends. In a compacted log, a segment must be closed within
 * `max.compaction.lag.ms`, because the active segment is never cleaned.
 */
export function maxSegmentMs(config: LogConfig): number {
  return config.compact && config.maxCompactionLagMs > 0
    ? Math.min(config.maxCompactionLagMs, config.segmentMs)
    : config.segmentMs;
}

/** Deletes the files of a segment. Missing files are ignored. */
export function deleteSegmentFiles(storage: Storage, directory: string, baseOffset: number, transition = ''): void {
  for (const suffix of [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX])
    storage.file(`${directory}/${segmentFileName(baseOffset, suffix, transition)}`).delete();
}
