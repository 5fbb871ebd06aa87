/** Reads ranges of remote log files. Decides how much each read downloads, and how much is prefetched. */
import { assert, type Clock, type Logger, type Timer } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import { BlockLoader } from './block-loader.ts';
import type { Bucket } from './bucket.ts';
import { DiskCache } from './cache/disk-cache.ts';
import { DownloadQueue } from './cache/download-queue.ts';
import { PageCache } from './cache/page-cache.ts';
import { type Reader, Readers } from './cache/readers.ts';
import { Downloads } from './downloads.ts';
import { PAGE_SIZE } from './format/pieces.ts';
import type { OpenSegment, SegmentMetadataCache } from './segment-metadata-cache.ts';
import { DamagedSegmentError, type StoredSegment, type StoreStats } from './segment-store.ts';
import type { CacheLimits } from './settings/read-properties.ts';

interface Context {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly storage: Storage;
  readonly stats: StoreStats;
}

/**
 * The fraction of the cache that prefetching may fill. The rest holds the chunks that are being read, and keeps them
 * for other readers that are slightly behind.
 */
const AHEAD_SHARE = 0.7;
/**
 * How much a new reader downloads first, to keep its latency low. It is enough for a typical 1 MiB fetch that starts
 * anywhere in a page.
 */
const FIRST_BYTES = 5 * PAGE_SIZE;
const MAX_REQUEST_BYTES = 16 << 20;
const MAX_STEPS_AHEAD = 64;
export const MAX_SEGMENTS_AHEAD = 16;
const IDLE_MS = 30_000;

export class SegmentReader {
  readonly #limits: CacheLimits;
  readonly #metadataCache: SegmentMetadataCache;
  readonly #clock: Clock;
  readonly #closing: AbortSignal;
  readonly #cache: PageCache;
  readonly #disk: DiskCache | undefined;
  readonly #queue: DownloadQueue;
  readonly #downloads: Downloads;
  readonly #readers: Readers;
  /** The IDs of the segments whose manifests are being prefetched. */
  readonly #opening = new Set<string>();
  #idleTimer: Timer | undefined;
  #usedMs = 0;

