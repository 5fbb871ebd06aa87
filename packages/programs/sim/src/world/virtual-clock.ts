/**
 * The clock of a simulation. Its time only changes when the next timer runs.
 *
 * Timers with the same time run in the order of their creation. They are in a heap, because a cluster has thousands of
 * them.
 */
import { type Clock, PriorityQueue, type Timer } from '@skarab/base';

interface Pending {
  readonly atMs: number;
  readonly sequence: number;
  callback: (() => void) | undefined;
}

/** No correct run sets this many timers without letting time pass. */
const MAX_TIMERS_PER_INSTANT = 100_000;

export class VirtualClock implements Clock {
  readonly #startMs: number;
  readonly #timers = new PriorityQueue<Pending>(
    ({ atMs }) => atMs,
    ({ sequence }) => sequence,
  );
  #soon: (() => void)[] = [];
  #elapsedMs = 0;
  #sequence = 0;
  /** The sequence number of the first timer that was set at the current time. */
  #firstOfInstant = 0;

  /** `startMs` is the initial wall time. */
  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  nowMs(): number {
    return this.#startMs + Math.floor(this.#elapsedMs);
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  /** @throws Error on a livelock. Its stack shows the code that keeps setting timers. */
  after(delayMs: number, callback: () => void): Timer {
    const timer: Pending = { atMs: this.#elapsedMs + Math.max(0, delayMs), sequence: this.#sequence++, callback };
    // Throw only once, so that the shutdown of the run does not replace the error.
    if (timer.sequence - this.#firstOfInstant === MAX_TIMERS_PER_INSTANT)
      throw new Error(`livelock: timers keep setting timers, and the time stays at ${this.#elapsedMs} ms`);
    this.#timers.add(timer);
    return {
      cancel: () => {
        timer.callback = undefined;
      },
    };
  }

  soon(callback: () => void): void {
    this.#soon.push(callback);
  }

  get hasSoon(): boolean {
    return this.#soon.length > 0;
  }

  /** Runs the pending callbacks of `soon`. */
  runSoon(): void {
    const due = this.#soon;
    this.#soon = [];
    for (const callback of due) callback();
  }

  /**
   * Advances to the next timer and runs it.
   *
   * @throws Error if there is none, which is a deadlock.
   */
  runNext(): void {
    for (let next = this.#timers.poll(); next !== undefined; next = this.#timers.poll()) {
      if (next.callback === undefined) continue;
      if (next.atMs > this.#elapsedMs) this.#firstOfInstant = this.#sequence;
      this.#elapsedMs = next.atMs;
      next.callback();
      return;
    }
    throw new Error('deadlock: no timer is left');
  }
}
