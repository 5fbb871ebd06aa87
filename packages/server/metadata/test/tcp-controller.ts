/**
 * Connects a metadata node with JVM controllers in tests: serves the raft APIs, ApiVersions and controller registration
 * on a real port, and sends requests over one connection per node, at the newest version.
 */
import { createServer, type Server, type Socket } from 'node:net';
import { toBytes } from '@skarab/base';
import {
  ApiError,
  ApiKey,
  apiCodecs,
  apiInfo,
  decodeRequestFrame,
  ErrorCode,
  encodeResponseFrame,
  newApiVersionsResponse,
  newControllerRegistrationResponse,
} from '@skarab/protocol';
import type { RaftApis, RaftRequest, RaftResponse, RaftTransport } from '@skarab/raft';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';
import type { MetadataNode } from '../src/host/metadata-node.ts';

const LISTENER = 'CONTROLLER';
const RAFT_KEYS = [1, 52, 53, 54, 59, 80, 81, 82] as const;
const SERVED_KEYS = [...RAFT_KEYS, ApiKey.API_VERSIONS, ApiKey.CONTROLLER_REGISTRATION];

export class TcpController {
  readonly port: number;
  /** The node that handles requests; until it is set, requests close their connection. */
  node: MetadataNode | null = null;
  /** Keys of the received requests. */
  readonly receivedApis = new Set<number>();
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #clients = new Map<number, Promise<RawClient>>();

  private constructor(server: Server, port: number) {
    this.#server = server;
    this.port = port;
    server.on('connection', (socket) => this.#serve(socket));
  }

  /** Listens on a free port. */
  static listen(): Promise<TcpController> {
    const server = createServer({ noDelay: true });
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen(0, '127.0.0.1', () => {
        const address = server.address();
        if (typeof address === 'object' && address !== null) resolve(new TcpController(server, address.port));
      });
    });
  }

  readonly transport: RaftTransport = {
    send: async ({ port }, { apiKey, message }, timeoutMs) => {
      const client = await this.#clientOf(port);
      const response = await client.call<object>(apiKey, versionOf(apiKey), message, timeoutMs);
      return { apiKey, message: response } as RaftResponse;
    },
  };

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    for (const client of this.#clients.values()) client.then((open) => open.close()).catch(() => {});
  }

  async #clientOf(port: number): Promise<RawClient> {
    const known = this.#clients.get(port);
    if (known !== undefined) {
      const client = await known.catch(() => null);
      if (client !== null && !client.isClosed) return client;
    }
    const client = RawClient.connect(port);
    this.#clients.set(port, client);
    return client;
  }

  #serve(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    socket.on('error', () => {});
    let received: Buffer = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      while (received.length >= 4 && received.length >= 4 + received.readInt32BE(0)) {
        const end = 4 + received.readInt32BE(0);
        this.#handle(socket, received.subarray(4, end)).catch(() => socket.destroy());
        received = received.subarray(end);
      }
    });
  }

  async #handle(socket: Socket, frame: Uint8Array): Promise<void> {
    const { apiKey, apiVersion, header, body } = decodeRequestFrame(frame);
    const codec = apiCodecs.get(apiKey)!;
    this.receivedApis.add(apiKey);
    const response = await this.#respond(apiKey, apiVersion, codec.request.decode(body, apiVersion));
    const chunks = encodeResponseFrame(header.correlationId, apiKey, apiVersion, codec.response.encode, response);
    for (const chunk of chunks) socket.write(toBytes(chunk));
  }

  async #respond(apiKey: number, apiVersion: number, message: object): Promise<object> {
    if (apiKey === ApiKey.API_VERSIONS) return apiVersions();
    const node = this.node;
    if (node === null) throw new Error('not started');
    if (apiKey === ApiKey.CONTROLLER_REGISTRATION) {
      const request = message as Parameters<MetadataNode['controller']['registerController']>[1];
      return node.controller.registerController({ requestVersion: apiVersion }, request).catch((error: unknown) => {
        const errorCode = error instanceof ApiError ? error.errorCode : ErrorCode.UNKNOWN_SERVER_ERROR;
        return newControllerRegistrationResponse({ errorCode });
      });
    }
    const request = { apiKey, message } as RaftRequest;
    return node.handleRaft(request.apiKey, request.message as RaftApis[1]['request'], {
      listener: LISTENER,
      apiVersion,
    });
  }
}

function apiVersions(): object {
  return newApiVersionsResponse({
    apiKeys: SERVED_KEYS.map((apiKey) => {
      const { min, max } = apiInfo(apiKey)!.validVersions;
      return { apiKey, minVersion: min, maxVersion: max };
    }),
    supportedFeatures: [{ name: 'kraft.version', minVersion: 0, maxVersion: 1 }],
  });
}

function versionOf(apiKey: number): number {
  return apiInfo(apiKey)!.validVersions.max;
}
