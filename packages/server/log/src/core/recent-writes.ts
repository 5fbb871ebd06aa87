/**
 * Estimates which log data is in the page cache. It assumes that the cache holds the bytes that this process has
 * written most recently, up to the size of the available memory.
 *
 * Data in the page cache can be read synchronously. Reading other data synchronously could block the event loop.
 */

/** The default estimate of how much written data stays in the page cache. */
export const RECENT_WRITES_BYTES = 512 * 1024 * 1024;

export class RecentWrites {
  readonly #capacity: number;
  #total = 0;

  /** `capacity` is the number of recently written bytes that the operating system probably keeps in its page cache. */
  constructor(capacity: number = RECENT_WRITES_BYTES) {
    this.#capacity = capacity;
  }

  /** Total bytes written so far. Callers store this value and later pass it to `isRecent`. */
  get total(): number {
    return this.#total;
  }

  note(size: number): void {
    this.#total += size;
  }

  /**
   * `total` is an earlier value of the `total` getter. Returns true if all bytes written since then are probably still
   * in the page cache.
   */
  isRecent(total: number): boolean {
    return this.#total - total <= this.#capacity;
  }
}
