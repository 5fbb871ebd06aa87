/**
 * DescribeDelegationToken (41), versions 1-3: returns tokens with their HMACs, by owner (KIP-48).
 *
 * v2 flexible; v3 KIP-373 requesters of tokens. As in JVM Kafka, clients that are unauthenticated or have authenticated
 * with a token are rejected.
 *
 * Clients need no ACL for tokens that they own, have requested or can renew.
 */
import { describeDelegationTokens, type TokenHmac } from '@skarab/metadata';
import {
  type DescribeDelegationTokenResponse,
  describeDelegationTokenApi,
  ErrorCode,
  newDescribeDelegationTokenResponse,
} from '@skarab/protocol';
import { mayRequestTokens } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

export function describeDelegationTokenHandler(
  metadata: Pick<MetadataCache, 'image'>,
  hmac: TokenHmac | null,
): HandlerOf<typeof describeDelegationTokenApi> {
  const reject = (errorCode: ErrorCode): DescribeDelegationTokenResponse =>
    newDescribeDelegationTokenResponse({ errorCode });

  return {
    api: describeDelegationTokenApi,
    handle: (context, request) => {
      if (!mayRequestTokens(context)) return reject(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
      if (hmac === null) return reject(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
      const tokens = describeDelegationTokens(metadata.image.delegationTokens, request, {
        hmac,
        requestVersion: context.apiVersion,
        requester: context.principal,
        mayDescribe: ({ tokenId, owner }) =>
          context.isAuthorized('DESCRIBE', 'DELEGATION_TOKEN', tokenId) ||
          context.isAuthorized('DESCRIBE_TOKENS', 'USER', owner),
      });
      return newDescribeDelegationTokenResponse({ tokens });
    },
    failure: (_request, errorCode) => reject(errorCode),
  };
}
