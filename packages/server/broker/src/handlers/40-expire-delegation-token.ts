/**
 * ExpireDelegationToken (40), versions 1-2: changes when a token expires, or deletes the token if the requested period
 * is negative (KIP-48). The controller handles it.
 *
 * v2 flexible. As in JVM Kafka, clients that are unauthenticated or have authenticated with a token are rejected.
 *
 * The client must be the owner or a renewer of the token.
 */
import type { ControllerApi } from '@skarab/metadata';
import { ErrorCode, expireDelegationTokenApi, newExpireDelegationTokenResponse } from '@skarab/protocol';
import { controllerContext, mayRequestTokens } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function expireDelegationTokenHandler(
  controller: Pick<ControllerApi, 'expireDelegationToken'>,
): HandlerOf<typeof expireDelegationTokenApi> {
  return {
    api: expireDelegationTokenApi,
    handle: (context, request) => {
      if (mayRequestTokens(context)) return controller.expireDelegationToken(controllerContext(context), request);
      const errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
      return newExpireDelegationTokenResponse({ errorCode, expiryTimestampMs: -1n });
    },
    failure: (_request, errorCode) => newExpireDelegationTokenResponse({ errorCode }),
  };
}
