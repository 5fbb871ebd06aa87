/**
 * Caches the OAuth access token with which a node authenticates, and refreshes it before it expires. JVM Kafka
 * refreshes the token in a background thread, whereas this class refreshes it during the next authentication.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.expiring.ExpiringCredentialRefreshingLogin.
 */
import { Buffer } from 'node:buffer';
import type { Clock, Logger, Random } from '@skarab/base';

export interface AccessTokenOptions {
  /** Requests a new token (JWT). */
  readonly retrieve: () => Promise<string>;
  /** The `sasl.login.refresh.*` configurations. */
  readonly refresh: {
    readonly windowFactor: number;
    readonly windowJitter: number;
    readonly minPeriodSeconds: number;
    readonly bufferSeconds: number;
  };
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface Token {
  readonly text: string;
  readonly refreshAtMs: number;
  readonly expiresAtMs: number;
}

export class AccessToken {
  readonly #options: AccessTokenOptions;
  #token: Token | undefined;
  #retrieving: Promise<Token> | undefined;

  constructor(options: AccessTokenOptions) {
    this.#options = options;
  }

  /**
   * Returns a token that has not expired.
   *
   * @throws the errors of `retrieve`.
   */
  async current(): Promise<string> {
    const { clock, logger } = this.#options;
    const token = this.#token;
    if (token !== undefined && clock.nowMs() < token.refreshAtMs) return token.text;
    try {
      return (await this.#retrieve()).text;
    } catch (error) {
      if (token === undefined || clock.nowMs() >= token.expiresAtMs) throw error;
      logger.warn({ error: String(error) }, 'cannot replace the OAuth token, which expires soon');
      return token.text;
    }
  }

  #retrieve(): Promise<Token> {
    this.#retrieving ??= this.#options
      .retrieve()
      .then((text) => {
        this.#token = this.#parse(text);
        return this.#token;
      })
      .finally(() => {
        this.#retrieving = undefined;
      });
    return this.#retrieving;
  }

  /** Parses a token, and computes when to refresh it. A token without an expiry time is used only once. */
  #parse(text: string): Token {
    const { refresh, clock, random } = this.#options;
    const nowMs = clock.nowMs();
    const expiresAtMs = expiryOf(text) ?? nowMs;
    const lifetimeMs = expiresAtMs - nowMs;
    const wantedMs = lifetimeMs * (refresh.windowFactor + refresh.windowJitter * random.next());
    const latestMs = lifetimeMs - refresh.bufferSeconds * 1000;
    const earliestMs = refresh.minPeriodSeconds * 1000;
    // `sasl.login.refresh.*` sets two limits: a minimum time before the refresh, and a minimum time between the refresh
    // and the expiry. If the token's lifetime is too short for both limits, neither applies.
    const isLimited = earliestMs <= latestMs;
    const refreshMs = isLimited ? Math.max(earliestMs, Math.min(wantedMs, latestMs)) : wantedMs;
    return { text, expiresAtMs, refreshAtMs: nowMs + refreshMs };
  }
}

/** Returns the expiry time of a token, or undefined if the token is not a JWT or does not expire. */
function expiryOf(token: string): number | undefined {
  try {
    const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as { exp?: unknown };
    return typeof claims.exp === 'number' ? claims.exp * 1000 : undefined;
  } catch {
    return undefined;
  }
}
