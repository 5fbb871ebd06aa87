/**
 * The server side of an in-memory connection. It handles requests in the same way as `ServerConnection` does over a
 * socket.
 */
import { Buffer } from 'node:buffer';
import { type Clock, toBytes } from '@skarab/base';
import { type FrameHandler, Mute, type PeerConnection, RequestQueue, type ResponseChunks } from '@skarab/network';
import { FrameAssembler, type FrameMemory } from '@skarab/protocol';
import { ANONYMOUS, type Principal, type SaslAuthenticator } from '@skarab/security';

export interface MemoryConnectionOptions {
  readonly id: string;
  readonly listenerName: string;
  readonly maxRequestBytes: number;
  readonly handler: FrameHandler;
  readonly sasl: SaslAuthenticator | undefined;
  readonly clock: Clock;
  readonly send: (bytes: Buffer) => void;
  /** Allocates the buffers of requests. Tests use it to detect reads of released buffers. */
  readonly frameMemory?: FrameMemory | undefined;
}

const UNPOOLED: FrameMemory = { acquire: (length) => Buffer.alloc(length), release: () => {} };

const MAX_RUNNING_REQUESTS = 32;

export class MemoryConnection implements PeerConnection {
  readonly remoteAddress = '127.0.0.1';
  readonly remotePort = 0;
  readonly tls = undefined;
  readonly sasl: SaslAuthenticator | undefined;
  clientSoftware = { name: 'unknown', version: 'unknown' };
  readonly #options: MemoryConnectionOptions;
  readonly #assembler: FrameAssembler;
  readonly #requests = new RequestQueue<Buffer, ResponseChunks>(MAX_RUNNING_REQUESTS);
  readonly #mute: Mute;
  #isClosing = false;
  #isClosed = false;

  constructor(options: MemoryConnectionOptions) {
    this.#options = options;
    this.sasl = options.sasl;
    this.#mute = new Mute(options.clock, () => this.#pump());
    const { maxRequestBytes, handler, frameMemory = UNPOOLED } = options;
    this.#assembler = new FrameAssembler(maxRequestBytes, frameMemory, (frame) =>
      this.#requests.enqueue(frame, handler.overlaps(frame)),
    );
  }

  get id(): string {
    return this.#options.id;
  }

  get listenerName(): string {
    return this.#options.listenerName;
  }

  get principal(): Principal {
    return this.sasl?.principal ?? ANONYMOUS;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  onBytes(bytes: Buffer): void {
    if (this.#isClosed) return;
    if (this.#assembler.push(bytes, bytes.length) !== undefined) this.close();
    this.#pump();
  }

  mute(durationMs: number): void {
    if (!this.#isClosed) this.#mute.extend(durationMs);
  }

  closeWhenIdle(): void {
    this.#isClosing = true;
    if (this.#isIdle) this.close();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#mute.cancel();
    this.#assembler.discard();
    this.#options.handler.onClosed(this);
  }

  get #isIdle(): boolean {
    return this.#requests.running === 0 && this.#requests.waiting === 0;
  }

  #pump(): void {
    while (!this.#mute.isOn) {
      const request = this.#requests.startNext();
      if (request === undefined) return;
      this.#options.handler.handle(this, request.frame, (response) => {
        this.#requests.complete(request, response);
        this.#sendFinished();
        this.#pump();
      });
    }
  }

  #sendFinished(): void {
    for (let done = this.#requests.takeFinished(); done !== undefined; done = this.#requests.takeFinished()) {
      const bytes = (done.response ?? []).map(toBytes);
      if (!this.#isClosed && bytes.length > 0) this.#options.send(Buffer.concat(bytes));
    }
    if (this.#isClosing && this.#isIdle) this.close();
  }
}
