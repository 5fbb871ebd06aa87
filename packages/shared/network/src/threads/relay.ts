/**
 * One connection in a network thread. It passes the bytes that its transport receives to the main thread, and sends the
 * bytes that the main thread writes. `ThreadTransport` is the other end.
 */
import type { Buffer } from 'node:buffer';
import { nextTurn, systemClock } from '@skarab/base';
import { keptBytes, type Mailbox } from '@skarab/threads';
import { FrameEnds } from '../core/frame-ends.ts';
import type { FramePool } from '../core/frame-pool.ts';
import { ReadCredit, type SharedCredit } from '../core/read-credit.ts';
import { ResponseWriter } from '../host/response-writer.ts';
import type { Transport } from '../transport.ts';
import { filePartSource } from './file-part-source.ts';
import { type FromConnection, failureOf, type ToConnection, type WritePart } from './messages.ts';

/**
 * A write confirmation wakes the main thread only once the written bytes add up to this size. The delay is safe,
 * because the main thread stops starting requests only when several times this many bytes are unconfirmed.
 */
const URGENT_BYTES = 128 * 1024;

/**
 * How often the main thread is told that a long response is still being sent, so that it does not treat the connection
 * as idle.
 */
const PROGRESS_MS = 100;

/** What all connections of a thread share. */
export interface RelaySettings {
  readonly mailbox: Pick<Mailbox<FromConnection>, 'post' | 'postLater'>;
  readonly pool: FramePool;
  readonly credit: SharedCredit;
  /** Called when the connection accepts no more messages. */
  readonly onClosed: (id: number) => void;
}

export class Relay {
  readonly #id: number;
  readonly #transport: Transport;
  readonly #settings: RelaySettings;
  readonly #writer: ResponseWriter;
  readonly #credit: ReadCredit;
  readonly #frameEnds = new FrameEnds();
  /** The `received` message. It is always the same object, so that the mailbox merges consecutive bytes. */
  #received: FromConnection | undefined;
  #isReading = true;
  #unconfirmedWrites = 0;
  /** The number of bytes written since a confirmation last woke the main thread. */
  #quietBytes = 0;
  #isAwaited = false;
  #isConfirming = false;
  #nextProgressMs = 0;
  #openFiles = 0;
  #isClosed = false;

  constructor(id: number, transport: Transport, settings: RelaySettings) {
    this.#id = id;
    this.#transport = transport;
    this.#settings = settings;
    this.#credit = new ReadCredit(settings.credit);
    this.#writer = new ResponseWriter(
      transport,
      settings.pool,
      { onBytesOut: () => this.#onSent() },
      () => void this.#confirm(),
    );

    transport.start({
      space: () => undefined,
      onFilled: () => {},
      onBytes: (chunk, length) => this.#onBytes(chunk.subarray(0, length)),
      onDrained: () => {},
      onEnded: () => settings.mailbox.post({ kind: 'ended', id }),
      onClosed: (error) => this.#onClosed(error),
    });
  }

  onMessage(message: ToConnection, bytes: Buffer): void {
    switch (message.kind) {
      case 'write':
        this.#write(message.parts, keptBytes(bytes));
        break;
      case 'flush':
        this.#isAwaited = true;
        void this.#confirm();
        break;
      case 'taken':
        this.#credit.onConfirmed(message.bytes);
        this.#followCredit();
        break;
      case 'close':
        this.#transport.close();
    }
  }

  #onBytes(bytes: Buffer): void {
    const { mailbox } = this.#settings;
    if (this.#received === undefined) {
      mailbox.post({ kind: 'secured', id: this.#id, session: this.#transport.tls });
      this.#received = { kind: 'received', id: this.#id };
    }
    this.#credit.onRead(bytes.length);
    // The main thread can do nothing with a part of a frame, so it is not woken for that unless reading has to stop.
    if (this.#frameEnds.pass(bytes) || !this.#credit.mayRead) mailbox.post(this.#received, [bytes]);
    else mailbox.postLater(this.#received, [bytes]);
    this.#followCredit();
  }

  #followCredit(): void {
    if (this.#isReading === this.#credit.mayRead) return;
    this.#isReading = !this.#isReading;
    if (this.#isReading) this.#transport.resume();
    else this.#transport.pause();
  }

  #write(parts: readonly WritePart[], bytes: Buffer): void {
    let position = 0;
    const chunks = parts.map((part) => {
      if (typeof part !== 'number') {
        this.#openFiles++;
        this.#quietBytes += part.byteLength;
        return filePartSource(part, () => this.#onFileReleased());
      }
      position += part;
      return bytes.subarray(position - part, position);
    });
    this.#quietBytes += bytes.length;
    this.#unconfirmedWrites++;
    this.#writer.write(chunks);
    void this.#confirm();
  }

  #onSent(): void {
    const nowMs = systemClock.monotonicMs();
    if (!this.#writer.isStreaming || nowMs < this.#nextProgressMs) return;
    this.#nextProgressMs = nowMs + PROGRESS_MS;
    this.#settings.mailbox.post({ kind: 'written', id: this.#id, writes: 0 });
  }

  /**
   * Sends a confirmation to the main thread once the operating system has accepted the pending writes. If a file is
   * still being sent, the confirmation is left to a later call, which the response writer makes when it has finished.
   */
  async #confirm(): Promise<void> {
    if (this.#isConfirming) return;
    this.#isConfirming = true;
    const transport = this.#transport;
    // Wait for the next turn of the event loop. A TLS socket reports a write as complete only at the end of the turn,
    // even if the operating system accepted it at once.
    await nextTurn(systemClock);
    while (transport.queuedBytes > 0 && !transport.isClosed) await transport.flushed();
    this.#isConfirming = false;
    if (this.#writer.isStreaming || transport.isClosed) return;
    const { mailbox } = this.#settings;
    const message = { kind: 'written', id: this.#id, writes: this.#unconfirmedWrites } as const;
    this.#unconfirmedWrites = 0;
    if (this.#isAwaited || this.#quietBytes >= URGENT_BYTES) {
      this.#isAwaited = false;
      this.#quietBytes = 0;
      mailbox.post(message);
    } else mailbox.postLater(message);
  }

  #onClosed(error: Error | undefined): void {
    this.#credit.onClosed();
    this.#writer.destroy();
    this.#isClosed = true;
    this.#settings.onClosed(this.#id);
    this.#settings.mailbox.post({ kind: 'closed', id: this.#id, failure: error && failureOf(error) });
    this.#reportIfReleased();
  }

  #onFileReleased(): void {
    this.#openFiles--;
    this.#reportIfReleased();
  }

  /**
   * Tells the main thread when a closed connection has finished its last file read. A read may outlast the connection.
   * Until the read ends, the main thread must not close the file's descriptor, which could be reused for another file.
   */
  #reportIfReleased(): void {
    if (this.#isClosed && this.#openFiles === 0) this.#settings.mailbox.post({ kind: 'released', id: this.#id });
  }
}
