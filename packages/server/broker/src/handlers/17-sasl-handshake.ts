/**
 * SaslHandshake (17), versions 0-1: selects the mechanism with which a client authenticates (KIP-43, KIP-152).
 *
 * After v0, the SASL tokens follow without request headers; after v1, they follow in SaslAuthenticate requests. On
 * listeners with SASL, `SaslAuthenticator` handles the request. The request reaches this handler in only two cases: the
 * listener has no SASL, or the client is already authenticated and its session does not expire.
 */
import { ErrorCode, newSaslHandshakeResponse, saslHandshakeApi } from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export const saslHandshakeHandler: HandlerOf<typeof saslHandshakeApi> = {
  api: saslHandshakeApi,
  handle: () => newSaslHandshakeResponse({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }),
  failure: (_request, errorCode) => newSaslHandshakeResponse({ errorCode }),
};
