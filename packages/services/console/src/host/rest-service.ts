/** A service beside a cluster, such as Kafka Connect. The console calls it with a login of its own. */
import { Buffer } from 'node:buffer';
import { redact } from '@skarab/config';
import { HttpClient } from '@skarab/http-client';
import { Refusal } from './failure.ts';

/** Separates a URL from the name and the password in it. */
export function splitLogin(text: string): { url: string; auth: { username: string; password: string } | undefined } {
  const url = new URL(text);
  const [username, password] = [decodeURIComponent(url.username), decodeURIComponent(url.password)];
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

  /** `title` begins a sentence. */
  constructor(title: string, address: string) {
    const { url, auth } = splitLogin(address);
    const login = auth && {
      authorization: `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString('base64')}`,
    };
    this.#title = title;
    this.#url = url;
    this.#headers = { accept: 'application/json', 'content-type': 'application/json', ...login };
  }

  /** Errors: Refusal. */
  async call<Result>(method: string, path: string, body?: unknown, headers: Readonly<Record<string, string>> = {}) {
    const response = await this.#client
      .request(this.#url, {
        method,
        path: new URL(this.#url).pathname.replace(/\/$/, '') + path,
        headers: { ...this.#headers, ...headers },
        body: body === undefined ? undefined : JSON.stringify(body),
      })
      .catch(({ message }: Error) => {
        throw new Refusal(502, `${this.#title} cannot be reached: ${message}`, `Check that it runs at ${this.#url}.`);
      });
    const { status, ok } = response;
    const content = /^\s*[[{]/.test(response.text()) ? response.json() : undefined;
    if (ok) return { status, headers: response.headers, content: content as Result };
    const { message, errorMessage } = (content ?? {}) as { message?: string; errorMessage?: string };
    // The status 401 would ask the user for a login, but it is the console's own that was refused.
    throw new Refusal(
      [400, 404, 409].includes(status) ? status : 502,
      `${this.#title} responds: ${redact(String(message ?? errorMessage ?? status))}`,
    );
  }

  close(): void {
    this.#client.close();
  }
}

/** Encodes a name for a path. Errors: Refusal 400 for those that a server would take for directories. */
export function segment(name: string): string {
  if (/^\.{1,2}$/.test(name)) throw new Refusal(400, `The name ${name} is not allowed.`);
  return encodeURIComponent(name);
}
