/** Creates the validator for clients' signed tokens from the `sasl.oauthbearer.*` configurations. */
import { type Clock, ConfigError, type Logger } from '@skarab/base';
import type { BearerCheck } from '../../core/oauth/bearer-exchange.ts';
import { KeySet } from './key-set.ts';
import type { OAuthConfigs } from './oauth-configs.ts';
import { providerFetch } from './provider-fetch.ts';
import { signedTokenCheck } from './signed-token-check.ts';

const VALIDATORS = /^org\.apache\.kafka\.common\.security\.oauthbearer\.(Default|Broker)JwtValidator$/;
const WAIVERS = {
  issuer: 'sasl.oauthbearer.allow.unverified.issuer',
  audience: 'sasl.oauthbearer.allow.unverified.audience',
} as const;

/**
 * Returns the validator. It rejects a token that lacks any of `requiredScopes`. Kafka itself requires no scopes.
 *
 * @throws ConfigError
 */
export function signedTokens(
  configs: OAuthConfigs,
  clock: Clock,
  logger: Logger,
  requiredScopes: readonly string[] = [],
): BearerCheck {
  const validator = configs.get('sasl.oauthbearer.jwt.validator.class');
  if (validator !== null && !VALIDATORS.test(validator)) {
    const reason = 'validator classes cannot be loaded, so that their checks would not apply';
    throw new ConfigError('sasl.oauthbearer.jwt.validator.class', validator, reason);
  }
  const url = configs.url('sasl.oauthbearer.jwks.endpoint.url');
  const audiences = configs.get('sasl.oauthbearer.expected.audience');
  const issuer = configs.get('sasl.oauthbearer.expected.issuer') || null;
  if (issuer === null) requireWaiver('issuer', configs, logger);
  if (audiences.length === 0) requireWaiver('audience', configs, logger);

  const keys = new KeySet({
    url,
    fetch: providerFetch(url, configs.options),
    refreshMs: configs.get('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
    retry: {
      initialMs: configs.get('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'),
      maxMs: configs.get('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'),
    },
    clock,
    logger,
  });

  return signedTokenCheck({
    findKey: keys.find,
    isPublished: (key) => keys.isPublished(key),
    audiences,
    issuer,
    clockSkewSeconds: configs.get('sasl.oauthbearer.clock.skew.seconds'),
    requiredScopes,
    scopeClaim: configs.get('sasl.oauthbearer.scope.claim.name'),
    userClaim: configs.get('sasl.oauthbearer.sub.claim.name'),
    nowMs: () => clock.nowMs(),
    logger,
  });
}

/**
 * Requires the operator to opt out explicitly if the issuer or the audience is not to be checked. Skipping these checks
 * is dangerous, because a provider signs the tokens of all its tenants and applications with the same keys
 * (CVE-2026-110952).
 */
function requireWaiver(claim: 'issuer' | 'audience', configs: OAuthConfigs, logger: Logger): void {
  const name = `sasl.oauthbearer.expected.${claim}`;
  if (!configs.get(WAIVERS[claim])) {
    const text = `Tokens of any ${claim} would be accepted. Set ${name}, or else ${WAIVERS[claim]}=true.`;
    throw new ConfigError(name, null, text, text);
  }
  logger.warn({}, `OAUTHBEARER accepts tokens of any ${claim}: set ${name}`);
}
