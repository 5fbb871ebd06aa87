/**
 * A clock that tests advance manually. Timers fire in the order of their deadlines.
 */

import type { Clock, Timer } from '../clock.ts';
import { PriorityQueue } from '../priority-queue.ts';

interface Pending {
  readonly atMs: number;
  readonly sequence: number;
  readonly callback: () => void;
}

export class ManualClock implements Clock {
  #elapsedMs = 0;
  readonly #startMs: number;
  #sequence = 0;
  readonly #timers = new PriorityQueue<Pending>(
    ({ atMs }) => atMs,
    ({ sequence }) => sequence,
  );
  #soon: (() => void)[] = [];

  /** `startMs` is the initial wall-clock time. */
  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  nowMs(): number {
    return this.#startMs + Math.floor(this.#elapsedMs);
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  after(delayMs: number, callback: () => void): Timer {
    const timer = { atMs: this.#elapsedMs + Math.max(0, delayMs), sequence: this.#sequence++, callback };
    this.#timers.add(timer);
    return { cancel: () => this.#timers.retain((other) => other !== timer) };
  }

  soon(callback: () => void): void {
    this.#soon.push(callback);
  }

  /** Runs all callbacks passed to `soon`, including those added meanwhile. */
  runSoon(): void {
    for (let next = this.#soon.shift(); next !== undefined; next = this.#soon.shift()) next();
  }

  /** Advances the time and fires the timers that become due. */
  advance(byMs: number): void {
    const end = this.#elapsedMs + byMs;
    this.runSoon();
    while (this.#timers.size > 0 && this.#timers.peek()!.atMs <= end) {
      const due = this.#timers.poll()!;
      this.#elapsedMs = due.atMs;
      due.callback();
      this.runSoon();
    }
    this.#elapsedMs = end;
  }
}
