/**
 * Checks signed tokens (JWT): signature, lifetime, issuer and audience. The platform verifies signatures outside of the
 * event loop.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator.
 */
import type { Logger } from '@skarab/base';
import type { JWTPayload, JWTVerifyGetKey } from 'jose';
import type { BearerCheck, BearerRejection, BearerToken } from '../../core/oauth/bearer-exchange.ts';

export interface SignedTokenOptions {
  readonly findKey: JWTVerifyGetKey;
  /** Returns whether the identity provider still publishes a key that `findKey` returned earlier. */
  readonly isPublished: (key: object) => boolean;
  /** The accepted audiences, of which a token must name one. If the list is empty, any audience is accepted. */
  readonly audiences: readonly string[];
  /** The required issuer, or null to accept any. */
  readonly issuer: string | null;
  readonly clockSkewSeconds: number;
  /** The required scopes. A token must have all of them. Default: none, as in Kafka. */
  readonly requiredScopes?: readonly string[];
  readonly scopeClaim: string;
  readonly userClaim: string;
  /** Returns wall-clock time. */
  readonly nowMs: () => number;
  readonly logger: Logger;
}

/** Rejected tokens are logged at most once in this interval, because anyone can send them. */
const LOG_INTERVAL_MS = 10_000;
/** Limits the length of a logged reason, which can quote parts of the token. */
const MAX_REASON_LENGTH = 300;

export function signedTokenCheck(options: SignedTokenOptions): BearerCheck {
  let tokens = 0;
  let loggedAtMs = Number.NEGATIVE_INFINITY;
  const log = (error: unknown): void => {
    tokens++;
    const nowMs = options.nowMs();
    if (Math.abs(nowMs - loggedAtMs) < LOG_INTERVAL_MS) return;
    const reason = String(error).slice(0, MAX_REASON_LENGTH);
    options.logger.warn({ tokens, reason }, 'Could not validate the access token');
    [tokens, loggedAtMs] = [0, nowMs];
  };
  return (token, onChecked) => {
    void verify(token, options).then(onChecked, (error: unknown) => {
      log(error);
      onChecked({ status: 'invalid_token' });
    });
  };
}

async function verify(token: string, options: SignedTokenOptions): Promise<BearerToken | BearerRejection> {
  const { requiredScopes = [], findKey, audiences, issuer, clockSkewSeconds, userClaim, scopeClaim, nowMs } = options;
  const { jwtVerify } = await import('jose');
  const { payload, key } = await jwtVerify(token, findKey, {
    ...(audiences.length > 0 && { audience: [...audiences] }),
    ...(issuer !== null && { issuer }),
    clockTolerance: clockSkewSeconds,
    requiredClaims: ['exp', 'iat'],
    currentDate: new Date(nowMs()),
  });
  const scopes = scopesOf(payload, scopeClaim);
  if (!requiredScopes.every((scope) => scopes.includes(scope)))
    return { status: 'insufficient_scope', scope: requiredScopes.join(' ') };
  const user = payload[userClaim];
  if (typeof user !== 'string' || user.trim() === '') throw new Error(`the claim ${userClaim} has no user name`);
  if (isUnverified(payload, userClaim)) throw new Error(`the issuer has not verified the claim ${userClaim}`);
  return { user: user.trim(), expiresAtMs: payload.exp! * 1000, isRevoked: () => !options.isPublished(key) };
}

/** Returns whether the issuer marks a claim as unverified, as `email_verified: false` does for `email`. */
export function isUnverified(claims: Readonly<Record<string, unknown>>, name: string): boolean {
  return String(claims[`${name}_verified`] ?? true) !== 'true';
}

/** @throws Error if the claim is malformed. */
function scopesOf(payload: JWTPayload, claim: string): readonly string[] {
  const value = payload[claim];
  const scopes = Array.isArray(value) ? value.map((scope) => String(scope).trim()) : [];
  if (value === '' || scopes.includes('')) throw new Error(`the claim ${claim} is empty`);
  if (new Set(scopes).size !== scopes.length) throw new Error(`the claim ${claim} has duplicates`);
  return typeof value === 'string' ? value.split(' ') : scopes;
}
