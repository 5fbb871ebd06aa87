/** Throttle times are an int32 in responses. */
const MAX_DEBT_MS = 2 ** 31 - 1;

/**
 * A token bucket. Permits accumulate at a fixed rate up to a maximum, called the burst, and their number may become
 * negative. A new bucket is full.
 *
 * Source: org.apache.kafka.common.metrics.stats.TokenBucket; KIP-599.
 */
export class TokenBucket {
  readonly #burstSeconds: number;
  #tokens = Number.POSITIVE_INFINITY;
  #updatedMs = 0;

  /** The burst is the number of permits that accumulate in `burstSeconds`. */
  constructor(burstSeconds: number) {
    this.#burstSeconds = burstSeconds;
  }

  /** Returns how many milliseconds it takes until a negative number of permits is back at zero. */
  debtMs(ratePerSecond: number, nowMs: number): number {
    const tokens = this.tokens(ratePerSecond, nowMs);
    return tokens >= 0 ? 0 : Math.min(Math.round((-tokens / ratePerSecond) * 1000), MAX_DEBT_MS);
  }

  take(count: number, ratePerSecond: number, nowMs: number): void {
    this.#refill(ratePerSecond, nowMs);
    this.#tokens -= count;
  }

  /** Returns the permits that are left. The result is negative if more permits were taken than were available. */
  tokens(ratePerSecond: number, nowMs: number): number {
    this.#refill(ratePerSecond, nowMs);
    return this.#tokens;
  }

  isFull(ratePerSecond: number, nowMs: number): boolean {
    return this.tokens(ratePerSecond, nowMs) >= ratePerSecond * this.#burstSeconds;
  }

  #refill(ratePerSecond: number, nowMs: number): void {
    const earned = (ratePerSecond * Math.max(0, nowMs - this.#updatedMs)) / 1000;
    this.#tokens = Math.min(ratePerSecond * this.#burstSeconds, this.#tokens + earned);
    this.#updatedMs = nowMs;
  }
}
