/**
 * SaslAuthenticate (36), versions 0-2: carries a SASL token for the authentication that SaslHandshake has begun
 * (KIP-152).
 *
 * v1 the session's lifetime, for KIP-368; v2 flexible. `SaslAuthenticator` normally handles the request. The request
 * reaches this handler only if no authentication is in progress.
 */
import { ErrorCode, newSaslAuthenticateResponse, saslAuthenticateApi } from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export const saslAuthenticateHandler: HandlerOf<typeof saslAuthenticateApi> = {
  api: saslAuthenticateApi,
  handle: () =>
    newSaslAuthenticateResponse({
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      errorMessage: 'SaslAuthenticate request received after successful authentication',
    }),
  failure: (_request, errorCode) => newSaslAuthenticateResponse({ errorCode }),
};
