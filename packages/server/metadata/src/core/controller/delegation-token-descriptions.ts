/**
 * Describes the delegation tokens of an image for DescribeDelegationToken.
 *
 * Source: org.apache.kafka.security.DelegationTokenManager.filterToken, DescribeDelegationTokenResponse; KIP-48.
 */
import {
  type DescribeDelegationTokenRequest,
  type DescribedDelegationToken,
  newDescribedDelegationToken,
} from '@skarab/protocol';
import { formatPrincipal, type Principal, parsePrincipal } from '@skarab/security';
import type { DelegationToken, DelegationTokensImage } from '../image/delegation-tokens-image.ts';
import { isOwnerOrRenewer, type TokenHmac } from './delegation-token-control.ts';

interface TokenDescriptionOptions {
  readonly hmac: TokenHmac;
  readonly requestVersion: number;
  readonly requester: Principal;
  /** Whether the requester may see a token that it neither owns nor may renew. */
  readonly mayDescribe: (token: DelegationToken) => boolean;
}

/**
 * Returns the tokens that one of the request's `owners` owns, has requested or may renew. If `owners` is null, returns
 * all tokens. Tokens that the requester may not see are left out.
 */
export function describeDelegationTokens(
  image: DelegationTokensImage,
  { owners }: DescribeDelegationTokenRequest,
  { hmac, requestVersion, requester, mayDescribe }: TokenDescriptionOptions,
): DescribedDelegationToken[] {
  const wanted = owners?.map(({ principalType: type, principalName: name }) => ({ type, name }));
  return [...image.tokens.values()]
    .filter((token) => wanted?.some((owner) => isConcerned(token, owner)) ?? true)
    .filter((token) => isConcerned(token, requester) || mayDescribe(token))
    .map((token) => describe(token, hmac(token.tokenId), requestVersion));
}

/**
 * Whether the principal may see the token. A principal that has requested a token for another owner can see the token,
 * but cannot renew it. Source: TokenInformation.ownerOrRenewer.
 */
function isConcerned(token: DelegationToken, principal: Principal): boolean {
  return isOwnerOrRenewer(token, principal) || token.requester === formatPrincipal(principal);
}

function describe(token: DelegationToken, hmac: Uint8Array, requestVersion: number): DescribedDelegationToken {
  const owner = partsOf(token.owner);
  const requester = partsOf(token.requester);
  return newDescribedDelegationToken({
    ...owner,
    ...(requestVersion >= 3 && {
      tokenRequesterPrincipalType: requester.principalType,
      tokenRequesterPrincipalName: requester.principalName,
    }),
    issueTimestamp: token.issueTimestampMs,
    expiryTimestamp: token.expirationTimestampMs,
    maxTimestamp: token.maxTimestampMs,
    tokenId: token.tokenId,
    hmac,
    renewers: token.renewers.map(partsOf),
  });
}

function partsOf(text: string): { principalType: string; principalName: string } {
  const { type, name } = parsePrincipal(text) ?? { type: '', name: text };
  return { principalType: type, principalName: name };
}
