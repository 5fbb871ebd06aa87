/**
 * Rejects the requests that a malicious web page can make its visitor's browser send (CSRF and DNS rebinding). Every
 * request passes here before it is authenticated, so a route needs no check of its own.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { HttpError } from '../http-error.ts';
import type { Incoming } from '../http-port.ts';
import type { AllowedHosts } from './allowed-hosts.ts';
import type { Cors } from './cors.ts';

/** The content types that need no CORS preflight. Source: Fetch Standard, CORS-safelisted request-header. */
const SIMPLE_TYPES = /^\s*(text\/plain|application\/x-www-form-urlencoded|multipart\/form-data)\s*([;,]|$)/i;
const MAX_QUOTED_LENGTH = 100;

interface BrowserGuardOptions {
  /** The allowed values of the Host header, or undefined if the header is not checked. */
  readonly hosts: AllowedHosts | undefined;
  /** Where a user can allow further hosts. */
  readonly hostsSetting?: string | undefined;
  readonly cors: Cors;
  /** The origin of the server's own pages, if a proxy changes the Host header. */
  readonly ownOrigin: string | undefined;
}

const hostHeaderOf = (headers: IncomingHttpHeaders): string => String(headers[':authority'] ?? headers.host ?? '');

export class BrowserGuard {
  readonly #options: BrowserGuardOptions;

  constructor(options: BrowserGuardOptions) {
    this.#options = options;
  }

  /**
   * Checks the Host header and the origin of a request. If `isPage` is true, other sites may link to the route.
   *
   * @throws HttpError 403 for an unknown host or origin.
   * @throws HttpError 415 for a cross-origin POST that needs no preflight.
   */
  check({ method, headers }: Incoming, isPage = false): void {
    const { hosts, hostsSetting = 'allowed.hosts, or enable authentication', cors } = this.#options;
    const hostHeader = hostHeaderOf(headers);
    // Browsers always send a Host header. Some health checks do not, so a request without one is allowed.
    if (hostHeader !== '' && hosts?.has(hostHeader) === false) {
      const name = hostHeader.slice(0, MAX_QUOTED_LENGTH).replace(/:\d*$/, '');
      throw new HttpError(403, `the host name ${name} is not allowed: add it to ${hostsSetting}`);
    }
    if (!this.isCrossOrigin(headers, method)) return;

    const { origin, 'content-type': type, 'sec-fetch-dest': destination } = headers;
    if (isPage && method === 'GET' && destination === 'document') return;
    if (method === 'POST' && (!type || SIMPLE_TYPES.test(type)))
      throw new HttpError(415, 'pages of other origins must send a content type such as application/json');
    if (!cors.allows(origin))
      throw new HttpError(403, 'pages of this origin are not allowed: see access.control.allow.origin');
  }

  /** Returns whether a browser has sent the request on behalf of a page from another origin. */
  isCrossOrigin(headers: IncomingHttpHeaders, method = 'GET'): boolean {
    const site = headers['sec-fetch-site'];
    if (site !== undefined) return site !== 'same-origin' && site !== 'none';

    // Fall back on Origin and Referer, because browsers send Sec-Fetch-Site only over TLS and to loopback. Old browsers
    // also submit forms without Origin.
    const page = headers.origin ?? (method === 'POST' ? headers.referer : undefined);
    if (page === undefined) return false;
    const url = URL.parse(page);
    return url === null || (url.host !== hostHeaderOf(headers) && url.origin !== this.#options.ownOrigin);
  }
}
