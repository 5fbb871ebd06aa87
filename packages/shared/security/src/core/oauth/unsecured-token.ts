/**
 * Checks and creates unsigned tokens. A client can claim any name in such a token, so they are for development only.
 * Kafka accepts them unless a validator is configured.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.unsecured,
 * OAuthBearerUnsecuredValidatorCallbackHandler and OAuthBearerUnsecuredLoginCallbackHandler.
 */
import { Buffer } from 'node:buffer';
import type { BearerRejection, BearerToken } from './bearer-exchange.ts';

/** Options of the JAAS login module: `unsecuredValidator…` and `unsecuredLogin…`. */
type Options = ReadonlyMap<string, string>;
type Claims = Readonly<Record<string, unknown>>;

const INVALID: BearerRejection = { status: 'invalid_token' };
const DEFAULT_LIFETIME_SECONDS = 3600;

export function checkUnsecuredToken(token: string, options: Options, nowMs: number): BearerToken | BearerRejection {
  const claims = claimsOf(token);
  const user = claims?.[optionOf(options, 'unsecuredValidatorPrincipalClaimName', 'sub')];
  if (claims === undefined || typeof user !== 'string' || user === '') return INVALID;
  const { exp, iat } = claims;
  const skewMs = Number(optionOf(options, 'unsecuredValidatorAllowableClockSkewMs', '0'));
  if (typeof exp !== 'number' || nowMs - skewMs >= 1000 * exp) return INVALID;
  const isIssuedBefore = typeof iat === 'number' && 1000 * iat <= nowMs + skewMs && iat < exp;
  if (iat !== undefined && !isIssuedBefore) return INVALID;
  const required = words(optionOf(options, 'unsecuredValidatorRequiredScope', ''));
  const granted = scopeOf(claims[optionOf(options, 'unsecuredValidatorScopeClaimName', 'scope')]);
  if (required.some((scope) => !granted.includes(scope)))
    return { status: 'insufficient_scope', scope: `[${required.join(', ')}]` };
  return { user, expiresAtMs: 1000 * exp };
}

/**
 * Creates a token from the claims in the login module's options. Returns undefined if the claims contain no principal.
 */
export function newUnsecuredToken(options: Options, nowMs: number): string | undefined {
  const claims: Record<string, unknown> = {};
  for (const [option, value] of options) {
    const [, type, name] = /^unsecuredLogin(String|Number|List)Claim_(.+)$/.exec(option) ?? [];
    if (name === undefined) continue;
    // The value of a list claim begins with its separator character, as in `|a|b`.
    if (type === 'List') claims[name] = value === '' ? [] : value.slice(1).split(value.charAt(0));
    else claims[name] = type === 'Number' ? Number(value) : value;
  }
  const principal = claims[optionOf(options, 'unsecuredLoginPrincipalClaimName', 'sub')];
  if (typeof principal !== 'string' || principal === '') return undefined;
  const seconds = Number(optionOf(options, 'unsecuredLoginLifetimeSeconds', String(DEFAULT_LIFETIME_SECONDS)));
  const iat = nowMs / 1000;
  const body = { ...claims, iat, exp: iat + seconds };
  return `${encode({ alg: 'none' })}.${encode(body)}.`;
}

/** Returns the claims of a token without a signature; undefined for any other token. */
function claimsOf(token: string): Claims | undefined {
  const [header = '', claims = '', signature, ...rest] = token.split('.');
  if (signature !== '' || rest.length > 0 || decode(header)?.['alg'] !== 'none') return undefined;
  return decode(claims);
}

function decode(part: string): Claims | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, 'base64url').toString());
    return typeof value === 'object' && value !== null ? (value as Claims) : undefined;
  } catch {
    return undefined;
  }
}

function encode(part: object): string {
  return Buffer.from(JSON.stringify(part)).toString('base64url');
}

/** Returns the scopes in a claim. A string is one scope, even if it contains spaces. */
function scopeOf(claim: unknown): readonly unknown[] {
  if (typeof claim === 'string') return [claim.trim()];
  return Array.isArray(claim) ? claim : [];
}

function words(text: string): string[] {
  return text.split(/\s+/).filter((word) => word !== '');
}

function optionOf(options: Options, name: string, fallback: string): string {
  const value = options.get(name)?.trim() ?? '';
  return value === '' ? fallback : value;
}
