/**
 * Decides on CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken, and removes expired tokens.
 *
 * Clients identify a token by its HMAC. The HMAC is not stored, so a lookup computes and compares the HMACs of all
 * tokens. Errors are always returned in the response.
 * Source: org.apache.kafka.controller.DelegationTokenControlManager, org.apache.kafka.security.DelegationTokenManager;
 * KIP-48, KIP-373, KIP-900.
 */
import { crypto, type Random, randomUuid } from '@skarab/base';
import {
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponse,
  ErrorCode,
  type ExpireDelegationTokenRequest,
  type ExpireDelegationTokenResponse,
  newCreateDelegationTokenResponse,
  newExpireDelegationTokenResponse,
  newRemoveDelegationTokenRecord,
  newRenewDelegationTokenResponse,
  type RenewDelegationTokenRequest,
  type RenewDelegationTokenResponse,
} from '@skarab/protocol';
import { formatPrincipal, type Principal, USER_TYPE } from '@skarab/security';
import { isDelegationTokenSupported } from '../feature/metadata-version.ts';
import { type DelegationToken, tokenRecord } from '../image/delegation-tokens-image.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import type { ControllerState } from './controller-state.ts';
import { type Decision, decide, decideAtomically } from './decision.ts';

/** Returns the HMAC of a token ID. */
export type TokenHmac = (tokenId: string) => Uint8Array;

/** The configurations `delegation.token.*`. */
export interface DelegationTokenSettings {
  /**
   * Computes HMACs with `delegation.token.secret.key`. Null if no key is configured, which disables delegation tokens.
   */
  readonly hmac: TokenHmac | null;
  /** `delegation.token.max.lifetime.ms`. */
  readonly maxLifetimeMs: number;
  /** `delegation.token.expiry.time.ms`: how long a token is valid unless it is renewed. */
  readonly expiryTimeMs: number;
}

const MAX_RECORDS_PER_SWEEP = 1000;
const MAX_INT64 = 2n ** 63n - 1n;

/**
 * Decides on delegation token requests. In all methods, `requester` is the principal that sent the request, and `nowMs`
 * is wall-clock time.
 */
export class DelegationTokenControl {
  readonly #state: ControllerState;
  readonly #settings: DelegationTokenSettings;
  readonly #random: Random;

  constructor(state: ControllerState, settings: DelegationTokenSettings, random: Random) {
    this.#state = state;
    this.#settings = settings;
    this.#random = random;
  }

