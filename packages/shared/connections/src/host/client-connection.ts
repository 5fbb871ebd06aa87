/**
 * One client connection to a node. When it opens, it negotiates API versions and authenticates. It then sends requests,
 * and passes each response to its caller.
 *
 * Several requests may be in flight, and their responses arrive in the same order. The connection ends in these cases:
 * - A request times out.
 * - A response matches no request.
 * - A frame cannot be decoded.
 *
 * All requests in flight then fail, and the node may or may not have processed them. This class never reconnects.
 * `NodeChannel` does that.
 * Source: org.apache.kafka.clients.NetworkClient, KIP-511 (client name and version), KIP-1242 (cluster check).
 */
import { Buffer } from 'node:buffer';
import { type Clock, KAFKA_VERSION, type Timer, TransportError } from '@skarab/base';
import {
  type Api,
  type ApiInfo,
  ApiKey,
  type ApiVersionsRequest,
  type ApiVersionsResponse,
  apiVersionsApi,
  decodeResponseFrame,
  ErrorCode,
  encodeRequestFrame,
  errorName,
  FrameAssembler,
  type FrameMemory,
  newApiVersionsRequest,
  type Reader,
} from '@skarab/protocol';
import type { SaslClient } from '@skarab/security';
import { ApiVersionsTable } from '../core/api-versions-table.ts';
import { RequestsInFlight } from '../core/requests-in-flight.ts';
import type { Address, Dialer, NodeIdentity, SocketChannel } from '../ports.ts';
import { SaslSession } from './sasl-session.ts';

export interface ClientConnectionOptions {
  readonly dialer: Dialer;
  readonly clientId: string;
  readonly maxInFlight: number;
  readonly maxResponseBytes: number;
  /** The timeout for opening the connection: `socket.connection.setup.timeout.ms`. */
  readonly setupTimeoutMs: number;
  /** The timeout for version negotiation, for authentication, and for requests without a timeout of their own. */
  readonly requestTimeoutMs: number;
  readonly clock: Clock;
  /** Authenticates the connection. Default: none, for listeners without SASL. */
  readonly sasl?: SaslClient;
  /**
   * Provides the buffers for responses. By default, each response gets a new buffer, which is later garbage-collected.
   */
  readonly frameMemory?: FrameMemory;
  /**
   * Aborts the opening of the connection, which then fails with DISCONNECTED. It has no effect once `open` has
   * resolved.
   */
  readonly openingSignal?: AbortSignal;
  /**
   * Returns the node that the address belongs to, if that is known. Any other broker of Kafka 4.4 or later then rejects
   * the connection, which fails with CONNECT.
   */
  readonly expectedNode?: (() => NodeIdentity | undefined) | undefined;
  /** Called when the node at the address is not the expected one. */
  readonly onWrongNode?: () => void;
  /** Called with the node's ApiVersions response, which lists its API versions and features. */
  readonly onVersions?: (response: ApiVersionsResponse) => void;
  /** Called when the connection ends after `open` has resolved, unless `close` ended it. */
  readonly onLost?: () => void;
  /** Called for each response, before the caller of the request receives it. See `ConnectionObserver`. */
  readonly onResponse?: ((api: ApiInfo, latencyMs: number, sizeInBytes: number) => void) | undefined;
}

/** The caller of a request in flight. */
interface Caller {
  readonly api: ApiInfo;
  readonly sentAtMs: number;
  readonly decode: (reader: Reader, version: number) => unknown;
  /**
   * Converts the response before its buffer is released for reuse. If this is undefined, the caller keeps the response
   * itself, and the buffer is not reused.
   */
  readonly use: ((response: unknown) => unknown) | undefined;
  readonly resolve: (response: unknown) => void;
  readonly reject: (error: unknown) => void;
}

const versionsApi: Api<ApiVersionsRequest, ApiVersionsResponse> = {
  ...apiVersionsApi,
  // If a node does not support the request's ApiVersions version, it encodes its error response in version 0.
  decodeResponse: (reader, version) => {
    const errorCode = reader.int16();
    reader.position -= 2;
    return apiVersionsApi.decodeResponse(reader, errorCode === ErrorCode.UNSUPPORTED_VERSION ? 0 : version);
  },
};

/**
 * The client software name and version that are sent with ApiVersions. The version is the Kafka release whose protocol
 * this client speaks.
 */
