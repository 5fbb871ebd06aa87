/**
 * Ends streams that wait for their next item: when a signal aborts, or the token of their caller expires.
 */
import type { Clock } from '@skarab/base';
import { type Caller, HttpError } from '@skarab/http';

/** Tokens are still accepted shortly after their time, because clocks differ. A short stream must work with such a token, as other requests do. */
const MIN_LIFETIME_MS = 1000;
/** The longest time of a timer. */
const MAX_LIFETIME_MS = 2 ** 31 - 1;

/** Settles as `promise` does, unless the signal aborts before. Errors: the reason of the signal. */
export async function untilAborted<Result>(promise: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(signal.reason);
  if (signal.aborted) onAbort();
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([aborted, promise]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

/** Errors: the reason of the signal, after the items so far. */
export async function* untilStopped<Item>(items: AsyncIterable<Item>, signal: AbortSignal): AsyncGenerator<Item> {
  const iterator = items[Symbol.asyncIterator]();
  for (;;) {
    const next = await untilAborted(iterator.next(), signal);
    if (next.done === true) return;
    yield next.value;
  }
}

/** Errors: HttpError 401, after the items so far. */
export function untilExpired<Item>(items: AsyncIterable<Item>, caller: Caller, clock: Clock): AsyncIterable<Item> {
  const { expiresAtMs } = caller;
  return expiresAtMs === undefined ? items : expiring(items, expiresAtMs, clock);
}

async function* expiring<Item>(items: AsyncIterable<Item>, expiresAtMs: number, clock: Clock): AsyncGenerator<Item> {
  const expiry = new AbortController();
  const lifetimeMs = Math.min(MAX_LIFETIME_MS, Math.max(MIN_LIFETIME_MS, expiresAtMs - clock.nowMs()));
  const timer = clock.after(lifetimeMs, () => expiry.abort(new HttpError(401, 'the token has expired')));
  try {
    yield* untilStopped(items, expiry.signal);
  } finally {
    timer.cancel();
  }
}
