/**
 * The URL that receives the records of an outgoing webhook.
 */
import type { Agent, ClientRequest, IncomingMessage } from 'node:http';
import { checkHost, publicLookup } from './public-addresses.ts';

/** The outcome of one attempt to deliver a message. */
export type Delivery =
  | { readonly isDelivered: true }
  | {
      readonly isDelivered: false;
      readonly reason: string;
      /** True if the endpoint has refused this particular message, and false if it is unavailable for all messages. */
      readonly isRefused: boolean;
      /** The delay that the endpoint has asked for with Retry-After. */
      readonly retryAfterMs: number | undefined;
    };

export interface EndpointOptions {
  readonly url: string;
  readonly allowPrivateNetworks: boolean;
  /** The most connections that may be open at once. */
  readonly maxConnections: number;
}

const TIMEOUT_MS = 30_000;
/** Statuses below 500 that point to a problem of the endpoint, not of the message. */
const TEMPORARY = new Set([401, 403, 404, 408, 425, 429]);

export class WebhookEndpoint {
  readonly #url: URL;
  readonly #allowsPrivate: boolean;
  readonly #agent: Agent;

  constructor({ url, allowPrivateNetworks, maxConnections }: EndpointOptions) {
    this.#url = new URL(url);
    this.#allowsPrivate = allowPrivateNetworks;
    const module = process.getBuiltinModule(this.#url.protocol === 'https:' ? 'node:https' : 'node:http');
    this.#agent = new module.Agent({ keepAlive: true, maxSockets: maxConnections });
  }

  /** Never rejects. Redirects are not followed. */
  async send(headers: Readonly<Record<string, string>>, body: string, signal: AbortSignal): Promise<Delivery> {
    try {
      if (!this.#allowsPrivate) checkHost(this.#url.hostname);
      const { statusCode: status = 0, headers: received } = await this.#post(headers, body, signal);
      if (status >= 200 && status < 300) return { isDelivered: true };
      const isRefused = status >= 300 && status < 500 && !TEMPORARY.has(status);
      const seconds = Number(received['retry-after']);
      const retryAfterMs = seconds > 0 ? 1000 * seconds : undefined;
      return { isDelivered: false, reason: `the status is ${status}`, isRefused, retryAfterMs };
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      return { isDelivered: false, reason, isRefused: false, retryAfterMs: undefined };
    }
  }

  close(): void {
    this.#agent.destroy();
  }

  #post(headers: Readonly<Record<string, string>>, body: string, signal: AbortSignal): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const options = {
        method: 'POST',
        headers: { ...headers, 'content-length': Buffer.byteLength(body) },
        agent: this.#agent,
        signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
        ...(!this.#allowsPrivate && { lookup: publicLookup }),
      };
      const { request } = process.getBuiltinModule(this.#url.protocol === 'https:' ? 'node:https' : 'node:http');
      const outgoing: ClientRequest = request(this.#url, options, (incoming) => {
        // The body is not needed, but the connection can be reused only after it has been read.
        incoming.resume();
        incoming.once('end', () => resolve(incoming));
        incoming.once('error', reject);
      });
      outgoing.once('error', reject);
      outgoing.end(body);
    });
  }
}
