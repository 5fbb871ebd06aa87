/** The interfaces of this package: the frame handler, the connection as the handler sees it, and the listener. */
import type { Buffer } from 'node:buffer';
import type { RecordsPayload } from '@skarab/protocol';
import type { Principal, SaslAuthenticator } from '@skarab/security';
import type { TlsSession } from './transport.ts';

/**
 * One response, split into chunks that are sent in order without being concatenated. Each chunk is released once it has
 * been sent or the connection has closed.
 */
export type ResponseChunks = readonly RecordsPayload[];

/** A connection as its `FrameHandler` sees it. */
export interface PeerConnection {
  readonly id: string;
  readonly listenerName: string;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /**
   * The client's principal. It comes from SASL if the client has used SASL, and otherwise from its certificate. Without
   * either, it is ANONYMOUS.
   */
  readonly principal: Principal;
  /** The connection's authenticator, or undefined on a listener without SASL. */
  readonly sasl: SaslAuthenticator | undefined;
  /** The connection's TLS session, or undefined on a listener without TLS. */
  readonly tls: TlsSession | undefined;
  /** The name and version that the client has sent with ApiVersions (KIP-511). */
  clientSoftware: { readonly name: string; readonly version: string };
  readonly isClosed: boolean;
  /**
   * Stops reading from the connection and starts none of its requests for `durationMs`. Running requests still get
   * their response.
   */
  mute(durationMs: number): void;
  /** Closes the connection immediately; logs the `reason`, if any. */
  close(reason?: string): void;
  /** Closes the connection once the responses to its pending requests have been sent. */
  closeWhenIdle(): void;
}

/** Handles the requests of connections. A frame is a request without its length. */
export interface FrameHandler {
  /**
   * Returns whether this request may run concurrently with earlier requests for which this method also returned true.
   */
  overlaps(frame: Buffer): boolean;
  /**
   * Handles one request. Calls `respond` exactly once: with the response, or with null if the request has no response.
   * It must not throw. If an error cannot be reported in a response, it calls `connection.close(reason)`.
   */
  handle(connection: PeerConnection, frame: Buffer, respond: (response: ResponseChunks | null) => void): void;
  /** Called once when a connection is closed. Later responses are dropped. */
  onClosed(connection: PeerConnection): void;
}

/** A port that serves connections. */
export interface ServerListener {
  readonly name: string;
  /** The bound port; 0 before `bind`. */
  readonly port: number;
  /**
   * Binds the port.
   *
   * @throws TransportError LISTEN.
   */
  bind(): Promise<void>;
  /** Starts to serve connections. */
  open(): void;
  /** Closes each connection once its pending requests have been answered, or after `graceMs` at the latest. */
  stop(graceMs: number): Promise<void>;
  /** Returns the open connections. */
  connections(): Iterable<PeerConnection>;
  /** Closes all connections immediately. */
  closeAll(): void;
  /** Closes the connections for which `matches` returns true. */
  closeWhere(matches: (connection: PeerConnection) => boolean): void;
}

/** Counts connections and bytes. Its methods must be fast and must not throw. */
export interface NetworkProbe {
  onAccepted(): void;
  onRefused(): void;
  onClosed(): void;
  onBytesIn(bytes: number): void;
  onBytesOut(bytes: number): void;
}

/** A probe that counts nothing. */
export const silentProbe: NetworkProbe = {
  onAccepted: () => {},
  onRefused: () => {},
  onClosed: () => {},
  onBytesIn: () => {},
  onBytesOut: () => {},
};
