/**
 * Cleans one log: builds the offset map of its dirty section, then rewrites each group of segments without the records
 * that the map supersedes.
 *
 * ```
 *  0 ........ clean ........ firstDirtyOffset .... dirty .... endOffset ... (no room in the map) ... upperBoundOffset ... active
 *  └───────────────────── groups, cleaned ─────────────────────┘
 *                            └───────── the map ───────────────┘
 * ```
 * Only reads and writes files; swapping the new segments into the log is up to the host and `CleaningPlan`.
 * The work runs as a generator (see `steps.ts`). Source: org.apache.kafka.storage.internals.log.Cleaner.
 */
import { MAGIC_V2, nextBatchSize, RecordBatch } from '@skarab/records';
import type { Storage, StorageFile } from '@skarab/storage';
import { LOG_SUFFIX, segmentFileName } from '../file-names.ts';
import type { Steps } from '../steps.ts';
import { BatchFilter } from './batch-filter.ts';
import { CleanedSegmentWriter } from './cleaned-segment-writer.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import { CleanerStats } from './cleaner-stats.ts';
import type { CleaningTask, SegmentToClean } from './cleaning-task.ts';
import { MapBuilder } from './map-builder.ts';
import { OffsetMap } from './offset-map.ts';
import { PieceReader } from './piece-reader.ts';
import { groupSegments } from './segment-groups.ts';

const MAGIC_POSITION = 16;

type SegmentToRead = CleaningTask['laterSegments'][number];

export class Cleaning {
  readonly stats = new CleanerStats();
  readonly #storage: Storage;
  readonly #task: CleaningTask;
  readonly #map: OffsetMap;
  readonly #reader: PieceReader;
  readonly #filter: BatchFilter;
  readonly #transactions: CleanedTransactions;
  readonly #legacyHorizonMs: number;

  constructor(storage: Storage, task: CleaningTask) {
    const { dedupeBufferBytes, loadFactor, readBufferBytes } = task.limits;
    this.#storage = storage;
    this.#task = task;
    this.#map = new OffsetMap({ maxBytes: dedupeBufferBytes, loadFactor, seed: task.seed });
    this.#reader = new PieceReader(readBufferBytes);
    this.#transactions = new CleanedTransactions(task.abortedTransactions);
    this.#filter = new BatchFilter(task, this.#map, this.#transactions, this.stats);
    this.#legacyHorizonMs = legacyHorizonMs(task);
  }

  /** The first offset that will still be dirty after this cleaning. */
  get endOffset(): number {
    return Math.max(this.#map.latestOffset + 1, this.#task.firstDirtyOffset);
  }

  /**
   * The offset to store in the cleaner checkpoint. If the previous checkpoint turned out to be wrong, the whole log is
   * dirty again.
   */
  get checkpointOffset(): number {
    return this.#filter.hasFoundUncleaned ? this.#task.segments[0]!.baseOffset : this.endOffset;
  }

  /**
   * Reads the dirty section into the offset map until the map is full. Then continues reading, only to find the markers
   * of the transactions that have records in the map.
   */
  *buildMap(): Steps<void> {
    const { segments, laterSegments, firstDirtyOffset, firstDirtyPosition, upperBoundOffset } = this.#task;
    const builder = new MapBuilder(this.#task, this.#map, this.stats);
    for (const [index, segment] of segments.entries()) {
      const nextBaseOffset = segments[index + 1]?.baseOffset ?? upperBoundOffset;
      if (nextBaseOffset <= firstDirtyOffset) continue;
      const isFirst = segment.baseOffset <= firstDirtyOffset;
      const start = isFirst ? firstDirtyPosition : 0;
      yield* this.#read(segment, start, (piece) => builder.add(piece));
      if (builder.isFull && !builder.awaitsMarkers) break;
      // Advance the map's latest offset to the end of the segment. Any offsets after the segment's last batch have no
      // records, so they need no entries.
      if (!builder.isFull) this.#map.latestOffset = nextBaseOffset - 1;
    }
    for (const segment of laterSegments)
      if (builder.awaitsMarkers) yield* this.#read(segment, 0, (piece) => builder.findMarkers(piece));
    this.stats.bufferUtilization = this.#map.utilization;
  }

  /** Returns the groups of segments that are each rewritten into one new segment. `buildMap` must have been called. */
  groups(): readonly (readonly SegmentToClean[])[] {
    const { segments, config, upperBoundOffset } = this.#task;
    const { endOffset } = this;
    const { segmentBytes, segmentIndexBytes } = config;
    return groupSegments(
      segments.filter(({ baseOffset }) => baseOffset < endOffset),
      { segmentBytes, segmentIndexBytes, upperBoundOffset },
    );
  }

  /**
   * Creates the writer for the new segment of a group.
   *
   * @throws StorageError
   */
  newSegment(group: readonly SegmentToClean[]): CleanedSegmentWriter {
    const { directory, config, nowMs } = this.#task;
    const { baseOffset } = group[0]!;
    return new CleanedSegmentWriter(
      { storage: this.#storage, directory, config, nowMs, baseOffset },
      this.#task.minFreeBytes,
    );
  }

  /**
   * Writes the retained records of a group.
   *
   * @throws CorruptDataError
   * @throws StorageError
   */
  *clean(group: readonly SegmentToClean[], target: CleanedSegmentWriter): Steps<void> {
    for (const segment of group) {
      this.#filter.retainsLegacyTombstones = segment.modifiedMs > this.#legacyHorizonMs;
      yield* this.#read(segment, 0, (piece) => {
        this.stats.bytesRead += piece.length;
        this.#copy(piece, target);
        return true;
      });
    }
    target.becomeInactive();
  }

  #copy(piece: Uint8Array, target: CleanedSegmentWriter): void {
    const left: Uint8Array[] = [];
    for (let at = 0; at < piece.length; ) {
      const size = nextBatchSize(piece, at);
      const isBatch = piece[at + MAGIC_POSITION]! >= MAGIC_V2;
      const bytes = isBatch
        ? this.#filter.filter(new RecordBatch(piece, at))
        : this.#filter.filterLegacy(piece.subarray(at, at + size));
      if (bytes !== null) left.push(bytes);
      at += size;
    }
    const before = target.size;
    if (left.length > 0) target.append(left);
    target.appendAborted(this.#transactions.takeRetained());
    this.stats.bytesWritten += target.size - before;
  }

  *#read(segment: SegmentToRead, start: number, visit: (piece: Uint8Array) => boolean): Steps<void> {
    const file = this.#fileOf(segment);
    try {
      yield* this.#reader.read(file, start, segment.size, visit);
    } finally {
      file.close();
    }
  }

  #fileOf({ baseOffset }: SegmentToRead): StorageFile {
    return this.#storage.file(`${this.#task.directory}/${segmentFileName(baseOffset, LOG_SUFFIX)}`);
  }
}

/**
 * Returns the delete horizon for tombstones of formats v0 and v1. Such a tombstone can be removed if its segment was
 * last modified at or before the returned time.
 */
function legacyHorizonMs({ segments, firstDirtyOffset, config }: CleaningTask): number {
  const lastClean = segments.findLast(({ baseOffset }) => baseOffset < firstDirtyOffset);
  return lastClean === undefined ? 0 : lastClean.modifiedMs - config.deleteRetentionMs;
}
