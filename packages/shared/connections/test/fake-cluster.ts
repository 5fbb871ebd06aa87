/**
 * Nodes in memory that respond as a test says, behind the `Dialer` of a client under test.
 */
import { Buffer } from 'node:buffer';
import type { Address, Dialer, SocketChannel, SocketEvents } from '@skarab/connections';
import {
  ApiKey,
  apiCodecs,
  apiInfo,
  decodeRequestFrame,
  encodeResponseFrame,
  newApiVersionsResponse,
} from '@skarab/protocol';

/** The response of the node at `port`; undefined for none. */
export type Respond = (apiKey: number, port: number, request: never) => object | undefined;

const SUPPORTED = [
  ApiKey.METADATA,
  ApiKey.FIND_COORDINATOR,
  ApiKey.LIST_GROUPS,
  ApiKey.HEARTBEAT,
  ApiKey.DESCRIBE_QUORUM,
  ApiKey.SASL_HANDSHAKE,
  ApiKey.SASL_AUTHENTICATE,
];

export class FakeCluster implements Dialer {
  /** Ports that refuse connections. */
  readonly down = new Set<number>();
  /** Ports whose packets are dropped. */
  readonly silent = new Set<number>();
  readonly dialed: Address[] = [];
  /** Requests other than ApiVersions, as `port apiKey`. */
  readonly requests: string[] = [];
  /** The open connections, to break them. */
  readonly open: SocketEvents[] = [];
  readonly #respond: Respond;

  constructor(respond: Respond) {
    this.#respond = respond;
  }

  dial(address: Address, events: SocketEvents): SocketChannel {
    this.dialed.push(address);
    queueMicrotask(() => {
      if (this.down.has(address.port)) events.onClosed('connection refused', true);
      else if (!this.silent.has(address.port)) {
        this.open.push(events);
        events.onOpen();
      }
    });
    return {
      write: (chunks, onWritten) => {
        this.#onRequest(address.port, events, Buffer.concat(chunks));
        onWritten?.();
      },
      close: () => {},
    };
  }

  #onRequest(port: number, events: SocketEvents, bytes: Buffer): void {
    const { apiKey, apiVersion, header, body } = decodeRequestFrame(bytes.subarray(4));
    const { request, response } = apiCodecs.get(apiKey)!;
    const message = this.#responseTo(apiKey, port, request.decode(body, apiVersion));
    if (message === undefined) return;
    const chunks = encodeResponseFrame(header.correlationId, apiKey, apiVersion, response.encode, message);
    const frame = Buffer.concat(chunks as Uint8Array[]);
    queueMicrotask(() => events.onBytes(frame, frame.length));
  }

  #responseTo(apiKey: number, port: number, request: object): object | undefined {
    if (apiKey !== ApiKey.API_VERSIONS) {
      this.requests.push(`${port} ${apiInfo(apiKey)!.name}`);
      return this.#respond(apiKey, port, request as never);
    }
    const apiKeys = [...SUPPORTED, ApiKey.API_VERSIONS].map((key) => {
      const { min, max } = apiInfo(key)!.validVersions;
      return { apiKey: key, minVersion: min, maxVersion: max };
    });
    return newApiVersionsResponse({ apiKeys });
  }
}

/** Resolves after all pending promises have settled. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
