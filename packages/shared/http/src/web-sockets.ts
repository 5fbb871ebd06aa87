/**
 * WebSockets with back-pressure in both directions.
 */
import { Buffer } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '@skarab/base';
import { type RawData, type WebSocket, WebSocketServer } from 'ws';

/** One open WebSocket, as the handler of a `SocketRoute` uses it. */
export interface WebSocketChannel {
  /**
   * Yields the client's messages until either side closes the connection: text as strings, and binary data as bytes.
   * Iterate it only once.
   */
  messages(): AsyncIterable<string | Uint8Array>;
  /**
   * Sends a message. Resolves when there is room for the next message or the connection is closed, and never rejects.
   */
  send(data: string | Uint8Array): Promise<void>;
  /** Closes the connection with a status code from RFC 6455, 7.4. Default: 1000, a normal closure. */
  close(code?: number, reason?: string): void;
}

/** `send` waits while more than this is buffered. */
const MAX_BUFFERED_BYTES = 256 << 10;
/** Once this many received messages are queued, the server stops reading from the connection. */
const MAX_QUEUED = 16;
const PING_MS = 30_000;
/** The connection is closed if `send` has to wait longer than this. */
const STALL_MS = 60_000;
const NORMAL_CLOSURE = 1000;
/** Source: RFC 6455, 5.5. */
const MAX_REASON_BYTES = 123;

export class WebSockets {
  readonly #server: WebSocketServer;
  readonly #clock: Clock;
  readonly #channels = new Set<Channel>();

  constructor(maxMessageBytes: number, clock: Clock) {
    this.#clock = clock;
    this.#server = new WebSocketServer({ noServer: true, clientTracking: false, maxPayload: maxMessageBytes });
  }

  /** Completes the handshake. If the handshake is malformed, it is refused and `onOpen` is not called. */
  accept(incoming: IncomingMessage, socket: Duplex, head: Buffer, onOpen: (channel: WebSocketChannel) => void): void {
    this.#server.handleUpgrade(incoming, socket, head, (connection) => {
      const channel = new Channel(connection, this.#clock);
      this.#channels.add(channel);
      connection.once('close', () => this.#channels.delete(channel));
      onOpen(channel);
    });
  }

  closeAll(code: number): void {
    for (const channel of this.#channels) channel.close(code);
  }
}

class Channel implements WebSocketChannel {
  readonly #connection: WebSocket;
  readonly #clock: Clock;
  readonly #queue: (string | Uint8Array)[] = [];
  #onChange: (() => void) | undefined;
  #isAlive = true;
  #nextPing: Timer;

  constructor(connection: WebSocket, clock: Clock) {
    this.#connection = connection;
    this.#clock = clock;
    this.#nextPing = clock.after(PING_MS, () => this.#checkAlive());
    connection.on('pong', () => {
      this.#isAlive = true;
    });
    connection.on('message', (data, isBinary) => this.#onMessage(data, isBinary));
    connection.on('close', () => {
      this.#nextPing.cancel();
      this.#onChange?.();
    });
    // Ignore errors: the connection closes after each error, and the close is handled.
    connection.on('error', () => {});
  }

  async *messages(): AsyncIterable<string | Uint8Array> {
    for (;;) {
      const message = this.#queue.shift();
      if (message !== undefined) {
        if (this.#queue.length === 0) this.#connection.resume();
        yield message;
      } else if (this.#connection.readyState === this.#connection.CLOSED) return;
      else
        await new Promise<void>((resolve) => {
          this.#onChange = resolve;
        });
    }
  }

  async send(data: string | Uint8Array): Promise<void> {
    const { promise: sent, resolve } = Promise.withResolvers<void>();
    this.#connection.send(data, () => resolve());
    if (this.#connection.bufferedAmount <= MAX_BUFFERED_BYTES) return;
    const stalled = this.#clock.after(STALL_MS, () => this.#connection.terminate());
    await sent;
    stalled.cancel();
  }

  close(code = NORMAL_CLOSURE, reason = ''): void {
    this.#connection.close(code, Buffer.byteLength(reason) <= MAX_REASON_BYTES ? reason : reason.slice(0, 40));
  }

  #onMessage(data: RawData, isBinary: boolean): void {
    const bytes = data as Buffer;
    this.#queue.push(isBinary ? bytes : bytes.toString());
    if (this.#queue.length >= MAX_QUEUED) this.#connection.pause();
    this.#onChange?.();
  }

  #checkAlive(): void {
    // Do not treat a paused connection as dead, because it cannot read the response to a ping.
    if (!this.#isAlive && !this.#connection.isPaused) this.#connection.terminate();
    this.#isAlive = false;
    this.#connection.ping();
    this.#nextPing = this.#clock.after(PING_MS, () => this.#checkAlive());
  }
}
