/**
 * Callbacks of DeleteRecords requests that wait until no replica has records below an offset.
 *
 * Their offsets are not in ascending order, unlike those of `OffsetWaiters`.
 */
import type { ErrorCode } from '@skarab/protocol';
import type { OffsetWaiter } from './offset-waiters.ts';

interface Entry {
  readonly offset: number;
  readonly waiter: OffsetWaiter;
}

export class LowWatermarkWaiters {
  readonly #entries = new Set<Entry>();

  get size(): number {
    return this.#entries.size;
  }

  /** Calls `waiter` once the low watermark is at least `offset`. Returns a function that cancels the wait. */
  add(offset: number, waiter: OffsetWaiter): () => void {
    const entry = { offset, waiter };
    this.#entries.add(entry);
    return () => this.#entries.delete(entry);
  }

  /** Calls the waiters whose offset is at most `lowWatermark`. */
  reach(lowWatermark: number, errorCode: ErrorCode): void {
    for (const entry of [...this.#entries]) {
      if (entry.offset > lowWatermark) continue;
      this.#entries.delete(entry);
      entry.waiter(errorCode);
    }
  }

  /** Calls all waiters with an error. */
  fail(errorCode: ErrorCode): void {
    this.reach(Number.POSITIVE_INFINITY, errorCode);
  }
}
