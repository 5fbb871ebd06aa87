import type { ByteEntry, ByteKey, ByteStore } from './byte-store.ts';

/** An in-memory `ByteStore` for tests with little state. Inserting a key takes linear time. */
export class MemoryStore implements ByteStore {
  readonly #values = new Map<ByteKey, Uint8Array>();
  readonly #keys: ByteKey[] = [];

  get(key: ByteKey): Uint8Array | undefined {
    return this.#values.get(key);
  }

  put(key: ByteKey, value: Uint8Array | null): void {
    if (value === null) {
      if (this.#values.delete(key)) this.#keys.splice(this.#indexOf(key), 1);
      return;
    }
    if (!this.#values.has(key)) this.#keys.splice(this.#indexOf(key), 0, key);
    this.#values.set(key, value);
  }

  range(from: ByteKey, to: ByteKey | undefined, reverse: boolean, limit: number): ByteEntry[] {
    const low = this.#indexOf(from);
    const high = to === undefined ? this.#keys.length : this.#indexOf(to);
    const keys = reverse
      ? this.#keys.slice(Math.max(low, high - limit), high).reverse()
      : this.#keys.slice(low, Math.min(high, low + limit));
    return keys.map((key) => [key, this.#values.get(key)!]);
  }

  /** Returns the index of the first key that is not less than `key`. */
  #indexOf(key: ByteKey): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#keys[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
