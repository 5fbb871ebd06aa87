/**
 * One accepted connection. It splits the received bytes into frames, passes them to the handler, and sends the
 * responses in order.
 *
 * Reading stops while too many requests are queued or the peer does not read its responses. This class works with any
 * transport, and only the `FrameHandler` knows about Kafka messages.
 */

import type { Buffer } from 'node:buffer';
import { type Clock, type Logger, realTimers, stackOf } from '@skarab/base';
import { FrameAssembler, type FrameError } from '@skarab/protocol';
import { ANONYMOUS, type Principal, type SaslAuthenticator } from '@skarab/security';
import type { FramePool } from '../core/frame-pool.ts';
import { MemoryStall } from '../core/memory-stall.ts';
import type { RequestAdmission } from '../core/request-admission.ts';
import type { RequestBudget } from '../core/request-budget.ts';
import { type QueuedRequest, RequestQueue } from '../core/request-queue.ts';
import type { FrameHandler, NetworkProbe, PeerConnection, ResponseChunks } from '../ports.ts';
import type { TlsSession, Transport } from '../transport.ts';
import { Mute } from './mute.ts';
import { ResponseWriter, UNREADABLE_FILE } from './response-writer.ts';

const MAX_RUNNING_REQUESTS = 32;
const MAX_WAITING_REQUESTS = 16;
/**
 * A connection counts as busy while its pending requests exceed this size. Busy connections share a byte budget per
 * turn of the event loop.
 */
const MAX_LIGHT_BYTES = 8 * 1024;
/** A connection that has not been busy for this long counts as a low-volume client. */
const SMALL_AFTER_MS = 1000;
/** The first two bytes of a TLS connection. */
const TLS_HANDSHAKE = 0x1603;

/** The settings and services that all connections of a listener share. */
export interface ConnectionSettings {
  readonly listenerName: string;
  readonly maxRequestBytes: number;
  readonly handler: FrameHandler;
  readonly sasl: (() => SaslAuthenticator) | undefined;
  readonly framePool: FramePool;
  /** Shared with the other connections. */
  readonly budget: RequestBudget;
  readonly turns: RequestAdmission;
  readonly probe: NetworkProbe;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ServerConnection implements PeerConnection {
  readonly id: string;
  readonly listenerName: string;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localPort: number;
  readonly sasl: SaslAuthenticator | undefined;
  clientSoftware: PeerConnection['clientSoftware'] = { name: 'unknown', version: 'unknown' };
  /**
   * The monotonic time of the last activity. Receiving a byte, sending a byte and resuming reading all count as
   * activity.
   */
  lastActiveMs: number;

  readonly #openedAtMs: number;
  readonly #transport: Transport;
  readonly #settings: ConnectionSettings;
  readonly #assembler: FrameAssembler;
  readonly #requests = new RequestQueue<Buffer, ResponseChunks>(MAX_RUNNING_REQUESTS);
  readonly #writer: ResponseWriter;
  readonly #mute: Mute;
  /** Total size of the requests without a response. */
  #requestBytes = 0;
  /** Memory reserved for the large request that is being received. */
  #reservedBytes = 0;
  readonly #stall = new MemoryStall();
  /** Whether the request that started last may overlap with other requests. Only Produce requests may. */
  #isAppending = false;
  readonly #pumpLater = (): void => this.#pump();
  #busyAtMs = Number.NEGATIVE_INFINITY;
  /** True while the next request waits for a later event loop turn, so that other connections can run first. */
  #isYielding = false;
  readonly #onTurn = (): void => {
    this.#isYielding = false;
    this.#pump();
  };
  #reading = true;
  /** True while the client has closed the connection, but its last requests are still being handled. */
  #hasEnded = false;
  #closing = false;
  #closed = false;
  #pumping = false;

  constructor(transport: Transport, settings: ConnectionSettings, sequence: number) {
    this.#transport = transport;
    this.#settings = settings;
    this.sasl = settings.sasl?.();
    this.listenerName = settings.listenerName;
    this.remoteAddress = transport.remoteAddress;
    this.remotePort = transport.remotePort;
    this.localPort = transport.localPort;
    this.id = `${transport.localAddress}:${this.localPort}-${this.remoteAddress}:${this.remotePort}-${sequence}`;
    this.#openedAtMs = settings.clock.monotonicMs();
    this.lastActiveMs = this.#openedAtMs;
    this.#assembler = new FrameAssembler(settings.maxRequestBytes, settings.framePool, (frame) => this.#enqueue(frame));

    const onBytesOut = (length: number): void => {
      this.lastActiveMs = settings.clock.monotonicMs();
      settings.probe.onBytesOut(length);
    };
    this.#writer = new ResponseWriter(transport, settings.framePool, { onBytesOut }, () => this.#pump());
    this.#mute = new Mute(settings.clock, () => this.#pump());

    transport.start({
      space: () => this.#assembler.space,
      onFilled: (length) => this.#onReceived(length),
      onBytes: (chunk, length) => this.#onReceived(length, chunk),
      onDrained: () => {
        this.lastActiveMs = settings.clock.monotonicMs();
        this.#pump();
      },
      onEnded: () => this.#onEnded(),
      onClosed: (error) => this.#onClosed(error),
    });
  }

