/** Ends a stream, even while it waits for its next item, when a signal aborts or the caller's credentials expire. */
import type { Clock } from '@skarab/base';
import { type Caller, HttpError } from '@skarab/http';

/**
 * The minimum lifetime of a stream. To allow for clock skew, a token is still accepted shortly after its expiry, and a
 * stream with such a token must not end immediately.
 */
const MIN_LIFETIME_MS = 1000;
/** How often the credentials are checked while a stream is idle. */
const CHECK_INTERVAL_MS = 1000;

/**
 * Settles as `promise` does, unless the signal aborts first.
 *
 * @throws the signal's abort reason.
 */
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

/**
 * Yields the items until the signal aborts.
 *
 * @throws the signal's abort reason.
 */
export async function* untilStopped<Item>(items: AsyncIterable<Item>, signal: AbortSignal): AsyncGenerator<Item> {
  const iterator = items[Symbol.asyncIterator]();
  for (;;) {
    const next = await untilAborted(iterator.next(), signal);
    if (next.done === true) return;
    yield next.value;
  }
}

/**
 * Yields the items until the caller's credentials expire or are revoked.
 *
 * @throws HttpError 401.
 */
export function untilExpired<Item>(items: AsyncIterable<Item>, caller: Caller, clock: Clock): AsyncIterable<Item> {
  return caller.expiresAtMs === undefined && caller.isRevoked === undefined ? items : expiring(items, caller, clock);
}

async function* expiring<Item>(items: AsyncIterable<Item>, caller: Caller, clock: Clock): AsyncGenerator<Item> {
  const { expiresAtMs = Number.POSITIVE_INFINITY, isRevoked, credentials } = caller;
  const end = new AbortController();
  const revoked = (): HttpError => new HttpError(401, 'the credentials are no longer valid');

  const check = (): void => {
    const leftMs = expiresAtMs - clock.nowMs();
    if (leftMs <= 0) end.abort(new HttpError(401, `the ${credentials?.kind ?? 'certificate'} has expired`));
    else if (isRevoked?.() === true) end.abort(revoked());
    else timer = clock.after(Math.min(leftMs, CHECK_INTERVAL_MS), check);
  };

  let timer = clock.after(MIN_LIFETIME_MS, check);
  try {
    for await (const item of untilStopped(items, end.signal)) {
      if (isRevoked?.() === true) throw revoked();
      yield item;
    }
  } finally {
    timer.cancel();
  }
}
