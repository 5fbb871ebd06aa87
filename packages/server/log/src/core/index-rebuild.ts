/**
 * Rebuilds the indexes of a segment, with the same spacing of entries that appends produce.
 *
 * Recovery rebuilds the indexes while it validates every batch. If an index turns out to be wrong while the log is
 * being served, `IndexRebuild` rebuilds it from the batch headers alone. Without the rebuild, reads would return
 * records from the wrong position.
 */
import { CorruptDataError } from '@skarab/base';
import { pauseReading, type StorageFile } from '@skarab/storage';
import { BatchScan } from './batch-scan.ts';
import type { OffsetIndex } from './offset-index.ts';
import type { TimeIndex, TimestampOffset } from './time-index.ts';

const SLICE_BYTES = 1024 * 1024;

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
  readonly baseOffset: number;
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

/** Collects the index entries of a segment that is in use. Its indexes stay unchanged until `apply`. */
export class IndexRebuild {
  readonly #segment: IndexedSegment;
  readonly #draft: IndexedSegment;
  readonly #builder: IndexBuilder;
  readonly #entries: { lastOffset: number; position: number; maxTimestamp: TimestampOffset }[] = [];
  #position = 0;
  #damage: CorruptDataError | undefined;

  constructor(segment: IndexedSegment, intervalBytes: number) {
    this.#segment = segment;
    this.#draft = {
      ...segment,
      maxTimestamp: { timestamp: -1, offset: segment.baseOffset },
      appendIndexEntry: (lastOffset, position) =>
        this.#entries.push({ lastOffset, position, maxTimestamp: this.#draft.maxTimestamp }),
    };
    this.#builder = new IndexBuilder(this.#draft, intervalBytes);
  }

  /**
   * Reads the batch headers up to the end of the segment, or up to damage. Within `tryReading`, each call reads one
   * slice.
   *
   * @throws StorageError
   */
  scan(): void {
    const { log, size } = this.#segment;
    const start = this.#position;
    const scan = new BatchScan(log, start, size);
    try {
      while (scan.next()) {
        this.#builder.add(scan, scan.position);
        this.#position = scan.end;
        if (scan.end - start >= SLICE_BYTES) pauseReading(log, scan.end, SLICE_BYTES);
      }
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      this.#damage = error;
    }
  }

  /**
   * Adds the entries to the segment's indexes, which must be empty.
   *
   * @throws CorruptDataError if the segment is damaged. The batches before the damage are indexed.
   * @throws StorageError if a file operation fails.
   */
  apply(): void {
    const segment = this.#segment;
    for (const { lastOffset, position, maxTimestamp } of this.#entries) {
      segment.maxTimestamp = maxTimestamp;
      segment.appendIndexEntry(lastOffset, position);
    }
    segment.maxTimestamp = this.#draft.maxTimestamp;
    if (this.#damage !== undefined) throw this.#damage;
    this.#builder.complete();
  }
}
