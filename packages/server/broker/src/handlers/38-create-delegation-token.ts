/**
 * CreateDelegationToken (38), versions 1-3: creates a token with which clients can act as its owner (KIP-48, KIP-373).
 * The controller handles it.
 *
 * v2 flexible; v3 KIP-373 tokens for other owners. As in JVM Kafka, clients that are unauthenticated or have
 * authenticated with a token are rejected.
 */
import { type ControllerApi, tokenOwner, tokenParties } from '@skarab/metadata';
import {
  type CreateDelegationTokenResponse,
  createDelegationTokenApi,
  ErrorCode,
  newCreateDelegationTokenResponse,
} from '@skarab/protocol';
import { ANONYMOUS, formatPrincipal, type Principal } from '@skarab/security';
import { controllerContext, mayRequestTokens } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';

export function createDelegationTokenHandler(
  controller: Pick<ControllerApi, 'createDelegationToken'>,
): HandlerOf<typeof createDelegationTokenApi> {
  return {
    api: createDelegationTokenApi,
    handle: (context, request) => {
      const { principal, apiVersion } = context;
      const owner = tokenOwner(request, principal);
      const errorCode = reasonForbidden(context, owner);
      if (errorCode !== ErrorCode.NONE) return rejection(errorCode, owner, principal, apiVersion);
      return controller.createDelegationToken(controllerContext(context), request);
    },
    failure: (_request, errorCode, { apiVersion }) => rejection(errorCode, ANONYMOUS, ANONYMOUS, apiVersion),
  };
}

function reasonForbidden(context: RequestContext, owner: Principal): ErrorCode {
  if (!mayRequestTokens(context)) return ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  const text = formatPrincipal(owner);
  const mayCreate = text === formatPrincipal(context.principal) || context.isAuthorized('CREATE_TOKENS', 'USER', text);
  return mayCreate ? ErrorCode.NONE : ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
}

function rejection(
  errorCode: ErrorCode,
  owner: Principal,
  requester: Principal,
  apiVersion: number,
): CreateDelegationTokenResponse {
  const never = { issueTimestampMs: -1n, expiryTimestampMs: -1n, maxTimestampMs: -1n };
  return newCreateDelegationTokenResponse({ errorCode, ...tokenParties(owner, requester, apiVersion), ...never });
}
