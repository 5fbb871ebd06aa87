/**
 * The largest timestamp of a segment, which decides when retention deletes the segment.
 *
 * A process knows the timestamps of the segments that it has written. For older segments it has only the last entry of
 * the time index, and no checksum covers that entry. Suppose that a segment has batches with the timestamps 100, 900
 * and 200:
 *
 * ```
 *  last entry   cause                               found by
 *  (0, 0)       padded with zeros (KAFKA-20979)     the batch at offset 0 has another timestamp
 *  (100, 0)     the end of the index is missing     the last batch has a larger timestamp
 *  (900, 1)     none                                -
 * ```
 * The two checks in the table take a few reads, and run before the entry is first used. A missing entry can still hide
 * a large timestamp in the middle of the segment. So a deletion also waits for `verify`, which reads all batch headers
 * after the batch of the last entry. Indexes that fail a check are rebuilt.
 */
import type { StorageFile } from '@skarab/storage';
import { BatchScan } from './batch-scan.ts';
import type { OffsetIndex } from './offset-index.ts';
import type { TimeIndex, TimestampOffset } from './time-index.ts';
import { isIntact } from './unless-corrupt.ts';

interface IndexedSegment {
  readonly baseOffset: number;
  readonly log: StorageFile;
  readonly size: number;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  /** Rebuilds the indexes from the batch headers, and sets the largest timestamp. */
  rebuildIndexes(): void;
}

/** How many batch headers one call of `verify` reads. */
const BATCHES_PER_SLICE = 32;

export class MaxTimestamp {
  /** True if damaged batches hide some timestamps, so that `value` is only a lower bound. */
  isLowerBound = false;
  readonly #segment: IndexedSegment;
  /** Undefined until the index has been checked. */
  #value: TimestampOffset | undefined;
  /** The position of the first batch that `verify` has not checked yet; null if all have been checked. */
  #unverifiedPosition: number | null = null;

  constructor(segment: IndexedSegment) {
    this.#segment = segment;
  }

  /**
   * The largest timestamp, and the last offset of the batch that contains it. If no record has a timestamp, the values
   * are -1 and the segment's base offset.
   */
  get value(): TimestampOffset {
    return this.#value ?? this.#load();
  }

  set value(found: TimestampOffset) {
    this.#value = found;
  }

  /**
   * Forgets the largest timestamp. Call this when the segment is empty, or when its batches are about to be indexed
   * again.
   */
  reset(): void {
    this.#value = { timestamp: -1, offset: this.#segment.baseOffset };
    this.#unverifiedPosition = null;
    this.isLowerBound = false;
  }

  /** Determines the largest timestamp again after the segment and its indexes have been truncated. */
  reload(): void {
    const { timeIndex } = this.#segment;
    this.reset();
    this.#value = timeIndex.lastEntry;

    this.#unlessDamaged(() => {
      const scan = this.#scanAfterEntry();
      if (scan === null) return this.#segment.rebuildIndexes();
      while (scan.next()) {
        if (scan.maxTimestamp > this.value.timestamp)
          this.#value = { timestamp: scan.maxTimestamp, offset: scan.lastOffset };
      }
    });
  }

  /**
   * Checks the timestamps of the next few batches. Returns true once all have been checked; `value` may have increased
   * by then.
   *
   * @throws StorageError
   */
  verify(): boolean {
    const { timestamp } = this.value;
    const position = this.#unverifiedPosition;
    if (position === null) return true;

    let next: number | null = null;
    this.#unlessDamaged(() => {
      const scan = new BatchScan(this.#segment.log, position, this.#segment.size);
      for (let left = BATCHES_PER_SLICE; left > 0; left--) {
        if (!scan.next()) return;
        if (scan.maxTimestamp > timestamp) return this.#segment.rebuildIndexes();
      }
      next = scan.end;
    });
    this.#unverifiedPosition = next;
    return next === null;
  }

  /** A cold read may abort the checks, so the value is set last. */
  #load(): TimestampOffset {
    const { lastEntry } = this.#segment.timeIndex;
    this.#unlessDamaged(() => {
      const scan = this.#scanAfterEntry();
      if (scan !== null && this.#coversTail(lastEntry.timestamp)) this.#unverifiedPosition = scan.end;
      else this.#segment.rebuildIndexes();
    });
    this.#value ??= lastEntry;
    return this.#value;
  }

  /**
   * Returns a scan of the batches that follow the batch of the last time index entry, or null if no batch matches that
   * entry.
   */
  #scanAfterEntry(): BatchScan | null {
    const { timeIndex, log, size } = this.#segment;
    if (timeIndex.entries.count === 0) return new BatchScan(log, 0, size);

    const { timestamp, offset } = timeIndex.lastEntry;
    const scan = this.#scanFrom(offset);
    while (scan?.next() === true) {
      if (scan.lastOffset >= offset) return scan.maxTimestamp === timestamp ? scan : null;
    }
    return null;
  }

  /**
   * Scans the batches from the last offset index entry to the end of the segment. Returns true if no batch has a larger
   * timestamp than the last time index entry.
   */
  #coversTail(timestamp: number): boolean {
    const scan = this.#scanFrom(this.#segment.offsetIndex.lastOffset);
    while (scan?.next() === true) if (scan.maxTimestamp > timestamp) return false;
    return scan !== null;
  }

  /** Returns a scan that starts at or before `offset`, or null if the offset index is wrong. */
  #scanFrom(offset: number): BatchScan | null {
    const { offsetIndex, log, size, baseOffset } = this.#segment;
    const scan = new BatchScan(log, offsetIndex.lookup(offset), size);
    return !offsetIndex.isPadded && scan.beginsAtOrBefore(offset, baseOffset) ? scan : null;
  }

  #unlessDamaged(read: () => void): void {
    if (!isIntact(read)) this.isLowerBound = true;
  }
}
