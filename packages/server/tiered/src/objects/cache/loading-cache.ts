/** An LRU cache that loads each value once for all concurrent callers. Failures are not cached. */
import type { Clock, Timer } from '@skarab/base';
import type { CacheStats } from '../segment-store.ts';

interface Options<Value> {
  readonly clock: Clock;
  readonly stats: CacheStats;
  /**
   * The size limit of the cache. The newest value is kept even if it alone exceeds the limit, so that a reader does not
   * reload that value for every fetch.
   */
  readonly maxSize: number;
  readonly maxLength: number;
  readonly retentionMs: number;
  sizeOf(value: Value): number;
}

export class LoadingCache<Value> {
  #options: Options<Value>;
  /** The cached values by key. The least recently used value comes first. */
  readonly #entries = new Map<string, { readonly value: Value; readonly size: number; usedMs: number }>();
  readonly #loads = new Map<string, Promise<Value>>();
  #timer: Timer | undefined;

  constructor(options: Options<Value>) {
    this.#options = options;
  }

  has(key: string): boolean {
    return this.#entries.has(key) || this.#loads.has(key);
  }

  /** Returns a cached value without marking it as recently used. */
  peek(key: string): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  async get(key: string, load: () => Promise<Value>): Promise<Value> {
    const { stats, clock } = this.#options;
    stats[this.has(key) ? 'hits' : 'misses']++;
    const entry = this.#entries.get(key);
    if (entry === undefined) return this.#loads.get(key) ?? this.#load(key, load());
    entry.usedMs = clock.monotonicMs();
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  /** Removes a value. If it is still being loaded, the result will not be cached. */
  delete(key: string): void {
    this.#options.stats.size -= this.#entries.get(key)?.size ?? 0;
    this.#entries.delete(key);
    this.#loads.delete(key);
  }

  resize(maxSize: number): void {
    this.#options = { ...this.#options, maxSize };
    this.#trim();
  }

  clear(): void {
    for (const key of [...this.#entries.keys(), ...this.#loads.keys()]) this.delete(key);
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  async #load(key: string, loading: Promise<Value>): Promise<Value> {
    const { stats, clock, sizeOf } = this.#options;
    this.#loads.set(key, loading);
    try {
      const value = await loading;
      if (this.#loads.get(key) !== loading) return value;
      const size = sizeOf(value);
      this.#entries.set(key, { value, size, usedMs: clock.monotonicMs() });
      stats.size += size;
      this.#trim();
      return value;
    } finally {
      if (this.#loads.get(key) === loading) this.#loads.delete(key);
    }
  }

  #trim(): void {
    const { stats, clock, maxSize, maxLength, retentionMs } = this.#options;
    for (const [key, { usedMs }] of this.#entries) {
      const leftMs = usedMs + retentionMs - clock.monotonicMs();
      const isFull = this.#entries.size > 1 && (stats.size > maxSize || this.#entries.size > maxLength);
      if (isFull || leftMs <= 0) this.delete(key);
      else {
        if (Number.isFinite(leftMs))
          this.#timer ??= clock.after(Math.ceil(leftMs), () => {
            this.#timer = undefined;
            this.#trim();
          });
        return;
      }
    }
  }
}
