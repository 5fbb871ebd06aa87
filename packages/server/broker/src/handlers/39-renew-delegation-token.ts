/**
 * RenewDelegationToken (39), versions 1-2: extends a token's expiry time, at most to its maximum lifetime (KIP-48). The
 * controller handles it.
 *
 * v2 flexible. As in Kafka, clients that are unauthenticated or have authenticated with a token are rejected.
 *
 * The client must be the owner or a renewer of the token.
 */
import type { ControllerApi } from '@skarab/metadata';
import { ErrorCode, newRenewDelegationTokenResponse, renewDelegationTokenApi } from '@skarab/protocol';
import { controllerContext, mayRequestTokens } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function renewDelegationTokenHandler(
  controller: Pick<ControllerApi, 'renewDelegationToken'>,
): HandlerOf<typeof renewDelegationTokenApi> {
  return {
    api: renewDelegationTokenApi,
    handle: (context, request) => {
      if (mayRequestTokens(context)) return controller.renewDelegationToken(controllerContext(context), request);
      const errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
      return newRenewDelegationTokenResponse({ errorCode, expiryTimestampMs: -1n });
    },
    failure: (_request, errorCode) => newRenewDelegationTokenResponse({ errorCode }),
  };
}
