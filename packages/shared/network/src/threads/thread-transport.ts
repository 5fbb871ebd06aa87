/**
 * The main thread's transport for a connection whose socket is in a network thread. `Relay` is the other end.
 *
 * Received bytes, the end of the stream and errors are delivered in order. While the transport is paused, they are
 * buffered here, up to the limit that `ReadCredit` sets. A file stays open until the network thread has confirmed that
 * it no longer reads from it.
 */
import type { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import { type ByteSource, realTimers } from '@skarab/base';
import { canonicalAddress } from '@skarab/security';
import type { Mailbox } from '@skarab/threads';
import { Backlog } from '../core/backlog.ts';
import type { FramePool } from '../core/frame-pool.ts';
import { CONFIRMATION_BYTES } from '../core/read-credit.ts';
import type { ResponseChunks } from '../ports.ts';
import type { TlsSession, Transport, TransportEvents } from '../transport.ts';
import { errorOf, type FromConnection, type ToConnection, type WritePart } from './messages.ts';

/** Received bytes are delivered in slices of this size, so that a pause takes effect as promptly as with a socket. */
const SLICE_BYTES = 128 * 1024;

/** A write that the thread has not confirmed. */
interface PendingWrite {
  readonly bytes: number;
  readonly files: readonly ByteSource[];
}

export class ThreadTransport implements Transport {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  tls: TlsSession | undefined;
  isClosed = false;
  queuedBytes = 0;

  readonly #id: number;
  readonly #mailbox: Pick<Mailbox<ToConnection>, 'post'>;
  /** The event handlers. They are undefined before `start`, and after the last event. */
  #events: TransportEvents | undefined;
  readonly #writes: PendingWrite[] = [];
  #flushed: PromiseWithResolvers<void> | undefined;
  /** The bytes that have arrived while the transport was paused. */
  readonly #backlog: Backlog;
  #isEndDue = false;
  #isPaused = false;
  #unconfirmedBytes = 0;
  /** Set once the thread has closed the socket. */
  #closure: { readonly error: Error | undefined } | undefined;
  #ownError: Error | undefined;

  /**
   * The caller must move the socket `accepted` to the network thread after this call. For a connection that the thread
   * opens, `accepted` is undefined and the addresses stay empty. `pool` provides the memory for the bytes that arrive
   * during a pause.
   */
  constructor(id: number, accepted: Socket | undefined, mailbox: Pick<Mailbox<ToConnection>, 'post'>, pool: FramePool) {
    this.#id = id;
    this.#mailbox = mailbox;
    this.#backlog = new Backlog(pool);
    this.localAddress = canonicalAddress(accepted?.localAddress ?? '');
    this.localPort = accepted?.localPort ?? 0;
    this.remoteAddress = canonicalAddress(accepted?.remoteAddress ?? '');
    this.remotePort = accepted?.remotePort ?? 0;
  }

  start(events: TransportEvents): void {
    this.#events = events;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#passBacklogSoon();
  }

  write(chunks: readonly Uint8Array[]): number {
    return this.writeFiles(chunks)!;
  }

  writeFiles(chunks: ResponseChunks): number | undefined {
    const parts: WritePart[] = [];
    const inMemory: Uint8Array[] = [];
    const files: ByteSource[] = [];
    let bytes = 0;

    for (const chunk of chunks) {
      const { byteLength } = chunk;
      bytes += byteLength;
      if (chunk instanceof Uint8Array) {
        const last = parts.at(-1);
        if (typeof last === 'number') parts[parts.length - 1] = last + byteLength;
        else parts.push(byteLength);
        inMemory.push(chunk);
        continue;
      }

      const region = chunk.fileRegion?.();
      if (region === undefined) return undefined;
      parts.push({ fd: region.fd, position: region.position, byteLength, isRecent: chunk.isRecent === true });
      files.push(chunk);
    }

    if (this.isClosed) for (const file of files) file.release();
    else {
      this.#writes.push({ bytes, files });
      this.queuedBytes += bytes;
      this.#mailbox.post({ kind: 'write', id: this.#id, parts }, inMemory);
    }

    return bytes;
  }

  async flushed(): Promise<void> {
    if (this.queuedBytes === 0 || this.isClosed) return;
    if (this.#flushed === undefined) this.#mailbox.post({ kind: 'flush', id: this.#id });
    this.#flushed ??= Promise.withResolvers();
    await this.#flushed.promise;
  }

  close(error?: Error): void {
    this.#ownError ??= error;
    if (!this.isClosed) this.#mailbox.post({ kind: 'close', id: this.#id });
    this.isClosed = true;
    this.#backlog.clear();
    this.#isEndDue = false;
    this.#passBacklogSoon();
  }

  /** Called for each message from the network thread. `bytes` are valid only during the call. */
  onMessage(message: FromConnection, bytes: Buffer): void {
    switch (message.kind) {
      case 'opened':
        if (!this.isClosed) this.#events!.onOpened?.();
        break;
      case 'secured':
        this.tls = message.session;
        break;
      case 'received':
        for (let at = 0; at < bytes.length; at += SLICE_BYTES) this.#onBytes(bytes.subarray(at, at + SLICE_BYTES));
        break;
      case 'written':
        this.#onWritten(message.writes);
        break;
      case 'ended':
        this.#isEndDue = !this.isClosed;
        this.#passBacklog();
        break;
      case 'closed':
        this.#onClosed(errorOf(message.failure));
        break;
      case 'released':
        this.#onReleased();
    }
  }

  /** Called when no thread has the socket any more, so that no message will follow. */
  onLost(error: Error): void {
    this.#onClosed(error);
    this.#onReleased();
  }

  #onClosed(error: Error | undefined): void {
    this.#closure ??= { error };
    this.isClosed = true;
    this.queuedBytes = 0;
    this.#flushed?.resolve();
    this.#events?.onDrained();
    this.#passBacklog();
  }

  /** Called when the network thread no longer reads any file of this connection. */
  #onReleased(): void {
    for (const { files } of this.#writes.splice(0)) for (const file of files) file.release();
  }

  #onBytes(bytes: Buffer): void {
    if (this.isClosed) return;
    if (!this.#isPaused && this.#backlog.isEmpty) this.#pass(bytes);
    else this.#backlog.push(bytes);
  }

  #pass(bytes: Buffer): void {
    this.#events!.onBytes(bytes, bytes.length);
    this.#unconfirmedBytes += bytes.length;
    if (this.#unconfirmedBytes < CONFIRMATION_BYTES) return;
    this.#mailbox.post({ kind: 'taken', id: this.#id, bytes: this.#unconfirmedBytes });
    this.#unconfirmedBytes = 0;
  }

  /**
   * Delivers the backlog later, not synchronously, because the caller of `resume` or `close` may itself be inside an
   * event handler.
   */
  #passBacklogSoon(): void {
    if (!this.#backlog.isEmpty || this.#closure !== undefined) realTimers.queueMicrotask(() => this.#passBacklog());
  }

  /**
   * Delivers the buffered bytes, and only then the end of the stream or a failure. The order matters because a producer
   * with acks=0 may close the connection right after its last request.
   */
  #passBacklog(): void {
    while (!this.#isPaused && !this.#backlog.isEmpty) this.#backlog.shift((bytes) => this.#pass(bytes));
    if (!this.#backlog.isEmpty) return;
    const events = this.#events;
    if (this.#isEndDue) {
      this.#isEndDue = false;
      events?.onEnded();
    }
    if (this.#closure === undefined) return;
    this.#events = undefined;
    events?.onClosed(this.#ownError ?? this.#closure.error);
  }

  #onWritten(count: number): void {
    for (const { bytes, files } of this.#writes.splice(0, count)) {
      this.queuedBytes -= bytes;
      for (const file of files) file.release();
    }
    if (this.queuedBytes === 0) {
      this.#flushed?.resolve();
      this.#flushed = undefined;
    }
    this.#events?.onDrained();
  }
}
