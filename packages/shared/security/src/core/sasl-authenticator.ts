/**
 * Authenticates the client of one connection with SASL, and decides which of its requests are served.
 *
 * A client sends its requests in this order:
 * 1. ApiVersions.
 * 2. SaslHandshake.
 * 3. The SASL tokens. After the last token, the client is authenticated and all its requests are served.
 *
 * Before its session expires, the client repeats steps 2 and 3 (KIP-368).
 * Any other order closes the connection. Unlike in Kafka, a session also ends when its credentials are revoked.
 * Source: org.apache.kafka.common.security.authenticator.SaslServerAuthenticator,
 * KafkaChannel.maybeBeginServerReauthentication.
 */
import type { Buffer } from 'node:buffer';
import {
  ApiKey,
  decodeRequestFrame,
  ErrorCode,
  encodeResponseFrame,
  isKnownVersion,
  newSaslHandshakeResponse,
  saslHandshakeApi,
} from '@skarab/protocol';
import { ANONYMOUS, type Principal } from '../principal.ts';
import type { SaslExchange, SaslMechanism, SaslResult } from '../sasl-mechanism.ts';
import { bareToken, type ReceivedToken, requestedToken } from './sasl-token.ts';

export interface SaslSettings {
  /** The enabled mechanisms by name. */
  readonly mechanisms: ReadonlyMap<string, SaslMechanism>;
  /** The maximum frame size for a client that has not authenticated (`sasl.server.max.receive.size`). */
  readonly maxReceiveBytes: number;
  /** `connection.failed.authentication.delay.ms`: slows down clients that guess passwords. */
  readonly failureDelayMs: number;
}

/**
 * What to do with a frame. `serve`: handle it as a request. `authenticate`: pass it to
 * `SaslAuthenticator.authenticate`. Any other value: close the connection.
 */
export type Admission = 'serve' | 'authenticate' | 'unauthenticated' | 'expired' | 'revoked';

export interface AuthenticationResult {
  /** The response to send, or null if the client gets none. */
  readonly response: readonly Uint8Array[] | null;
  /** Why the connection must be closed after the response; undefined if it stays open. */
  readonly failure?: string;
  /**
   * True if the client sent a non-SASL request during the authentication. The caller must answer it with
   * ILLEGAL_SASL_STATE, in the response format of that request's API.
   */
  readonly isOutOfOrder?: true;
}

/** A finished authentication. */
interface Session {
  readonly mechanism: string;
  readonly principal: Principal;
  /** When the session expires, or Infinity if it never does. */
  readonly expiresAtMs: number;
  readonly isRevoked: (() => boolean) | undefined;
}

/** An authentication that is in progress, after its SaslHandshake. */
interface Exchange {
  readonly mechanism: string;
  readonly maxReauthMs: number;
  readonly tokens: SaslExchange;
  /** Returns undefined if the frame holds no token. */
  readonly readToken: (frame: Buffer) => ReceivedToken | undefined;
}

const MIN_REQUEST_BYTES = 4;
const MIN_REAUTHENTICATION_INTERVAL_MS = 1000;

export class SaslAuthenticator {
  readonly #settings: SaslSettings;
  #knowsVersions = false;
  #exchange: Exchange | undefined;
  #session: Session | undefined;
  #reauthenticationMs = Number.NEGATIVE_INFINITY;
  /**
   * After a failure, all further requests are rejected until the connection is closed. Otherwise a client could
   * pipeline many password guesses.
   */
  #hasFailed = false;

  constructor(settings: SaslSettings) {
    this.#settings = settings;
  }

  /** ANONYMOUS until the client has authenticated. */
  get principal(): Principal {
    return this.#session?.principal ?? ANONYMOUS;
  }

  /** Whether the client has ever authenticated. */
  get hasSession(): boolean {
    return this.#session !== undefined;
  }

  /** False before the first authentication, and while the client re-authenticates. */
  get isAuthenticated(): boolean {
    return this.#session !== undefined && this.#exchange === undefined;
  }

  /** Whether the session's credentials have been revoked. */
  get isRevoked(): boolean {
    return this.#session?.isRevoked?.() === true;
  }

  /** Returns whether the client began to re-authenticate before `monotonicMs`, and has not finished. */
  isReauthenticatingSince(monotonicMs: number): boolean {
    return this.hasSession && !this.isAuthenticated && this.#reauthenticationMs < monotonicMs;
  }

  /** The longest frame that the client may send now. */
  get maxFrameBytes(): number {
    return this.isAuthenticated ? Number.POSITIVE_INFINITY : this.#settings.maxReceiveBytes;
  }

  /** How long to delay a response that reports a failure. */
  get failureDelayMs(): number {
    return this.#settings.failureDelayMs;
  }

