/**
 * Caches the newest batches of all logs within one memory budget: the positions of all of them, and the bytes of the
 * small ones.
 *
 * ```
 *  log A   [range with bytes] [range without] [range with bytes]     a range: adjacent batches of a segment
 *  log B   [range with bytes]                                        the oldest range of all logs is evicted first
 * ```
 * A reader near the log end finds its batch here without using the index or the file.
 *
 * Batches up to `MAX_COPIED_BATCH` are copied when they are staged. Many such batches can then be read as one view and
 * written as one chunk, and the request's buffer can be reused immediately. Larger batches are written from the
 * request's buffer, because copying them costs more than reading them back from the page cache.
 *
 * The buffer of a range is reused only if all its batches were written and no view of it was handed out. Reuse matters,
 * because the buffers live long enough to reach V8's old generation, where every few megabytes of them cost a full
 * garbage collection.
 */
import { Buffer } from 'node:buffer';
import type { BatchPlace } from './batch-scan.ts';

/** Batches up to this size are copied, in bytes. */
const MAX_COPIED_BATCH = 4 * 1024;

const MIN_BUFFER_BYTES = 4 * 1024;
const MAX_BUFFER_BYTES = 64 * 1024;
/**
 * For a range that caches only batch positions and no bytes: the maximum number of batches in the range, and the size
 * that the range counts towards the budget.
 */
const MAX_POSITIONS = 64;
const POSITIONS_BYTES = 4 * 1024;
/**
 * Evicted buffers are kept as spares for reuse. The spares may take up the unused part of the cache's budget, and in
 * addition this fraction of the budget.
 */
const SPARE_SHARE = 0.125;

/** The default budget of a process in bytes. */
export const DEFAULT_TAIL_CACHE_BYTES = 16 * 1024 * 1024;

/** The cached ranges of all logs and their total size. */
export class TailCache {
  readonly #maxBytes: number;
  readonly #ranges = new Set<CachedRange>();
  /** Evicted buffers by their size. */
  readonly #spare = new Map<number, Uint8Array[]>();
  #spareBytes = 0;
  #bytes = 0;

  constructor(maxBytes: number = DEFAULT_TAIL_CACHE_BYTES) {
    this.#maxBytes = maxBytes;
  }

