/** The request handling that all object stores share: deadlines, retries, and error messages that suggest a fix. */
import { type Clock, ExponentialBackoff, sleep, systemRandom } from '@skarab/base';
import { ObjectStoreError, type ObjectStoreErrorCode, type ReadOptions } from './object-store.ts';

export interface RequestOptions {
  readonly clock: Clock;
  /** The timeout of one attempt. One second is added for each 100 kB that the attempt sends. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /** The maximum number of attempts for a request while the store is unavailable. Default: 5. */
  readonly maxAttempts?: number | undefined;
}

interface Reason {
  readonly code: ObjectStoreErrorCode;
  /** The explanation that completes the message "Cannot read X in the bucket Y: …". */
  readonly reason: string;
}

/**
 * The classification of a provider's error. `missing` means that the key does not exist. It is never used for a missing
 * bucket.
 */
export type Failure = Reason | 'missing';

type Request<Result> = (signal: AbortSignal) => Promise<Result>;

const SLOWEST_BYTES_PER_MS = 100;
const BACKOFF = new ExponentialBackoff({ initialMs: 100, maxMs: 1000 }, systemRandom);
/** Limits the total time of retries: no attempt begins after this multiple of the request timeout. */
const MAX_DEADLINES = 2;

export class Requests {
  readonly #place: string;
  readonly #failureOf: (error: Error) => Failure;
  readonly #options: RequestOptions;

  /** `place` names the store in errors, such as "the bucket data". */
  constructor(place: string, failureOf: (error: Error) => Failure, options: RequestOptions) {
    this.#place = place;
    this.#failureOf = failureOf;
    this.#options = options;
  }

  /**
   * Runs a request with retries. Returns its result, or undefined if the key does not exist. `request` is called for
   * each attempt, and must create a new body each time.
   */
  find<Result>(
    what: string,
    signal: AbortSignal,
    request: Request<Result>,
    sentBytes = 0,
  ): Promise<Result | undefined> {
    return this.#retried(signal, sentBytes, (limitMs) => this.#attempt(what, signal, request, limitMs));
  }

  /** Like `find`, but throws if the key or the upload does not exist. */
  send<Result>(what: string, signal: AbortSignal, request: Request<Result>, sentBytes = 0): Promise<Result> {
    return this.#retried(signal, sentBytes, async (limitMs) => {
      const found = await this.#attempt(what, signal, async (limited) => ({ result: await request(limited) }), limitMs);
      if (found === undefined) throw this.#error(what, { code: 'CONFLICT', reason: 'another client has deleted it' });
      return found.result;
    });
  }

  /** Like `find`, for a range. A retry asks only for the bytes that the caller has not received yet. */
  read(
    key: string,
    { position, size, signal, receive }: ReadOptions,
    request: (rest: Omit<ReadOptions, 'signal'>, signal: AbortSignal) => Promise<unknown>,
  ): Promise<number | undefined> {
    let count = 0;
    const counted = (piece: Uint8Array): void => {
      count += piece.length;
      receive(piece);
    };
    return this.find(`read ${key}`, signal, async (limited) => {
      if (count < size) await request({ position: position + count, size: size - count, receive: counted }, limited);
      return count;
    });
  }

  async #retried<Result>(
    signal: AbortSignal,
    sentBytes: number,
    attempt: (limitMs: number) => Promise<Result>,
  ): Promise<Result> {
    const { clock, timeoutMs = 30_000, maxAttempts = 5 } = this.#options;
    const limitMs = timeoutMs + Math.floor(sentBytes / SLOWEST_BYTES_PER_MS);
    const endMs = clock.monotonicMs() + MAX_DEADLINES * limitMs;
    let previous: unknown;

    for (let failures = 0; ; failures++) {
      try {
        return await attempt(limitMs);
      } catch (error) {
        const { code, retriable } = error as ObjectStoreError;
        // After a failed attempt, a conflict may be caused by that attempt's own write, whose response was lost. So
        // report the error of the earlier attempt instead of the conflict.
        if (code === 'CONFLICT') throw previous ?? error;
        if (!retriable || signal.aborted || failures + 1 >= maxAttempts || clock.monotonicMs() >= endMs) throw error;
        previous = error;
        await sleep(clock, BACKOFF.delayMs(failures), signal);
      }
    }
  }

  /** Runs one attempt, which ends at the deadline even if the request ignores its signal. */
  async #attempt<Result>(
    what: string,
    signal: AbortSignal,
    request: Request<Result>,
    limitMs: number,
  ): Promise<Result | undefined> {
    const { clock } = this.#options;
    const controller = new AbortController();
    const ended = Promise.withResolvers<never>();

    const end = (reason: string): void => {
      ended.reject(this.#error(what, { code: 'UNAVAILABLE', reason }));
      controller.abort();
    };

    const abort = (): void => end('the request was aborted');
    const timer = clock.after(limitMs, () => end(`no response within ${limitMs} ms`));
    signal.addEventListener('abort', abort);
    if (signal.aborted) abort();

    try {
      return await (signal.aborted ? ended.promise : Promise.race([ended.promise, request(controller.signal)]));
    } catch (error) {
      if (error instanceof ObjectStoreError) throw error;
      const failure = this.#failureOf(error as Error);
      if (failure === 'missing') return undefined;
      throw this.#error(what, failure);
    } finally {
      timer.cancel();
      signal.removeEventListener('abort', abort);
    }
  }

  #error(what: string, { code, reason }: Reason): ObjectStoreError {
    return new ObjectStoreError(code, `Cannot ${what} in ${this.#place}: ${reason}`);
  }
}

/** Classifies an HTTP error status. The reason includes only the first line of `text`. */
export function failureOfStatus(status: number, text: string): Reason {
  const reason = `status ${status}, ${firstLine(text)}`;
  if (status === 412) return { code: 'CONFLICT', reason };
  const isRefused = (status >= 300 && status < 500 && status !== 408 && status !== 429) || status === 501;
  return { code: isRefused ? 'REFUSED' : 'UNAVAILABLE', reason };
}

const NETWORK_ADVICE: Readonly<Record<string, string>> = {
  ENOTFOUND: 'the host name is unknown; check the endpoint, the region and the name of the bucket or account',
  ECONNREFUSED: 'nothing listens at the address; check the endpoint',
  EPROTO: 'the address does not speak TLS; check whether the endpoint must begin with http://',
};

/** Classifies an error that occurred before any response arrived, such as a network error. */
export function unreachable({ name, message, code }: Error & { readonly code?: unknown }): Reason {
  const advice = NETWORK_ADVICE[String(code)];
  const text = firstLine(message || String(code ?? name));
  return { code: 'UNAVAILABLE', reason: advice === undefined ? text : `${advice} (${text})` };
}

/** Returns the first line of an error text. URL queries are removed, because they can contain signatures. */
const firstLine = (text: string): string => text.split('\n', 1)[0]!.replaceAll(/\?\S+/g, '').slice(0, 300);
