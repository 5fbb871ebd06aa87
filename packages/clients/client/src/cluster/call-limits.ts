/**
 * Enforces the timeout and the abort signal of a call, even while its requests are blocked. For example, opening a
 * connection can take longer than the whole timeout.
 */
import { type Clock, keepingAlive, systemClock, TransportError } from '@skarab/base';
import { clientError } from '../client-error.ts';

/** The options that limit how long a call may take. */
export interface CallLimits {
  /** The time limit of the call, including retries. Default: `defaultApiTimeoutMs`, or `maxBlockMs` for producers. */
  readonly timeoutMs?: number | undefined;
  /**
   * When this signal aborts, the call rejects with the signal's reason. A request that has already been sent may still
   * take effect.
   */
  readonly signal?: AbortSignal | undefined;
}

/** `CallLimits` after the default timeout has been applied. */
export interface CallTime extends CallLimits {
  readonly timeoutMs: number;
}

interface LimitedCall extends CallTime {
  /** Names the call in errors, such as `cannot list topics`. */
  readonly what: string;
  readonly clock: Clock;
  /** Returns the error of the last failed attempt, or undefined if no attempt has failed. */
  readonly lastError: () => unknown;
}

/** How long a call may exceed its timeout, so that its requests can time out first and report a more specific error. */
const GRACE_MS = 100;

/**
 * Waits for `work`, and keeps the process alive until then.
 *
 * @throws ClientError
 * @throws the signal's abort reason.
 */
export async function limited<Result>(call: LimitedCall, work: () => Promise<Result>): Promise<Result> {
  const { what, clock, signal } = call;
  signal?.throwIfAborted();
  const run = (): Promise<Result> => endingInTime(call, work());
  try {
    return await (clock === systemClock ? keepingAlive(run) : run());
  } catch (error) {
    throw signal?.aborted && error === signal.reason ? error : clientError(what, error);
  }
}

async function endingInTime<Result>(
  { timeoutMs, clock, signal, lastError }: LimitedCall,
  work: Promise<Result>,
): Promise<Result> {
  const end = Promise.withResolvers<never>();
  const abort = (): void => end.reject(signal?.reason);
  const expire = (): void =>
    end.reject(lastError() ?? new TransportError('TIMEOUT', `no response within ${timeoutMs} ms`, { retriable: true }));
  // Expire one event loop iteration later, so that a response that has already arrived is processed first.
  const timer = clock.after(timeoutMs + GRACE_MS, () => clock.soon(expire));
  signal?.addEventListener('abort', abort, { once: true });
  try {
    return await Promise.race([work, end.promise]);
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', abort);
  }
}
