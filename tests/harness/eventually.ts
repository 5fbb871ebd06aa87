/** The one way in which a test waits for a state that has no event to wait for. */
import { AssertionError } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';

export interface EventuallyOptions {
  /** What the test waits for; it is a part of the error. A function can describe the state at the end. */
  readonly what?: string | (() => string);
  /** Only ends a wait that would never end, so it must be far above what an overloaded machine needs. Default: 2 minutes. */
  readonly timeoutMs?: number;
  /** Retries after any error, such as a refused connection. Otherwise only failed assertions are retried. */
  readonly ignoreErrors?: boolean;
}

const TIMEOUT_MS = 120_000;
const MAX_INTERVAL_MS = 250;

/**
 * Repeats `check` until it neither returns `false` nor fails an assertion, and resolves with its result. The interval
 * grows with the wait and with the cost of the check, so a cheap check sees a state that lasts only milliseconds.
 *
 * The types reject a check that returns undefined only sometimes, because undefined passes. Write `find() ?? false`.
 *
 * @example
 * await eventually(() => listener.connectionCount === 0);
 * await eventually(async () => assert.deepEqual(await admin.listTopics(), []), 'the deletion');
 * @throws An error with the last failure as its cause after the timeout. Any other error of `check` at once.
 */
export function eventually<Result extends {}>(
  check: () => Result | Promise<Result>,
  options?: string | EventuallyOptions,
): Promise<Exclude<Result, false>>;
export function eventually(check: () => void | Promise<void>, options?: string | EventuallyOptions): Promise<void>;
export async function eventually(check: () => unknown, options: string | EventuallyOptions = {}): Promise<unknown> {
  const settings: EventuallyOptions = typeof options === 'string' ? { what: options } : options;
  const { what = String(check), timeoutMs = TIMEOUT_MS, ignoreErrors = false } = settings;

  for (const startMs = performance.now(); ; ) {
    // The last attempt starts after the timeout, so that a process that was suspended sees the current state.
    const elapsedMs = performance.now() - startMs;
    let cause: unknown;
    try {
      const result = await check();
      if (result !== false) return result;
    } catch (error) {
      if (!ignoreErrors && !(error instanceof AssertionError)) throw error;
      cause = error;
    }

    if (elapsedMs > timeoutMs) {
      const message = `Timed out after ${timeoutMs} ms waiting for: ${typeof what === 'string' ? what : what()}`;
      throw cause === undefined ? new Error(message) : new Error(`${message}\n${cause}`, { cause });
    }
    const attemptMs = performance.now() - startMs - elapsedMs;
    await sleep(Math.min(elapsedMs / 10, attemptMs * 50, MAX_INTERVAL_MS));
  }
}
