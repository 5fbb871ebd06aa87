/**
 * One listening port that speaks HTTP/1.1 and HTTP/2, with TLS or in cleartext. The first bytes of a connection decide
 * the protocol.
 *
 * After the TLS handshake, if there is one, a connection that begins with `PRI` becomes an HTTP/2 session. Any other
 * connection speaks HTTP/1.1.
 */

import { Buffer } from 'node:buffer';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Http2Server, Http2ServerRequest, Http2ServerResponse, ServerHttp2Session } from 'node:http2';
import type { Server as HttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TlsOptions } from 'node:tls';
import { type Clock, type Logger, listenError, type Timer } from '@skarab/base';
import { networkOf } from './admission/client-network.ts';
import { ConnectionTable } from './admission/connection-table.ts';
import type { HttpLimits } from './http-limits.ts';
import { joinSmallChunks } from './small-chunks.ts';

/** Node's object for a request, over HTTP/1.1 or HTTP/2. */
export type Incoming = IncomingMessage | Http2ServerRequest;
/** Node's object for a response, over HTTP/1.1 or HTTP/2. */
export type Outgoing = ServerResponse | Http2ServerResponse;

/** Whether the response can no longer be sent. */
export function isClosed(outgoing: Outgoing): boolean {
  return 'stream' in outgoing ? outgoing.stream.destroyed : outgoing.destroyed;
}

export interface HttpPortOptions {
  readonly limits: HttpLimits;
  /** The TLS options of the port. Default: no TLS. */
  readonly tls?: TlsOptions | undefined;
  readonly keepsProcessAlive: boolean;
  readonly onRequest: (incoming: Incoming, outgoing: Outgoing) => void;
  /**
   * Takes over connections that become WebSockets. Default: the request is served as if it had not asked for an
   * upgrade.
   */
  readonly onUpgrade?: ((incoming: IncomingMessage, socket: Duplex, head: Buffer) => void) | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The start of HTTP/2's connection preface. No method of HTTP/1.1 begins like this. Source: RFC 9113, 3.4. */
const HTTP2_PREFACE = 'PRI';
const MAX_STREAMS = 250;
/** HTTP/2 connections without requests are closed after this time. Browsers and clients reconnect. */
const IDLE_SESSION_MS = 60_000;

type SocketListener = (this: Server, socket: Socket) => void;

const idOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

export class HttpPort {
  readonly #options: HttpPortOptions;
  readonly #server: Server;
  readonly #serveHttp1: SocketListener;
  /** The HTTP/2 server, which is created when the first HTTP/2 connection arrives. */
  #http2: Http2Server | undefined;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #table: ConnectionTable;
  /** All open connections. */
  readonly #sockets = new Set<Socket>();
  /** Connections that have sent nothing yet. */
  readonly #silent = new Set<Socket>();

