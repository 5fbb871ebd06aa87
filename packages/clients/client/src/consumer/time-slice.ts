/**
 * Lets heartbeats and responses through while an application works on records that were fetched already. Promises alone never yield to the event loop.
 */
import type { Clock } from '@skarab/base';

/** How long the application may work without a turn of the event loop. */
const SLICE_MS = 20;

export class TimeSlice {
  readonly #clock: Clock;
  #startMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** True if the caller should await `renew` before it hands out more records. */
  get isOver(): boolean {
    return this.#clock.monotonicMs() - this.#startMs > SLICE_MS;
  }

  /** Resolves after a turn of the event loop. */
  async renew(): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.soon(resolve));
    this.#startMs = this.#clock.monotonicMs();
  }
}