  /**
   * Decides whether the next frame is served, is part of the authentication, or closes the connection. `nowMs` is
   * monotonic time.
   */
  admit(frame: Buffer, nowMs: number): Admission {
    if (this.#hasFailed) return 'unauthenticated';
    if (this.#exchange !== undefined) return 'authenticate';
    const apiKey = frame.length < MIN_REQUEST_BYTES ? -1 : frame.readInt16BE(0);
    if (this.#session !== undefined) return this.#admitAuthenticated(this.#session, apiKey, nowMs);
    if (apiKey === ApiKey.SASL_HANDSHAKE) return 'authenticate';
    if (apiKey !== ApiKey.API_VERSIONS || this.#knowsVersions) return 'unauthenticated';
    // Allow another ApiVersions request if this one has an unsupported version, because the client will then retry with
    // a lower version.
    this.#knowsVersions = isKnownVersion(apiKey, frame.readInt16BE(2));
    return 'serve';
  }

  /**
   * Handles a frame for which `admit` returned `authenticate`; calls `onDone` exactly once, synchronously or later.
   *
   * @throws ProtocolError or `ApiError` for a malformed frame.
   */
  authenticate(frame: Buffer, nowMs: number, onDone: (result: AuthenticationResult) => void): void {
    const finish = (result: AuthenticationResult): void => {
      this.#hasFailed = result.failure !== undefined;
      onDone(result);
    };

    const exchange = this.#exchange;
    if (exchange === undefined) {
      finish(this.#handshake(frame));
      return;
    }

    const token = exchange.readToken(frame);
    if (token === undefined)
      finish({ response: null, failure: 'a request without a token during authentication', isOutOfOrder: true });
    else {
      exchange.tokens.evaluate(token.bytes, (result) => {
        let outcome: AuthenticationResult;
        try {
          outcome = this.#onEvaluated(exchange, token, result, nowMs);
        } catch (error) {
          outcome = { response: null, failure: `authentication failed unexpectedly: ${error}` };
        }
        finish(outcome);
      });
    }
  }

  #admitAuthenticated({ expiresAtMs }: Session, apiKey: number, nowMs: number): Admission {
    const isRenewal = apiKey === ApiKey.SASL_HANDSHAKE && expiresAtMs !== Number.POSITIVE_INFINITY;
    if (isRenewal && nowMs - this.#reauthenticationMs >= MIN_REAUTHENTICATION_INTERVAL_MS) {
      this.#reauthenticationMs = nowMs;
      return 'authenticate';
    }
    if (nowMs > expiresAtMs) return 'expired';
    return this.isRevoked ? 'revoked' : 'serve';
  }

  #handshake(frame: Buffer): AuthenticationResult {
    const { apiKey, apiVersion, header, body } = decodeRequestFrame(frame);
    if (!isKnownVersion(apiKey, apiVersion)) return { response: null, failure: `SaslHandshake version ${apiVersion}` };

    const { mechanism: name } = saslHandshakeApi.decodeRequest(body, apiVersion);
    const { mechanisms } = this.#settings;
    const mechanism = mechanisms.get(name);
    const message = newSaslHandshakeResponse({
      errorCode: mechanism === undefined ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE,
      mechanisms: [...mechanisms.keys()],
    });
    const { encodeResponse } = saslHandshakeApi;
    const chunks = encodeResponseFrame(header.correlationId, apiKey, apiVersion, encodeResponse, message);
    const response = chunks as Uint8Array[];
    if (mechanism === undefined) return { response, failure: `Unsupported SASL mechanism ${name}` };

    this.#exchange = {
      mechanism: name,
      maxReauthMs: mechanism.maxReauthMs,
      tokens: mechanism.begin(),
      readToken: apiVersion === 0 ? bareToken : requestedToken,
    };
    return { response };
  }

  #onEvaluated(exchange: Exchange, token: ReceivedToken, result: SaslResult, nowMs: number): AuthenticationResult {
    const { mechanism } = exchange;

    switch (result.state) {
      case 'challenge':
        return { response: token.accept(result.token, 0) };
      case 'failed':
        return rejection(token, result.message ?? this.#invalidCredentials(mechanism));
      case 'complete': {
        const change = changeOf(this.#session, { mechanism, principal: result.principal });
        if (change !== undefined) return rejection(token, change);

        const credentialsMs = result.lifetimeMs ?? Number.POSITIVE_INFINITY;
        const maxReauthMs = exchange.maxReauthMs > 0 ? exchange.maxReauthMs : Number.POSITIVE_INFINITY;
        const lifetimeMs = Math.max(0, Math.round(Math.min(credentialsMs, maxReauthMs)));

        this.#session = {
          mechanism,
          principal: result.principal,
          expiresAtMs: nowMs + lifetimeMs,
          isRevoked: result.isRevoked,
        };
        this.#exchange = undefined;
        return { response: token.accept(result.token, Number.isFinite(lifetimeMs) ? lifetimeMs : 0) };
      }
    }
  }

  #invalidCredentials(mechanism: string): string {
    const during = this.#session === undefined ? 'authentication' : 're-authentication';
    return `Authentication failed during ${during} due to invalid credentials with SASL mechanism ${mechanism}`;
  }
}

function rejection(token: ReceivedToken, failure: string): AuthenticationResult {
  return { response: token.reject(failure), failure };
}

/** Returns Kafka's error message if a client has changed its mechanism or principal during re-authentication. */
function changeOf(before: Session | undefined, after: Pick<Session, 'mechanism' | 'principal'>): string | undefined {
  if (before === undefined) return undefined;
  if (before.mechanism !== after.mechanism)
    return `SASL mechanism '${after.mechanism}' requested by client is not supported for re-authentication of mechanism '${before.mechanism}'`;
  const from = before.principal;
  const to = after.principal;
  if (from.type === to.type && from.name === to.name) return undefined;
  return `Cannot change principals during re-authentication from ${from.type}.${from.name}: ${to.type}.${to.name}`;
}
