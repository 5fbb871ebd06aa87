/** Retries failed calls with exponential backoff. */
import { type Clock, sleep } from '@skarab/base';
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from './errors.ts';

/** How many times failed calls are retried, and how the delay between attempts grows. */
export interface RetryOptions {
  /** The maximum delay between attempts, in milliseconds. Default: 30000. */
  maxRetryTime?: number;
  /** The delay before the first retry, in milliseconds. Default: 300. */
  initialRetryTime?: number;
  /** The fraction by which each delay is randomly lengthened or shortened. Default: 0.2. */
  factor?: number;
  /** The factor by which the delay grows with each retry. Default: 2. */
  multiplier?: number;
  /** How many times a call is retried after its first attempt. Default: 5. */
  retries?: number;
  /** Decides whether a consumer restarts after an error that has persisted through all retries. */
  restartOnFailure?: (error: Error) => Promise<boolean>;
}

const DEFAULTS = { maxRetryTime: 30_000, initialRetryTime: 300, factor: 0.2, multiplier: 2, retries: 5 };
const TEST_DEFAULTS = { maxRetryTime: 1000, initialRetryTime: 50, factor: 0.02, multiplier: 1.5, retries: 15 };
const PROGRAMMING_ERRORS = ['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError'];

type ResolvedRetry = typeof DEFAULTS;

export function resolvedRetry(options: RetryOptions | undefined): ResolvedRetry {
  return { ...(process.env['NODE_ENV'] === 'test' ? TEST_DEFAULTS : DEFAULTS), ...options };
}

/**
 * The maximum retry backoff of the underlying client. It is short, because it also applies to the metadata requests
 * that find new leaders.
 */
const MAX_BACKOFF_MS = 1000;

/** Returns the backoff settings for the underlying client. */
export function backoffOptions(options: RetryOptions | undefined): {
  retryBackoffMs: number;
  retryBackoffMaxMs: number;
} {
  const { initialRetryTime, maxRetryTime } = resolvedRetry(options);
  const retryBackoffMaxMs = Math.min(maxRetryTime, MAX_BACKOFF_MS);
  return { retryBackoffMs: Math.min(initialRetryTime, retryBackoffMaxMs), retryBackoffMaxMs };
}

/** Returns the sum of all retry delays, in milliseconds. */
export function retryBudgetMs(options: RetryOptions | undefined): number {
  const { initialRetryTime, multiplier, maxRetryTime, retries } = resolvedRetry(options);
  let sum = 0;
  let pause = initialRetryTime;
  for (let i = 0; i < Math.min(retries, 100_000); i++) {
    sum += pause;
    pause = Math.min(pause * multiplier, maxRetryTime);
  }
  return Math.ceil(sum);
}

/** Counts the consecutive failures of an operation, and waits before each retry. */
export class Retries {
  readonly #options: ResolvedRetry;
  readonly #clock: Clock;
  #count = 0;
  #time: number;

  constructor(options: RetryOptions | undefined, clock: Clock) {
    this.#clock = clock;
    this.#options = resolvedRetry(options);
    this.#time = this.#jittered(this.#options.initialRetryTime);
  }

  /** Call this after a success. */
  reset(): void {
    this.#count = 0;
    this.#time = this.#jittered(this.#options.initialRetryTime);
  }

  /**
   * Resolves when the next attempt is due.
   *
   * @throws KafkaJSNonRetriableError if the error is not retriable.
   * @throws KafkaJSNumberOfRetriesExceeded if no retries are left.
   */
  async next(error: Error, signal?: AbortSignal): Promise<void> {
    const { retriable } = error as { readonly retriable?: boolean };
    if (retriable === false || PROGRAMMING_ERRORS.includes(error.name))
      throw new KafkaJSNonRetriableError(error, { cause: error.cause ?? error });
    const { retries, multiplier, maxRetryTime } = this.#options;
    const retryTime = this.#time;
    if (this.#count >= retries) throw new KafkaJSNumberOfRetriesExceeded(error, { retryCount: this.#count, retryTime });
    this.#count++;
    this.#time = Math.min(this.#jittered(retryTime) * multiplier, maxRetryTime);
    await sleep(this.#clock, retryTime, signal);
  }

  #jittered(time: number): number {
    const { factor } = this.#options;
    return Math.ceil(time * (1 - factor + 2 * factor * Math.random()));
  }
}

/**
 * Retries `attempt` while its errors are retriable.
 *
 * @throws the errors of `Retries.next`, which wrap the last error.
 */
export async function retrying<Result>(
  options: RetryOptions | undefined,
  clock: Clock,
  attempt: () => Promise<Result>,
): Promise<Result> {
  const retries = new Retries(options, clock);
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      await retries.next(error as Error);
    }
  }
}
