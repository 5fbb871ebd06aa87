/**
 * The server side of TLS: runs the handshakes of a listener's connections.
 *
 * 1. An accepted connection waits for its ClientHello.
 * 2. It then waits in a queue for its handshake to start.
 * 3. After a successful handshake, frames are read from the secured socket.
 *
 * A connection is closed if its handshake fails or times out, or if too many connections are waiting.
 *
 * A handshake with an RSA key takes about a millisecond of CPU time, so only one handshake starts in each turn of the
 * event loop. When a thousand clients connect at once, the requests of other clients are delayed by about a
 * millisecond, not by a second. The handshakes run in a `tls.Server` that never listens, because Node verifies client
 * certificates only in a `tls.Server`.
 */
import type { Socket } from 'node:net';
import type { Server, TLSSocket } from 'node:tls';
import {
  type CertificatePrincipal,
  certificatePrincipal,
  nodeTlsOptions,
  type ServerTlsOptions,
} from '@skarab/security';
import type { TransportFactory } from '../transport.ts';
import { type TlsSettings, TlsTransport } from './tls-transport.ts';

/** The maximum number of connections whose handshake has not started. Each has buffered at most 64 KiB. */
const MAX_WAITING = 5_000;
const MAX_HANDSHAKES = 1_000;

/** Provides TLS for the connections of one listener. The TLS work runs either in this thread or in network threads. */
export interface Acceptor {
  /** Creates the transport of an accepted connection. */
  readonly transport: TransportFactory;
  /** Replaces keys and certificates for new connections. They must be valid. */
  replaceOptions(options: ServerTlsOptions): void;
}

export class TlsAcceptor implements Acceptor {
  readonly settings: TlsSettings;
  readonly principalOf: CertificatePrincipal;
  readonly #transports = new WeakMap<Socket, TlsTransport>();
  readonly #waiting = new Set<TlsTransport>();
  /** The waiting connections that have sent their ClientHello. */
  readonly #ready = new Set<TlsTransport>();
  readonly #running = new Set<TlsTransport>();
  #server: Server;
  #requiresCertificate: boolean;

  /** @throws Error if a key, certificate, cipher or rule is invalid. */
  constructor(settings: TlsSettings) {
    this.settings = settings;
    this.principalOf = certificatePrincipal(settings.principalRules);
    this.#server = this.#newServer(settings.options);
    this.#requiresCertificate = settings.options.rejectUnauthorized === true;
  }

  readonly transport: TransportFactory = (accepted) => {
    const transport = new TlsTransport(accepted, this);
    this.#transports.set(accepted, transport);
    return transport;
  };

  replaceOptions(options: ServerTlsOptions): void {
    this.#server = this.#newServer(options);
    this.#requiresCertificate = options.rejectUnauthorized === true;
  }

  onAccepted(transport: TlsTransport): void {
    addToPhase(this.#waiting, transport, MAX_WAITING);
  }

  /** Called when the ClientHello arrives. Calls `transport.handshake` in one of the next turns of the event loop. */
  onHello(transport: TlsTransport): void {
    this.#ready.add(transport);
    if (this.#ready.size === 1) this.settings.clock.soon(() => this.#startNext());
  }

  /** Called when the handshake is complete or the connection is closed. */
  onEnded(transport: TlsTransport): void {
    for (const phase of [this.#waiting, this.#ready, this.#running]) phase.delete(transport);
  }

  /** Returns the error to report for a connection that closed during its handshake without emitting an error event. */
  errorWithoutEvent(): Error {
    // If a client certificate is required but not trusted, Node closes the connection without an error event.
    if (this.#requiresCertificate)
      return new Error('closed during the handshake; perhaps the client certificate is not trusted');
    return Object.assign(new Error('closed by the client'), { code: 'ECONNRESET' });
  }

  #startNext(): void {
    const [next] = this.#ready;
    if (next === undefined) return;
    this.#waiting.delete(next);
    addToPhase(this.#running, next, MAX_HANDSHAKES);
    next.handshake(this.#server);
    this.#ready.delete(next);
    if (this.#ready.size > 0) this.settings.clock.soon(() => this.#startNext());
  }

  #newServer(options: ServerTlsOptions): Server {
    // Loaded on first use, because it takes megabytes of memory.
    const { createServer } = process.getBuiltinModule('node:tls');
    const transportOf = (secured: TLSSocket): TlsTransport | undefined =>
      this.#transports.get(acceptedSocketOf(secured));
    const server = createServer(nodeTlsOptions(options), (secured) => transportOf(secured)?.onSecured(secured));
    server.on('tlsClientError', (error, secured) => transportOf(secured)?.close(error));
    return server;
  }
}

/**
 * Adds a connection to a handshake phase. If the phase then has too many connections, the oldest is closed, because it
 * is the least likely to continue.
 */
function addToPhase(phase: Set<TlsTransport>, transport: TlsTransport, limit: number): void {
  phase.add(transport);
  const [oldest] = phase;
  if (phase.size <= limit || oldest === undefined) return;
  phase.delete(oldest);
  oldest.close(new Error(`more than ${limit} unfinished TLS handshakes`));
}

/** Returns the TCP socket that a TLS socket wraps. */
function acceptedSocketOf(secured: TLSSocket): Socket {
  return (secured as unknown as { readonly _parent: Socket })._parent;
}
