/** Waits with a timeout. The waits use the real clock, so they work even while a test mocks the global timers. */
import { keepingAlive, sleep, systemClock } from '@skarab/base';
import { checkFields } from '../options/known-fields.ts';

/** The options of all calls that wait for a broker. */
export interface WaitOptions {
  /** How long to wait before the call rejects. Default: 10,000. */
  readonly timeoutMs?: number;
}

const DEFAULT_TIMEOUT_MS = 10_000;
const INTERVAL_MS = 5;

/**
 * Calls `attempt` every few milliseconds until it returns a value other than undefined. It is called at least once.
 *
 * @throws any error of `attempt`.
 * @throws Error with the text that `explain` returns if `timeoutMs` has passed.
 */
export function waitFor<T>(
  attempt: () => Promise<T | undefined>,
  options: WaitOptions,
  explain: (within: string) => string | Promise<string>,
): Promise<T> {
  return keepingAlive(async () => {
    checkFields('the options of a wait', options, ['timeoutMs', 'members']);
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const deadlineMs = systemClock.monotonicMs() + timeoutMs;
    for (;;) {
      const result = await attempt();
      if (result !== undefined) return result;
      if (systemClock.monotonicMs() >= deadlineMs) throw new Error(await explain(`within ${timeoutMs} ms`));
      await sleep(systemClock, INTERVAL_MS);
    }
  });
}
