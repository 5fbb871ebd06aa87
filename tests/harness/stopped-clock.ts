import { type Clock, systemClock, type Timer } from '@skarab/base';

/**
 * A clock whose time stands still until the test advances it, so that no session or token expires on a slow machine.
 * Unlike those of `ManualClock`, its timers fire by themselves, which code with real sockets or periodic tasks needs.
 */
export class StoppedClock implements Clock {
  readonly #startMs = systemClock.nowMs();
  #elapsedMs = 0;

  nowMs(): number {
    return this.#startMs + this.#elapsedMs;
  }

  monotonicMs(): number {
    return this.#elapsedMs;
  }

  after(delayMs: number, callback: () => void): Timer {
    return systemClock.after(delayMs, callback);
  }

  soon(callback: () => void): void {
    systemClock.soon(callback);
  }

  advance(byMs: number): void {
    this.#elapsedMs += byMs;
  }
}
