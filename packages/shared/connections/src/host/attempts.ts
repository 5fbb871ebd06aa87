/**
 * Retries an operation with exponential backoff. The first attempt starts immediately, and the wait before each further
 * attempt grows with the number of failures.
 *
 * The caller reports the outcome of each attempt.
 */
import { type BackoffSettings, type Clock, ExponentialBackoff, KafkaError, type Random } from '@skarab/base';

export class Attempts {
  readonly #backoff: ExponentialBackoff;
  readonly #clock: Clock;
  /** The error of the last attempt made by `repeat`, or undefined if that attempt did not fail. */
  lastError: unknown;
  #failures = 0;
  #notBeforeMs = 0;
  #endPause: (() => void) | undefined;

  constructor(backoff: BackoffSettings, { clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#backoff = new ExponentialBackoff(backoff, random);
    this.#clock = clock;
  }

  /** Failed attempts since the last success. */
  get failures(): number {
    return this.#failures;
  }

  /** Time until the next attempt may start. */
  get delayMs(): number {
    return Math.max(0, this.#notBeforeMs - this.#clock.monotonicMs());
  }

  /** Resolves when the next attempt may start, or when `cancel` is called. */
  async next(): Promise<void> {
    const { delayMs } = this;
    if (delayMs === 0) return;
    await new Promise<void>((resolve) => {
      const timer = this.#clock.after(delayMs, resolve);
      this.#endPause = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  /**
   * Calls `attempt` until it resolves.
   *
   * @throws the error of an attempt at once, if it is not retriable.
   * @throws the error of the last attempt, once `timeoutMs` has passed.
   */
  async repeat<T>(attempt: () => Promise<T>, timeoutMs: number): Promise<T> {
    const deadlineMs = this.#clock.monotonicMs() + timeoutMs;
    for (;;) {
      await this.next();
      try {
        const result = await attempt();
        this.reset();
        return result;
      } catch (error) {
        this.lastError = error;
        this.failed();
        const isRetriable = error instanceof KafkaError && error.retriable;
        if (!isRetriable || this.#clock.monotonicMs() >= deadlineMs) throw error;
      }
    }
  }

  /** Call this after a success. It forgets the earlier failures, so the next attempt starts immediately. */
  reset(): void {
    this.lastError = undefined;
    this.#failures = 0;
    this.#notBeforeMs = 0;
  }

  failed(): void {
    this.#notBeforeMs = this.#clock.monotonicMs() + this.#backoff.delayMs(this.#failures);
    this.#failures++;
  }

  /** Cuts the current backoff short, so that a pending `next` call resolves now. */
  cancel(): void {
    this.#endPause?.();
  }
}