const SOFTWARE = { clientSoftwareName: 'skarab', clientSoftwareVersion: KAFKA_VERSION };
/** The error codes for which a retry would fail in the same way. */
const PERMANENT: ReadonlySet<string> = new Set(['UNSUPPORTED_VERSION', 'AUTHENTICATION']);
/** From this version on, ApiVersions can name the expected node. */
const NODE_CHECK_MIN_VERSION = 5;
const UNPOOLED: FrameMemory = { acquire: (length) => Buffer.allocUnsafe(length), release: () => {} };

export class ClientConnection {
  readonly #options: ClientConnectionOptions;
  readonly #address: Address;
  readonly #socket: SocketChannel;
  readonly #assembler: FrameAssembler;
  readonly #frameMemory: FrameMemory;
  readonly #requests: RequestsInFlight<Caller>;
  readonly #opened = Promise.withResolvers<void>();
  readonly #session: SaslSession | undefined;
  #versions = new ApiVersionsTable([]);
  #timer: Timer | undefined;
  #timerDeadlineMs = Number.POSITIVE_INFINITY;
  #isOpen = false;
  #isInUse = false;
  #failure: TransportError | undefined;

  /**
   * Connects, negotiates versions and authenticates.
   *
   * @throws TransportError REFUSED if nothing listens at the address.
   * @throws TransportError CONNECT if connecting fails for another reason.
   * @throws TransportError DISCONNECTED or TIMEOUT if the connection closes or times out while it is being set up.
   * @throws TransportError UNSUPPORTED_VERSION if the two sides have no API version in common.
   * @throws TransportError AUTHENTICATION if the node rejects the client's credentials or certificate, or if the node's
   * own identity cannot be verified.
   */
  static async open(address: Address, options: ClientConnectionOptions): Promise<ClientConnection> {
    const connection = new ClientConnection(address, options);
    const { clock, setupTimeoutMs, openingSignal } = options;
    const abort = (): void => connection.close();
    openingSignal?.addEventListener('abort', abort);
    const setup = clock.after(setupTimeoutMs, () =>
      connection.#fail('CONNECT', `no connection after ${setupTimeoutMs} ms`),
    );

    try {
      await connection.#opened.promise;
      setup.cancel();
      const expected = options.expectedNode?.();
      const version = await connection.#negotiateVersions(expected);
      await connection.#ended(connection.#session?.authenticate());
      // On a SASL listener, a JVM broker checks the identity only after the authentication.
      if (connection.#session !== undefined && expected !== undefined && version >= NODE_CHECK_MIN_VERSION)
        await connection.#negotiateVersions(expected);
    } finally {
      setup.cancel();
      openingSignal?.removeEventListener('abort', abort);
    }

    connection.#isInUse = true;
    return connection;
  }

  private constructor(address: Address, options: ClientConnectionOptions) {
    this.#options = options;
    this.#address = address;
    this.#requests = new RequestsInFlight(options.maxInFlight);
    this.#opened.promise.catch(() => {});

    const { sasl, requestTimeoutMs, clock } = options;
    if (sasl !== undefined) {
      const send = <Request, Response>(api: Api<Request, Response>, request: NoInfer<Request>): Promise<Response> =>
        this.#send(api, this.versionOf(api), request, requestTimeoutMs);
      this.#session = new SaslSession(sasl, address, send, clock, requestTimeoutMs);
    }

    this.#frameMemory = options.frameMemory ?? UNPOOLED;
    this.#assembler = new FrameAssembler(options.maxResponseBytes, this.#frameMemory, (frame) => this.#onFrame(frame));

    this.#socket = options.dialer.dial(address, {
      onOpen: () => {
        this.#isOpen = true;
        this.#opened.resolve();
      },
      onBytes: (chunk, length) => this.#onBytes(chunk, length),
      space: () => this.#assembler.space,
      onFilled: (length) => {
        if (this.#failure === undefined) this.#assembler.fill(length);
      },
      onClosed: (reason, isRefused, isUntrusted, cause) =>
        this.#fail(isUntrusted === true ? 'AUTHENTICATION' : this.#codeOfEnd(isRefused), reason, cause),
    });
  }

  get isClosed(): boolean {
    return this.#failure !== undefined;
  }

  /** Number of requests without a response. */
  get inFlight(): number {
    return this.#requests.size;
  }

