/**
 * Authenticates to Kafka with a delegation token, on behalf of a caller. This is for callers whose credentials cannot
 * be passed on, such as a caller with an mTLS certificate.
 *
 * Brokers close a connection when its token expires, and clients reauthenticate before that. Once half of a token's
 * lifetime has passed, the next authentication gets a new token. So no token has to be renewed, and the previous one
 * expires by itself.
 */
import type { Clock } from '@skarab/base';
import type { SaslClient, SaslClientExchange } from '@skarab/security';
import type { CallerToken, CallerTokens } from './caller-tokens.ts';

/** The minimum age at which a token is replaced after brokers have rejected it. */
const MIN_AGE_MS = 10_000;

export interface DelegationTokenOptions {
  /** The principal of the caller, such as `User:alice`. */
  readonly owner: string;
  readonly tokens: CallerTokens;
  readonly clock: Clock;
  /**
   * Called when creating a token fails. Kafka clients do not retry a failed authentication, so the callback must
   * replace the clients that use this SASL client.
   */
  readonly onFailed: () => void;
}

export class DelegationTokenSaslClient implements SaslClient {
  readonly #owner: string;
  readonly #tokens: CallerTokens;
  readonly #clock: Clock;
  readonly #onFailed: () => void;
  #current: { readonly token: Promise<CallerToken>; readonly createdMs: number; replaceAtMs: number } | undefined;
  #hasHadToken = false;

  constructor({ owner, tokens, clock, onFailed }: DelegationTokenOptions) {
    this.#owner = owner;
    this.#tokens = tokens;
    this.#clock = clock;
    this.#onFailed = onFailed;
  }

  get mechanism(): string {
    return this.#tokens.mechanism;
  }

  begin(host: string): SaslClientExchange {
    const exchange = this.#token().then(({ client }) => client.begin(host));
    // Avoid an unhandled rejection: the promise may reject before the first call of `respond`.
    exchange.catch(() => {});
    const current = this.#current;
    return {
      respond: async (challenge) => (await exchange).respond(challenge),
      // Replace the token, because someone may have expired it early. Wait until it is `MIN_AGE_MS` old, because
      // brokers may simply not know a new token yet.
      onFailed: () => {
        if (current !== undefined) current.replaceAtMs = Math.min(current.replaceAtMs, current.createdMs + MIN_AGE_MS);
      },
    };
  }

  /**
   * Waits for the first token. It does not wait for later ones, because open connections work without them.
   *
   * @throws the errors of `CallerTokens.create`.
   */
  async firstToken(): Promise<void> {
    if (!this.#hasHadToken) await this.#token();
  }

  /** Expires the token. A client that is still in use gets a new token when it next authenticates. It never rejects. */
  async close(): Promise<void> {
    const token = await this.#current?.token.catch(() => undefined);
    this.#current = undefined;
    if (token !== undefined) await this.#tokens.expire(token);
  }

  #token(): Promise<CallerToken> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#current !== undefined && nowMs < this.#current.replaceAtMs) return this.#current.token;
    const next = { token: this.#tokens.create(this.#owner), createdMs: nowMs, replaceAtMs: Number.POSITIVE_INFINITY };
    this.#current = next;
    next.token.then(
      ({ lifetimeMs }) => {
        this.#hasHadToken = true;
        next.replaceAtMs = nowMs + lifetimeMs / 2;
      },
      () => {
        if (this.#current === next) this.#current = undefined;
        this.#onFailed();
      },
    );
    return next.token;
  }
}
