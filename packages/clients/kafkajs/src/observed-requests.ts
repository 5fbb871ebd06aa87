/**
 * The requests of one connection, and the events that describe them to the application.
 *
 * A broker processes one request of a connection at a time. The event REQUEST_QUEUE_SIZE counts the requests that wait
 * behind the request being processed.
 */
import type { Address } from '@skarab/connections';
import { ApiKey, apiInfo } from '@skarab/protocol';

/** The events of a connection. Only consumers emit FETCH_START and FETCH. */
export type NetworkEvent = 'REQUEST' | 'REQUEST_TIMEOUT' | 'REQUEST_QUEUE_SIZE' | 'FETCH_START' | 'FETCH';
export type NetworkObserver = (event: NetworkEvent, payload: object) => void;

interface SentRequest {
  readonly correlationId: number;
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly sentAt: number;
}

export class ObservedRequests {
  readonly #inFlight = new Map<number, SentRequest>();
  readonly #connection: { readonly broker: string; readonly clientId: string };
  readonly #nodeId: string | undefined;
  readonly #observe: NetworkObserver;

  constructor({ host, port, nodeId }: Address, clientId: string, observe: NetworkObserver) {
    this.#connection = { broker: `${host}:${port}`, clientId };
    this.#nodeId = nodeId?.toString();
    this.#observe = observe;
  }

  onSent(correlationId: number, apiKey: number, apiVersion: number): void {
    this.#inFlight.set(correlationId, { correlationId, apiKey, apiVersion, sentAt: Date.now() });
    if (apiKey === ApiKey.FETCH) this.#observe('FETCH_START', { nodeId: this.#nodeId });
    if (this.#inFlight.size > 1) this.#reportQueue();
  }

  /** `size` is the size of the response in bytes. */
  onResponse(correlationId: number, size: number): void {
    const request = this.#inFlight.get(correlationId);
    if (request === undefined) return;
    this.#inFlight.delete(correlationId);
    const duration = Date.now() - request.sentAt;
    this.#observe('REQUEST', { ...this.#described(request), duration, size });
    // Report 0 as the number of batches, as kafkajs does.
    if (request.apiKey === ApiKey.FETCH) this.#observe('FETCH', { numberOfBatches: 0, duration, nodeId: this.#nodeId });
    if (this.#inFlight.size > 0) this.#reportQueue();
  }

  /** Emits REQUEST_TIMEOUT for every request in flight, because they all fail when one of them times out. */
  onTimeout(): void {
    for (const request of this.#inFlight.values()) this.#observe('REQUEST_TIMEOUT', this.#described(request));
  }

  onClosed(): void {
    const hadQueue = this.#inFlight.size > 1;
    this.#inFlight.clear();
    if (hadQueue) this.#reportQueue();
  }

  #described(request: SentRequest): object {
    const apiName = apiInfo(request.apiKey)?.name ?? String(request.apiKey);
    return { ...request, ...this.#connection, apiName, createdAt: request.sentAt, pendingDuration: 0 };
  }

  #reportQueue(): void {
    this.#observe('REQUEST_QUEUE_SIZE', { ...this.#connection, queueSize: Math.max(0, this.#inFlight.size - 1) });
  }
}
