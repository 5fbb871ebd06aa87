/**
 * Callbacks of produce requests that wait until an offset of one partition is written (acks=1) or replicated
 * (acks=all).
 *
 * A queue suffices, because offsets are added in ascending order. A cancelled waiter leaves an empty slot. Empty slots
 * are removed when they make up more than half of the queue. So the queue is never longer than twice the number of
 * waiters, even if no offset is ever reached.
 */
import type { ErrorCode } from '@skarab/protocol';

/** Called with NONE once the offset is reached, or with the reason why it never will be. */
export type OffsetWaiter = (errorCode: ErrorCode) => void;

interface Slot {
  readonly offset: number;
  /** Undefined if the wait was cancelled. */
  waiter: OffsetWaiter | undefined;
}

const MIN_LENGTH_TO_PURGE = 64;

export class OffsetWaiters {
  #queue: Slot[] = [];
  #emptySlots = 0;

  /** The number of waiters. */
  get size(): number {
    return this.#queue.length - this.#emptySlots;
  }

  /** The length of the queue, including empty slots. */
  get length(): number {
    return this.#queue.length;
  }

  /** Calls `waiter` once `offset` is reached. Returns a function that cancels the wait. */
  add(offset: number, waiter: OffsetWaiter): () => void {
    const slot: Slot = { offset, waiter };
    this.#queue.push(slot);
    return () => this.#cancel(slot);
  }

  /** Calls the waiters whose offset is at most `offset`. */
  reach(offset: number, errorCode: ErrorCode): void {
    let reached = 0;
    while (reached < this.#queue.length && this.#queue[reached]!.offset <= offset) reached++;
    if (reached > 0) this.#notify(this.#queue.splice(0, reached), errorCode);
  }

  /** Calls all waiters with an error. */
  fail(errorCode: ErrorCode): void {
    const failed = this.#queue;
    this.#queue = [];
    this.#notify(failed, errorCode);
  }

  #notify(slots: readonly Slot[], errorCode: ErrorCode): void {
    // All slots are emptied before the first callback, which may add or cancel waiters.
    const waiters: OffsetWaiter[] = [];
    for (const slot of slots) {
      if (slot.waiter === undefined) this.#emptySlots--;
      else waiters.push(slot.waiter);
      slot.waiter = undefined;
    }
    for (const waiter of waiters) waiter(errorCode);
  }

  #cancel(slot: Slot): void {
    if (slot.waiter === undefined) return;
    slot.waiter = undefined;
    this.#emptySlots++;
    if (this.#queue.length < MIN_LENGTH_TO_PURGE || this.#emptySlots * 2 <= this.#queue.length) return;
    this.#queue = this.#queue.filter(({ waiter }) => waiter !== undefined);
    this.#emptySlots = 0;
  }
}
