/**
 * The URL that receives the records of an outgoing webhook.
 */
import { messageOf } from '@skarab/base';
import { HttpClient } from '@skarab/http-client';

/** The result of one attempt to deliver a message. */
export type Delivery =
  | { readonly isDelivered: true }
  | {
      readonly isDelivered: false;
      readonly reason: string;
      /** True if the endpoint has rejected this particular message, and false if it is unavailable for all messages. */
      readonly isRejected: boolean;
      /** The delay that the endpoint has asked for with Retry-After. */
      readonly retryAfterMs: number | undefined;
    };

export interface EndpointOptions {
  readonly url: string;
  readonly allowPrivateNetworks: boolean;
  /** The maximum number of connections that may be open at once. */
  readonly maxConnections: number;
}

const TIMEOUT_MS = 30_000;
/** Statuses below 500 that point to a problem of the endpoint, not of the message. */
const TEMPORARY = new Set([401, 403, 404, 408, 425, 429]);

export class WebhookEndpoint {
  readonly #url: string;
  readonly #client: HttpClient;

  constructor({ url, allowPrivateNetworks, maxConnections }: EndpointOptions) {
    this.#url = url;
    const isPublicOnly = !allowPrivateNetworks;
    this.#client = new HttpClient({ timeoutMs: TIMEOUT_MS, maxResponseBytes: 'discard', maxConnections, isPublicOnly });
  }

  /** Posts one message. It never rejects, and does not follow redirects. */
  async send(headers: Readonly<Record<string, string>>, body: string, signal: AbortSignal): Promise<Delivery> {
    try {
      const response = await this.#client.request(this.#url, { method: 'POST', headers, body, signal });
      if (response.ok) return { isDelivered: true };
      const { status } = response;
      const isRejected = status >= 300 && status < 500 && !TEMPORARY.has(status);
      const seconds = Number(response.headers['retry-after']);
      const retryAfterMs = seconds > 0 ? 1000 * seconds : undefined;
      return { isDelivered: false, reason: `the status is ${status}`, isRejected, retryAfterMs };
    } catch (error) {
      const reason = messageOf(error);
      return { isDelivered: false, reason, isRejected: false, retryAfterMs: undefined };
    }
  }

  close(): void {
    this.#client.close();
  }
}
