/**
 * A low-level protocol client for tests: one connection that sends any API at any version, or any bytes.
 *
 * It has no retries, metadata or version negotiation. Requests can be pipelined, because responses are matched by their
 * correlation IDs. Unexpected responses and responses with extra bytes are errors.
 *
 * Independent of `@skarab/connections` on purpose: it judges the broker, so it must not share a mistake with it.
 */
import { connect, type Socket } from 'node:net';
import { createSecureContext, type SecureContext, type SecureContextOptions, connect as tlsConnect } from 'node:tls';
import { apiCodecs, decodeResponseFrame, encodeRequestFrame, type Reader } from '@skarab/protocol';

/** The connection was closed before the response. */
export class ConnectionClosed extends Error {
  constructor(what: string) {
    super(`connection closed: ${what}`);
    this.name = 'ConnectionClosed';
  }
}

/** There was no response in time. */
export class ResponseTimeout extends Error {
  constructor(what: string, timeoutMs: number) {
    super(`no response within ${timeoutMs} ms: ${what}`);
    this.name = 'ResponseTimeout';
  }
}

interface Waiting {
  readonly what: string;
  readonly resolve: (frame: Buffer) => void;
  readonly reject: (error: Error) => void;
}

const LENGTH_BYTES = 4;
const DEFAULT_TIMEOUT_MS = 15_000;

/**
 * The ports at which `RawClient` uses TLS, without checking the certificate. Code that starts such a listener must add
 * its port.
 */
export const securePorts = new Set<number>();
let sharedContext: SecureContext | undefined;

function connectSecurely(port: number, host: string, tls: SecureContextOptions | undefined): Socket {
  sharedContext ??= createSecureContext({ ca: [] });
  const secureContext = tls === undefined ? sharedContext : createSecureContext(tls);
  return tlsConnect({ port, host, secureContext, rejectUnauthorized: false }).setNoDelay();
}

export class RawClient {
  /** Resolves once either side has closed the connection. */
  readonly closed: Promise<void>;
  /** Unexpected responses. */
  readonly protocolErrors: string[] = [];
  readonly #socket: Socket;
  readonly #clientId: string | null;
  readonly #waiting = new Map<number, Waiting>();
  /** The received part of an incomplete frame. */
  #chunks: Buffer[] = [];
  #receivedBytes = 0;
  /** Number of bytes that are needed to continue parsing. */
  #neededBytes = LENGTH_BYTES;
  #nextCorrelationId = 1;
  #isClosed = false;

