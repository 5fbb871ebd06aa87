/**
 * One end of an ordered, two-way message channel between two threads. Each message may carry bytes.
 *
 * Waking a thread costs as much as handling a small request. So the messages of one turn of the event loop travel
 * together, and their bytes are copied through shared memory. A sender never waits for room in the shared memory: if it
 * is full, the bytes travel with their message. Callers must therefore limit the bytes that they have in flight.
 */
import { Buffer } from 'node:buffer';
import type { MessagePort, Transferable, Worker } from 'node:worker_threads';
import { copyBytes, systemClock } from '@skarab/base';
import { SharedRing } from './core/shared-ring.ts';

/**
 * Once this many bytes are pending, they are sent without waiting for the end of the turn, so that both threads work at
 * the same time.
 */
const EAGER_BYTES = 256 * 1024;
/** The longest time that a `postLater` message waits to be batched with another one. */
const LATER_MS = 5;
/**
 * With SKARAB_OVERWRITE_RELEASED=1, which this repository's tests set, released memory is overwritten with this byte.
 */
const OVERWRITTEN = 0xdd;
const NO_BYTES = Buffer.alloc(0);

/** A message with the range of its bytes in the ring, or with the bytes themselves. */
type Envelope<Message> = [message: Message, start: number, end: number] | [message: Message, bytes?: ArrayBuffer];

/** `bytes` are valid only during the call. */
export type Receiver<Message> = (message: Message, bytes: Buffer) => void;

/** A worker, or the port to its parent. */
type Port = Worker | MessagePort;

export class Mailbox<Sent> {
  readonly #port: Port;
  readonly #ring: SharedRing;
  #envelopes: Envelope<Sent>[] = [];
  #transferred: Transferable[] = [];
  #pendingBytes = 0;
  #isDueSoon = false;
  #isDueLater = false;

  /**
   * `outgoing` is the shared memory of the ring that this mailbox writes to. The other thread passes the same memory to
   * `receiveEnvelopes`.
   */
  constructor(port: Port, outgoing: SharedArrayBuffer) {
    this.#port = port;
    this.#ring = new SharedRing(outgoing);
  }

  /**
   * Sends a message at the end of this turn, together with a copy of `chunks` joined into one piece.
   * If the same message object is posted twice in a row, the two posts may be merged. The message then arrives once,
   * with the bytes of both.
   */
  post(message: Sent, chunks: readonly Uint8Array[] = []): void {
    if (this.#add(message, chunks) && !this.#isDueSoon) {
      this.#isDueSoon = true;
      systemClock.soon(this.#onTurnEnd);
    }
  }

  /**
   * Queues a message to be sent together with the next message, or after a few milliseconds at the latest. Use it for
   * messages that do not justify waking the other thread.
   */
  postLater(message: Sent, chunks: readonly Uint8Array[] = []): void {
    if (!this.#add(message, chunks) || this.#isDueLater) return;
    this.#isDueLater = true;
    systemClock.after(LATER_MS, () => {
      this.#isDueLater = false;
      this.flush();
    });
  }

  /**
   * Sends a message at once, and transfers `part` of it, such as a socket, to the other thread. It is sent alone,
   * because Node silently drops the whole message if the transfer fails.
   */
  move(message: Sent, part: Transferable): void {
    this.flush();
    this.#port.postMessage([[message]], [part]);
  }

  /** Sends the posted messages now. */
  flush(): void {
    if (this.#envelopes.length === 0) return;
    const envelopes = this.#envelopes;
    const transferred = this.#transferred;
    this.#envelopes = [];
    this.#transferred = [];
    this.#pendingBytes = 0;
    this.#port.postMessage(envelopes, transferred);
  }

  readonly #onTurnEnd = (): void => {
    this.#isDueSoon = false;
    this.flush();
  };

  /** Returns true if the message is still pending, and false if so many bytes were pending that all have been sent. */
  #add(message: Sent, chunks: readonly Uint8Array[]): boolean {
    let length = 0;
    for (const chunk of chunks) length += chunk.length;
    if (length === 0) this.#envelopes.push([message]);
    else this.#addWithBytes(message, chunks, length);
    this.#pendingBytes += length;
    if (this.#pendingBytes < EAGER_BYTES) return true;
    this.flush();
    return false;
  }

  #addWithBytes(message: Sent, chunks: readonly Uint8Array[], length: number): void {
    const start = this.#ring.allocate(length);
    if (start === undefined) {
      const bytes = new ArrayBuffer(length);
      copy(chunks, new Uint8Array(bytes), 0);
      this.#envelopes.push([message, bytes]);
      this.#transferred.push(bytes);
      return;
    }
    copy(chunks, this.#ring.bytes, start);
    const last = this.#envelopes.at(-1);
    if (last?.length === 3 && last[0] === message && last[2] === start) last[2] += length;
    else this.#envelopes.push([message, start, start + length]);
  }
}

/** Passes each message of the other thread's mailbox to `receiver`, and then releases its bytes. */
export function receiveEnvelopes<Message>(port: Port, incoming: SharedArrayBuffer, receiver: Receiver<Message>): void {
  const ring = new SharedRing(incoming);
  const overwrites = process.env['SKARAB_OVERWRITE_RELEASED'] === '1';

  port.on('message', (envelopes: Envelope<Message>[] | Error) => {
    // Rethrow an uncaught error that the other thread has forwarded; see `mailboxOfThread`.
    if (envelopes instanceof Error) throw envelopes;
    for (const envelope of envelopes) {
      if (envelope.length === 3) {
        const [message, start, end] = envelope;
        receiver(message, ring.bytes.subarray(start, end));
        if (overwrites) ring.bytes.fill(OVERWRITTEN, start, end);
        ring.release(end);
      } else {
        const [message, bytes] = envelope;
        receiver(message, bytes === undefined ? NO_BYTES : Buffer.from(bytes));
        bytes?.transfer(0);
      }
    }
  });
}

/** Copies the bytes of a message, so that they can be kept after the receiver callback has returned. */
export function keptBytes(bytes: Buffer): Buffer {
  const kept = Buffer.allocUnsafe(bytes.length);
  copyBytes(bytes, kept, 0);
  return kept;
}

function copy(chunks: readonly Uint8Array[], target: Uint8Array, start: number): void {
  let position = start;
  for (const chunk of chunks) {
    copyBytes(chunk, target, position);
    position += chunk.length;
  }
}
