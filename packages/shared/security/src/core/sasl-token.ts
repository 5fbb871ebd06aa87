/**
 * A SASL token from a client, and the responses to it. A token arrives either in a SaslAuthenticate request (KIP-152),
 * or as a raw frame without a request header.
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
   * Returns the response that reports a failure. Returns null if the token came as a raw frame, because that format
   * cannot carry an error.
   */
  reject(message: string): readonly Uint8Array[] | null;
}

/**
 * Reads a token that was sent as a raw frame without a request header. Clients do that after version 0 of
 * SaslHandshake.
 */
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
 * Reads the token of a SaslAuthenticate request. Returns undefined for any other request.
 *
 * @throws ProtocolError or ApiError if the request is malformed.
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
