/**
 * The benchmark's clock, pauses and retries.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@skarab/base';

/** Returns monotonic time in milliseconds, with a fraction. */
export const now = (): number => performance.now();

export const pause = (milliseconds: number): Promise<void> => sleep(milliseconds);

/**
 * Calls `attempt` until it returns a value. `what` names that value in the error.
 *
 * @throws Error with the last failure if `timeoutMs` has passed.
 * @throws FatalError immediately if `attempt` throws one.
 */
export async function retry<T>(
  what: string,
  timeoutMs: number,
  pauseMs: number,
  attempt: () => Promise<T | undefined>,
): Promise<T> {
  const deadline = now() + timeoutMs;
  let failure = '';
  while (now() < deadline) {
    try {
      const result = await attempt();
      if (result !== undefined) return result;
    } catch (error) {
      if (error instanceof FatalError) throw error;
      failure = messageOf(error);
    }
    await pause(pauseMs);
  }

  throw new Error(`timed out after ${timeoutMs} ms waiting for ${what}${failure === '' ? '' : ` (${failure})`}`);
}

/** A failure that retries cannot fix. */
export class FatalError extends Error {
  override readonly name = 'FatalError';
}
