/**
 * Rebuilds the indexes of a segment, with the same spacing of entries that appends produce.
 *
 * Recovery rebuilds the indexes while it validates every batch. If an index turns out to be wrong while the log is
 * being served, `indexBatches` rebuilds it from the batch headers alone. Without the rebuild, reads would return
 * records from the wrong position.
 */
import type { StorageFile } from '@skarab/storage';
import { BatchScan } from './batch-scan.ts';
import type { OffsetIndex } from './offset-index.ts';
import type { TimeIndex, TimestampOffset } from './time-index.ts';

/** The properties of a batch that are indexed. */
interface IndexedBatch {
  readonly lastOffset: number;
  readonly maxTimestamp: number;
}

/** The members of a segment that are needed to rebuild its indexes. */
interface IndexedSegment {
  readonly log: StorageFile;
  readonly size: number;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  maxTimestamp: TimestampOffset;
  appendIndexEntry(lastOffset: number, position: number): void;
}

/** Adds batches to the indexes of a segment, which must be empty at first. */
export class IndexBuilder {
  readonly #segment: IndexedSegment;
  readonly #intervalBytes: number;
  #lastEntryPosition = 0;

  constructor(segment: IndexedSegment, intervalBytes: number) {
    this.#segment = segment;
    this.#intervalBytes = intervalBytes;
  }

  add({ lastOffset, maxTimestamp }: IndexedBatch, position: number): void {
    const segment = this.#segment;
    if (maxTimestamp > segment.maxTimestamp.timestamp)
      segment.maxTimestamp = { timestamp: maxTimestamp, offset: lastOffset };
    if (position - this.#lastEntryPosition <= this.#intervalBytes) return;
    // Segments of very old brokers may contain offsets that are out of range for the index. Such batches get no index
    // entry, and reads find them by scanning.
    if (!segment.offsetIndex.canAppendOffset(lastOffset)) return;
    segment.appendIndexEntry(lastOffset, position);
    this.#lastEntryPosition = position;
  }

  /** Adds the final time index entry. Call it after the last batch. */
  complete(): void {
    const { timeIndex, maxTimestamp } = this.#segment;
    timeIndex.maybeAppend(maxTimestamp.timestamp, maxTimestamp.offset);
  }
}

/**
 * Adds all batches of a segment to its indexes, which must be empty.
 *
 * @throws CorruptDataError if the segment is damaged.
 * @throws StorageError if a file operation fails.
 */
export function indexBatches(segment: IndexedSegment, intervalBytes: number): void {
  const builder = new IndexBuilder(segment, intervalBytes);
  const scan = new BatchScan(segment.log, 0, segment.size);
  while (scan.next()) builder.add(scan, scan.position);
  builder.complete();
}
