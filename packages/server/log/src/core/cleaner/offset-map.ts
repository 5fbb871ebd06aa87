/**
 * Maps each key in the dirty section of a log to its last offset, in bounded memory.
 *
 * ```
 *  entry of 24 bytes: hash of the key (4 words) | offset + 1 (high word, low word), both zero if free
 * ```
 * The map is an open-addressing table with double hashing and a prime number of slots. It starts small and grows
 * fourfold up to the maximum size. While it grows, the old table stays in memory until its entries are copied. Keys
 * cannot be removed. Source: org.apache.kafka.storage.internals.log.SkimpyOffsetMap.
 */
import { assert } from '@skarab/base';
import { hashKey } from './key-hash.ts';

const WORDS = 6;
const BYTES_PER_ENTRY = 4 * WORDS;
const INITIAL_SLOTS = 4096;
const GROWTH = 4;
/** The table grows when this fraction of its slots is in use, unless it is already at its maximum size. */
const GROWTH_THRESHOLD = 0.75;
const TWO_32 = 0x1_0000_0000;

/** Returns the maximum number of keys in a map. */
export function offsetMapCapacity(maxBytes: number, loadFactor: number): number {
  return Math.floor(Math.floor(maxBytes / BYTES_PER_ENTRY) * Math.min(loadFactor, 1));
}

interface OffsetMapOptions {
  /** The maximum size of the table in bytes. Each key takes 24 bytes. */
  readonly maxBytes: number;
  /** Maximum fraction of used slots, in (0, 1]. */
  readonly loadFactor: number;
  readonly seed: number;
}

export class OffsetMap {
  /** Maximum number of keys. */
  readonly capacity: number;
  /** The last offset that the map covers; -1 if it is empty. */
  latestOffset = -1;
  readonly #maxSlots: number;
  readonly #seed: number;
  readonly #hash = new Uint32Array(4);
  #table: Uint32Array;
  #slots: number;
  #count = 0;

  constructor({ maxBytes, loadFactor, seed }: OffsetMapOptions) {
    this.#maxSlots = Math.floor(maxBytes / BYTES_PER_ENTRY);
    this.capacity = offsetMapCapacity(maxBytes, loadFactor);
    assert(this.capacity > 1, `offset map of ${maxBytes} bytes is too small for any key`);
    this.#seed = seed;
    this.#slots = primeAbove(Math.min(INITIAL_SLOTS, this.#maxSlots));
    this.#table = new Uint32Array(WORDS * this.#slots);
  }

  /** Number of keys. */
  get size(): number {
    return this.#count;
  }

  get isFull(): boolean {
    return this.#count >= this.capacity;
  }

  /** The number of keys as a fraction of the maximum number of slots. */
  get utilization(): number {
    return this.#count / this.#maxSlots;
  }

  /** Sets the offset of a key. The map must not be full. */
  put(key: Uint8Array, offset: number): void {
    assert(!this.isFull, 'offset map is full');
    hashKey(key, this.#seed, this.#hash);
    const at = this.#find(this.#hash, 0);
    if (this.#isFree(at)) {
      this.#table.set(this.#hash, at);
      this.#count++;
    }
    this.#table[at + 4] = Math.floor((offset + 1) / TWO_32);
    this.#table[at + 5] = offset + 1;
    this.latestOffset = offset;
    if (this.#slots < this.#maxSlots && this.#count >= this.#slots * GROWTH_THRESHOLD) this.#grow();
  }

  /** Returns the offset of a key; -1 if it is not in the map. */
  get(key: Uint8Array): number {
    hashKey(key, this.#seed, this.#hash);
    const at = this.#find(this.#hash, 0);
    return this.#table[at + 4]! * TWO_32 + this.#table[at + 5]! - 1;
  }

  /**
   * Looks up the hash that starts at index `from` of `source`. Returns the index of its entry, or of the free entry
   * where it belongs.
   */
  #find(source: Uint32Array, from: number): number {
    const table = this.#table;
    const slots = this.#slots;
    const h1 = source[from]!;
    const h2 = source[from + 1]!;
    const h3 = source[from + 2]!;
    const h4 = source[from + 3]!;
    // The number of slots is prime, so probing with any step below that number reaches all slots.
    const step = 1 + (h2 % (slots - 1));
    let slot = h1 % slots;
    for (;;) {
      const at = WORDS * slot;
      if (table[at] === h1 && table[at + 1] === h2 && table[at + 2] === h3 && table[at + 3] === h4) return at;
      if (this.#isFree(at)) return at;
      slot += step;
      if (slot >= slots) slot -= slots;
    }
  }

  #isFree(at: number): boolean {
    return this.#table[at + 5] === 0 && this.#table[at + 4] === 0;
  }

  #grow(): void {
    const old = this.#table;
    this.#slots = primeAbove(Math.min(GROWTH * this.#slots, this.#maxSlots));
    this.#table = new Uint32Array(WORDS * this.#slots);
    for (let from = 0; from < old.length; from += WORDS) {
      if (old[from + 5] === 0 && old[from + 4] === 0) continue;
      const at = this.#find(old, from);
      for (let i = 0; i < WORDS; i++) this.#table[at + i] = old[from + i]!;
    }
  }
}

/**
 * Returns the smallest prime above `bound`. Using a prime strictly above the capacity ensures that the table always has
 * a free slot.
 */
function primeAbove(bound: number): number {
  let candidate = bound + 1;
  while (!isPrime(candidate)) candidate++;
  return candidate;
}

function isPrime(value: number): boolean {
  if (value % 2 === 0) return value === 2;
  for (let divisor = 3; divisor * divisor <= value; divisor += 2) if (value % divisor === 0) return false;
  return true;
}