  private constructor(socket: Socket, clientId: string | null) {
    this.#socket = socket;
    this.#clientId = clientId;
    this.closed = new Promise((resolve) => {
      socket.on('close', () => {
        this.#isClosed = true;
        for (const { what, reject } of this.#waiting.values()) reject(new ConnectionClosed(what));
        this.#waiting.clear();
        resolve();
      });
    });
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    // Ignore the error: a 'close' event follows, which rejects all pending requests.
    socket.on('error', () => {});
  }

  /** @throws Error if the connection fails. */
  static connect(
    port: number,
    options: { host?: string; clientId?: string | null; tls?: SecureContextOptions } = {},
  ): Promise<RawClient> {
    const { host = '127.0.0.1', clientId = 'raw-client', tls } = options;
    return new Promise((resolve, reject) => {
      const socket =
        tls !== undefined || securePorts.has(port)
          ? connectSecurely(port, host, tls)
          : connect({ port, host, noDelay: true });
      socket.once('error', reject);
      socket.once('connect', () => {
        socket.off('error', reject);
        resolve(new RawClient(socket, clientId));
      });
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Number of requests without a response. */
  get inFlight(): number {
    return this.#waiting.size;
  }

  /**
   * Sends a request and resolves with the decoded response.
   *
   * @throws ConnectionClosed, ResponseTimeout, ProtocolError.
   */
  async call<Response extends object>(
    apiKey: number,
    version: number,
    request: object,
    timeoutMs: number = DEFAULT_TIMEOUT_MS,
  ): Promise<Response> {
    const { header, body } = await this.callForBody(apiKey, version, request, timeoutMs);
    const response = codecOf(apiKey).response.decode(body, version);
    body.expectEnd();
    if (header.unknownTaggedFields !== undefined) throw new Error('the response header has unknown tagged fields');
    return response as Response;
  }

  /** Like `call`, but does not decode the body of the response. */
  async callForBody(
    apiKey: number,
    version: number,
    request: object,
    timeoutMs: number = DEFAULT_TIMEOUT_MS,
  ): Promise<{ header: { unknownTaggedFields?: unknown }; body: Reader }> {
    const { correlationId, bytes } = this.encode(apiKey, version, request);
    const what = `${codecOf(apiKey).request.name} v${version}`;
    const frame = this.responseTo(correlationId, what, timeoutMs);
    this.write(bytes);
    return decodeResponseFrame(await frame, apiKey, version);
  }

  /** Sends a request without waiting for a response. */
  send(apiKey: number, version: number, request: object): void {
    this.write(this.encode(apiKey, version, request).bytes);
  }

  /** Encodes a request with a new correlation ID as a frame, including its length. */
  encode(apiKey: number, version: number, request: object): { correlationId: number; bytes: Buffer } {
    const correlationId = this.#nextCorrelationId++;
    const header = { requestApiKey: apiKey, requestApiVersion: version, correlationId, clientId: this.#clientId };
    const chunks = encodeRequestFrame(header, codecOf(apiKey).request.encode, request);
    return { correlationId, bytes: Buffer.concat(chunks as Uint8Array[]) };
  }

  /** Waits for the response with this correlation ID; resolves with its frame, without the length. */
  responseTo(correlationId: number, what: string, timeoutMs: number = DEFAULT_TIMEOUT_MS): Promise<Buffer> {
    if (this.#isClosed) return Promise.reject(new ConnectionClosed(what));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(correlationId);
        reject(new ResponseTimeout(what, timeoutMs));
      }, timeoutMs);
      const settle =
        <T>(then: (value: T) => void) =>
        (value: T): void => {
          clearTimeout(timer);
          then(value);
        };
      this.#waiting.set(correlationId, { what, resolve: settle(resolve), reject: settle(reject) });
    });
  }

  /** Sends raw bytes. */
  write(bytes: Uint8Array): void {
    if (!this.#isClosed) this.#socket.write(bytes);
  }

  /** Stops reading until `resume`, like a slow client. */
  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  /** Resolves to true if the connection is closed within the time. */
  async closesWithin(timeoutMs: number): Promise<boolean> {
    if (this.#isClosed) return true;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<boolean>((resolve) => {
      timer = setTimeout(() => resolve(false), timeoutMs);
    });
    const closed = await Promise.race([this.closed.then(() => true), late]);
    clearTimeout(timer);
    return closed;
  }

  /** Closes the connection immediately. */
  close(): void {
    this.#socket.destroy();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #onData(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#receivedBytes += chunk.length;
    // Large responses arrive in thousands of chunks, which are concatenated only once.
    if (this.#receivedBytes < this.#neededBytes) return;
    let received = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    this.#neededBytes = LENGTH_BYTES;
    while (received.length >= LENGTH_BYTES) {
      const end = LENGTH_BYTES + received.readInt32BE(0);
      if (received.length < end) {
        this.#neededBytes = end;
        break;
      }
      this.#onFrame(received.subarray(LENGTH_BYTES, end));
      received = received.subarray(end);
    }
    this.#chunks = [received];
    this.#receivedBytes = received.length;
  }

  #onFrame(frame: Buffer): void {
    const correlationId = frame.readInt32BE(0);
    const waiting = this.#waiting.get(correlationId);
    if (waiting === undefined) this.protocolErrors.push(`unexpected response with correlation ID ${correlationId}`);
    this.#waiting.delete(correlationId);
    waiting?.resolve(frame);
  }
}

function codecOf(apiKey: number) {
  const codec = apiCodecs.get(apiKey);
  if (codec === undefined) throw new Error(`unknown API key ${apiKey}`);
  return codec;
}
