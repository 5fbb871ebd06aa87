/** Limits the requests of each caller, so that no single caller can monopolize the server. */
import { formatPrincipal } from '@skarab/security';
import { ANONYMOUS_CALLER, type Caller } from '../caller.ts';
import { HttpError } from '../http-error.ts';
import { networkOf } from './client-network.ts';

export interface CallerLimits {
  /** The sustained rate of requests. A caller that has been idle may also send this many in one burst. */
  readonly requestsPerSecond: number;
  /** The maximum number of concurrent requests, including open streams and WebSockets. */
  readonly requestsInFlight: number;
}

interface Usage {
  inFlight: number;
  /** The token bucket: how many requests the caller could still send at the time `atMs`. */
  allowance: number;
  atMs: number;
}

/** Beyond this many callers, the least recently active caller without pending requests is forgotten. */
const MAX_CALLERS = 10_000;

export class CallerUsage {
  readonly #limits: CallerLimits;
  readonly #usages = new Map<string, Usage>();

  constructor(limits: CallerLimits) {
    this.#limits = limits;
  }

  /**
   * Counts a request against the caller's limits. Call the returned function once, when the request ends.
   *
   * @throws HttpError 429 if a limit is exceeded.
   */
  enter(caller: Caller, address: string, nowMs: number): () => void {
    const { requestsPerSecond, requestsInFlight } = this.#limits;
    const key = caller === ANONYMOUS_CALLER ? networkOf(address) : formatPrincipal(caller.principal);
    const usage = this.#usages.get(key) ?? { inFlight: 0, allowance: requestsPerSecond, atMs: nowMs };
    const regained = ((nowMs - usage.atMs) * requestsPerSecond) / 1000;
    usage.allowance = Math.min(requestsPerSecond, usage.allowance + regained);
    usage.atMs = nowMs;
    this.#usages.delete(key);
    this.#usages.set(key, usage);
    this.#forgetOldest();
    if (usage.inFlight >= requestsInFlight) throw tooMany('at once');
    if (usage.allowance < 1) throw tooMany('per second');
    usage.allowance--;
    usage.inFlight++;
    return () => usage.inFlight--;
  }

  #forgetOldest(): void {
    if (this.#usages.size <= MAX_CALLERS) return;
    for (const [key, { inFlight }] of this.#usages) {
      if (inFlight > 0) continue;
      this.#usages.delete(key);
      return;
    }
  }
}

function tooMany(what: string): HttpError {
  return new HttpError(429, `too many requests ${what}`, { 'retry-after': '1' });
}
