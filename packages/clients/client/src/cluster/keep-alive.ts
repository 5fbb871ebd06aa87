/**
 * Keeps the process alive while a client has work to do. Without this, the process could exit too early: the timers of
 * the system clock don't keep it alive, and the client may have no open connection.
 */
import { type Clock, realTimers, systemClock } from '@skarab/base';

const CHECK_MS = 500;

export class KeepAlive {
  readonly #isBusy: () => boolean;
  readonly #isNeeded: boolean;
  #interval: ReturnType<typeof setInterval> | undefined;

  /** Without `isBusy`, the process stays alive until `stop`. */
  constructor(clock: Clock, isBusy: () => boolean = () => true) {
    this.#isNeeded = clock === systemClock;
    this.#isBusy = isBusy;
  }

  /** Starts keeping the process alive. Call this whenever the client begins some work. Repeated calls are cheap. */
  start(): void {
    if (!this.#isNeeded || this.#interval !== undefined) return;
    this.#interval = realTimers.setInterval(() => {
      if (!this.#isBusy()) this.stop();
    }, CHECK_MS);
  }

  stop(): void {
    realTimers.clearInterval(this.#interval);
    this.#interval = undefined;
  }
}
