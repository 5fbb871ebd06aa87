/**
 * The one polling loop of all tests, for a state that has no event to wait for. `eventually` takes an assertion and
 * `until` a condition; they differ only in whether an error means "not yet".
 */
import { setTimeout as sleep } from 'node:timers/promises';

export interface WaitOptions {
  /** What the test waits for; it is a part of the error. A function can describe the state at the end. */
  readonly what?: string | (() => string);
  /**
   * Only ends a wait that would never end, so keep it far above what an overloaded machine needs. Default: 2 minutes.
   */
  readonly timeoutMs?: number;
}

type Attempt<Result> = { readonly result: Result } | { readonly error?: unknown };

const TIMEOUT_MS = 120_000;
const MAX_INTERVAL_MS = 250;

/**
 * Repeats `check` until it neither throws nor returns `false`, and resolves with its result.
 *
 * @example await eventually(async () => assert.deepEqual(await admin.listTopics(), []), 'the deletion');
 * @throws After the timeout, an error whose cause is the last error of `check`.
 */
export function eventually<Result>(
  check: () => Result | Promise<Result>,
  options: string | WaitOptions = {},
): Promise<Exclude<Result, false>> {
  return poll(check, options, async () => {
    try {
      const result = await check();
      return result === false ? {} : { result: result as Exclude<Result, false> };
    } catch (error) {
      return { error };
    }
  });
}

/**
 * Repeats `condition` until its result is truthy, and resolves with that result.
 *
 * @example await until(() => listener.connectionCount === 0);
 * @throws An error of `condition` at once, or one that names the condition after the timeout.
 */
export function until<Result>(
  condition: () => Result | Promise<Result>,
  options: string | WaitOptions = {},
): Promise<Exclude<Result, false | null | undefined>> {
  type Found = Exclude<Result, false | null | undefined>;
  return poll(condition, options, async (): Promise<Attempt<Found>> => {
    const result = await condition();
    return result ? { result: result as Found } : {};
  });
}

async function poll<Result>(
  check: () => unknown,
  options: string | WaitOptions,
  attempt: () => Promise<Attempt<Result>>,
): Promise<Result> {
  const settings: WaitOptions = typeof options === 'string' ? { what: options } : options;
  const { what = String(check), timeoutMs = TIMEOUT_MS } = settings;

  for (const startMs = performance.now(); ; ) {
    // The last attempt starts after the timeout, so that a process that was suspended sees the current state.
    const elapsedMs = performance.now() - startMs;
    const outcome = await attempt();
    if ('result' in outcome) return outcome.result;

    if (elapsedMs > timeoutMs) {
      const message = `Timed out after ${timeoutMs} ms waiting for: ${typeof what === 'string' ? what : what()}`;
      throw 'error' in outcome
        ? new Error(`${message}\n${outcome.error}`, { cause: outcome.error })
        : new Error(message);
    }

    // The interval grows with the wait and with the cost of an attempt, so a cheap check sees even a brief state.
    const attemptMs = performance.now() - startMs - elapsedMs;
    await sleep(Math.min(elapsedMs / 10, attemptMs * 50, MAX_INTERVAL_MS));
  }
}
