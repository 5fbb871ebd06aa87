import { keyAfterPrefix, timeAt, timeKey } from '../formats/fields.ts';
import type { ByteEntry, ByteKey, ByteStore } from './byte-store.ts';
import { PAGE_LENGTH } from './state-store.ts';

const NONE: readonly ByteEntry[] = [];

/**
 * Iterates over store entries whose keys start with a prefix and a timestamp. It returns each entry once, when the
 * entry's timestamp is reached. It remembers the next timestamp, so most calls do not read the store.
 */
export class DueEntries {
  readonly #bytes: ByteStore;
  readonly #prefix: ByteKey;
  /** A lower bound on the timestamps of the entries that have not been returned yet. */
  #nextMs: number;
  /** The key at which to continue after a full page. */
  #cursor: ByteKey | undefined;

  constructor(bytes: ByteStore, prefix: ByteKey, fromMs: number) {
    this.#bytes = bytes;
    this.#prefix = prefix;
    this.#nextMs = Math.max(fromMs, 0);
  }

  /**
   * Call this for each new entry, with its timestamp. If the iteration has already passed `timeMs`, it rewinds to
   * `timeMs`, and returns the later entries again if they are still in the store.
   */
  notice(timeMs: number): void {
    if (timeMs > this.#nextMs) return;
    this.#nextMs = timeMs;
    this.#cursor = undefined;
  }

  get nextMs(): number {
    return this.#nextMs;
  }

  mayHaveDue(upToMs: number): boolean {
    return this.#nextMs <= upToMs;
  }

  /** Returns the next page of entries with timestamps up to and including `upToMs`. */
  take(upToMs: number, length = PAGE_LENGTH): readonly ByteEntry[] {
    if (this.#nextMs > upToMs) return NONE;
    const prefix = this.#prefix;
    const end = prefix + timeKey(upToMs + 1);
    const page = this.#bytes.range(this.#cursor ?? prefix + timeKey(this.#nextMs), end, false, length);
    const isFull = page.length === length;
    const next = isFull ? page.at(-1) : this.#bytes.range(end, keyAfterPrefix(prefix), false, 1)[0];
    this.#nextMs = next === undefined ? Number.POSITIVE_INFINITY : timeAt(next[0], prefix.length);
    this.#cursor = isFull ? `${next![0]}\0` : undefined;
    return page;
  }
}
