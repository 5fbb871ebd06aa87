/**
 * The transport interface: the bytes of one connection in both directions, without framing. Plain TCP and TLS
 * implement it.
 */
import type { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import type { ByteSource } from '@skarab/base';
import type { Principal } from '@skarab/security';

/** Creates the transport of an accepted connection from which nothing was read yet. */
export type TransportFactory = (accepted: Socket) => Transport;

export interface Transport {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The TLS session, which is known before the first bytes arrive. It is undefined over plain TCP. */
  readonly tls: TlsSession | undefined;
  /** May become true shortly before `onClosed` is called. Later writes are lost. */
  readonly isClosed: boolean;
  /** Number of written bytes that the operating system has not accepted yet. */
  readonly queuedBytes: number;
  /** Starts to read. Must be called once. */
  start(events: TransportEvents): void;
  /** Stops reading until `resume` is called. It is safe to call from an event handler. */
  pause(): void;
  resume(): void;
  /** Queues pieces in order without concatenating them; returns their total size. */
  write(chunks: readonly Uint8Array[]): number;
  /** Resolves once the operating system has accepted everything written, or the connection is closed. */
  flushed(): Promise<void>;
  /** Sends file bytes without copying them through this process; absent if the transport cannot do that. */
  sendFile?(source: ByteSource, offset: number): SendFileResult;
  /**
   * Like `write`, but also accepts file sources, which the transport reads and then releases. Only some transports have
   * this method. It does nothing and returns undefined if a source is not backed by a file.
   */
  writeFiles?(chunks: readonly (Uint8Array | ByteSource)[]): number | undefined;
  /** Closes the connection immediately; queued bytes may be lost. `onClosed` follows, with `error` if given. */
  close(error?: Error): void;
}

export interface TransportEvents {
  /** Called when a connection to another node is ready for writes. An accepted connection has no such event. */
  onOpened?(): void;
  /**
   * Returns the buffer into which the next bytes should be read. `onFilled` is called once they are there. If the
   * result is undefined, the bytes are passed to `onBytes` instead.
   */
  space(): Buffer | undefined;
  /** Called when the next `length` bytes have been written to the buffer that `space` returned last. */
  onFilled(length: number): void;
  /** Called when the bytes `chunk[0, length)` have arrived. The chunk is valid only during the call. */
  onBytes(chunk: Buffer, length: number): void;
  /** Called when the write queue has drained after it had exceeded the socket's high-water mark. */
  onDrained(): void;
  /** Called when the peer will send nothing more. The connection stays open until `close` is called. */
  onEnded(): void;
  /** Called exactly once, as the last event. `error` is set if the connection has failed. */
  onClosed(error: Error | undefined): void;
}

/**
 * The number of bytes sent, or the reason why none were sent:
 * - `queued`: earlier writes must be flushed first.
 * - `full`: the socket accepts nothing now. To learn when it is writable again, make a short ordinary write and wait
 *   for it to complete.
 * - `unable`: the next piece must be sent by an ordinary write.
 */
export type SendFileResult = number | 'queued' | 'full' | 'unable';

/** The result of a TLS handshake. */
export interface TlsSession {
  /** `TLSv1.2` or `TLSv1.3`. */
  readonly protocol: string;
  /** The cipher suite by its IANA name. */
  readonly cipher: string;
  /** The principal of the client's certificate; ANONYMOUS if it has sent none. */
  readonly principal: Principal;
}
