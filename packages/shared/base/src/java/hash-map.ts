import { grownCapacity, type HashOf, hashOrder } from './hash-order.ts';

/**
 * A map that iterates in the same order as Java's `HashMap`. The entries are stored in JavaScript maps, and only the
 * capacity of the Java table is simulated.
 *
 * `put` appends a new key to its bucket; Java's `compute`, `computeIfAbsent` and `merge` prepend it.
 */
export class JavaHashMap<K, V> {
  /** The entries that `compute` has prepended to their buckets, oldest first. */
  readonly #front = new Map<K, V>();
  readonly #back = new Map<K, V>();
  readonly #hashOf: HashOf<K>;
  #capacity: number;

  constructor(hashOf: HashOf<K>, initialCapacity = 16) {
    this.#hashOf = hashOf;
    this.#capacity = initialCapacity;
  }

  get size(): number {
    return this.#front.size + this.#back.size;
  }

  get(key: K): V | undefined {
    return this.#back.get(key) ?? this.#front.get(key);
  }

  put(key: K, value: V): void {
    (this.#front.has(key) ? this.#front : this.#back).set(key, value);
    this.#grow();
  }

  /** Like `put`, but prepends a new key to its bucket, and grows the table before the change instead of after it. */
  compute(key: K, value: V): void {
    this.#grow();
    (this.#back.has(key) ? this.#back : this.#front).set(key, value);
  }

  #grow(): void {
    this.#capacity = grownCapacity(this.size, this.#capacity);
  }

  delete(key: K): void {
    this.#front.delete(key);
    this.#back.delete(key);
  }

  /** Returns the keys in Java's iteration order. */
  keys(): K[] {
    return hashOrder([...[...this.#front.keys()].reverse(), ...this.#back.keys()], this.#hashOf, this.#capacity);
  }
}
