/**
 * The interface for time and timers. Pure state machines receive the time as an argument (`nowMs`); code with I/O uses
 * a `Clock`, which the simulator can replace.
 */
import { realTimers } from './real-timers.ts';

/** A pending timer. Calling `cancel` more than once is harmless. */
export interface Timer {
  cancel(): void;
}

/** The source of time and timers. */
export interface Clock {
  /** Milliseconds since the epoch, as an integer. May jump when the wall clock is set. */
  nowMs(): number;
  /** Milliseconds since an arbitrary point, with a fraction. Never decreases. */
  monotonicMs(): number;
  /** Calls `callback` once after `delayMs`. */
  after(delayMs: number, callback: () => void): Timer;
  /** Calls `callback` once, after the pending I/O events have been handled. */
  soon(callback: () => void): void;
}

function realClock(keepsProcessAlive: boolean): Clock {
  return {
    nowMs: realTimers.now,
    monotonicMs: realTimers.monotonicNow,
    after: (delayMs, callback) => {
      const timer = realTimers.setTimeout(callback, Math.min(delayMs, 0x7fffffff));
      if (!keepsProcessAlive) timer.unref();
      return { cancel: () => realTimers.clearTimeout(timer) };
    },
    soon: (callback) => {
      realTimers.setImmediate(callback);
    },
  };
}

/** The system's clock. Its timers do not keep the process alive. */
export const systemClock: Clock = realClock(false);

/** The system's clock, with timers that keep the process alive. Use it when a user's program awaits the timer. */
export const foregroundClock: Clock = realClock(true);
