/**
 * Tracks the key ranges of a store that are completely cached. Within such a range, scans and lookups of absent keys
 * need no disk read.
 */
import type { ByteKey } from '../state/byte-store.ts';
import { lowerBound } from './sorted-keys.ts';

/** A sentinel that sorts after every key, because its character code (256) is not a byte. */
export const END: ByteKey = '\u0100';

const MAX_RANGES = 4096;

/** Returns the smallest key that is greater than `key`. */
export function after(key: ByteKey): ByteKey {
  return `${key}\0`;
}

export class CachedRanges {
  /** The sorted bounds of the ranges. Starts are inclusive, ends are exclusive, and no two ranges touch or overlap. */
  readonly #starts: ByteKey[] = [];
  readonly #ends: ByteKey[] = [];

  /** Returns the end of the cached range that contains `from`, or `from` itself if there is none. */
  endFrom(from: ByteKey): ByteKey {
    const at = lowerBound(this.#ends, from);
    return at < this.#ends.length && this.#starts[at]! <= from ? this.#ends[at]! : from;
  }

  /** Returns the start of the cached range that reaches up to `to`, or `to` itself if there is none. */
  startBefore(to: ByteKey): ByteKey {
    const at = lowerBound(this.#ends, to);
    return at < this.#ends.length && this.#starts[at]! < to ? this.#starts[at]! : to;
  }

  has(key: ByteKey): boolean {
    return this.endFrom(key) !== key;
  }

  add(from: ByteKey, to: ByteKey): void {
    const starts = this.#starts;
    const ends = this.#ends;
    const first = lowerBound(ends, from);
    let next = first;
    while (next < starts.length && starts[next]! <= to) next++;
    const start = next > first && starts[first]! < from ? starts[first]! : from;
    const end = next > first && ends[next - 1]! > to ? ends[next - 1]! : to;
    starts.splice(first, next - first, start);
    ends.splice(first, next - first, end);
  }

  /**
   * Shrinks the range that contains an evicted key. Only the part after the key is kept, because new keys tend to be
   * greater than old ones.
   */
  forget(key: ByteKey): void {
    const at = lowerBound(this.#ends, key);
    if (at === this.#ends.length || this.#starts[at]! > key || this.#ends[at] === key) return;
    this.#starts[at] = after(key);
    if (this.#starts[at]! < this.#ends[at]!) return;
    this.#starts.splice(at, 1);
    this.#ends.splice(at, 1);
  }

  /** Forgets the lower half of the ranges if there are too many. */
  trim(): void {
    if (this.#starts.length <= MAX_RANGES) return;
    this.#starts.splice(0, MAX_RANGES / 2);
    this.#ends.splice(0, MAX_RANGES / 2);
  }
}
