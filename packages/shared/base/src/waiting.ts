/** Promise-based wrappers for the timers of a `Clock`. */
import type { Clock } from './clock.ts';

/**
 * Resolves after `delayMs`, or as soon as `signal` is aborted. Never rejects, so a caller that passes a signal checks
 * it afterwards.
 */
export function sleep(clock: Pick<Clock, 'after'>, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = (): void => {
      timer.cancel();
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const timer = clock.after(delayMs, wake);
    signal?.addEventListener('abort', wake);
  });
}

/** Resolves in the next turn of the event loop, after the pending I/O events have been handled. */
export function nextTurn(clock: Pick<Clock, 'soon'>): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve));
}

/**
 * Settles as `work` does. If that takes longer than `timeoutMs`, it settles with what `onTimeout` returns or throws.
 * The work is not stopped.
 */
export function withDeadline<Result, Late = Result>(
  clock: Pick<Clock, 'after'>,
  timeoutMs: number,
  work: Promise<Result>,
  onTimeout: () => Late,
): Promise<Result | Late> {
  return new Promise((resolve, reject) => {
    const timer = clock.after(timeoutMs, () => {
      try {
        resolve(onTimeout());
      } catch (error) {
        reject(error);
      }
    });
    void work.finally(() => timer.cancel()).then(resolve, reject);
  });
}
