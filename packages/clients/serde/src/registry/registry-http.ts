/**
 * Sends requests to one of several schema registry nodes. After a temporary failure, it retries the request on the next
 * node.
 */

import { backoffMs, foregroundClock, sleep } from '@skarab/base';
import { HttpClient, type TlsFiles } from '@skarab/http-client';
import { RegistryError } from './registry-error.ts';

/** The part of `fetch` that the registry client uses. */
export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export interface RegistryHttpOptions {
  /**
   * The URL of the registry, such as `http://localhost:8081`. For a registry with several nodes, pass a list or a
   * comma-separated string.
   */
  readonly url: string | readonly string[];
  /** How to authenticate. Default: the user and password in `url`, if it has them. */
  readonly auth?: PasswordAuth | TokenAuth | undefined;
  /** The certificates of a private CA, and this client's own certificate. */
  readonly tls?: TlsFiles | undefined;
  /** Further HTTP headers for every request, by name. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** How long to wait for each response, in milliseconds. Default: 30000. */
  readonly timeoutMs?: number | undefined;
  /** How many times a call is retried after a temporary failure. Default: 3. */
  readonly retries?: number | undefined;
  /** Replaces Node's `fetch`, for proxies and tests. */
  readonly fetch?: Fetch | undefined;
}

/** Credentials for HTTP Basic authentication. */
export interface PasswordAuth {
  /** The name of the user, or the API key of a hosted registry. */
  readonly username: string;
  /** The password, or the API secret. It is encrypted in transit only if the registry URL begins with `https`. */
  readonly password: string;
}

/** Credentials for authentication with a bearer token. */
export interface TokenAuth {
  /** The bearer token, or a function that is called before each request. */
  readonly token: string | (() => string | Promise<string>);
}

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** What `fetch` and `HttpClient.request` have in common. */
type Send = (
  url: string,
  request: { method: string; headers: Record<string, string>; body?: string; signal: AbortSignal },
) => Promise<{ readonly ok: boolean; readonly status: number; text(): string | Promise<string> }>;

const DEFAULT_TIMEOUT_MS = 30_000;
/** Large enough for the list of all schemas of a large registry. */
const MAX_RESPONSE_BYTES = 256 << 20;
const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json';
const BACKOFF = { initialMs: 100, maxMs: 5000 };

/** What HTTP allows in the value of a header. */
const HEADER_VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;

export class RegistryHttp {
  readonly #urls: readonly string[];
  readonly #auth: PasswordAuth | TokenAuth | undefined;
  readonly #options: RegistryHttpOptions;
  readonly #fetch: Send;
  /** The index of the URL to try first. It advances to the next URL when a node fails. */
  #current = 0;

  /** @throws TypeError if a URL is invalid. */
  constructor(options: RegistryHttpOptions) {
    const urls = [options.url]
      .flat()
      .flatMap((url) => url.split(','))
      .map(parseUrl);
    const { username, password } = urls[0]!;
    this.#urls = urls.map((url) => `${url.origin}${url.pathname.replace(/\/+$/, '')}`);
    const user = { username: decodeURIComponent(username), password: decodeURIComponent(password) };
    this.#auth = options.auth ?? (username === '' ? undefined : user);
    this.#options = options;
    const { tls, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const client = tls && new HttpClient({ tls, timeoutMs, maxResponseBytes: MAX_RESPONSE_BYTES });
    this.#fetch = options.fetch ?? client?.request ?? fetch;
  }

  /**
   * Returns the parsed response.
   *
   * @throws RegistryError
   */
  async call(
    method: string,
    path: string,
    { query = {}, body }: { query?: Query; body?: unknown } = {},
  ): Promise<unknown> {
    const parameters = Object.entries(query).flatMap(([name, value]) =>
      value === undefined ? [] : [`${name}=${encodeURIComponent(value)}`],
    );
    const target = `${path}${parameters.length === 0 ? '' : `?${parameters.join('&')}`}`;
    const { retries = 3 } = this.#options;

    for (let attempt = 0; ; attempt++) {
      const node = this.#current;
      try {
        return await this.#request(`${this.#urls[node]}${target}`, method, path, body);
      } catch (error) {
        if (!(error instanceof RegistryError) || !error.retriable || attempt === retries) throw error;
        if (this.#current === node) this.#current = (node + 1) % this.#urls.length;
        // Try the next node at once, and back off only after all nodes have failed.
        if ((attempt + 1) % this.#urls.length === 0)
          await sleep(foregroundClock, retryDelayMs(attempt) * (0.5 + Math.random()));
      }
    }
  }

  async #request(url: string, method: string, path: string, body: unknown): Promise<unknown> {
    const call = `${method} ${path}`;
    const content = body === undefined ? {} : { body: JSON.stringify(body) };
    const contentType = body === undefined ? {} : { 'Content-Type': CONTENT_TYPE };
    let text: string;
    let response: Awaited<ReturnType<Send>>;

    try {
      const authorization = await this.#authorization();
      const headers = { Accept: CONTENT_TYPE, ...contentType, ...authorization, ...this.#options.headers };
      checkHeaders(call, headers);
      const signal = AbortSignal.timeout(this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
      response = await this.#fetch(url, { method, headers, signal, ...content });
      text = await response.text();
    } catch (error) {
      if (error instanceof RegistryError) throw error;
      throw new RegistryError(call, `${new URL(url).host}: ${reasonOf(error)}`, { cause: error });
    }

    const { status } = response;
    const parsed = parse(text);
    if (response.ok && parsed !== undefined) return parsed;

    const { message, error_code: errorCode } = (parsed ?? {}) as { message?: string; error_code?: number };
    const reason = message ?? (response.ok ? 'the response is not JSON' : `status ${status}`);
    throw new RegistryError(call, reason, { status, ...(errorCode === undefined ? {} : { errorCode }) });
  }

  async #authorization(): Promise<Record<string, string>> {
    const auth = this.#auth;
    if (auth === undefined) return {};
    if ('username' in auth) {
      const credentials = Buffer.from(`${auth.username}:${auth.password}`).toString('base64');
      return { Authorization: `Basic ${credentials}` };
    }
    const { token } = auth;
    // Tokens from files often end with a line break.
    return { Authorization: `Bearer ${(typeof token === 'string' ? token : await token()).trim()}` };
  }
}

export function retryDelayMs(attempt: number): number {
  return backoffMs(BACKOFF, attempt);
}

/**
 * Parses a registry URL.
 *
 * @throws TypeError, whose message omits the URL because it may contain a password.
 */
function parseUrl(text: string, index: number): URL {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : undefined;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url;
  throw new TypeError(
    `schema registry: address ${index + 1} in the option url is invalid: it must be like http://localhost:8081`,
  );
}

/** Rejects invalid header values here, because Node's own error would contain the value, which may be secret. */
function checkHeaders(call: string, headers: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(headers))
    if (!HEADER_VALUE.test(value))
      throw new RegistryError(call, `the header ${name} has a character that HTTP forbids`, { code: 'INVALID_HEADER' });
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Returns why a request has failed. `fetch` puts the reason in the error's cause, which may contain one error for each
 * address of a host.
 */
function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.name === 'TimeoutError') return 'no response in time';
  const { cause } = error;
  const inner = cause instanceof AggregateError ? cause.errors[0] : cause;
  return inner instanceof Error ? inner.message : error.message;
}