  /**
   * Creates a token for the given owner, or for the requester. The caller must check whether the requester may do so.
   */
  create(
    request: CreateDelegationTokenRequest,
    requestVersion: number,
    requester: Principal,
    nowMs: number,
  ): Decision<CreateDelegationTokenResponse> {
    const owner = tokenOwner(request, requester);
    const about = tokenParties(owner, requester, requestVersion);
    const reject = (errorCode: ErrorCode): Decision<CreateDelegationTokenResponse> =>
      decide([], newCreateDelegationTokenResponse({ ...about, errorCode }));
    const hmac = this.#hmac();
    if (typeof hmac === 'number') return reject(hmac);
    if (request.renewers.some(({ principalType }) => principalType !== USER_TYPE)) {
      return reject(ErrorCode.INVALID_PRINCIPAL_TYPE);
    }

    const { maxLifetimeMs, expiryTimeMs } = this.#settings;
    const now = BigInt(nowMs);
    const maxTimestampMs = later(now, shorter(maxLifetimeMs, request.maxLifetimeMs));

    const token: DelegationToken = {
      tokenId: randomUuid(this.#random.bytes),
      owner: formatPrincipal(owner),
      requester: formatPrincipal(requester),
      renewers: request.renewers.map(({ principalType: type, principalName: name }) => formatPrincipal({ type, name })),
      issueTimestampMs: now,
      maxTimestampMs,
      expirationTimestampMs: sooner(maxTimestampMs, later(now, BigInt(expiryTimeMs))),
    };

    const response = newCreateDelegationTokenResponse({
      ...about,
      issueTimestampMs: now,
      expiryTimestampMs: token.expirationTimestampMs,
      maxTimestampMs,
      tokenId: token.tokenId,
      hmac: hmac(token.tokenId),
    });
    return decideAtomically([tokenRecord(token)], response);
  }

  /** Extends the validity of a token, but not beyond its maximum lifetime. */
  renew(
    request: RenewDelegationTokenRequest,
    requester: Principal,
    nowMs: number,
  ): Decision<RenewDelegationTokenResponse> {
    const reject = (errorCode: ErrorCode): Decision<RenewDelegationTokenResponse> =>
      decide([], newRenewDelegationTokenResponse({ errorCode }));
    const token = this.#find(request.hmac);
    if (typeof token === 'number') return reject(token);
    const now = BigInt(nowMs);
    if (hasExpired(token, now)) return reject(ErrorCode.DELEGATION_TOKEN_EXPIRED);
    if (!isOwnerOrRenewer(token, requester)) return reject(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    const period = shorter(this.#settings.expiryTimeMs, request.renewPeriodMs);
    const expiryTimestampMs = sooner(token.maxTimestampMs, later(now, period));
    const record = tokenRecord({ ...token, expirationTimestampMs: expiryTimestampMs });
    return decideAtomically([record], newRenewDelegationTokenResponse({ expiryTimestampMs }));
  }

  /** Sets how much longer a token is valid. If the requested period is negative, deletes the token immediately. */
  expire(
    request: ExpireDelegationTokenRequest,
    requester: Principal,
    nowMs: number,
  ): Decision<ExpireDelegationTokenResponse> {
    const reject = (errorCode: ErrorCode): Decision<ExpireDelegationTokenResponse> =>
      decide([], newExpireDelegationTokenResponse({ errorCode }));
    const token = this.#find(request.hmac);
    if (typeof token === 'number') return reject(token);
    if (!isOwnerOrRenewer(token, requester)) return reject(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    const now = BigInt(nowMs);
    if (request.expiryTimePeriodMs < 0n) {
      return decideAtomically([removal(token)], newExpireDelegationTokenResponse({ expiryTimestampMs: now }));
    }
    if (hasExpired(token, now)) return reject(ErrorCode.DELEGATION_TOKEN_EXPIRED);
    const expiryTimestampMs = sooner(token.maxTimestampMs, later(now, request.expiryTimePeriodMs));
    const record = tokenRecord({ ...token, expirationTimestampMs: expiryTimestampMs });
    return decideAtomically([record], newExpireDelegationTokenResponse({ expiryTimestampMs }));
  }

  /** Removes expired tokens. The decision's response is true if more tokens may have expired. */
  sweep(nowMs: number): Decision<boolean> {
    const now = BigInt(nowMs);
    const records: MetadataRecord[] = [];
    for (const token of this.#state.image.delegationTokens.tokens.values()) {
      if (!hasExpired(token, now)) continue;
      records.push(removal(token));
      if (records.length === MAX_RECORDS_PER_SWEEP) return decide(records, true);
    }
    return decide(records, false);
  }

  /** Returns the token with the given HMAC, or an error. */
  #find(requested: Uint8Array): DelegationToken | ErrorCode {
    const hmac = this.#hmac();
    if (typeof hmac === 'number') return hmac;
    for (const token of this.#state.image.delegationTokens.tokens.values()) {
      const expected = hmac(token.tokenId);
      if (expected.length === requested.length && crypto().timingSafeEqual(expected, requested)) return token;
    }
    return ErrorCode.DELEGATION_TOKEN_NOT_FOUND;
  }

  #hmac(): TokenHmac | ErrorCode {
    if (this.#settings.hmac === null) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
    if (!isDelegationTokenSupported(this.#state.metadataVersion)) return ErrorCode.UNSUPPORTED_VERSION;
    return this.#settings.hmac;
  }
}

/** Returns the owner of a new token: the requester unless the request names another one. */
export function tokenOwner(request: CreateDelegationTokenRequest, requester: Principal): Principal {
  const { ownerPrincipalType: type, ownerPrincipalName: name } = request;
  return type === null || name === null || name === '' ? requester : { type, name };
}

/**
 * Returns the owner and requester fields of the CreateDelegationToken response; the requester is included from version
 * 3 on.
 */
export function tokenParties(
  owner: Principal,
  requester: Principal,
  requestVersion: number,
): Pick<
  CreateDelegationTokenResponse,
  'principalType' | 'principalName' | 'tokenRequesterPrincipalType' | 'tokenRequesterPrincipalName'
> {
  const hasRequester = requestVersion >= 3;
  return {
    principalType: owner.type,
    principalName: owner.name,
    tokenRequesterPrincipalType: hasRequester ? requester.type : '',
    tokenRequesterPrincipalName: hasRequester ? requester.name : '',
  };
}

/** Whether the principal may renew, expire and describe the token without further permissions. */
export function isOwnerOrRenewer(token: DelegationToken, principal: Principal): boolean {
  const text = formatPrincipal(principal);
  return token.owner === text || token.renewers.includes(text);
}

function hasExpired({ maxTimestampMs, expirationTimestampMs }: DelegationToken, now: bigint): boolean {
  return maxTimestampMs < now || expirationTimestampMs < now;
}

function removal({ tokenId }: DelegationToken): MetadataRecord {
  return { type: 'RemoveDelegationTokenRecord', version: 0, data: newRemoveDelegationTokenRecord({ tokenId }) };
}

const sooner = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const later = (now: bigint, durationMs: bigint): bigint => sooner(now + durationMs, MAX_INT64);

/**
 * Returns the requested duration if it is positive and shorter than the configured one. Otherwise returns the
 * configured duration.
 */
function shorter(configuredMs: number, requestedMs: bigint): bigint {
  const configured = BigInt(configuredMs);
  return requestedMs > 0n ? sooner(configured, requestedMs) : configured;
}
