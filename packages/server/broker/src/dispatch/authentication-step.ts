/**
 * Authenticates clients before their requests reach the handlers of the APIs. On a listener with SASL, an
 * unauthenticated client can only send ApiVersions and the requests of the authentication itself.
 */

import type { Buffer } from 'node:buffer';
import { type Clock, messageOf } from '@skarab/base';
import type { FrameHandler, PeerConnection, ResponseChunks } from '@skarab/network';
import { ErrorCode } from '@skarab/protocol';
import type { AuthenticationResult, SaslAuthenticator } from '@skarab/security';

/** The address and listener of a client that has tried to authenticate. */
export type AuthenticationSource = Pick<PeerConnection, 'remoteAddress' | 'listenerName'>;

/** Called after each authentication with SASL or TLS; `failure` is undefined if it was successful. */
export type OnAuthenticated = (client: AuthenticationSource, failure: string | undefined) => void;

const FAULTS = {
  unauthenticated: 'request without authentication; the client needs security.protocol=SASL_PLAINTEXT or SASL_SSL',
  expired: 'the SASL session has expired, and the client has not re-authenticated',
  revoked: 'the user, token or signing key of the SASL session no longer exists',
} as const;

type Respond = (response: ResponseChunks | null) => void;

export interface ApiFrameHandler extends FrameHandler {
  /**
   * Builds an error response that rejects the whole request without handling it. Returns null if the API has no such
   * response.
   */
  rejectionResponse?(connection: PeerConnection, frame: Buffer, errorCode: ErrorCode): ResponseChunks | null;
}

export class AuthenticationStep implements FrameHandler {
  readonly #apis: ApiFrameHandler;
  readonly #clock: Clock;
  readonly #onAuthenticated: OnAuthenticated;

  constructor(apis: ApiFrameHandler, clock: Clock, onAuthenticated: OnAuthenticated = () => {}) {
    this.#apis = apis;
    this.#clock = clock;
    this.#onAuthenticated = onAuthenticated;
  }

  overlaps(frame: Buffer): boolean {
    return this.#apis.overlaps(frame);
  }

  onClosed(connection: PeerConnection): void {
    this.#apis.onClosed(connection);
  }

  handle(connection: PeerConnection, frame: Buffer, respond: Respond): void {
    const { sasl } = connection;
    if (sasl === undefined) {
      this.#apis.handle(connection, frame, respond);
      return;
    }
    const nowMs = this.#clock.monotonicMs();
    const admission = sasl.admit(frame, nowMs);
    if (admission === 'serve') this.#apis.handle(connection, frame, respond);
    else if (admission === 'authenticate') this.#authenticate(sasl, connection, frame, nowMs, respond);
    else {
      this.#onAuthenticated(connection, FAULTS[admission]);
      connection.close();
    }
  }

  #authenticate(
    sasl: SaslAuthenticator,
    connection: PeerConnection,
    frame: Buffer,
    nowMs: number,
    respond: Respond,
  ): void {
    const onDone = ({ response, failure, isOutOfOrder }: AuthenticationResult): void => {
      if (failure !== undefined || sasl.isAuthenticated) this.#onAuthenticated(connection, failure);
      if (failure === undefined) {
        respond(response);
        return;
      }
      const rejectionResponse =
        isOutOfOrder && this.#apis.rejectionResponse?.(connection, frame, ErrorCode.ILLEGAL_SASL_STATE);
      this.#clock.after(sasl.failureDelayMs, () => {
        connection.closeWhenIdle();
        respond(rejectionResponse ?? response);
      });
    };

    try {
      sasl.authenticate(frame, nowMs, onDone);
    } catch (error) {
      connection.close(`malformed authentication request: ${messageOf(error)}`);
    }
  }
}
