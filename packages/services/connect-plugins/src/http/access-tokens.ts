/** Fetches OAuth 2 access tokens with the client credentials grant. Source: RFC 6749, section 4.4. */
import { Buffer } from 'node:buffer';
import { type Clock, RetriableError } from '@skarab/connector';
import type { HttpClient } from '@skarab/http-client';

/** The endpoint and credentials for a token request. */
export interface TokenRequest {
  readonly url: string;
  /** The form fields of the request body. Null fields are omitted. */
  readonly form: Readonly<Record<string, string | null>>;
  /** `clientId:secret` for HTTP Basic authentication, or undefined if the credentials are in the form. */
  readonly credentials: string | undefined;
  /** The name of the JSON property that holds the token in the response, such as `access_token`. */
  readonly property: string;
}

interface Token {
  readonly type: string;
  readonly text: string;
  readonly renewAtMs: number;
}

/** A token is renewed after this fraction of its lifetime. */
const RENEWAL_FRACTION = 0.8;
const PRINTABLE = /^[!-~]+$/;

/** Fetches an OAuth access token, and caches it until shortly before it expires. */
export class AccessTokens {
  readonly #http: HttpClient;
  readonly #clock: Clock;
  readonly #request: TokenRequest;
  #token: Token | undefined;

  constructor(http: HttpClient, clock: Clock, request: TokenRequest) {
    this.#http = http;
    this.#clock = clock;
    this.#request = request;
  }

  /**
   * Returns a valid token, and fetches a new one if needed.
   *
   * @throws RetriableError if the token endpoint is unavailable or busy.
   * @throws Error if it rejects the client.
   */
  async current(signal?: AbortSignal): Promise<Pick<Token, 'type' | 'text'>> {
    if (this.#token === undefined || this.#clock.monotonicMs() >= this.#token.renewAtMs)
      this.#token = await this.#fetch(signal);
    return this.#token;
  }

  /** Discards the cached token. Call it when the server has rejected the token. */
  forget(): void {
    this.#token = undefined;
  }

  async #fetch(signal: AbortSignal | undefined): Promise<Token> {
    const { url, form, credentials, property } = this.#request;
    const provider = `The token endpoint at ${new URL(url).host}`;
    const headers = {
      'content-type': 'application/x-www-form-urlencoded',
      ...(credentials !== undefined && { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` }),
    };
    const body = String(
      new URLSearchParams(Object.entries(form).filter((field): field is [string, string] => field[1] !== null)),
    );

    const response = await this.#http.request(url, { method: 'POST', headers, body, signal }).catch((error: Error) => {
      throw new RetriableError(`${provider} cannot be reached: ${error.message}`);
    });
    const { status } = response;
    if (status >= 500 || status === 408 || status === 429)
      throw new RetriableError(`${provider} responded with the status ${status}`);
    if (!response.ok)
      throw new Error(`${provider} responded with the status ${status}. Check the client's ID, secret and scope.`);

    const { [property]: text, token_type: type, expires_in: lifetime } = parseResponse(response.text());
    if (typeof text !== 'string' || !PRINTABLE.test(text))
      throw new Error(`${provider} has sent no token in the property ${property}`);

    const lifetimeMs = Number(lifetime) > 0 ? 1000 * Number(lifetime) : Number.POSITIVE_INFINITY;
    return {
      type: typeof type === 'string' ? type : 'Bearer',
      text,
      renewAtMs: this.#clock.monotonicMs() + RENEWAL_FRACTION * lifetimeMs,
    };
  }
}

/**
 * Parses the token response, and returns {} for invalid JSON. A `SyntaxError` must not escape, because its message
 * could quote the token.
 */
function parseResponse(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}
