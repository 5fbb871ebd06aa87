/**
 * RenewDelegationToken (39), versions 1-2: extends the life of a token, at most to its maximum (KIP-48). The controller handles it.
 *
 * v2 flexible. As in Kafka, clients that have not authenticated or have used a token for it are rejected.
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
