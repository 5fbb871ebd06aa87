/**
 * Tracks the pages of log files that are cached or being downloaded. Each page is downloaded once for all readers, and
 * a download outlives its readers.
 *
 * A download copies its pages to the waiting readers in the same event loop turn in which it caches them. So no reader
 * pins memory, and every reader makes progress however small the cache is.
 */
import { assert } from '@skarab/base';
import type { BlockLoader } from './block-loader.ts';
import type { DiskCache } from './cache/disk-cache.ts';
import type { DownloadQueue, QueuedDownload } from './cache/download-queue.ts';
import type { PageCache } from './cache/page-cache.ts';
import { PAGE_SIZE } from './format/pieces.ts';
import type { OpenSegment } from './segment-metadata-cache.ts';
import type { CacheStats } from './segment-store.ts';

interface Download extends QueuedDownload {
  /** Called when the pages are in the cache. */
  readonly deliveries: (() => void)[];
  readonly done: Promise<void>;
}

interface Dependencies {
  readonly cache: PageCache;
  readonly disk: DiskCache | undefined;
  readonly queue: DownloadQueue;
  readonly loader: BlockLoader;
  readonly stats: CacheStats;
}

const keyOf = ({ id }: OpenSegment, pageStart: number): string => `${id}/${pageStart}`;

/** Yields the start position of each page in a range. Page boundaries are relative to the start of their block. */
function* pageStarts({ blockSize }: OpenSegment, start: number, end: number): Generator<number> {
  for (
    let page = start - ((start % blockSize) % PAGE_SIZE);
    page < end;
    page += Math.min(PAGE_SIZE, blockSize - (page % blockSize))
  )
    yield page;
}

export class Downloads {
  readonly #deps: Dependencies;
  readonly #byPage = new Map<string, Download>();

  constructor(deps: Dependencies) {
    this.#deps = deps;
  }

  /** Returns whether the byte at `position` is cached or being downloaded. */
  has(segment: OpenSegment, position: number): boolean {
    const [page] = pageStarts(segment, position, position + 1);
    return this.#hasPage(keyOf(segment, page!));
  }

  /**
   * Starts downloading the blocks of a range that are not cached. The downloads are split at multiples of `step`, which
   * must be a multiple of the block size.
   */
  request(segment: OpenSegment, start: number, end: number, step: number, isDemanded: boolean): void {
    const { blockSize, fileSize } = segment;
    const runs: { readonly start: number; end: number }[] = [];
    for (const page of pageStarts(segment, start, Math.min(end, fileSize))) {
      const key = keyOf(segment, page);
      const block = page - (page % blockSize);
      const last = runs.at(-1);
      if (page < (last?.end ?? 0) || this.#hasPage(key)) continue;
      const blockEnd = Math.min(block + blockSize, fileSize);
      if (last?.end === block && block % step !== 0) last.end = blockEnd;
      else runs.push({ start: block, end: blockEnd });
    }
    for (const run of runs) this.#deps.queue.add(this.#register(segment, run.start, run.end), isDemanded);
  }

  /**
   * Fills `target` with the segment's bytes, starting at `position`. If pages are missing from the cache, downloads
   * them, and continues downloading up to `loadEnd`. `target` is not modified after the promise has settled.
   */
  async read(segment: OpenSegment, position: number, target: Uint8Array, loadEnd: number, step: number): Promise<void> {
    const { cache, queue, stats } = this.#deps;
    const end = position + target.length;

    const copy = (page: number): boolean => {
      const key = keyOf(segment, page);
      const bytes = cache.get(key);
      if (bytes === undefined) return false;
      target.set(bytes.subarray(Math.max(0, position - page), end - page), Math.max(0, page - position));
      if (page + bytes.length <= end) cache.markRead(key);
      return true;
    };

    const missing = [...pageStarts(segment, position, end)].filter((page) => !copy(page));
    stats[missing.length === 0 ? 'hits' : 'misses']++;
    if (missing.length === 0) return;

    this.request(segment, missing[0]!, loadEnd, step, true);
    const awaited = new Set<Promise<void>>();
    for (const page of missing) {
      const download = this.#byPage.get(keyOf(segment, page))!;
      download.deliveries.push(() => assert(copy(page), 'a download delivers its pages'));
      awaited.add(download.done);
      queue.demand(download);
    }

    for (const result of await Promise.allSettled(awaited)) if (result.status === 'rejected') throw result.reason;
  }

  /**
   * Drops the cached pages of a damaged segment. A download that is in flight still adds its pages to the cache. If
   * those pages are damaged too, their reader calls this method again.
   */
  forget(id: string): void {
    this.#deps.cache.clear(`${id}/`);
    this.#deps.disk?.delete(`${id}/`);
  }

  #hasPage(key: string): boolean {
    return this.#byPage.has(key) || this.#deps.cache.get(key) !== undefined;
  }

  #register(segment: OpenSegment, start: number, end: number): Download {
    const keys = Array.from(pageStarts(segment, start, end), (page) => keyOf(segment, page));
    const { promise: done, resolve, reject } = Promise.withResolvers<void>();
    // Ignore errors, because a prefetch has no caller to report them to. A reader that later needs the pages downloads
    // them again, and gets the error then.
    done.catch(() => {});

    const run = async (): Promise<void> => {
      try {
        const pages = await this.#load(segment, start, end, keys);
        for (const [index, page] of pages.entries()) this.#deps.cache.add(keys[index]!, page);
        for (const deliver of download.deliveries) deliver();
        resolve();
      } catch (error) {
        reject(error);
      }
      for (const key of keys) if (this.#byPage.get(key) === download) this.#byPage.delete(key);
    };

    const download: Download = { size: end - start, deliveries: [], done, run };
    for (const key of keys) this.#byPage.set(key, download);
    return download;
  }

  async #load(segment: OpenSegment, start: number, end: number, keys: readonly string[]): Promise<Uint8Array[]> {
    const { cache, disk, loader } = this.#deps;
    if (disk?.has(keys)) {
      const pages = cache.take(end - start);
      if (await disk.read(keys, pages)) return pages;
      for (const page of pages) cache.abandon(page);
    }
    const pages = await loader.load(segment, start, end);
    if (disk === undefined || (await disk.write(keys, pages))) return pages;
    return pages.map((page) => {
      const [copy] = cache.take(page.length);
      copy!.set(page);
      cache.abandon(page);
      return copy!;
    });
  }
}
