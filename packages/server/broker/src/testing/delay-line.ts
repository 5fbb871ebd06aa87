/**
 * Delivers callbacks after a variable latency, in the order in which they were sent.
 */
import type { Clock } from '@skarab/base';

export interface Latency {
  readonly clock: Clock;
  /** Returns the latency of the next message. */
  readonly latencyMs: () => number;
}

export class DelayLine {
  readonly #latency: Latency;
  readonly #inFlight: (() => void)[] = [];
  #lastArrivalMs = 0;

  constructor(latency: Latency) {
    this.#latency = latency;
  }

  send(deliver: () => void): void {
    const { clock, latencyMs } = this.#latency;
    const nowMs = clock.monotonicMs();
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, nowMs + latencyMs());
    this.#inFlight.push(deliver);
    // Whichever timer fires delivers the oldest callback. This keeps the order, although Node's timers can fire out of
    // order when they are due in the same millisecond.
    clock.after(this.#lastArrivalMs - nowMs, () => this.#inFlight.shift()?.());
  }
}
