/**
 * The reasons for which a test may let real time pass. None synchronizes: a correct program must pass however
 * slow the machine is. To wait for something to happen, await its event or use `eventually`.
 */
import { setTimeout as sleep } from 'node:timers/promises';

/** Gives something that must not happen the time to happen, before the test asserts that it has not. */
export function quietPeriod(ms: number): Promise<void> {
  return sleep(ms);
}

/**
 * Lets time pass as a part of the scenario: a slow handler, the pace of a load, the moment of a fault, or a period that
 * must have expired.
 *
 * @throws AbortError if `signal` is aborted.
 */
export function simulateDelay(ms: number, signal?: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal });
}

/** Resolves with `value` after a limit that only a hanging program reaches. It does not keep the process alive. */
export function watchdog<Value>(ms: number, value: Value): Promise<Value> {
  return sleep(ms, value, { ref: false });
}
