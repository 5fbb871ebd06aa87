/**
 * A disk cache for pages. Its single file is a ring of slots, in which a new page replaces the oldest page. The file is
 * not reused after a restart.
 *
 * Every read is verified against a checksum that is kept in memory. So if a slot is overwritten during the read, or the
 * disk returns bad data, the result is only a cache miss.
 */
import { type Clock, ConfigError, type Logger, messageOf, withDeadline } from '@skarab/base';
import { crc32c } from '@skarab/records';
import type { Storage, StorageFile } from '@skarab/storage';
import { PAGE_SIZE } from '../format/pieces.ts';
import type { CacheStats } from '../segment-store.ts';

interface Options {
  readonly directory: string;
  readonly size: number;
  readonly retentionMs: number;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stats: CacheStats;
}

const TIMEOUT_MS = 10_000;
const PAUSE_MS = 60_000;

export class DiskCache {
  readonly #options: Options;
  readonly #file: StorageFile;
  readonly #entries = new Map<string, { readonly slot: number; readonly checksum: number; usedMs: number }>();
  readonly #keyBySlot: string[] = [];
  #nextSlot = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  /** @throws ConfigError if the directory cannot be written. */
  constructor(options: Options) {
    const { storage, directory } = options;
    this.#options = options;
    this.#file = storage.file(`${directory}/skarab-chunks`);
    try {
      storage.makeDirectory(directory);
      this.#file.delete();
      this.#file.write([new Uint8Array(1)], 0);
    } catch (error) {
      throw new ConfigError('fetch.chunk.cache.path', directory, `must be a writable directory: ${messageOf(error)}`);
    }
  }

  /** Returns whether the cache has an entry for every key. Reading the pages can still fail. */
  has(keys: readonly string[]): boolean {
    const { clock, retentionMs, stats } = this.#options;
    const nowMs = clock.monotonicMs();
    const isFresh = (key: string): boolean =>
      nowMs - (this.#entries.get(key)?.usedMs ?? Number.NEGATIVE_INFINITY) < retentionMs;
    const hasAll = nowMs >= this.#pausedUntilMs && keys.every(isFresh);
    stats[hasAll ? 'hits' : 'misses'] += keys.length;
    return hasAll;
  }

  /**
   * Reads cached pages into `pages`, and returns whether it succeeded. After a failure, the buffers must not be reused,
   * because an I/O thread may still write to them.
   */
  read(keys: readonly string[], pages: readonly Uint8Array[]): Promise<boolean> {
    return this.#each(keys, async (key, index) => {
      const entry = this.#entries.get(key);
      const page = pages[index]!;
      if (entry === undefined) return false;
      entry.usedMs = this.#options.clock.monotonicMs();
      return (
        (await this.#file.readAsync(page, entry.slot * PAGE_SIZE)) === page.length && crc32c(page) === entry.checksum
      );
    });
  }

  /**
   * Writes pages to the cache, and returns whether it succeeded. After a failure, the buffers must not be reused,
   * because an I/O thread may still read them.
   */
  async write(keys: readonly string[], pages: readonly Uint8Array[]): Promise<boolean> {
    const { clock, size, stats } = this.#options;
    if (size < PAGE_SIZE || clock.monotonicMs() < this.#pausedUntilMs) return true;
    return this.#each(keys, async (key, index) => {
      const slot = this.#nextSlot;
      const page = pages[index]!;
      this.#nextSlot = (slot + 1) % Math.floor(size / PAGE_SIZE);
      const replaced = this.#keyBySlot[slot] ?? '';
      if (this.#entries.get(replaced)?.slot === slot) this.#entries.delete(replaced);
      this.#keyBySlot[slot] = key;
      this.#entries.set(key, { slot, checksum: crc32c(page), usedMs: clock.monotonicMs() });
      stats.size = this.#keyBySlot.length * PAGE_SIZE;
      await this.#file.writeAsync([page], slot * PAGE_SIZE);
      return true;
    });
  }

  delete(keyPrefix: string): void {
    for (const key of this.#entries.keys()) if (key.startsWith(keyPrefix)) this.#entries.delete(key);
  }

  close(): void {
    this.#pausedUntilMs = Number.POSITIVE_INFINITY;
    try {
      this.#file.delete();
      this.#file.close();
    } catch {
      // The error is ignored, because the next start deletes the file.
    }
  }

  async #each(keys: readonly string[], work: (key: string, index: number) => Promise<boolean>): Promise<boolean> {
    const { clock, logger, directory } = this.#options;
    const all = async (): Promise<boolean> => {
      // Pages are processed one at a time, because log fsyncs need the same thread pool.
      for (const [index, key] of keys.entries())
        if (clock.monotonicMs() < this.#pausedUntilMs || !(await work(key, index))) return false;
      return true;
    };

    try {
      return await withDeadline(clock, TIMEOUT_MS, all(), () => {
        throw new Error(`no response within ${TIMEOUT_MS} ms`);
      });
    } catch (error) {
      if (clock.monotonicMs() >= this.#pausedUntilMs)
        logger.warn(
          { directory, reason: messageOf(error) },
          'The chunk cache on disk has failed, and is not used for a minute',
        );
      this.#pausedUntilMs = Math.max(this.#pausedUntilMs, clock.monotonicMs() + PAUSE_MS);
      return false;
    }
  }
}
