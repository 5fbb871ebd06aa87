/** The transport of one TLS connection. `TlsAcceptor` decides when its handshake runs. */

import type { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import type { Server, TLSSocket } from 'node:tls';
import type { Clock, Timer } from '@skarab/base';
import { ANONYMOUS, type CertificatePrincipal, type ServerTlsOptions } from '@skarab/security';
import type { TlsSession, TransportEvents } from '../transport.ts';
import { readInto } from './read-into.ts';
import { SocketTransport, sharedReceiveBuffer } from './socket-transport.ts';

/** The content type of a TLS handshake record, which is the first byte of every TLS connection. */
const HANDSHAKE_RECORD = 22;

/** What a connection reports to its `TlsAcceptor`. */
interface Handshakes {
  readonly settings: TlsSettings;
  readonly principalOf: CertificatePrincipal;
  onAccepted(transport: TlsTransport): void;
  onHello(transport: TlsTransport): void;
  onEnded(transport: TlsTransport): void;
  errorWithoutEvent(): Error;
}

export class TlsTransport extends SocketTransport {
  readonly #acceptor: Handshakes;
  readonly #accepted: Socket;
  #deadline: Timer | undefined;
  #events: TransportEvents | undefined;
  #session: TlsSession | undefined;
  #failure: Error | undefined;
  #isHandshaking = false;

  constructor(accepted: Socket, acceptor: Handshakes) {
    super(accepted);
    this.#accepted = accepted;
    this.#acceptor = acceptor;
  }

  override get tls(): TlsSession | undefined {
    return this.#session;
  }

  start(events: TransportEvents): void {
    this.#events = events;
    const { clock, handshakeTimeoutMs } = this.#acceptor.settings;
    const timedOut = (): void => this.close(new Error(`no TLS handshake within ${handshakeTimeoutMs} ms`));
    this.#deadline = clock.after(handshakeTimeoutMs, timedOut);
    this.#accepted.on('error', (error) => {
      this.#failure ??= error;
    });
    this.#accepted.on('close', () => this.#onClosed());
    this.#accepted.once('readable', () => this.#onReadable());
    this.#acceptor.onAccepted(this);
  }

  /** Runs the handshake, whose first message has arrived. */
  handshake(server: Server): void {
    // Check whether the socket is already destroyed, because its 'close' event comes only some time later.
    if (this.#accepted.destroyed) return;
    this.#isHandshaking = true;
    server.emit('connection', this.#accepted);
  }

  /** Called when the handshake has succeeded. */
  onSecured(secured: TLSSocket): void {
    const events = this.#events!;
    this.#isHandshaking = false;
    this.socket = secured;
    const certificate = secured.getPeerX509Certificate();
    if (certificate !== undefined && !secured.authorized) {
      this.close(new Error(`untrusted client certificate: ${secured.authorizationError}`));
      return;
    }

    const principal = certificate === undefined ? ANONYMOUS : this.#acceptor.principalOf(certificate);
    if (principal === undefined) {
      this.close(new Error('no rule of ssl.principal.mapping.rules applies to the client certificate'));
      return;
    }

    this.#deadline?.cancel();
    this.#acceptor.onEnded(this);
    this.#session = {
      protocol: secured.getProtocol() ?? '',
      cipher: secured.getCipher().standardName,
      principal,
    };
    this.#acceptor.settings.onHandshake?.(this.remoteAddress, undefined);

    const onRead = (length: number): boolean => {
      events.onBytes(sharedReceiveBuffer, length);
      return this.mayContinue(false, length);
    };

    if (!readInto(sharedReceiveBuffer, secured, onRead))
      secured.on('data', (chunk: Buffer) => events.onBytes(chunk, chunk.length));
    secured.on('drain', () => events.onDrained());

    // Close on a TLS error. Otherwise Node would keep reading, and buffer everything that it receives.
    secured.on('error', (error) => this.close(error));
    secured.allowHalfOpen = true;
    secured.on('end', () => events.onEnded());
  }

  override close(error?: Error): void {
    this.#failure ??= error;
    this.#isHandshaking = false;
    // Sends close_notify, if the socket accepts it immediately.
    if (this.#session !== undefined) this.socket.end();
    this.socket.destroy();
  }

  /**
   * Called when the first bytes arrive. They are left in the accepted socket, because the TLS socket reads them from
   * there.
   */
  #onReadable(): void {
    const first: Buffer | null = this.#accepted.read(1);
    if (first === null) {
      this.close();
      return;
    }
    this.#accepted.unshift(first);
    if (first[0] === HANDSHAKE_RECORD) this.#acceptor.onHello(this);
    else this.close(new Error('the client does not use TLS; it needs security.protocol=SSL or SASL_SSL'));
  }

  #onClosed(): void {
    if (this.#isHandshaking) this.#failure ??= this.#acceptor.errorWithoutEvent();
    this.#deadline?.cancel();
    this.#acceptor.onEnded(this);
    if (this.#session === undefined && this.#failure !== undefined)
      this.#acceptor.settings.onHandshake?.(this.remoteAddress, this.#failure);
    this.#events?.onClosed(this.#failure);
  }
}

/** The settings of a listener that are plain data, and so can be sent to a thread. */
export interface TlsConfiguration {
  /** Keys, certificates, and whether clients need a certificate. */
  readonly options: ServerTlsOptions;
  /**
   * The value of `ssl.principal.mapping.rules`. If no rule applies to a client's certificate, the client is
   * disconnected.
   */
  readonly principalRules: string;
  /** The connection is closed if its handshake takes longer than this. */
  readonly handshakeTimeoutMs: number;
}

export interface TlsSettings extends TlsConfiguration {
  /** Called after each handshake. Clients that connect and send nothing, as health checks do, are not reported. */
  readonly onHandshake?: (remoteAddress: string, failure: Error | undefined) => void;
  readonly clock: Clock;
}
