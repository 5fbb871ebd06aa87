/**
 * A cache that loads each value when it is first needed. Concurrent callers share one load.
 *
 * Failed loads are not cached, nor are values that were deleted while they were loading. When the cache is full, the
 * oldest value is evicted.
 */
export class LoadingCache<Key, Value> {
  readonly #values = new Map<Key, Value>();
  readonly #loading = new Map<Key, Promise<Value>>();
  readonly #maxSize: number;

  constructor(maxSize: number) {
    this.#maxSize = maxSize;
  }

  /** Returns undefined if the value has not been loaded. */
  get(key: Key): Value | undefined {
    return this.#values.get(key);
  }

  /** Returns the cached value, or calls `load` to get it. */
  load(key: Key, load: () => Promise<Value>): Promise<Value> {
    const value = this.#values.get(key);
    if (value !== undefined) return Promise.resolve(value);
    const pending = this.#loading.get(key);
    if (pending !== undefined) return pending;
    const isCurrent = (): boolean => this.#loading.get(key) === loading;
    const loading = (async () => {
      try {
        const loaded = await load();
        if (isCurrent()) this.set(key, loaded);
        return loaded;
      } finally {
        if (isCurrent()) this.#loading.delete(key);
      }
    })();
    this.#loading.set(key, loading);
    return loading;
  }

  set(key: Key, value: Value): void {
    this.#values.delete(key);
    this.#values.set(key, value);
    if (this.#values.size > this.#maxSize) this.#values.delete(this.#values.keys().next().value!);
  }

  delete(key: Key): void {
    this.#values.delete(key);
    this.#loading.delete(key);
  }

  clear(): void {
    this.#values.clear();
    this.#loading.clear();
  }
}
