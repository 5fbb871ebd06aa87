/**
 * Simulated time that jumps from event to event. All nodes share it, but each process has its own clock, whose timers
 * end with the process.
 */
import { type Clock, PriorityQueue, type Timer } from '@skarab/base';

interface Event {
  readonly atMs: number;
  readonly sequence: number;
  readonly callback: () => void;
}

/** Wall-clock time at the start. */
const START_MS = 1_700_000_000_000;

/** The scheduled events, ordered by time, then by the order of scheduling. */
export class SimulatedTime {
  #nowMs = 0;
  #sequence = 0;
  readonly #events = new PriorityQueue<Event>(
    ({ atMs }) => atMs,
    ({ sequence }) => sequence,
  );

  get nowMs(): number {
    return this.#nowMs;
  }

  at(atMs: number, callback: () => void): void {
    this.#events.add({ atMs: Math.max(atMs, this.#nowMs), sequence: this.#sequence++, callback });
  }

  after(delayMs: number, callback: () => void): void {
    this.at(this.#nowMs + delayMs, callback);
  }

  /** Runs the next event, unless it is scheduled after `untilMs`. Returns whether an event was run. */
  step(untilMs: number): boolean {
    const next = this.#events.peek();
    if (next === undefined || next.atMs > untilMs) {
      this.#nowMs = Math.max(this.#nowMs, untilMs);
      return false;
    }
    this.#events.poll();
    this.#nowMs = next.atMs;
    next.callback();
    return true;
  }
}

/** The clock of one process. */
export class ProcessClock implements Clock {
  readonly #time: SimulatedTime;
  #isDead = false;

  constructor(time: SimulatedTime) {
    this.#time = time;
  }

  nowMs(): number {
    return START_MS + Math.floor(this.#time.nowMs);
  }

  monotonicMs(): number {
    return this.#time.nowMs;
  }

  after(delayMs: number, callback: () => void): Timer {
    let isCancelled = false;
    this.#time.after(delayMs, () => {
      if (!isCancelled && !this.#isDead) callback();
    });
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  soon(callback: () => void): void {
    this.after(0, callback);
  }

  /** Stops all timers of the process. */
  die(): void {
    this.#isDead = true;
  }
}
