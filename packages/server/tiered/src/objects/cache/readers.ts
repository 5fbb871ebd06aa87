/**
 * Recognizes sequential readers, and divides the prefetch memory among them. A reader is sequential if each of its
 * reads begins near the end of the previous one.
 *
 * A reader's prefetch window grows with the amount that it has read, so that a single fetch prefetches little. All
 * windows together fit into the cache.
 */
import type { StoredSegment } from '../segment-store.ts';

export interface Reader {
  segment: StoredSegment;
  /** The furthest byte position in the segment that this reader has reached. */
  end: number;
  /** How many bytes the reader has read sequentially. */
  progress: number;
  seenMs: number;
  /** The position up to which prefetches were requested, by segment ID. */
  readonly requestedEnds: Map<string, number>;
}

/** A read belongs to an existing reader if it begins within this distance of that reader's `end`. */
const NEAR_BYTES = 4 << 20;
const GROWTH = 8;
const SILENCE_MS = 10_000;
const MAX_READERS = 1024;

export class Readers {
  readonly #budget: number;
  /** Ordered by last use, least recent first. */
  readonly #readers = new Set<Reader>();

  /** `budget` is the total size of all readers' prefetch windows, in bytes. */
  constructor(budget: number) {
    this.#budget = budget;
  }

  /** How many bytes of the cache each reader may fill. */
  get share(): number {
    return this.#budget / Math.max(1, this.#readers.size);
  }

  /**
   * Records a read from `start` to `end`. If it continues the reads of a known reader, returns that reader. Otherwise
   * returns a new reader.
   */
  advance(segment: StoredSegment, start: number, end: number, nowMs: number): Reader {
    let found: Reader | undefined;
    for (const reader of this.#readers) {
      if (found === undefined && continues(reader, segment, start)) found = reader;
      else if (nowMs - reader.seenMs > SILENCE_MS || this.#readers.size > MAX_READERS) this.#readers.delete(reader);
    }
    const reader = found ?? { segment, end: start, progress: 0, seenMs: nowMs, requestedEnds: new Map() };
    const oldEnd = reader.segment.id === segment.id ? reader.end : start;
    reader.progress += Math.max(0, end - Math.max(start, oldEnd));
    reader.end = Math.max(oldEnd, end);
    if (reader.segment.id !== segment.id) reader.requestedEnds.delete(reader.segment.id);
    reader.segment = segment;
    reader.seenMs = nowMs;
    this.#readers.delete(reader);
    this.#readers.add(reader);
    return reader;
  }

  /**
   * Once a reader has reached the end of the last segment, frees its share of the prefetch budget for the other
   * readers.
   */
  releaseIfDone(reader: Reader, following: Iterable<StoredSegment>): void {
    if (reader.end < reader.segment.size) return;
    const [next] = following;
    if (next === undefined) this.#readers.delete(reader);
  }

  /** Returns how many bytes may be prefetched for a reader. */
  windowOf({ progress }: Reader): number {
    return Math.min(this.share, GROWTH * progress);
  }
}

function continues({ segment: old, end }: Reader, segment: StoredSegment, start: number): boolean {
  if (old.partition !== segment.partition || old.topicId !== segment.topicId) return false;
  if (old.id === segment.id) return Math.abs(start - end) <= NEAR_BYTES;
  return segment.startOffset > old.startOffset && old.size - end <= NEAR_BYTES;
}
