/**
 * Sends responses over one transport, in order. Bytes in memory are sent with gathered writes, and bytes in files are
 * streamed piece by piece.
 *
 * Invariants: responses never interleave; at most one piece of a file is in memory per connection; every ByteSource is
 * released exactly once, even if the peer disconnects.
 */
import { type ByteSource, realTimers, releaseBytes } from '@skarab/base';
import type { FramePool } from '../core/frame-pool.ts';
import type { NetworkProbe, ResponseChunks } from '../ports.ts';
import type { Transport } from '../transport.ts';
import { nextSendingTurn } from './sending-turns.ts';

const PIECE_BYTES = 128 * 1024;
/** A connection that has sent this many bytes at once yields to the other connections. */
const LONG_PIECE_BYTES = 128 * 1024;
/**
 * When a socket's send buffer is full, a piece of this size is written to it. That write completes when the socket is
 * writable again.
 */
const SHORT_PIECE_BYTES = 4 * 1024;
/** While more than this many response bytes are queued, the connection starts no new requests. */
const HIGH_WATER_BYTES = 512 * 1024;

export const UNREADABLE_FILE = 'UNREADABLE_FILE';

const nextTurn = (): Promise<void> => new Promise((resolve) => realTimers.setImmediate(resolve));

type SendProbe = Pick<NetworkProbe, 'onBytesOut'>;

export class ResponseWriter {
  readonly #transport: Transport;
  readonly #pool: FramePool;
  readonly #probe: SendProbe;
  readonly #onStreamed: () => void;
  readonly #queue: (Uint8Array | ByteSource)[] = [];
  #streaming = false;

  /**
   * `pool` provides memory for the pieces of files. `onStreamed` is called when the last queued file has been sent. If
   * a file cannot be read, the transport is closed with an error whose code is `UNREADABLE_FILE`.
   */
  constructor(transport: Transport, pool: FramePool, probe: SendProbe, onStreamed: () => void) {
    this.#transport = transport;
    this.#pool = pool;
    this.#probe = probe;
    this.#onStreamed = onStreamed;
  }

  /** True while a response with file bytes is being sent. */
  get isStreaming(): boolean {
    return this.#streaming;
  }

  /** True when responses are produced faster than the peer reads them. */
  get isCongested(): boolean {
    return this.#streaming || this.#transport.queuedBytes > HIGH_WATER_BYTES;
  }

  /** True if all written bytes have been handed to the operating system. */
  get isIdle(): boolean {
    return !this.#streaming && this.#transport.queuedBytes === 0;
  }

  /**
   * Queues one response.
   * Code path: produce, step 12 — sends responses in the order of their requests, with gathered writes.
   */
  write(chunks: ResponseChunks): void {
    if (this.#transport.isClosed) {
      for (const chunk of chunks) releaseBytes(chunk);
      return;
    }
    if (this.#streaming || chunks.some((chunk) => !(chunk instanceof Uint8Array))) {
      const queued = this.#streaming ? undefined : this.#transport.writeFiles?.(chunks);
      if (queued !== undefined) this.#probe.onBytesOut(queued);
      else {
        this.#queue.push(...chunks);
        if (!this.#streaming) void this.#stream();
      }
      return;
    }
    this.#send(chunks as readonly Uint8Array[]);
  }

  /** Releases the unsent files of a closed connection. */
  destroy(): void {
    for (const chunk of this.#queue) releaseBytes(chunk);
    this.#queue.length = 0;
  }

  #send(chunks: readonly Uint8Array[]): void {
    if (!this.#transport.isClosed) this.#probe.onBytesOut(this.#transport.write(chunks));
  }

  /**
   * Sends the queued chunks. A response that the socket accepts at once is sent before this method returns.
   * Code path: fetch, step 9 — sends file bytes with `sendfile(2)`, or piece by piece.
   */
  async #stream(): Promise<void> {
    const transport = this.#transport;
    this.#streaming = true;

    try {
      for (let chunk = this.#queue.shift(); chunk !== undefined; chunk = this.#queue.shift()) {
        if (chunk instanceof Uint8Array) this.#send([chunk]);
        else {
          try {
            for (const wait of this.#sendSource(chunk)) await wait;
          } finally {
            chunk.release();
          }
        }
      }
    } catch (error) {
      const failure = new Error(`cannot read a response from its file: ${String(error)}`);
      transport.close(Object.assign(failure, { code: UNREADABLE_FILE }));
    } finally {
      this.#streaming = false;
    }

    if (!transport.isClosed) this.#onStreamed();
  }

  /** Sends a source. Yields what it must wait for before it continues. */
  *#sendSource(source: ByteSource): Generator<Promise<unknown>> {
    const transport = this.#transport;
    const total = source.byteLength;
    let offset = 0;

    while (offset < total && !transport.isClosed) {
      const sent = transport.sendFile?.(source, offset) ?? 'unable';
      if (sent === 'queued') yield transport.flushed();
      else if (typeof sent === 'string') {
        yield this.#sendPiece(source, offset, sent === 'full' ? SHORT_PIECE_BYTES : PIECE_BYTES).then((length) => {
          offset += length;
        });
      } else {
        offset += sent;
        this.#probe.onBytesOut(sent);
        // Yield after a large piece. Otherwise, a socket that accepts piece after piece without blocking would keep
        // the other connections waiting.
        if (sent >= LONG_PIECE_BYTES) yield nextSendingTurn();
        else if (offset < total) yield nextTurn();
      }
    }
  }

  /** Returns the number of bytes sent. */
  async #sendPiece(source: ByteSource, offset: number, maxBytes: number): Promise<number> {
    const piece = this.#pool.acquire(Math.min(maxBytes, source.byteLength - offset));
    try {
      const read = await source.readInto(offset, piece);
      this.#send([read === piece.length ? piece : piece.subarray(0, read)]);
      await this.#transport.flushed();
      return read;
    } finally {
      this.#pool.release(piece);
    }
  }
}
