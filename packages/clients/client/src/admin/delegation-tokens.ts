/**
 * Delegation tokens: credentials that a client hands to others, such as the workers of a job.
 */
import { Buffer } from 'node:buffer';
import { ConfigError } from '@skarab/base';
import {
  createDelegationTokenApi,
  type DescribedDelegationToken,
  describeDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '@skarab/protocol';
import { formatPrincipal, type Principal, parsePrincipal } from '@skarab/security';
import type { AdminCluster } from './admin-cluster.ts';

/** A delegation token as the broker has issued it. Principals have the form `User:alice`. */
export interface DelegationToken {
  /**
   * The ID of the token. To authenticate with the token, set `sasl: { mechanism: 'SCRAM-SHA-256', delegationToken }`.
   */
  readonly tokenId: string;
  /** The secret of the token, which serves as its password. */
  readonly hmac: Buffer;
  /** The principal that a client acts as when it authenticates with this token. */
  readonly owner: string;
  /** The principal that created the token, possibly for another owner. */
  readonly requester: string;
  /** The principals besides the owner that may renew the token or make it expire. */
  readonly renewers: readonly string[];
  /** When the token was issued. All three timestamps are in milliseconds since the epoch. */
  readonly issueTimestamp: number;
  /** When the token stops working unless it is renewed, in milliseconds since the epoch. */
  readonly expiryTimestamp: number;
  /** The latest time until which the token can be renewed. */
  readonly maxTimestamp: number;
}

/** The options of `Admin.createDelegationToken`. Principals have the form `User:alice`. */
export interface NewDelegationToken {
  /** Default: the principal of this client. */
  readonly owner?: string | undefined;
  /** Who may renew the token besides its owner. */
  readonly renewers?: readonly string[] | undefined;
  /**
   * The maximum lifetime of the token, counted from its creation. Renewals cannot extend the token beyond it. Default:
   * the broker's `delegation.token.max.lifetime.ms`.
   */
  readonly maxLifetimeMs?: number | undefined;
}

/**
 * Creates a delegation token.
 *
 * @throws ConfigError for a malformed principal.
 * @throws ApiError
 * @throws TransportError
 */
export async function createDelegationToken(
  access: AdminCluster,
  { owner, renewers = [], maxLifetimeMs = -1 }: NewDelegationToken = {},
): Promise<DelegationToken> {
  const ownerPrincipal = owner === undefined ? undefined : principalOf(owner);
  const request = {
    ownerPrincipalType: ownerPrincipal?.type ?? null,
    ownerPrincipalName: ownerPrincipal?.name ?? null,
    renewers: renewers.map(principalOf).map(fieldsOf),
    maxLifetimeMs: BigInt(maxLifetimeMs),
  };
  const token = await access.call(createDelegationTokenApi, request);

  return tokenOf({
    ...token,
    issueTimestamp: token.issueTimestampMs,
    expiryTimestamp: token.expiryTimestampMs,
    maxTimestamp: token.maxTimestampMs,
    renewers: request.renewers,
  });
}

/**
 * Renews a token and returns its new expiry time. Without `periodMs`, the broker's `delegation.token.expiry.time.ms`
 * applies.
 */
export async function renewDelegationToken(access: AdminCluster, hmac: Uint8Array, periodMs = -1): Promise<number> {
  const request = { hmac, renewPeriodMs: BigInt(periodMs) };
  const { expiryTimestampMs } = await access.call(renewDelegationTokenApi, request);
  return Number(expiryTimestampMs);
}

/** Makes a token expire after `periodMs`, or immediately without it. Returns the new expiry time. */
export async function expireDelegationToken(access: AdminCluster, hmac: Uint8Array, periodMs = -1): Promise<number> {
  const request = { hmac, expiryTimePeriodMs: BigInt(periodMs) };
  const { expiryTimestampMs } = await access.call(expireDelegationTokenApi, request);
  return Number(expiryTimestampMs);
}

/** Returns the tokens that this client may describe. If `owners` is given, returns only the tokens of these owners. */
export async function describeDelegationTokens(
  access: AdminCluster,
  owners?: readonly string[],
): Promise<DelegationToken[]> {
  const request = { owners: owners?.map(principalOf).map(fieldsOf) ?? null };
  const { tokens } = await access.call(describeDelegationTokenApi, request);
  return tokens.map(tokenOf);
}

/**
 * Parses a principal such as `User:alice`.
 *
 * @throws ConfigError
 */
function principalOf(text: string): Principal {
  const principal = parsePrincipal(text);
  if (principal !== undefined) return principal;
  throw new ConfigError('principal', text, 'must have the form User:NAME');
}

const fieldsOf = ({ type, name }: Principal) => ({ principalType: type, principalName: name });

function tokenOf(fields: Omit<DescribedDelegationToken, 'unknownTaggedFields'>): DelegationToken {
  const { tokenId, hmac, principalType, principalName, renewers } = fields;
  return {
    tokenId,
    hmac: Buffer.from(hmac),
    owner: formatPrincipal({ type: principalType, name: principalName }),
    requester: formatPrincipal({ type: fields.tokenRequesterPrincipalType, name: fields.tokenRequesterPrincipalName }),
    renewers: renewers.map((renewer) => formatPrincipal({ type: renewer.principalType, name: renewer.principalName })),
    issueTimestamp: Number(fields.issueTimestamp),
    expiryTimestamp: Number(fields.expiryTimestamp),
    maxTimestamp: Number(fields.maxTimestamp),
  };
}