  constructor(limits: CacheLimits, bucket: Bucket, metadataCache: SegmentMetadataCache, context: Context) {
    const { clock, stats } = context;
    this.#limits = limits;
    this.#metadataCache = metadataCache;
    this.#clock = clock;
    this.#closing = bucket.signal;
    this.#cache = new PageCache(limits.memorySize, stats.caches.memory);
    this.#disk =
      limits.disk &&
      new DiskCache({ ...context, ...limits.disk, retentionMs: limits.chunkRetentionMs, stats: stats.caches.disk });
    this.#queue = new DownloadQueue(limits.maxDownloads, limits.memorySize);
    this.#readers = new Readers(AHEAD_SHARE * limits.memorySize);

    const loader = new BlockLoader(bucket, this.#cache, clock);
    this.#downloads = new Downloads({
      cache: this.#cache,
      disk: this.#disk,
      queue: this.#queue,
      loader,
      stats: stats.caches.memory,
    });
  }

  /** See `SegmentStore.read`. */
  async read(
    segment: StoredSegment,
    position: number,
    target: Uint8Array,
    following?: Iterable<StoredSegment>,
  ): Promise<void> {
    const end = position + target.length;
    assert(position >= 0 && end <= segment.size, 'a read lies within its segment');
    if (target.length === 0) return;
    const reader = this.#readers.advance(segment, position, end, this.#clock.monotonicMs());

    try {
      const open = await this.#metadataCache.open(segment);
      const step = this.#stepOf(open);
      const window = following === undefined ? 0 : Math.min(this.#readers.windowOf(reader), this.#limits.prefetchSize);
      const stepEnd = Math.ceil(end / step) * step;

      // If a prefetch has failed or its pages were evicted, later ones may be missing too.
      if (!this.#downloads.has(open, end - 1)) reader.requestedEnds.clear();

      // A new reader waits only for a small download. The following bytes are prefetched in parallel.
      const isNewReader = open.positions === undefined && reader.progress <= FIRST_BYTES;
      const loadEnd = isNewReader ? Math.max(end, position + Math.min(step, FIRST_BYTES)) : stepEnd;
      const reading = this.#downloads.read(open, position, target, loadEnd, Math.max(step, this.#largestStepOf(open)));
      if (window > 0) this.#loadAhead(reader, open, end, window, following!);
      if (following !== undefined) this.#readers.releaseIfDone(reader, following);
      this.#noteUse();
      await reading;
    } catch (error) {
      reader.progress = 0;
      // Drop the cached manifest. It may have been corrupted in transit, and so be the real cause of this error.
      if (error instanceof DamagedSegmentError) this.#metadataCache.forget(segment);
      throw error;
    }
  }

  forget({ id }: StoredSegment): void {
    this.#downloads.forget(id);
  }

  /** Must be called after the bucket has been closed. */
  async close(): Promise<void> {
    this.#idleTimer?.cancel();
    await this.#queue.whenIdle();
    this.#disk?.close();
    this.#cache.clear();
  }

  #largestStepOf({ positions, chunkSize }: OpenSegment): number {
    return positions === undefined
      ? Math.ceil(Math.min(chunkSize, MAX_REQUEST_BYTES) / PAGE_SIZE) * PAGE_SIZE
      : chunkSize;
  }

  /**
   * Returns the size of a download request. With many readers, a request is smaller than a chunk, because the cache
   * could not hold a whole chunk for each reader. Compressed or encrypted chunks are always downloaded whole.
   */
  #stepOf(segment: OpenSegment): number {
    const largest = this.#largestStepOf(segment);
    if (segment.positions !== undefined) return largest;
    return Math.min(largest, PAGE_SIZE * 2 ** Math.max(0, Math.floor(Math.log2(this.#readers.share / 2 / PAGE_SIZE))));
  }

  #loadAhead(
    reader: Reader,
    segment: OpenSegment,
    position: number,
    window: number,
    following: Iterable<StoredSegment>,
  ): void {
    this.#requestAhead(reader, segment, position, window);
    let left = window - (segment.fileSize - position);
    let count = 0;
    // Manifests are prefetched one window earlier than data, so that the data downloads need not wait for them.
    if (left <= -window) return;
    for (const next of following) {
      const open = this.#metadataCache.peek(next);
      if (open !== undefined) this.#requestAhead(reader, open, 0, left);
      else if (!this.#opening.has(next.id) && !this.#metadataCache.isBusy) void this.#openAhead(reader, next, left);
      left -= next.size;
      if (left <= -window || ++count === MAX_SEGMENTS_AHEAD) return;
    }
  }

  async #openAhead(reader: Reader, segment: StoredSegment, window: number): Promise<void> {
    this.#opening.add(segment.id);
    try {
      this.#requestAhead(reader, await this.#metadataCache.open(segment), 0, window);
    } catch {
      // A prefetch error is ignored. If the error persists, the reader gets it when it reaches that segment.
    } finally {
      this.#opening.delete(segment.id);
    }
  }

  /**
   * Prefetches data, but only in full-size download requests. Otherwise each small advance of the prefetch window would
   * cause a small request.
   */
  #requestAhead({ requestedEnds }: Reader, segment: OpenSegment, position: number, window: number): void {
    if (window <= 0 || !this.#queue.acceptsAhead || this.#closing.aborted) return;
    const step = this.#stepOf(segment);
    const limit = position + Math.min(window, MAX_STEPS_AHEAD * step);
    const end = limit >= segment.fileSize ? segment.fileSize : limit - (limit % step);
    // Skip what earlier reads have requested. Looking up every page of the window took a fifth of a read's CPU time.
    const start = Math.max(position, requestedEnds.get(segment.id) ?? 0);
    if (end > start) {
      this.#downloads.request(segment, start, end, step, false);
      requestedEnds.set(segment.id, end);
    }
    this.#noteUse();
  }

  /** Records that the cache is in use. The cache's memory is freed once nothing has been read for a while. */
  #noteUse(): void {
    const idleMs = Math.max(1000, Math.min(IDLE_MS, this.#limits.chunkRetentionMs));
    const check = (): void => {
      const leftMs = this.#queue.isIdle ? this.#usedMs + idleMs - this.#clock.monotonicMs() : idleMs;
      this.#idleTimer = leftMs > 0 ? this.#clock.after(Math.ceil(leftMs), check) : undefined;
      if (leftMs <= 0) this.#cache.clear();
    };
    this.#usedMs = this.#clock.monotonicMs();
    if (!this.#closing.aborted) this.#idleTimer ??= this.#clock.after(idleMs, check);
  }
}