  /** Total size of the cached ranges in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  get isEnabled(): boolean {
    return this.#maxBytes > 0;
  }

  /** Adds a new range and evicts the oldest ones if the budget is exceeded. */
  add(range: CachedRange): void {
    this.#ranges.add(range);
    this.#bytes += range.cost;
    for (const oldest of this.#ranges) {
      if (this.#bytes <= this.#maxBytes || oldest === range) break;
      oldest.tail.dropOldest();
    }
    for (const spare of this.#spare.values()) {
      while (spare.length > 0 && this.#bytes + this.#spareBytes > this.#maxBytes * (1 + SPARE_SHARE) + MAX_BUFFER_BYTES)
        this.#spareBytes -= spare.pop()!.length;
    }
  }

  remove(range: CachedRange): void {
    if (!this.#ranges.delete(range)) return;
    this.#bytes -= range.cost;
    const { buffer } = range;
    if (buffer === null || !range.isReusable) return;
    const spare = this.#spare.get(buffer.length) ?? [];
    spare.push(buffer);
    this.#spareBytes += buffer.length;
    this.#spare.set(buffer.length, spare);
  }

  /** Returns a buffer for a range; null if `capacity` is 0. */
  memory(capacity: number): Uint8Array | null {
    if (capacity === 0) return null;
    const spare = this.#spare.get(capacity)?.pop();
    this.#spareBytes -= spare?.length ?? 0;
    return spare ?? Buffer.allocUnsafeSlow(capacity);
  }
}

/** Adjacent batches of a segment, with or without their bytes. */
class CachedRange {
  readonly tail: LogTail;
  readonly segmentBaseOffset: number;
  /** Position of the first batch in the segment. */
  readonly startPosition: number;
  /** Bytes of the batches; null if they are not cached. */
  readonly buffer: Uint8Array | null;
  /** First offset, last offset and start of each batch; the start is relative to `startPosition`. */
  readonly baseOffsets: number[] = [];
  readonly lastOffsets: number[] = [];
  readonly starts: number[] = [];
  size = 0;
  #wasRead = false;

  constructor(tail: LogTail, buffer: Uint8Array | null, segmentBaseOffset: number, startPosition: number) {
    this.tail = tail;
    this.buffer = buffer;
    this.segmentBaseOffset = segmentBaseOffset;
    this.startPosition = startPosition;
  }

  /** The size that counts towards the budget. */
  get cost(): number {
    return this.buffer?.length ?? POSITIONS_BYTES;
  }

  get lastOffset(): number {
    return this.lastOffsets.at(-1) ?? -1;
  }

  /** True if no view of the buffer exists, so that it can be reused. */
  get isReusable(): boolean {
    return !this.#wasRead && this.lastOffset < this.tail.writtenEndOffset;
  }

  /** Returns a view of `length` bytes from `start` on, or null if they are not cached. */
  read(start: number, length: number): Uint8Array | null {
    const view = this.peek(start, length);
    if (view !== null) this.#wasRead = true;
    return view;
  }

  /** Like `read`, for a caller that does not keep the view. */
  peek(start: number, length: number): Uint8Array | null {
    return this.buffer === null || start + length > this.size ? null : this.buffer.subarray(start, start + length);
  }

  /** True if a batch at this position continues the range and fits into it. */
  canAppend(sizeInBytes: number, isCopied: boolean, segmentBaseOffset: number, position: number): boolean {
    if (this.segmentBaseOffset !== segmentBaseOffset || this.startPosition + this.size !== position) return false;
    if (this.buffer === null) return !isCopied && this.starts.length < MAX_POSITIONS;
    return isCopied && this.size + sizeInBytes <= this.buffer.length;
  }

  add(baseOffset: number, lastOffset: number, sizeInBytes: number): void {
    this.baseOffsets.push(baseOffset);
    this.lastOffsets.push(lastOffset);
    this.starts.push(this.size);
    this.size += sizeInBytes;
  }

  /** Returns the index of the batch that contains `offset`, or of the next one. */
  indexOf(offset: number): number {
    let low = 0;
    let high = this.lastOffsets.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.lastOffsets[middle]! >= offset) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

/** A cached batch and the range that contains it. */
export interface CachedPlace extends BatchPlace {
  readonly range: CachedRange;
}

/** Returns `length` bytes from the start of a cached batch on, or null if not all of them are cached. */
export function cachedBytes({ range, position }: CachedPlace, length: number): Uint8Array | null {
  return range.read(position - range.startPosition, length);
}

/** Like `cachedBytes`, but returns a copy, so that the buffer of the range can still be reused. */
export function copyOfCachedBytes({ range, position }: CachedPlace, length: number): Uint8Array | null {
  const view = range.peek(position - range.startPosition, length);
  return view && Buffer.from(view);
}

/** The cached ranges of one log, oldest first. */
export class LogTail {
  readonly #cache: TailCache;
  readonly #writtenEndOffset: () => number;
  #ranges: CachedRange[] = [];

  /**
   * `writtenEndOffset` returns the offset up to which the log is written to its files. Below that offset, no write
   * needs the cached bytes any more.
   */
  constructor(cache: TailCache, writtenEndOffset: () => number) {
    this.#cache = cache;
    this.#writtenEndOffset = writtenEndOffset;
  }

  get writtenEndOffset(): number {
    return this.#writtenEndOffset();
  }

  /**
   * Adds a batch that will be written at `position` of a segment. Returns the cached copy of the batch, or `bytes`
   * itself if the batch is not copied.
   */
  add(
    bytes: Uint8Array,
    baseOffset: number,
    lastOffset: number,
    segmentBaseOffset: number,
    position: number,
  ): Uint8Array {
    if (!this.#cache.isEnabled) return bytes;
    const range = this.#rangeFor(bytes.length, segmentBaseOffset, position);
    const start = range.size;
    range.add(baseOffset, lastOffset, bytes.length);
    if (range.buffer === null) return bytes;
    range.buffer.set(bytes, start);
    return range.buffer.subarray(start, range.size);
  }

  /** Returns the cached batch that contains `offset`, or null. */
  find(offset: number): CachedPlace | null {
    for (let i = this.#ranges.length - 1; i >= 0; i--) {
      const range = this.#ranges[i]!;
      if (range.baseOffsets[0]! > offset) continue;
      if (range.lastOffset < offset) return null;
      const index = range.indexOf(offset);
      const start = range.starts[index]!;
      const size = (range.starts[index + 1] ?? range.size) - start;
      return { range, baseOffset: range.baseOffsets[index]!, position: range.startPosition + start, size };
    }
    return null;
  }

  /** Removes all cached ranges of the log. Call this when batch positions have changed, or when the log is closed. */
  clear(): void {
    for (const range of this.#ranges) this.#cache.remove(range);
    this.#ranges = [];
  }

  dropOldest(): void {
    const oldest = this.#ranges.shift();
    if (oldest !== undefined) this.#cache.remove(oldest);
  }

  #rangeFor(size: number, segmentBaseOffset: number, position: number): CachedRange {
    const isCopied = size <= MAX_COPIED_BATCH;
    const last = this.#ranges.at(-1);
    if (last?.canAppend(size, isCopied, segmentBaseOffset, position)) return last;
    const grown = Math.min(Math.max(2 * (last?.buffer?.length ?? 0), MIN_BUFFER_BYTES), MAX_BUFFER_BYTES);
    const memory = this.#cache.memory(isCopied ? grown : 0);
    const range = new CachedRange(this, memory, segmentBaseOffset, position);
    this.#ranges.push(range);
    this.#cache.add(range);
    return range;
  }
}
