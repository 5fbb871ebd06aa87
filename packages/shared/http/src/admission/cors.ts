/**
 * Decides which web pages may read responses in a browser (CORS). By default, browsers hide responses from pages of
 * other origins.
 */
import type { IncomingHttpHeaders } from 'node:http';

export interface CorsRules {
  /** The allowed origins, such as `https://console.example.com`. `*` allows all. */
  readonly origins: readonly string[];
  readonly methods: readonly string[];
  readonly headers: readonly string[];
}

const PREFLIGHT_SECONDS = '1800';
const ANY_ORIGIN = '*';

export class Cors {
  readonly #rules: CorsRules;

  constructor(rules: CorsRules) {
    this.#rules = rules;
  }

  /** Returns whether the pages of another origin may call the server. */
  allows(origin: string | undefined): boolean {
    return origin !== undefined && (this.allowsCredentials(origin) || this.#rules.origins.includes(ANY_ORIGIN));
  }

  /** Returns whether the pages of an origin may also send the credentials that the browser has stored. */
  allowsCredentials(origin: string | undefined): boolean {
    return origin !== undefined && this.#rules.origins.includes(origin);
  }

  /** Returns the headers to add to the response. */
  headersFor(request: IncomingHttpHeaders): Readonly<Record<string, string>> {
    const { origins } = this.#rules;
    const { origin } = request;
    if (origins.length === 0) return {};
    // Caches must not send the response for one origin to another.
    const vary = { vary: 'Origin' };
    if (origin === undefined || !(origins.includes(origin) || origins.includes(ANY_ORIGIN))) return vary;
    if (origins.includes(origin))
      return { ...vary, 'access-control-allow-origin': origin, 'access-control-allow-credentials': 'true' };
    // An origin that is allowed only through `*` must not be able to use the credentials that the browser has stored.
    return { 'access-control-allow-origin': ANY_ORIGIN };
  }

  /** Returns the headers of the response to a preflight request; undefined for any other request. */
  preflightHeaders(method: string | undefined, request: IncomingHttpHeaders): Record<string, string> | undefined {
    const { origins, methods, headers } = this.#rules;
    if (origins.length === 0 || method !== 'OPTIONS') return undefined;
    if (request['access-control-request-method'] === undefined) return undefined;
    return {
      'access-control-allow-methods': methods.join(', '),
      'access-control-allow-headers': headers.join(', '),
      'access-control-max-age': PREFLIGHT_SECONDS,
    };
  }
}
