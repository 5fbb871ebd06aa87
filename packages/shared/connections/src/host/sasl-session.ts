/**
 * Authenticates a connection with SASL, and reauthenticates it before the server ends the session (KIP-368).
 *
 * While an authentication runs, no other request may be sent.
 * Source: org.apache.kafka.common.security.authenticator.SaslClientAuthenticator.
 */
import { Buffer } from 'node:buffer';
import { type Clock, messageOf, TransportError, withDeadline } from '@skarab/base';
import {
  type Api,
  ApiError,
  ErrorCode,
  newSaslAuthenticateRequest,
  newSaslHandshakeRequest,
  type SaslAuthenticateResponse,
  type SaslHandshakeResponse,
  saslAuthenticateApi,
  saslHandshakeApi,
} from '@skarab/protocol';
import type { SaslClient } from '@skarab/security';
import type { Address } from '../ports.ts';

type Send = <Request, Response>(api: Api<Request, Response>, request: NoInfer<Request>) => Promise<Response>;

/**
 * The fraction of a session's lifetime after which the session is renewed. Kafka's clients choose between 0.85 and
 * 0.95.
 */
const RENEWAL_FRACTION = 0.9;

export class SaslSession {
  readonly #client: SaslClient;
  readonly #address: Address;
  readonly #send: Send;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #renewAtMs = Number.POSITIVE_INFINITY;
  #running: Promise<void> | undefined;

  /** Each authentication must end within `timeoutMs`. */
  constructor(client: SaslClient, address: Address, send: Send, clock: Clock, timeoutMs: number) {
    this.#client = client;
    this.#address = address;
    this.#send = send;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Returns undefined if the connection may send requests now, or else a promise that resolves when it may. */
  pending(): Promise<void> | undefined {
    if (this.#running === undefined && this.#clock.monotonicMs() >= this.#renewAtMs) void this.authenticate();
    return this.#running;
  }

  /**
   * Authenticates the connection. After an error, the connection must be closed, because this authentication may still
   * be running.
   *
   * @throws TransportError AUTHENTICATION if the server rejects the credentials.
   * @throws TransportError TIMEOUT if the authentication takes too long.
   * @throws the same errors as `send`.
   */
  authenticate(): Promise<void> {
    const timedOut = (): never => {
      throw new TransportError('TIMEOUT', `not authenticated after ${this.#timeoutMs} ms`, { retriable: true });
    };
    const running = withDeadline(this.#clock, this.#timeoutMs, this.#authenticate(), timedOut).finally(() => {
      this.#running = undefined;
    });
    running.catch(() => {});
    this.#running = running;
    return running;
  }

  async #authenticate(): Promise<void> {
    const { mechanism } = this.#client;
    const startMs = this.#clock.monotonicMs();
    const handshake = await this.#send(saslHandshakeApi, newSaslHandshakeRequest({ mechanism }));
    if (handshake.errorCode !== ErrorCode.NONE) throw rejection(handshakeFailure(mechanism, handshake));

    const exchange = this.#client.begin(this.#address.host, this.#address.port);
    let lifetimeMs = 0;
    let challenge: Uint8Array = Buffer.alloc(0);

    for (;;) {
      const authBytes = await exchange.respond(challenge).catch((error: unknown) => {
        throw rejection(messageOf(error), error);
      });
      if (authBytes === undefined) break;
      const response = await this.#exchange(authBytes).catch((error: Error) => {
        exchange.onFailed?.(error);
        throw error instanceof ApiError ? rejection(error.message, error) : error;
      });
      challenge = response.authBytes;
      lifetimeMs = Number(response.sessionLifetimeMs);
    }

    this.#renewAtMs = lifetimeMs > 0 ? startMs + lifetimeMs * RENEWAL_FRACTION : Number.POSITIVE_INFINITY;
  }

  /**
   * @throws ApiError if the server rejects the token.
   * @throws the same errors as `send`.
   */
  async #exchange(authBytes: Uint8Array): Promise<SaslAuthenticateResponse> {
    const response = await this.#send(saslAuthenticateApi, newSaslAuthenticateRequest({ authBytes }));
    if (response.errorCode !== ErrorCode.NONE) throw new ApiError(response.errorCode, response.errorMessage);
    return response;
  }
}

function handshakeFailure(mechanism: string, { errorCode, mechanisms }: SaslHandshakeResponse): string {
  const enabled = `enabled mechanisms are [${mechanisms.join(', ')}]`;
  return errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM
    ? `Client SASL mechanism '${mechanism}' not enabled in the server, ${enabled}`
    : `Unexpected handshake request with client mechanism ${mechanism}, ${enabled}`;
}

function rejection(reason: string, cause?: unknown): TransportError {
  return new TransportError('AUTHENTICATION', reason, { cause });
}