  get tls(): TlsSession | undefined {
    return this.#transport.tls;
  }

  get principal(): Principal {
    return this.sasl?.principal ?? this.tls?.principal ?? ANONYMOUS;
  }

  get isClosed(): boolean {
    return this.#closed || this.#transport.isClosed;
  }

  /** True when no request is pending and nothing is left to send. */
  get #isIdle(): boolean {
    return !this.#hasRequests && this.#writer.isIdle;
  }

  get #hasRequests(): boolean {
    return this.#requests.running > 0 || this.#requests.waiting > 0;
  }

  /**
   * Whether the connection has been idle since this time. Waiting for a response does not count as being idle. A client
   * that does not read its responses does count as idle, because unread responses hold memory and the files of deleted
   * logs.
   */
  isUnusedSince(monotonicMs: number): boolean {
    return this.lastActiveMs < monotonicMs && (!this.#hasRequests || !this.#writer.isIdle || this.#hasEnded);
  }

  /**
   * Call this every `intervalMs`. Returns whether the connection has stalled while it holds a large amount of request
   * memory.
   */
  checkStall(intervalMs: number): boolean {
    const awaitsAppends = this.#requests.running > 0 && this.#isAppending;
    const isExcused = !this.#reading && !this.#writer.isCongested && (this.#mute.isOn || this.#isYielding);
    return this.#stall.check(this.#reservedBytes + this.#requestBytes, awaitsAppends || isExcused, intervalMs);
  }

  /**
   * Returns whether the connection began to need authentication before `monotonicMs`, and still has not authenticated.
   */
  isUnauthenticatedSince(monotonicMs: number): boolean {
    const { sasl } = this;
    if (sasl === undefined) return false;
    return sasl.hasSession ? sasl.isReauthenticatingSince(monotonicMs) : this.#openedAtMs < monotonicMs;
  }

  close(reason?: string): void {
    if (this.#closed) return;
    if (reason !== undefined) this.#settings.logger.warn({ connection: this.id, reason }, 'closing connection');
    this.#closing = true;
    this.#transport.close();
  }

  mute(durationMs: number): void {
    if (!this.#closed) this.#mute.extend(durationMs);
  }

  closeWhenIdle(): void {
    this.#closing = true;
    this.#pause();
    this.#closeIfIdle();
  }

  #closeIfIdle(): void {
    if (this.#isIdle) this.#transport.close();
    else if (!this.#hasRequests && !this.#writer.isStreaming) {
      void this.#transport.flushed().then(() => this.#transport.close());
    }
  }

  #enqueue(frame: Buffer): void {
    this.#requests.enqueue(frame, this.#settings.handler.overlaps(frame));
    this.#requestBytes += frame.length;
    this.#settings.budget.onArrived(frame.length);
    this.#releaseReserved();
  }

  #releaseReserved(): void {
    if (this.#reservedBytes === 0) return;
    const bytes = this.#reservedBytes;
    this.#reservedBytes = 0;
    this.#settings.budget.release(bytes);
  }

  /** Whether a large request is being received for which no memory could be reserved. */
  get #lacksMemory(): boolean {
    const bytes = this.#assembler.largeFrameBytes;
    if (bytes === 0 || this.#reservedBytes > 0) return false;
    if (!this.#settings.budget.reserve(bytes, this.#pumpLater)) return true;
    this.#reservedBytes = bytes;
    return false;
  }

  /**
   * Processes the next `length` received bytes. They are in `chunk`, or, if that is undefined, already in the
   * assembler's `space`.
   * Code path: produce, step 1 — assembles the received bytes into frames and queues each as a request.
   * Code path: fetch, step 1 — assembles the received bytes into frames and queues each as a request.
   */
  #onReceived(length: number, chunk?: Buffer): void {
    if (this.#closing) return;
    const { clock, probe, maxRequestBytes } = this.#settings;
    this.lastActiveMs = clock.monotonicMs();
    probe.onBytesIn(length);
    this.#stall.onMoved(length);

    let failure: FrameError | undefined;
    if (chunk === undefined) this.#assembler.fill(length);
    else {
      if (this.sasl !== undefined) this.#assembler.maxBytes = Math.min(maxRequestBytes, this.sasl.maxFrameBytes);
      failure = this.#assembler.push(chunk, length);
    }

    this.#pump();
    if (failure !== undefined) {
      const limit = failure.maxBytes === maxRequestBytes ? 'socket.request.max.bytes' : 'sasl.server.max.receive.size';
      const isTls = failure.length >>> 16 === TLS_HANDSHAKE;
      const cause = isTls ? 'the client uses TLS, but this listener does not' : `${limit} is ${failure.maxBytes}`;
      this.close(`invalid frame of ${failure.length} bytes (${cause})`);
    }
  }

  /** Starts requests and sends responses as far as possible. Called after each arrival, response and drain. */
  #pump(): void {
    if (this.#pumping || this.#closed) return;
    this.#pumping = true;
    let progress = true;
    while (progress && !this.#closed) {
      progress = this.#sendFinished();
      if (this.#writer.isCongested || this.#mute.isOn || this.#isYielding) break;
      const next = this.#requests.next;
      if (next !== undefined && this.#takeTurn(next.frame.length)) {
        progress = true;
        this.#start(this.#requests.startNext()!);
      }
    }
    this.#pumping = false;
    if (this.#closing) this.#closeIfIdle();
    else if (this.#isSaturated) this.#pause();
    else this.#resume();
  }

  /** Returns whether a request of this size may start now; otherwise the connection waits for its turn. */
  #takeTurn(bytes: number): boolean {
    const { turns } = this.#settings;
    if (this.#requestBytes > MAX_LIGHT_BYTES) {
      this.#busyAtMs = this.lastActiveMs;
      this.#isYielding = !turns.take(bytes, this.#onTurn);
    } else if (this.lastActiveMs - this.#busyAtMs > SMALL_AFTER_MS) turns.onSmallClient(this.lastActiveMs);
    return !this.#isYielding;
  }

  /** Whether reading must pause. */
  get #isSaturated(): boolean {
    const { waiting } = this.#requests;
    if (waiting > MAX_WAITING_REQUESTS || this.#writer.isCongested || this.#mute.isOn) return true;
    return this.#isYielding || (waiting > 0 && this.#settings.budget.isUsedUp) || this.#lacksMemory;
  }

  #start(request: QueuedRequest<Buffer, ResponseChunks>): void {
    const { budget, handler } = this.#settings;
    const bytes = request.frame.length;
    budget.onStarted(1);
    this.#isAppending = request.overlaps;
    const respond = (response: ResponseChunks | null): void => {
      if (this.#closed) {
        if (response !== null) this.#writer.write(response);
        return;
      }
      this.#requestBytes -= bytes;
      this.#stall.onMoved(bytes);
      budget.release(bytes);
      this.#requests.complete(request, response);
      // Overlapping requests often complete together. Waiting for them lets one write send all their responses.
      if (this.#requests.running > 1) realTimers.queueMicrotask(this.#pumpLater);
      else this.#pump();
    };

    try {
      handler.handle(this, request.frame, respond);
    } catch (error) {
      // An uncaught error would end the node, which no client must be able to do.
      this.#settings.logger.error({ connection: this.id, error: stackOf(error) }, 'handler failed');
      this.close();
    }
  }

  #sendFinished(): boolean {
    let done = this.#requests.takeFinished();
    if (done === undefined) return false;
    let chunks: ResponseChunks = [];
    for (; done !== undefined; done = this.#requests.takeFinished())
      if (done.response != null) chunks = chunks.length === 0 ? done.response : chunks.concat(done.response);
    if (chunks.length > 0) {
      this.#writer.write(chunks);
      this.lastActiveMs = this.#settings.clock.monotonicMs();
    }
    return true;
  }

  #pause(): void {
    if (!this.#reading || this.#closed) return;
    this.#reading = false;
    this.#transport.pause();
  }

  #resume(): void {
    if (this.#reading || this.#closed || this.#closing) return;
    this.#reading = true;
    this.lastActiveMs = this.#settings.clock.monotonicMs();
    this.#transport.resume();
  }

  /**
   * Handles the requests that a client has sent before it closed the connection, as JVM Kafka does. A producer with
   * acks=0 closes without waiting for its requests to be handled.
   */
  #onEnded(): void {
    if (this.#requests.waiting === 0) {
      this.close();
      return;
    }
    this.#hasEnded = true;
    this.closeWhenIdle();
    this.#dropIncomplete();
  }

  /** Frees the memory of a partly received request that will never be completed. */
  #dropIncomplete(): void {
    this.#settings.budget.stopWaiting(this.#pumpLater);
    this.#assembler.discard();
    this.#releaseReserved();
  }

  #onClosed(error: NodeJS.ErrnoException | undefined): void {
    this.#closed = true;
    this.#mute.cancel();
    this.#writer.destroy();
    const { budget, turns, framePool, logger } = this.#settings;
    if (error?.code === UNREADABLE_FILE)
      logger.warn({ connection: this.id, reason: error.message }, 'closing connection');
    else if (error !== undefined) logger.debug({ connection: this.id, error: error.message }, 'connection failed');
    turns.stopWaiting(this.#onTurn);
    budget.onStarted(this.#requests.waiting);
    const { waiting, finished } = this.#requests.drop();
    for (const frame of waiting) framePool.release(frame);
    for (const response of finished) this.#writer.write(response);
    this.#dropIncomplete();
    budget.release(this.#requestBytes);
    this.#settings.probe.onClosed();
    this.#settings.handler.onClosed(this);
  }
}
