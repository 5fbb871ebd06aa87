/**
 * Mutes a connection for a period, during which none of its requests is read or started. This is how clients are
 * throttled (KIP-219).
 *
 * Overlapping periods are not added up: the mute lasts until the latest of them ends.
 */
import type { Clock, Timer } from '@skarab/base';

export class Mute {
  readonly #clock: Clock;
  readonly #onOver: () => void;
  #timer: Timer | undefined;
  #endMs = 0;

  constructor(clock: Clock, onOver: () => void) {
    this.#clock = clock;
    this.#onOver = onOver;
  }

  get isOn(): boolean {
    return this.#timer !== undefined;
  }

  /** Mutes the connection for at least `durationMs` from now. */
  extend(durationMs: number): void {
    const endMs = this.#clock.monotonicMs() + durationMs;
    if (this.isOn && endMs <= this.#endMs) return;
    this.#endMs = endMs;
    this.#timer?.cancel();
    this.#timer = this.#clock.after(durationMs, () => {
      this.#timer = undefined;
      this.#onOver();
    });
  }

  /** Ends the mute without calling `onOver`. */
  cancel(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
