/**
 * The timers of one shard, by key. Each key has at most one timer, and scheduling a key again replaces its timer.
 *
 * The timers are in a binary heap ordered by deadline. Postponing a timer, as every heartbeat does, only updates its
 * entry. The entry's position in the heap is corrected when it reaches the top. Postponing is therefore O(1), and the
 * heap holds one live entry per key. Timers with equal deadlines fire in the order in which they were scheduled.
 */
import { PriorityQueue } from '@skarab/base';

interface Entry<T> {
  readonly key: string;
  task: T;
  deadlineMs: number;
  /** A number that increases with every scheduled timer. It breaks ties between timers with equal deadlines. */
  sequence: number;
  /**
   * The heap is ordered by `heapDeadlineMs` and `heapSequence`, which are copies of `deadlineMs` and `sequence`.
   * Postponing a timer does not update the copies, so they may be earlier than the originals, but never later.
   */
  heapDeadlineMs: number;
  heapSequence: number;
  isCancelled: boolean;
}

/** A timer whose deadline has passed. */
export interface DueTimer<T> {
  readonly key: string;
  readonly task: T;
}

/** A queue of timers that are identified by key. `T` is the type of the task that a timer carries. */
export class TimerQueue<T> {
  readonly #byKey = new Map<string, Entry<T>>();
  readonly #heap = new PriorityQueue<Entry<T>>(
    ({ heapDeadlineMs }) => heapDeadlineMs,
    ({ heapSequence }) => heapSequence,
  );
  #sequence = 0;

  get size(): number {
    return this.#byKey.size;
  }

  isScheduled(key: string): boolean {
    return this.#byKey.has(key);
  }

  /** Schedules `task` under `key`, replacing the key's previous timer. */
  schedule(key: string, deadlineMs: number, task: T): void {
    const sequence = this.#sequence++;
    const entry = this.#byKey.get(key);
    if (entry !== undefined && deadlineMs >= entry.heapDeadlineMs) {
      entry.task = task;
      entry.deadlineMs = deadlineMs;
      entry.sequence = sequence;
      return;
    }

    this.cancel(key);
    const fresh = {
      key,
      task,
      deadlineMs,
      sequence,
      heapDeadlineMs: deadlineMs,
      heapSequence: sequence,
      isCancelled: false,
    };
    this.#byKey.set(key, fresh);
    this.#heap.add(fresh);
  }

  cancel(key: string): void {
    const entry = this.#byKey.get(key);
    if (entry === undefined) return;
    entry.isCancelled = true;
    this.#byKey.delete(key);
    if (this.#heap.size > 2 * this.#byKey.size + 16) this.#heap.retain(({ isCancelled }) => !isCancelled);
  }

  clear(): void {
    this.#byKey.clear();
    this.#heap.retain(() => false);
  }

  /** Moves all deadlines by `byMs` (negative: earlier), which keeps their order. */
  shift(byMs: number): void {
    for (const entry of this.#heap.items) {
      entry.deadlineMs += byMs;
      entry.heapDeadlineMs += byMs;
    }
  }

  nextDeadlineMs(): number | null {
    return this.#settleTop()?.deadlineMs ?? null;
  }

  /** Removes and returns the earliest timer that is due, or null. */
  takeDue(nowMs: number): DueTimer<T> | null {
    const top = this.#settleTop();
    if (top === undefined || top.deadlineMs > nowMs) return null;
    this.#heap.poll();
    this.#byKey.delete(top.key);
    return top;
  }

  /**
   * Returns the earliest timer. First drops cancelled entries from the top of the heap, and repositions entries whose
   * timers were postponed.
   */
  #settleTop(): Entry<T> | undefined {
    for (;;) {
      const top = this.#heap.peek();
      if (top === undefined) return undefined;
      if (top.isCancelled) this.#heap.poll();
      else if (top.heapSequence === top.sequence) return top;
      else {
        this.#heap.poll();
        top.heapDeadlineMs = top.deadlineMs;
        top.heapSequence = top.sequence;
        this.#heap.add(top);
      }
    }
  }
}