  /**
   * Returns the highest version of an API that both sides support.
   *
   * @throws TransportError UNSUPPORTED_VERSION.
   */
  versionOf(api: ApiInfo): number {
    const version = this.#versions.highestCommon(api);
    if (version !== undefined) return version;
    throw new TransportError(
      'UNSUPPORTED_VERSION',
      `${this.#name} and this side have no version of ${api.name} in common`,
    );
  }

  /**
   * Sends a request in the highest version that both sides support. Resolves with the response, even if it contains
   * error codes. The caller owns the response and may keep views of it.
   *
   * @throws TransportError TIMEOUT, DISCONNECTED, TOO_MANY_REQUESTS or BAD_RESPONSE, which are retriable.
   * @throws TransportError UNSUPPORTED_VERSION, which is not retriable.
   */
  async send<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs = this.#options.requestTimeoutMs,
  ): Promise<Response> {
    return this.#sendInOrder(api, request, timeoutMs);
  }

  /**
   * Like `send`, but passes the response to `use`, and resolves with the result of `use`. The response's buffer is
   * reused afterwards, so `use` must not keep views of it.
   */
  async exchange<Request, Response, Result>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs: number,
    use: (response: Response) => Result,
  ): Promise<Result> {
    return this.#sendInOrder(api, request, timeoutMs, use);
  }

  /**
   * Sends a request that has no response. Resolves once the bytes have left this process.
   *
   * @throws the same errors as `send`.
   */
  async post<Request>(api: Api<Request, unknown>, request: NoInfer<Request>): Promise<void> {
    const pending = this.#session?.pending();
    if (pending !== undefined) await this.#ended(pending);
    if (this.#failure !== undefined) throw this.#failure;
    const chunks = this.#encode(api, this.versionOf(api), this.#requests.nextCorrelationId(), request);
    await new Promise<void>((resolve) => this.#socket.write(chunks, resolve));
    // Check for a failure again, because a connection that fails drops the bytes that it has not written yet.
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Closes the connection. Requests in flight fail. */
  close(): void {
    this.#isInUse = false;
    this.#fail('DISCONNECTED', 'closed by this side');
  }

  get #name(): string {
    return `${this.#address.host}:${this.#address.port}`;
  }

  #codeOfEnd(isRefused = false): string {
    if (this.#isOpen) return 'DISCONNECTED';
    return isRefused ? 'REFUSED' : 'CONNECT';
  }

  /** Resolves with the version of ApiVersions that the node has accepted. */
  async #negotiateVersions(expected: NodeIdentity | undefined): Promise<number> {
    const request = newApiVersionsRequest({ ...SOFTWARE, ...expected });
    let version = apiVersionsApi.validVersions.max;
    let response = await this.#send(versionsApi, version, request, this.#options.requestTimeoutMs);
    if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION) {
      const theirs = response.apiKeys.find(({ apiKey }) => apiKey === ApiKey.API_VERSIONS)?.maxVersion ?? 0;
      version = Math.min(version, theirs);
      response = await this.#send(versionsApi, version, request, this.#options.requestTimeoutMs);
    }

    if (response.errorCode === ErrorCode.REBOOTSTRAP_REQUIRED && expected !== undefined) {
      this.#options.onWrongNode?.();
      throw this.#fail('CONNECT', `it is not node ${expected.nodeId} of the cluster ${expected.clusterId}`);
    }
    if (response.errorCode !== ErrorCode.NONE) {
      throw this.#fail('UNSUPPORTED_VERSION', `ApiVersions failed with ${errorName(response.errorCode)}`);
    }
    this.#versions = new ApiVersionsTable(response.apiKeys);
    this.#options.onVersions?.(response);
    return version;
  }

  /**
   * Waits for an authentication, and closes the connection if it fails.
   *
   * @throws the same errors as `SaslSession.authenticate`.
   */
  async #ended(authentication: Promise<void> | undefined): Promise<void> {
    await authentication?.catch((error: TransportError) => {
      throw this.#fail(error.code, error.message, error.cause);
    });
  }

  /** Sends a caller's request. If a SASL authentication is in progress, the request waits for it to finish. */
  #sendInOrder<Request, Response, Result = Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs: number,
    use?: (response: Response) => Result,
  ): Promise<Result> {
    const pending = this.#session?.pending();
    if (pending !== undefined) {
      return this.#ended(pending).then(() => this.#sendInOrder(api, request, timeoutMs, use));
    }
    if (this.#failure === undefined && this.#requests.isFull) {
      const text = `${this.#requests.size} requests to ${this.#name} are in flight already`;
      return Promise.reject(new TransportError('TOO_MANY_REQUESTS', text, { retriable: true }));
    }
    return this.#send(api, this.versionOf(api), request, timeoutMs, use);
  }

  #send<Request, Response, Result = Response>(
    api: Api<Request, Response>,
    version: number,
    request: NoInfer<Request>,
    timeoutMs: number,
    use?: (response: Response) => Result,
  ): Promise<Result> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);

    return new Promise((resolve, reject) => {
      const { clock } = this.#options;
      const sentAtMs = clock.monotonicMs();
      const deadlineMs = sentAtMs + timeoutMs;
      const caller: Caller = {
        api,
        sentAtMs,
        decode: api.decodeResponse,
        use: use as Caller['use'],
        resolve: resolve as (response: unknown) => void,
        reject,
      };
      const correlationId = this.#requests.nextCorrelationId();
      // Encode before the request is registered as in flight, because a request that cannot be encoded gets no
      // response.
      const chunks = this.#encode(api, version, correlationId, request);
      this.#requests.add({ correlationId, apiKey: api.key, apiVersion: version, deadlineMs, context: caller });
      this.#socket.write(chunks);
      this.#arm(deadlineMs);
    });
  }

  #encode<Request>(
    { key, encodeRequest }: Api<Request, unknown>,
    version: number,
    correlationId: number,
    request: Request,
  ): Uint8Array[] {
    const { clientId } = this.#options;
    const header = { requestApiKey: key, requestApiVersion: version, correlationId, clientId };
    return encodeRequestFrame(header, encodeRequest, request) as Uint8Array[];
  }

  #onBytes(chunk: Buffer, length: number): void {
    if (this.#failure !== undefined) return;
    const error = this.#assembler.push(chunk, length);
    if (error !== undefined)
      this.#fail('BAD_RESPONSE', `response of ${error.length} bytes, limit is ${error.maxBytes}`);
  }

  #onFrame(frame: Buffer): void {
    if (this.#failure !== undefined) return;
    const request = frame.length < 4 ? undefined : this.#requests.take(frame.readInt32BE(0));
    if (request === undefined) {
      this.#fail('BAD_RESPONSE', 'response without a request');
      return;
    }

    const { apiKey, apiVersion, context } = request;
    const { onResponse, clock } = this.#options;
    onResponse?.(context.api, clock.monotonicMs() - context.sentAtMs, frame.length);

    let response: unknown;
    try {
      response = context.decode(decodeResponseFrame(frame, apiKey, apiVersion).body, apiVersion);
    } catch (error) {
      context.reject(this.#fail('BAD_RESPONSE', `cannot decode a response of API ${apiKey}: ${String(error)}`));
      return;
    }

    if (context.use === undefined) context.resolve(response);
    else this.#lend(response, frame, context.use, context);
  }

  #lend(response: unknown, frame: Buffer, use: (response: unknown) => unknown, { resolve, reject }: Caller): void {
    try {
      resolve(use(response));
    } catch (error) {
      reject(error);
    }
    this.#frameMemory.release(frame);
  }

  #arm(deadlineMs: number): void {
    if (deadlineMs >= this.#timerDeadlineMs) return;
    this.#timer?.cancel();
    this.#timerDeadlineMs = deadlineMs;
    const { clock } = this.#options;
    this.#timer = clock.after(Math.max(0, deadlineMs - clock.monotonicMs()), () => this.#onTimer());
  }

  #onTimer(): void {
    this.#timer = undefined;
    this.#timerDeadlineMs = Number.POSITIVE_INFINITY;
    const next = this.#requests.nextDeadlineMs;
    if (next === undefined) return;
    if (next <= this.#options.clock.monotonicMs()) this.#fail('TIMEOUT', 'request timed out');
    else this.#arm(next);
  }

  /** Ends the connection and returns the error; a connection that has failed before keeps its first error. */
  #fail(code: string, reason: string, cause?: unknown): TransportError {
    if (this.#failure !== undefined) return this.#failure;
    const failure = new TransportError(code, `${this.#name}: ${reason}`, { retriable: !PERMANENT.has(code), cause });
    this.#failure = failure;
    this.#timer?.cancel();
    this.#opened.reject(failure);
    for (const { context } of this.#requests.drain()) context.reject(failure);
    this.#socket?.close(code);
    if (this.#isInUse) this.#options.onLost?.();
    return failure;
  }
}
