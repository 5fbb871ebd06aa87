/**
 * The clock of one simulated process. Its timers can be paused and killed together with the process.
 *
 * Timers that expire during a pause fire on `resume`. After `kill` no timer fires, so pending operations of the dead
 * process never continue.
 */
import type { Clock, Timer } from '@skarab/base';

export class ProcessClock implements Clock {
  readonly #clock: Clock;
  readonly #wallOffsetMs: () => number;
  /** Callbacks that are due while the process is paused; undefined while it runs. */
  #held: (() => void)[] | undefined;
  #isDead = false;

  /** `wallOffsetMs` returns how far the simulated machine's wall clock is off from the true time. */
  constructor(clock: Clock, wallOffsetMs: () => number = () => 0) {
    this.#clock = clock;
    this.#wallOffsetMs = wallOffsetMs;
  }

  nowMs(): number {
    return this.#clock.nowMs() + this.#wallOffsetMs();
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  after(delayMs: number, callback: () => void): Timer {
    let isCancelled = false;
    const timer = this.#clock.after(delayMs, () => this.#run(() => !isCancelled && callback()));
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  soon(callback: () => void): void {
    this.#clock.soon(() => this.#run(callback));
  }

  pause(): void {
    this.#held ??= [];
  }

  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const callback of held) this.#run(callback);
  }

  kill(): void {
    this.#isDead = true;
    this.#held = undefined;
  }

  #run(callback: () => void): void {
    if (this.#isDead) return;
    if (this.#held !== undefined) this.#held.push(callback);
    else callback();
  }
}
