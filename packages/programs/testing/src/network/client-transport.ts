/**
 * The broker's end of a client's connection, whose bytes can be delayed or lost.
 */
import { Buffer } from 'node:buffer';
import type { TlsSession, Transport, TransportEvents } from '@skarab/network';
import { clientIdOf } from './client-id.ts';
import { Line, type LineConditions } from './line.ts';

interface ClientTransportEvents {
  /** Called once the client ID is known, before the broker receives the first request. */
  onIdentified(transport: ClientTransport): void;
  onClosed(transport: ClientTransport): void;
}

const NOTHING = Buffer.alloc(0);

export class ClientTransport implements Transport {
  readonly #transport: Transport;
  readonly #events: ClientTransportEvents;
  readonly #toBroker = new Line();
  readonly #toClient = new Line();
  #clientId: string | undefined;
  #firstBytes = NOTHING;
  #isClosing = false;
  /** The function that tells the broker that the connection has ended. It is undefined while the connection is open. */
  #end: (() => void) | undefined;

  constructor(transport: Transport, events: ClientTransportEvents) {
    this.#transport = transport;
    this.#events = events;
  }

  /** The client's `client.id`, or undefined until its first request has arrived. */
  get clientId(): string | undefined {
    return this.#clientId;
  }

  get localAddress(): string {
    return this.#transport.localAddress;
  }

  get localPort(): number {
    return this.#transport.localPort;
  }

  get remoteAddress(): string {
    return this.#transport.remoteAddress;
  }

  get remotePort(): number {
    return this.#transport.remotePort;
  }

  get tls(): TlsSession | undefined {
    return this.#transport.tls;
  }

  get isClosed(): boolean {
    return this.#transport.isClosed;
  }

  get queuedBytes(): number {
    return this.#transport.queuedBytes;
  }

  start(events: TransportEvents): void {
    let isEnded = false;

    this.#transport.start({
      space: () => (this.#clientId !== undefined && this.#toBroker.isClear ? events.space() : undefined),
      onFilled: (length) => this.#toBroker.send(length, () => events.onFilled(length)),
      onBytes: (chunk, length) => {
        if (this.#clientId === undefined) this.#identify(chunk.subarray(0, length));
        if (this.isClosed) return;
        const bytes = this.#toBroker.isClear ? chunk : Buffer.from(chunk.subarray(0, length));
        this.#toBroker.send(length, () => events.onBytes(bytes, length));
      },
      onDrained: () => events.onDrained(),
      onEnded: () => this.#toBroker.send(0, () => events.onEnded()),
      onClosed: (error) => {
        this.#end = () => {
          if (isEnded) return;
          isEnded = true;
          this.#toBroker.close();
          this.#toClient.close();
          this.#events.onClosed(this);
          events.onClosed(error);
        };
        // Tell the broker about the closed connection only after the client's last bytes have been delivered.
        if (this.#isClosing) this.#end();
        else this.#toBroker.send(0, this.#end);
      },
    });
  }

  /** Changes the conditions in both directions. */
  change(conditions: LineConditions): void {
    this.#toClient.change(conditions);
    this.#toBroker.change(conditions);
  }

  pause(): void {
    this.#transport.pause();
  }

  resume(): void {
    this.#transport.resume();
  }

  write(chunks: readonly Uint8Array[]): number {
    if (this.#toClient.isClear) return this.#transport.write(chunks);
    const bytes = Buffer.concat(chunks);
    this.#toClient.send(bytes.length, () => !this.isClosed && this.#transport.write([bytes]));
    return bytes.length;
  }

  flushed(): Promise<void> {
    return this.#transport.flushed();
  }

  close(error?: Error): void {
    this.#isClosing = true;
    if (this.#end === undefined) this.#transport.close(error);
    else this.#end();
  }

  #identify(bytes: Buffer): void {
    this.#firstBytes = Buffer.concat([this.#firstBytes, bytes]);
    this.#clientId = clientIdOf(this.#firstBytes);
    if (this.#clientId === undefined) return;
    this.#firstBytes = NOTHING;
    this.#events.onIdentified(this);
  }
}
