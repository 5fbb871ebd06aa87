/**
 * The memory budget that all state stores of a member share. High memory use triggers early commits, disk writes and
 * evictions.
 */

/** A store from which the cache can evict entries. */
export interface Evictable {
  /** A lower bound on the number of entries that are already on disk and can be evicted. */
  readonly evictableCount: number;
  evict(count: number): void;
}

const EVICTIONS = 256;

export class StateCache {
  readonly stores: Set<Evictable> = new Set();
  /** The size of the changes in the open transaction. */
  uncommittedBytes = 0;
  /** The size of all committed entries in memory. */
  committedBytes = 0;
  /** The size of the committed changes that are not on disk yet. */
  unwrittenBytes = 0;
  readonly #limitBytes: number;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  /**
   * Whether to commit before the commit interval ends, because uncommitted changes cannot be written to disk or
   * evicted.
   */
  get needsCommit(): boolean {
    return this.uncommittedBytes > this.#limitBytes / 8;
  }

  get needsWrite(): boolean {
    return this.unwrittenBytes > this.#limitBytes / 4;
  }

  /** Whether processing and restoration must pause until more changes have been written to disk. */
  get isFull(): boolean {
    return this.unwrittenBytes > this.#limitBytes / 2;
  }

  /** Evicts entries until memory use is within the limit, or until only entries that are not on disk remain. */
  trim(): void {
    while (this.committedBytes + this.uncommittedBytes > this.#limitBytes) {
      let largest: Evictable | undefined;
      for (const store of this.stores) if (store.evictableCount > (largest?.evictableCount ?? 0)) largest = store;
      if (largest === undefined) return;
      largest.evict(Math.min(EVICTIONS, largest.evictableCount));
    }
  }
}
