/**
 * The iteration order of Java's hash tables. Kafka's assignments depend on it wherever Kafka iterates over a map or takes its first entry.
 *
 * A table of capacity c (a power of 2) keeps a key in bucket `spread(hash) & (c - 1)`, and the keys of a bucket in insertion order, also when it
 * grows. A stable sort by bucket therefore gives the iteration order. Source: java.util.HashMap, org.apache.kafka.timeline.BaseHashTable.
 */
import type { Uuid } from '@skarab/base';
import { uuidToBytes } from '@skarab/base';
import { javaHashCode } from './java-string.ts';

/** Java's `hashCode` for one type of key. */
type HashOf<K> = (key: K) => number;

/** `Uuid.hashCode`: the exclusive or of the four 32-bit words. */
export function uuidHashCode(uuid: Uuid): number {
  uuidToBytes(uuid, uuidBytes);
  return uuidView.getInt32(0) ^ uuidView.getInt32(4) ^ uuidView.getInt32(8) ^ uuidView.getInt32(12);
}

const uuidBytes = new Uint8Array(16);
const uuidView = new DataView(uuidBytes.buffer);

/** `Integer.hashCode`. */
export function intHashCode(value: number): number {
  return value;
}

/** Returns the smallest power of 2 that is at least `size`. */
export function tableSizeFor(size: number): number {
  let capacity = 1;
  while (capacity < size) capacity *= 2;
  return capacity;
}

/** Returns the capacity of a `HashMap` that was created with `initial` buckets and has held up to `maxSize` keys. */
export function grownCapacity(maxSize: number, initial = 16): number {
  let capacity = initial;
  while (maxSize > capacity * 0.75) capacity *= 2;
  return capacity;
}

/** Returns the capacity of `new HashSet(collection)`. */
export function copiedSetCapacity(size: number): number {
  return tableSizeFor(Math.max(Math.trunc(size / 0.75) + 1, 16));
}

/** Returns the distinct keys of a list in the iteration order of a `HashMap` with this capacity. */
export function hashOrder<K>(keys: readonly K[], hashOf: HashOf<K>, capacity: number): K[] {
  if (keys.length < 2) return [...keys];
  const buckets = new Map<K, number>();
  for (const key of keys) {
    const hash = hashOf(key);
    buckets.set(key, (hash ^ (hash >>> 16)) & (capacity - 1));
  }
  return [...buckets.keys()].sort((a, b) => buckets.get(a)! - buckets.get(b)!);
}

/** Returns distinct strings in the iteration order of a `HashMap` or `HashSet` that has grown with them. */
export function inHashOrder(keys: readonly string[]): string[] {
  return hashOrder(keys, javaHashCode, grownCapacity(keys.length));
}

/** Returns the distinct strings of a list in the iteration order of `new HashSet(list)`. */
export function stringSetOrder(list: readonly string[]): string[] {
  return hashOrder(list, javaHashCode, copiedSetCapacity(list.length));
}

/** Returns the distinct numbers of a list in the iteration order of `new HashSet(list)`. */
export function intSetOrder(list: readonly number[]): number[] {
  return hashOrder(list, intHashCode, copiedSetCapacity(list.length));
}

/**
 * A `HashMap` whose iteration order matters. The entries are in JavaScript maps; only the capacity of the Java table is tracked.
 *
 * `put` appends a new key to its bucket; Java's `compute`, `computeIfAbsent` and `merge` prepend it.
 */
export class JavaHashMap<K, V> {
  /** Prepended keys, oldest first. */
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

  /** Like `put`, but prepends a new key to its bucket. */
  compute(key: K, value: V): void {
    (this.#back.has(key) ? this.#back : this.#front).set(key, value);
    this.#grow();
  }

  #grow(): void {
    this.#capacity = grownCapacity(this.size, this.#capacity);
  }

  delete(key: K): void {
    this.#front.delete(key);
    this.#back.delete(key);
  }

  /** In Java's iteration order. */
  keys(): K[] {
    return hashOrder([...[...this.#front.keys()].reverse(), ...this.#back.keys()], this.#hashOf, this.#capacity);
  }
}

/**
 * The iteration order of the hash table behind Kafka's timeline maps: by the highest bits of a Fibonacci hash, newest first within a bucket.
 *
 * Tracks only the capacity, which grows with the map and never shrinks.
 */
export class TimelineTableOrder {
  #capacity = 2;

  /** Call before every put. */
  onPut(sizeBefore: number): void {
    if ((sizeBefore + 1) * 0.75 > this.#capacity) this.#capacity *= 2;
  }

  /** Returns keys, given in insertion order, in iteration order. */
  sort(keys: readonly string[]): string[] {
    if (keys.length < 2) return [...keys];
    const shift = Math.clz32(this.#capacity) + 1;
    const placed = keys.map((key) => ({ key, slot: fibonacciHigh32(javaHashCode(key)) >>> shift }));
    return placed
      .reverse()
      .sort((a, b) => a.slot - b.slot)
      .map(({ key }) => key);
  }
}

/** The upper 32 bits of `hash * 0x9E3779B97F4A7C15` in 64-bit arithmetic. */
function fibonacciHigh32(hash: number): number {
  return Number(BigInt.asUintN(64, BigInt(hash) * FIBONACCI) >> 32n);
}

const FIBONACCI = -7046029254386353131n;
