import type { ByteEntry, ByteKey, ByteStore } from './byte-store.ts';
import { MemoryStore } from './memory-store.ts';

const DELETED = new Uint8Array(0);
const MIN_PAGE_LENGTH = 16;

/**
 * A store as one stage of a task sees it. The stage reads its own writes at once. The store below, which belongs to the
 * next stage, gets each write only when that stage has come as far.
 */
export class StagedStore implements ByteStore {
  readonly #below: ByteStore;
  readonly #defer: (write: () => void, size: number) => void;
  readonly #changes = new MemoryStore();
  /** The number of deferred writes of each key. */
  readonly #counts = new Map<ByteKey, number>();

  /** `defer` must run the writes in the order in which it gets them. */
  constructor(below: ByteStore, defer: (write: () => void, size: number) => void) {
    this.#below = below;
    this.#defer = defer;
  }

  get(key: ByteKey): Uint8Array | undefined {
    const value = this.#changes.get(key) ?? this.#below.get(key);
    return value === DELETED ? undefined : value;
  }

  put(key: ByteKey, value: Uint8Array | null): void {
    this.#changes.put(key, value ?? DELETED);
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    this.#defer(() => this.#apply(key, value), key.length + (value?.length ?? 0));
  }

  range(from: ByteKey, to: ByteKey | undefined, reverse: boolean, limit: number): ByteEntry[] {
    if (this.#counts.size === 0) return this.#below.range(from, to, reverse, limit);
    const length = Math.max(limit, MIN_PAGE_LENGTH);
    const entries: ByteEntry[] = [];

    for (let [low, high] = [from, to]; ; ) {
      const both = [this.#below, this.#changes].flatMap((store) => store.range(low, high, reverse, length));
      // Beyond the first `length` keys, one of the two stores may have keys that it has not returned yet.
      const page = [...new Map(both)].sort(([a], [b]) => (a < b === reverse ? 1 : -1)).slice(0, length);
      for (const entry of page) if (entry[1] !== DELETED) entries.push(entry);
      if (page.length < length || entries.length >= limit) return entries.slice(0, limit);
      if (reverse) high = page.at(-1)![0];
      else low = `${page.at(-1)![0]}\0`;
    }
  }

  #apply(key: ByteKey, value: Uint8Array | null): void {
    this.#below.put(key, value);
    const count = this.#counts.get(key)! - 1;
    if (count > 0) this.#counts.set(key, count);
    else {
      this.#counts.delete(key);
      this.#changes.put(key, null);
    }
  }
}
