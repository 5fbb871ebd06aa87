/**
 * Caches pages of log files in memory, and pools the buffers that the cache and the downloads share.
 *
 * Pages that have been read are evicted before prefetched pages, even if the prefetched pages are older, because a
 * sequential reader still needs the prefetched pages. Callers never keep a cached page beyond one turn of the event
 * loop, so any page can be recycled at any time.
 */
import { PAGE_SIZE } from '../format/pieces.ts';
import type { CacheStats } from '../segment-store.ts';

/** The memory overhead of a buffer in bytes. It matters for tiny chunks. */
const OVERHEAD = 512;
/** If unread pages fill more than this fraction of the cache, they count as abandoned and are evicted first. */
const MAX_UNREAD_SHARE = 7 / 8;

const costOf = (size: number): number => (size === PAGE_SIZE ? size : size + OVERHEAD);

export class PageCache {
  readonly #maxSize: number;
  /** The cache statistics. `size` counts all buffers, whether they are cached, free or in use. */
  readonly #stats: CacheStats;
  /** The pages that have been read. `#unread` holds the unread pages. Both maps are in eviction order. */
  readonly #read = new Map<string, Uint8Array>();
  readonly #unread = new Map<string, Uint8Array>();
  readonly #free: Uint8Array[] = [];
  #readSize = 0;

  constructor(maxSize: number, stats: CacheStats) {
    this.#maxSize = maxSize;
    this.#stats = stats;
  }

  get(key: string): Uint8Array | undefined {
    return this.#unread.get(key) ?? this.#read.get(key);
  }

  /** Call this when a reader has reached the end of a cached page. The page is then evicted before unread pages. */
  markRead(key: string): void {
    const page = this.#remove(key)!;
    this.#read.set(key, page);
    this.#readSize += costOf(page.length);
  }

  /**
   * Returns page buffers for `size` bytes in total. The caller must pass each buffer to `add` or `recycle`. If nothing
   * can be evicted, the cache exceeds its limit.
   */
  take(size: number): Uint8Array[] {
    return Array.from({ length: Math.ceil(size / PAGE_SIZE) }, (_, index) =>
      this.#takeOne(Math.min(PAGE_SIZE, size - index * PAGE_SIZE)),
    );
  }

  add(key: string, page: Uint8Array): void {
    if (this.get(key) === undefined) this.#unread.set(key, page);
    else this.recycle(page);
  }

  recycle(page: Uint8Array): void {
    if (page.length === PAGE_SIZE && this.#stats.size <= this.#maxSize) this.#free.push(page);
    else this.#release(page);
  }

  /** Drops a buffer without recycling it, because an I/O thread may still use it. */
  abandon(page: Uint8Array): void {
    this.#stats.size -= costOf(page.length);
  }

  /** Frees the cached pages whose keys begin with `prefix`. Also frees all unused buffers in the pool. */
  clear(prefix = ''): void {
    for (const key of [...this.#read.keys(), ...this.#unread.keys()])
      if (key.startsWith(prefix)) this.#release(this.#remove(key)!);
    for (const page of this.#free.splice(0)) this.#release(page);
  }

  #takeOne(size: number): Uint8Array {
    for (;;) {
      if (size === PAGE_SIZE && this.#free.length > 0) return this.#free.pop()!;
      const dropped = this.#stats.size + costOf(size) > this.#maxSize ? (this.#free.pop() ?? this.#evict()) : undefined;
      if (dropped === undefined) break;
      this.#release(dropped, size === PAGE_SIZE);
    }
    this.#stats.size += costOf(size);
    // Full pages use resizable buffers. Such a buffer has its own virtual memory pages, so shrinking it returns the
    // memory to the operating system.
    return size === PAGE_SIZE
      ? new Uint8Array(new ArrayBuffer(size, { maxByteLength: size }), 0, size)
      : new Uint8Array(size);
  }

  #evict(): Uint8Array | undefined {
    const hasTooManyUnread =
      this.#unread.size > 0 && this.#stats.size - this.#readSize > MAX_UNREAD_SHARE * this.#maxSize;
    const [key] = (hasTooManyUnread || this.#read.size === 0 ? this.#unread : this.#read).keys();
    return key === undefined ? undefined : this.#remove(key);
  }

  #remove(key: string): Uint8Array | undefined {
    const page = this.get(key);
    if (this.#read.delete(key)) this.#readSize -= costOf(page!.length);
    this.#unread.delete(key);
    return page;
  }

  #release(page: Uint8Array, isNeeded = false): void {
    if (isNeeded && page.length === PAGE_SIZE && this.#stats.size <= this.#maxSize) this.#free.push(page);
    else {
      this.abandon(page);
      // Shrinking the buffer frees its memory now. An idle process may not collect its garbage for a long time.
      if (page.length === PAGE_SIZE) (page.buffer as ArrayBuffer).resize(0);
    }
  }
}
