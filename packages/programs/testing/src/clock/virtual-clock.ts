/**
 * A clock that runs like the system clock, but can jump forward.
 *
 * After a jump, each overdue timer fires once, in the order of the deadlines. If a callback sets a new timer, that
 * timer starts at the new time. So the cost of a jump does not depend on its length.
 */
import { type Clock, systemClock, type Timer } from '@skarab/base';

interface PendingTimer {
  readonly deadlineMs: number;
  readonly callback: () => void;
  /** Fires at the deadline unless the clock jumps. */
  systemTimer: Timer;
}

export class VirtualClock implements Clock {
  readonly #timers = new Set<PendingTimer>();
  #aheadMs = 0;

  /** How far this clock is ahead of the system's. */
  get aheadMs(): number {
    return this.#aheadMs;
  }

  nowMs(): number {
    return systemClock.nowMs() + this.#aheadMs;
  }

  monotonicMs(): number {
    return systemClock.monotonicMs() + this.#aheadMs;
  }

  after(delayMs: number, callback: () => void): Timer {
    const deadlineMs = this.monotonicMs() + delayMs;
    const timer: PendingTimer = { deadlineMs, callback, systemTimer: this.#schedule(() => timer, delayMs) };
    this.#timers.add(timer);
    return {
      cancel: () => {
        timer.systemTimer.cancel();
        this.#timers.delete(timer);
      },
    };
  }

  soon(callback: () => void): void {
    systemClock.soon(callback);
  }

  /** Moves the time forward by a whole number of milliseconds. Call `fireOverdue` afterwards. */
  skip(byMs: number): void {
    this.#aheadMs += byMs;
  }

  /** Fires all timers whose deadline has passed, and schedules the others for the new time. */
  fireOverdue(): void {
    const nowMs = this.monotonicMs();
    for (const timer of [...this.#timers].sort((a, b) => a.deadlineMs - b.deadlineMs)) {
      // Skip this timer if the callback of an earlier timer has cancelled it.
      if (!this.#timers.has(timer)) continue;
      timer.systemTimer.cancel();
      if (timer.deadlineMs <= nowMs) this.#fire(timer);
      else timer.systemTimer = this.#schedule(() => timer, timer.deadlineMs - nowMs);
    }
  }

  #schedule(timerOf: () => PendingTimer, delayMs: number): Timer {
    return systemClock.after(delayMs, () => this.#fire(timerOf()));
  }

  #fire(timer: PendingTimer): void {
    this.#timers.delete(timer);
    timer.callback();
  }
}
