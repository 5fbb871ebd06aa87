/**
 * SaslHandshake (17), versions 0-1: selects the mechanism with which a client authenticates (KIP-43, KIP-152).
 *
 * v0 tokens follow without request headers; v1 in SaslAuthenticate requests. `SaslAuthenticator` handles the request on listeners with SASL. It
 * reaches this handler on other listeners, and from authenticated clients whose session does not expire.
 */
import { ErrorCode, newSaslHandshakeResponse, saslHandshakeApi } from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export const saslHandshakeHandler: HandlerOf<typeof saslHandshakeApi> = {
  api: saslHandshakeApi,
  handle: () => newSaslHandshakeResponse({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }),
  failure: (_request, errorCode) => newSaslHandshakeResponse({ errorCode }),
};
