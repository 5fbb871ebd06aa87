/**
 * Measures a rate over the last time windows, including the current window.
 *
 * Values older than all windows are dropped. The rate is always averaged over at least the length of N - 1 of the N
 * windows, so that a first burst does not count as a high rate. This class does no I/O, and gets the time as an
 * argument. Source: org.apache.kafka.common.metrics.stats.Rate, SampledStat; org.apache.kafka.server.quota.QuotaUtils.
 */

/** The number and the size of the windows over which rates are measured. */
export interface RateWindows {
  readonly count: number;
  readonly sizeMs: number;
}

interface Sample {
  readonly startMs: number;
  lastMs: number;
  total: number;
}

export class SampledRate {
  readonly #windows: RateWindows;
  /** The samples, oldest first. */
  #samples: Sample[] = [];

  constructor(windows: RateWindows) {
    this.#windows = windows;
  }

  /** Adds a value to the current window. A negative value reverses a value that was recorded earlier. */
  record(value: number, nowMs: number): void {
    this.#forgetOld(nowMs);
    let current = this.#samples.at(-1);
    if (current === undefined || nowMs - current.startMs >= this.#windows.sizeMs) {
      current = { startMs: nowMs, lastMs: nowMs, total: 0 };
      this.#samples.push(current);
    }
    current.lastMs = nowMs;
    current.total += value;
  }

  /** Returns the average per second. */
  perSecond(nowMs: number): number {
    this.#forgetOld(nowMs);
    return (this.#samples.reduce((sum, { total }) => sum + total, 0) * 1000) / this.#spanMs(nowMs);
  }

  /**
   * Returns how many milliseconds must pass, with no new values recorded, for the rate to fall to the limit. Returns 0
   * if the rate is within the limit.
   */
  excessMs(limitPerSecond: number, nowMs: number): number {
    const perSecond = this.perSecond(nowMs);
    if (perSecond <= limitPerSecond) return 0;
    return Math.round(((perSecond - limitPerSecond) / limitPerSecond) * this.#spanMs(nowMs));
  }

  /** True if the windows contain no values. */
  isIdle(nowMs: number): boolean {
    this.#forgetOld(nowMs);
    return this.#samples.length === 0;
  }

  #forgetOld(nowMs: number): void {
    const { count, sizeMs } = this.#windows;
    const oldest = this.#samples[0];
    if (oldest === undefined || nowMs - oldest.lastMs < count * sizeMs) return;
    this.#samples = this.#samples.filter(({ lastMs }) => nowMs - lastMs < count * sizeMs);
  }

  /** Returns the time over which the rate is averaged. */
  #spanMs(nowMs: number): number {
    const { count, sizeMs } = this.#windows;
    const elapsedMs = nowMs - (this.#samples[0]?.startMs ?? nowMs);
    const missing = Math.max(0, count - 1 - Math.floor(elapsedMs / sizeMs));
    return Math.max(1, elapsedMs + missing * sizeMs);
  }
}
