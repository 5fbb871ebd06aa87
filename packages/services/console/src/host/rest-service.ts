/**
 * A client for a REST service that belongs to a cluster, such as Kafka Connect. It authenticates with the console's own
 * credentials, not the user's.
 */

import { Buffer } from 'node:buffer';
import { redact } from '@skarab/config';
import { HttpClient } from '@skarab/http-client';
import { parseExactJson } from '@skarab/serde';
import { ConsoleError } from './console-error.ts';

/** Splits the username and password off a URL. */
export function splitCredentials(text: string): {
  url: string;
  auth: { username: string; password: string } | undefined;
} {
  const url = new URL(text);
  const username = decodeURIComponent(url.username);
  const password = decodeURIComponent(url.password);
  return {
    url: `${url.origin}${url.pathname}`.replace(/\/+$/, ''),
    auth: username ? { username, password } : undefined,
  };
}

export class RestService {
  readonly #title: string;
  readonly #url: string;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #client = new HttpClient({ timeoutMs: 30_000, maxResponseBytes: 32 << 20, maxConnections: 16 });

  /** `title` is the service's name at the start of error messages, such as "Kafka Connect". */
  constructor(title: string, address: string) {
    const { url, auth } = splitCredentials(address);
    const authorization = auth && {
      authorization: `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString('base64')}`,
    };
    this.#title = title;
    this.#url = url;
    this.#headers = { accept: 'application/json', 'content-type': 'application/json', ...authorization };
  }

  /**
   * Sends a request, and resolves with the status, headers and parsed body.
   *
   * @throws ConsoleError
   */
  async call<Result>(method: string, path: string, body?: unknown, headers: Readonly<Record<string, string>> = {}) {
    const response = await this.#client
      .request(this.#url, {
        method,
        path: new URL(this.#url).pathname.replace(/\/$/, '') + path,
        headers: { ...this.#headers, ...headers },
        body: body === undefined ? undefined : JSON.stringify(body),
      })
      .catch(({ message }: Error) => {
        throw new ConsoleError(
          502,
          `${this.#title} cannot be reached: ${message}`,
          `Check that it runs at ${this.#url}.`,
        );
      });

    const { status, ok } = response;
    // The offsets of a source connector can be numbers that a double would round.
    const parse = () => (path.endsWith('/offsets') ? parseExactJson(response.text()) : response.json());
    const content = /^\s*[[{]/.test(response.text()) ? parse() : undefined;
    if (ok) return { status, headers: response.headers, content: content as Result };

    const { message, errorMessage } = (content ?? {}) as { message?: string; errorMessage?: string };
    // Report most statuses as 502. In particular, a 401 means that the service rejected the console's own credentials.
    // Passing it on would wrongly send the user to the login page.
    throw new ConsoleError(
      [400, 404, 409].includes(status) ? status : 502,
      `${this.#title} responds: ${redact(String(message ?? errorMessage ?? status))}`,
    );
  }

  close(): void {
    this.#client.close();
  }
}

/**
 * Encodes a name as a URL path segment.
 *
 * @throws ConsoleError 400 for `.` and `..`, which a server would resolve as relative paths.
 */
export function segment(name: string): string {
  if (/^\.{1,2}$/.test(name)) throw new ConsoleError(400, `The name ${name} is not allowed.`);
  return encodeURIComponent(name);
}
