/**
 * The byte streams that client connections use: TCP, or memory in tests.
 */
import type { Buffer } from 'node:buffer';
import type { ApiInfo } from '@skarab/protocol';

export interface Address {
  /** The host name or IP address to connect to. */
  readonly host: string;
  /** The TCP port to connect to. */
  readonly port: number;
  /** The ID of the broker at this address, or undefined for a bootstrap server. */
  readonly nodeId?: number;
}

/** The events of a client connection. `onClosed` is called exactly once, and is always the last event. */
export interface SocketEvents {
  /** Called when the connection is open, with the socket's file descriptor if it has one. */
  onOpen(descriptor?: number): void;
  /** Called when the bytes `chunk[0, length)` have arrived. The chunk is valid only during the call. */
  onBytes(chunk: Buffer, length: number): void;
  /**
   * Returns the buffer into which the next bytes should be read. `onFilled` is called once they are there. If the
   * result is undefined, the bytes are passed to `onBytes` instead.
   */
  space?(): Buffer | undefined;
  /** Called when the next `length` bytes have been written to the buffer that `space` returned last. */
  onFilled?(length: number): void;
  /**
   * Called when the connection has ended or could not be opened.
   * - `isRefused` is true only if the remote machine refused the connection because nothing listens there. Resets,
   *   unknown names and timeouts do not count.
   * - `isUntrusted` is true if one side does not trust the other's certificate.
   * - `cause` is the socket's error, if there was one.
   */
  onClosed(reason: string, isRefused?: boolean, isUntrusted?: boolean, cause?: Error): void;
}

/** A stream of bytes in both directions. */
export interface SocketChannel {
  /**
   * Sends chunks in order without concatenating them. Calls `onWritten` once they have left this process, or once it is
   * certain that they never will.
   */
  write(chunks: readonly Uint8Array[], onWritten?: () => void): void;
  /**
   * Closes the stream. `onClosed` is then called, possibly before this method returns. The requests in flight fail with
   * a TransportError whose code is `code`.
   */
  close(code?: string): void;
}

/** Opens connections. */
export interface Dialer {
  dial(address: Address, events: SocketEvents): SocketChannel;
}

/** Notified of what happens on the connections to nodes, for metrics. */
export interface ConnectionObserver {
  /** Called when a new connection is ready for requests. */
  onConnected(node: string): void;
  /**
   * Called for each response. `latencyMs` is the time since the request was sent, and `sizeInBytes` is the size of the
   * response.
   */
  onResponse(node: string, api: ApiInfo, latencyMs: number, sizeInBytes: number): void;
}

/** The node that a client expects at an address (KIP-1242). */
export interface NodeIdentity {
  readonly clusterId: string;
  readonly nodeId: number;
}
