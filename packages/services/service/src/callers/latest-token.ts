/**
 * Holds a caller's newest OAuth token. This is for Kafka clients that live longer than one token, such as a REST Proxy
 * consumer instance.
 */
import { Buffer } from 'node:buffer';
import type { Clock } from '@skarab/base';

/** A token counts as expired this long before its `exp`, because it must still be valid when it reaches the broker. */
const MARGIN_MS = 1000;

export class LatestToken {
  readonly #clock: Clock;
  #token = '';
  #expiresMs = Number.NEGATIVE_INFINITY;
  #next = Promise.withResolvers<void>();

  constructor(token: string, clock: Clock) {
    this.#clock = clock;
    this.offer(token);
  }

  /** Switches to a verified token of the same caller, unless it expires before the current token. */
  offer(token: string): void {
    if (token === this.#token) return;
    const expiresMs = expiryOf(token);
    if (expiresMs < this.#expiresMs) return;
    this.#token = token;
    this.#expiresMs = expiresMs;
    this.#next.resolve();
    this.#next = Promise.withResolvers();
  }

  /**
   * Returns a valid token. If the token has expired, this waits for a new one instead of failing. Kafka clients retry
   * an authentication that times out, but they do not retry one that is rejected.
   */
  async get(): Promise<string> {
    while (this.#clock.nowMs() + MARGIN_MS > this.#expiresMs) await this.#next.promise;
    return this.#token;
  }
}

/** Returns the time of a JWT's `exp` claim, in milliseconds since the epoch. Source: RFC 7519, 4.1.4. */
function expiryOf(token: string): number {
  const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
  const { exp = Number.POSITIVE_INFINITY } = JSON.parse(claims) as { readonly exp?: number };
  return 1000 * exp;
}
