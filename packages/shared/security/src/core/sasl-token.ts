/**
 * A SASL token from a client, and the responses to it. Tokens are in SaslAuthenticate requests (KIP-152), or are frames
 * of their own.
 */
import { Buffer } from 'node:buffer';
import {
  ApiKey,
  decodeRequestFrame,
  ErrorCode,
  encodeResponseFrame,
  isKnownVersion,
  newSaslAuthenticateResponse,
  type SaslAuthenticateResponse,
  saslAuthenticateApi,
} from '@skarab/protocol';

export interface ReceivedToken {
  readonly bytes: Uint8Array;
  /** Returns the response with the server's token; `lifetimeMs` is 0 unless the client must authenticate again. */
  accept(token: Uint8Array, lifetimeMs: number): readonly Uint8Array[];
  /**
   * Returns the response that reports a failure; null if the token was a frame of its own, whose response cannot
   * contain an error.
   */
  reject(message: string): readonly Uint8Array[] | null;
}

/** Reads a token that is a frame of its own, as after version 0 of SaslHandshake. */
export function bareToken(frame: Uint8Array): ReceivedToken {
  return {
    bytes: frame,
    accept: (token) => {
      const length = Buffer.alloc(4);
      length.writeInt32BE(token.length);
      return [length, token];
    },
    reject: () => null,
  };
}

/**
 * Reads the token of a SaslAuthenticate request; undefined for any other request.
 *
 * @throws ProtocolError, `ApiError` for a malformed one.
 */
export function requestedToken(frame: Uint8Array): ReceivedToken | undefined {
  const { apiKey, apiVersion, header, body } = decodeRequestFrame(frame);
  if (apiKey !== ApiKey.SASL_AUTHENTICATE || !isKnownVersion(apiKey, apiVersion)) return undefined;
  const respond = (fields: Partial<SaslAuthenticateResponse>): Uint8Array[] => {
    const message = newSaslAuthenticateResponse(fields);
    const { encodeResponse } = saslAuthenticateApi;
    return encodeResponseFrame(header.correlationId, apiKey, apiVersion, encodeResponse, message) as Uint8Array[];
  };
  return {
    bytes: saslAuthenticateApi.decodeRequest(body, apiVersion).authBytes,
    accept: (authBytes, lifetimeMs) => respond({ authBytes, sessionLifetimeMs: BigInt(lifetimeMs) }),
    reject: (errorMessage) => respond({ errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage }),
  };
}
