/**
 * Limits the average input and output rate of a cleaning: computes how long it must wait.
 *
 * Source: org.apache.kafka.storage.internals.utils.Throttler.
 */
const CHECK_INTERVAL_MS = 300;

export class Throttle {
  readonly #bytesPerSecond: number;
  #periodStartMs: number;
  #bytes = 0;

  constructor(bytesPerSecond: number, nowMs: number) {
    this.#bytesPerSecond = bytesPerSecond;
    this.#periodStartMs = nowMs;
  }

  /** Records bytes read or written; returns how many milliseconds to wait. Call `onWaited` after waiting. */
  observe(bytes: number, nowMs: number): number {
    this.#bytes += bytes;
    const elapsedMs = nowMs - this.#periodStartMs;
    if (elapsedMs <= CHECK_INTERVAL_MS || this.#bytes === 0) return 0;
    const waitMs = Math.round((1000 * this.#bytes) / this.#bytesPerSecond - elapsedMs);
    if (waitMs <= 0) this.onWaited(nowMs);
    return Math.max(0, waitMs);
  }

  /** Starts a new measurement period. Call this after waiting for the time that `observe` has returned. */
  onWaited(nowMs: number): void {
    this.#periodStartMs = nowMs;
    this.#bytes = 0;
  }
}
