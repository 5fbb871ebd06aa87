/**
 * Expires parked operations, such as delayed produce and fetch requests, at their deadline.
 *
 * The purgatory holds the deadlines in a binary heap with one timer. It does not know what an operation waits for, so
 * the caller of `park` must call `complete`. Completed operations are removed when they reach the top of the heap, or
 * all at once when they make up half of the heap.
 * Source: kafka.server.DelayedOperationPurgatory.
 */
import type { Clock, Timer } from '@skarab/base';

export class ParkedOperation {
  readonly deadlineMs: number;
  #onExpired: (() => void) | undefined;
  readonly #purgatory: Purgatory;
  #isDone = false;

  constructor(purgatory: Purgatory, deadlineMs: number, onExpired: () => void) {
    this.#purgatory = purgatory;
    this.deadlineMs = deadlineMs;
    this.#onExpired = onExpired;
  }

  /** True once the operation has been completed or has expired. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /**
   * Marks the operation as completed, so that it does not expire. Returns false if it was already completed or has
   * expired.
   */
  complete(): boolean {
    if (this.#isDone) return false;
    this.#isDone = true;
    this.#onExpired = undefined;
    this.#purgatory.onCompleted();
    return true;
  }

  /** Called by the purgatory at the deadline. */
  expire(): void {
    if (this.#isDone) return;
    this.#isDone = true;
    this.#onExpired?.();
  }
}

const MIN_SIZE_TO_PURGE = 64;

export class Purgatory {
  readonly #clock: Clock;
  #heap: ParkedOperation[] = [];
  #completed = 0;
  #timer: Timer | undefined;
  #timerDeadlineMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The number of operations that are neither completed nor expired. */
  get size(): number {
    return this.#heap.length - this.#completed;
  }

  /** Parks an operation; calls `onExpired` after `waitMs` unless it was completed before. */
  park(waitMs: number, onExpired: () => void): ParkedOperation {
    const operation = new ParkedOperation(this, this.#clock.monotonicMs() + waitMs, onExpired);
    this.#push(operation);
    this.#arm();
    return operation;
  }

  /** Called by an operation when it is completed before its deadline. */
  onCompleted(): void {
    this.#completed++;
    if (this.#heap.length < MIN_SIZE_TO_PURGE || this.#completed * 2 < this.#heap.length) return;
    const parked = this.#heap.filter((operation) => !operation.isDone);
    this.#heap = [];
    this.#completed = 0;
    for (const operation of parked) this.#push(operation);
  }

  /** Stops the timer; parked operations never expire. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(): void {
    const next = this.#heap[0];
    if (next === undefined || next.deadlineMs >= this.#timerDeadlineMs) return;
    this.#timer?.cancel();
    this.#timerDeadlineMs = next.deadlineMs;
    this.#timer = this.#clock.after(Math.max(0, next.deadlineMs - this.#clock.monotonicMs()), () => this.#onTimer());
  }

  #onTimer(): void {
    this.#timer = undefined;
    this.#timerDeadlineMs = Number.POSITIVE_INFINITY;
    const now = this.#clock.monotonicMs();
    for (
      let next = this.#heap[0];
      next !== undefined && (next.isDone || next.deadlineMs <= now);
      next = this.#heap[0]
    ) {
      this.#pop();
      if (next.isDone) this.#completed--;
      else next.expire();
    }
    this.#arm();
  }

  #push(operation: ParkedOperation): void {
    const heap = this.#heap;
    let i = heap.length;
    heap.push(operation);
    while (i > 0) {
      const parent = (i - 1) >> 1;
      if (heap[parent]!.deadlineMs <= operation.deadlineMs) break;
      heap[i] = heap[parent]!;
      i = parent;
    }
    heap[i] = operation;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop()!;
    if (heap.length === 0) return;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && heap[child + 1]!.deadlineMs < heap[child]!.deadlineMs) child++;
      if (heap[child]!.deadlineMs >= last.deadlineMs) break;
      heap[i] = heap[child]!;
      i = child;
    }
    heap[i] = last;
  }
}
