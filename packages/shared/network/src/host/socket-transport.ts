/**
 * The base of the TCP and TLS transports, which both use a Node socket. It implements fair reading, writing,
 * back-pressure and closing.
 *
 * All connections of the process read through one receive buffer, so an idle connection has no buffer of its own.
 *
 * Node keeps reading from one socket until the socket is empty, up to 32 times. A client that sends faster than its
 * requests are handled would starve all other connections for hundreds of milliseconds. So such a connection yields to
 * the event loop after each `MAX_BURST_BYTES`.
 */

import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { realTimers } from '@skarab/base';
import { canonicalAddress } from '@skarab/security';
import type { TlsSession, Transport, TransportEvents } from '../transport.ts';

const RECEIVE_BUFFER_BYTES = 128 * 1024;

export const MAX_BURST_BYTES = 256 * 1024;

export const sharedReceiveBuffer = Buffer.allocUnsafeSlow(RECEIVE_BUFFER_BYTES);

const NOTHING = Buffer.alloc(0);

export abstract class SocketTransport implements Transport {
  /**
   * The socket in use. It is the accepted socket at first, and `start` replaces it with the socket that carries the
   * frames.
   */
  protected socket: Socket;
  /** The bytes received since the socket was last empty, or since it last yielded to other connections. */
  #burstBytes = 0;
  #isPaused = false;
  readonly remoteAddress: string;

  constructor(accepted: Socket) {
    this.socket = accepted;
    this.remoteAddress = canonicalAddress(accepted.remoteAddress ?? '');
  }

  get localAddress(): string {
    return canonicalAddress(this.socket.localAddress ?? '');
  }

  get localPort(): number {
    return this.socket.localPort ?? 0;
  }

  get remotePort(): number {
    return this.socket.remotePort ?? 0;
  }

  get tls(): TlsSession | undefined {
    return undefined;
  }

  get isClosed(): boolean {
    return this.socket.destroyed;
  }

  get queuedBytes(): number {
    return this.socket.writableLength;
  }

  abstract start(events: TransportEvents): void;

  pause(): void {
    this.#isPaused = true;
    this.socket.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.socket.resume();
  }

  /** Counts received bytes. Returns false if the connection must wait for its next turn. */
  protected mayContinue(isEmpty: boolean, length: number): boolean {
    this.#burstBytes = isEmpty ? 0 : this.#burstBytes + length;
    if (this.#burstBytes < MAX_BURST_BYTES) return true;
    this.#burstBytes = 0;
    realTimers.setImmediate(() => {
      if (!this.#isPaused && !this.isClosed) this.socket.resume();
    });
    return false;
  }

  write(chunks: readonly Uint8Array[]): number {
    const { socket } = this;
    let bytes = 0;
    if (chunks.length > 1) socket.cork();
    for (const chunk of chunks) {
      if (chunk.byteLength === 0) continue;
      bytes += chunk.byteLength;
      socket.write(chunk);
    }
    if (chunks.length > 1) socket.uncork();
    return bytes;
  }

  async flushed(): Promise<void> {
    const { socket } = this;
    if (this.queuedBytes === 0 || this.isClosed) return;
    await new Promise<void>((resolve) => {
      if (!socket.writableNeedDrain) {
        socket.write(NOTHING, () => resolve());
        return;
      }
      const onEvent = (): void => {
        socket.off('drain', onEvent);
        socket.off('close', onEvent);
        resolve();
      };
      socket.on('drain', onEvent);
      socket.on('close', onEvent);
    });
  }

  close(error?: Error): void {
    this.socket.destroy(error);
  }
}
