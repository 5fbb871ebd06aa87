/**
 * Delays new connections so that their rate stays within `max.connection.creation.rate`.
 *
 * The rate is measured over the last `quota.window.num` windows of `quota.window.size.seconds`. A connection above the
 * limit waits until the average rate is back within the limit, but for at most one window. This class does no I/O, and
 * gets the time as an argument. Source: kafka.network.ConnectionQuotas, QuotaUtils.
 */
import { type RateWindows, SampledRate } from './sampled-rate.ts';

export class ConnectionRate {
  readonly #limitPerSecond: () => number;
  readonly #windows: RateWindows;
  readonly #rate: SampledRate;

  constructor(limitPerSecond: () => number, windows: RateWindows) {
    this.#limitPerSecond = limitPerSecond;
    this.#windows = windows;
    this.#rate = new SampledRate(windows);
  }

  /** Counts a connection; returns how many milliseconds it must wait. */
  record(nowMs: number): number {
    this.#rate.record(1, nowMs);
    return Math.min(this.#rate.excessMs(this.#limitPerSecond(), nowMs), this.#windows.sizeMs);
  }

  /** Returns true if no connection was recorded in any of the current quota windows. */
  isIdle(nowMs: number): boolean {
    return this.#rate.isIdle(nowMs);
  }

  /** Reverses the last `record`, for a connection that is refused. */
  unrecord(nowMs: number): void {
    this.#rate.record(-1, nowMs);
  }
}