  /** @throws Error if a key, certificate or cipher is invalid. */
  constructor(options: HttpPortOptions) {
    const { limits, tls, keepsProcessAlive, onUpgrade } = options;
    this.#options = options;
    this.#table = new ConnectionTable(limits.maxConnections, limits.maxConnectionsPerAddress);

    const onRequest = (incoming: IncomingMessage, outgoing: ServerResponse): void => {
      if (incoming.headers['transfer-encoding'] !== undefined) joinSmallChunks(incoming, this.#options.clock);
      options.onRequest(incoming, outgoing);
    };

    const settings = {
      headersTimeout: limits.headersMs,
      // Turn off Node's request timeout, because some bodies are endless streams. `HttpRequest.bytes` enforces the time
      // limit for the other bodies.
      requestTimeout: 0,
      connectionsCheckingInterval: limits.headersMs / 2,
      maxHeaderSize: limits.maxHeaderBytes,
      // Upgrade only requests for WebSockets. In cleartext, Java's HTTP client offers an upgrade to HTTP/2 with every
      // request, and those requests must not be treated as WebSockets.
      shouldUpgradeCallback: ({ headers }: IncomingMessage) =>
        onUpgrade !== undefined && headers.upgrade?.toLowerCase() === 'websocket',
    };

    this.#server =
      tls === undefined
        ? process.getBuiltinModule('node:http').createServer(settings, onRequest)
        : process
            .getBuiltinModule('node:https')
            .createServer(
              { ...settings, ...tls, handshakeTimeout: limits.headersMs, ALPNProtocols: ['h2', 'http/1.1'] },
              onRequest,
            );
    if (onUpgrade !== undefined) this.#server.on('upgrade', onUpgrade);

    const readyEvent = tls === undefined ? 'connection' : 'secureConnection';
    this.#serveHttp1 = this.#server.listeners(readyEvent)[0] as SocketListener;
    this.#server.off(readyEvent, this.#serveHttp1);
    this.#server.prependListener('connection', (socket) => this.#onAccepted(socket));
    this.#server.on(readyEvent, (socket: Socket) => this.#awaitFirstBytes(socket));
    if (!keepsProcessAlive) this.#server.unref();
  }

  /** The bound port. */
  get number(): number {
    const address = this.#server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  }

  /** @throws TransportError LISTEN. */
  listen(host: string, port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const onError = (error: NodeJS.ErrnoException): void => reject(listenError(`${host}:${port}`, error));
      this.#server.once('error', onError);
      this.#server.listen({ host, port }, () => {
        this.#server.off('error', onError);
        this.#server.on('error', (error) => this.#options.logger.error({ error: error.message }, 'HTTP server failed'));
        resolve();
      });
    });
  }

  /**
   * Replaces the TLS options for new connections.
   *
   * @throws Error if a key, certificate or cipher is invalid.
   */
  replaceTls(options: TlsOptions): void {
    (this.#server as HttpsServer).setSecureContext(options);
  }

  /** Stops accepting; resolves when all connections are closed. */
  close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#silent) socket.destroy();
    for (const session of this.#sessions) session.close();
    return closed;
  }

  /**
   * Closes all HTTP/1.1 connections. HTTP/2 connections need no such call: after `close`, each ends once its last
   * response is sent.
   */
  closeHttp1(): void {
    this.#server.closeAllConnections();
  }

  /** Closes all connections immediately. */
  destroy(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /**
   * Call this for each request that was admitted. Its connection is then no longer among the first to be closed when
   * the port is full.
   */
  onAdmitted({ socket }: Incoming): void {
    if (this.#table.hasUnadmitted) this.#table.onAdmitted(idOf(socket));
  }

  #onAccepted(socket: Socket): void {
    if (!this.#options.keepsProcessAlive) socket.unref();
    const connection = { id: idOf(socket), network: networkOf(socket.remoteAddress), close: () => socket.destroy() };
    this.#sockets.add(socket);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#table.delete(connection);
    });
    // Close a rejected connection in a microtask, because Node's own TLS listener runs next and needs an open socket.
    if (!this.#table.add(connection)) queueMicrotask(connection.close);
  }

  #awaitFirstBytes(socket: Socket): void {
    this.#silent.add(socket);
    const onEnd = (): void => {
      socket.destroy();
    };
    let received: Buffer = Buffer.alloc(0);

    const onReadable = (): void => {
      const chunk = socket.read() as Buffer | null;
      if (chunk === null) return;
      received = received.length === 0 ? chunk : Buffer.concat([received, chunk]);
      const start = received.toString('latin1', 0, HTTP2_PREFACE.length);
      const isHttp2 = start === HTTP2_PREFACE;
      if (!isHttp2 && HTTP2_PREFACE.startsWith(start)) return;
      socket.unshift(received);
      this.#silent.delete(socket);
      socket.off('readable', onReadable).off('end', onEnd).off('timeout', onEnd).setTimeout(0);
      if (isHttp2) this.#serveHttp2(socket);
      else this.#serveHttp1.call(this.#server, socket);
    };

    socket
      .on('readable', onReadable)
      // Never remove this error listener. Without it, Node would keep reading after a TLS error, and buffer everything
      // that it receives.
      .on('error', onEnd)
      .on('end', onEnd)
      .on('timeout', onEnd)
      .once('close', () => this.#silent.delete(socket))
      .setTimeout(this.#options.limits.headersMs);
  }

  #serveHttp2(socket: Socket): void {
    // Node's HTTP/1.1 server allows half-open connections. Turn that off here, because an HTTP/2 session would
    // otherwise stay open after its client has closed the connection.
    socket.allowHalfOpen = false;
    this.#http2 ??= this.#newHttp2Server();
    this.#http2.emit('connection', socket);
  }

  #newHttp2Server(): Http2Server {
    const { limits, onRequest } = this.#options;
    const settings = { maxConcurrentStreams: MAX_STREAMS, maxHeaderListSize: limits.maxHeaderBytes };
    const server = process.getBuiltinModule('node:http2').createServer({ settings }, onRequest);
    server.on('session', (session) => this.#onSession(session));
    // Ignore session errors. Such an error also ends the session's requests, and each request handles it.
    server.on('sessionError', () => {});
    return server;
  }

  #onSession(session: ServerHttp2Session): void {
    this.#sessions.add(session);
    session.once('close', () => this.#sessions.delete(session));
    let streams = 0;

    session.on('stream', (stream) => {
      streams++;
      if (!stream.endAfterHeaders) joinSmallChunks(stream, this.#options.clock);
      let deadline: Timer | undefined;
      stream.once('finish', () => {
        // The response is complete, so the rest of the request is not needed. Some clients read the response only after
        // sending the whole request, so give them a limited time to finish.
        if (!stream.destroyed)
          deadline = this.#options.clock.after(this.#options.limits.requestMs, () => stream.close());
      });
      stream.once('close', () => {
        streams--;
        deadline?.cancel();
      });
    });

    session.setTimeout(IDLE_SESSION_MS, () => {
      if (streams === 0) session.close();
    });
  }
}
