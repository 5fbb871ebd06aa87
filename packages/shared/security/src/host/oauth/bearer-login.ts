/**
 * Creates the OAUTHBEARER client for connections to nodes. Its tokens come from an identity provider or a file, or are
 * unsecured JWTs.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler, DefaultJwtRetriever,
 * AssertionSupplierFactory.
 */
import { fileURLToPath } from 'node:url';
import { type Clock, ConfigError, type Logger, type Random, StateError } from '@skarab/base';
import { readNamedFile } from '@skarab/config';
import { newUnsecuredToken } from '../../core/oauth/unsecured-token.ts';
import type { SaslClient } from '../../sasl-client.ts';
import { AccessToken } from './access-token.ts';
import { bearerClient } from './bearer-client.ts';
import { clientAssertion } from './client-assertion.ts';
import type { OAuthConfigs } from './oauth-configs.ts';
import { providerFetch } from './provider-fetch.ts';
import { type Grant, requestToken } from './token-endpoint.ts';

interface BearerLoginOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';
const EXTENSION = 'extension_';

/** @throws ConfigError */
export function bearerLogin(configs: OAuthConfigs, { clock, random, logger }: BearerLoginOptions): SaslClient {
  const extensions = [...configs.options]
    .filter(([option]) => option.startsWith(EXTENSION))
    .map(([option, value]) => [option.slice(EXTENSION.length), value] as const);
  const token = new AccessToken({
    retrieve: retrieverOf(configs, clock),
    refresh: {
      windowFactor: configs.get('sasl.login.refresh.window.factor'),
      windowJitter: configs.get('sasl.login.refresh.window.jitter'),
      minPeriodSeconds: configs.get('sasl.login.refresh.min.period.seconds'),
      bufferSeconds: configs.get('sasl.login.refresh.buffer.seconds'),
    },
    clock,
    random,
    logger,
  });
  return bearerClient(() => token.current(), new Map(extensions));
}

function retrieverOf(configs: OAuthConfigs, clock: Clock): () => Promise<string> {
  const handler = configs.get('sasl.login.callback.handler.class');
  if (handler === null) return () => unsecured(configs, clock);
  const supported = `${PACKAGE}.OAuthBearerLoginCallbackHandler`;
  if (handler !== supported)
    throw new ConfigError('sasl.login.callback.handler.class', handler, `only ${supported} is supported`);
  const url = configs.url('sasl.oauthbearer.token.endpoint.url');
  if (url.protocol === 'file:') return async () => readNamedFile(fileURLToPath(url)).toString().trim();
  const grant = grantOf(configs, clock);
  const scope = configs.getOrOption('sasl.oauthbearer.scope', 'scope');
  const timeoutMs = configs.get('sasl.login.read.timeout.ms') ?? configs.get('sasl.login.connect.timeout.ms');
  const retry = {
    initialMs: configs.get('sasl.login.retry.backoff.ms'),
    maxMs: configs.get('sasl.login.retry.backoff.max.ms'),
  };
  const fetch = providerFetch(url, configs.options);
  return () => requestToken({ url, fetch, grant, scope, timeoutMs, retry });
}

function unsecured({ options }: OAuthConfigs, clock: Clock): Promise<string> {
  const token = newUnsecuredToken(options, clock.nowMs());
  return token === undefined
    ? Promise.reject(new StateError('the login module for OAUTHBEARER has no option unsecuredLoginStringClaim_sub'))
    : Promise.resolve(token);
}

/** A configured assertion takes precedence over a secret. */
function grantOf(configs: OAuthConfigs, clock: Clock): Grant {
  const clientId = configs.getOrOption('sasl.oauthbearer.client.credentials.client.id', 'clientId');
  const isBearer = configs.get('sasl.oauthbearer.jwt.retriever.class') === `${PACKAGE}.JwtBearerJwtRetriever`;
  const hasAssertion =
    configs.get('sasl.oauthbearer.assertion.file') !== null ||
    configs.get('sasl.oauthbearer.assertion.claim.iss') !== null;
  if (isBearer) return { kind: 'jwt-bearer', assertion: assertionOf(configs, clock) };
  if (hasAssertion) return { kind: 'assertion', clientId, assertion: assertionOf(configs, clock) };
  const clientSecret = configs.getOrOption('sasl.oauthbearer.client.credentials.client.secret', 'clientSecret');
  if (clientId === null) throw required('sasl.oauthbearer.client.credentials.client.id');
  if (clientSecret === null) throw required('sasl.oauthbearer.client.credentials.client.secret');
  return { kind: 'secret', clientId, clientSecret };
}

function assertionOf(configs: OAuthConfigs, clock: Clock): () => Promise<string> {
  const file = configs.file('sasl.oauthbearer.assertion.file');
  if (file !== null) return async () => readNamedFile(file).toString().trim();
  const keyFile = configs.file('sasl.oauthbearer.assertion.private.key.file');
  if (keyFile === null) throw required('sasl.oauthbearer.assertion.private.key.file');

  const claims = {
    aud: configs.get('sasl.oauthbearer.assertion.claim.aud'),
    iss: configs.get('sasl.oauthbearer.assertion.claim.iss'),
    sub: configs.get('sasl.oauthbearer.assertion.claim.sub'),
  };

  const options = {
    algorithm: configs.get('sasl.oauthbearer.assertion.algorithm'),
    keyFile,
    passphrase: configs.get('sasl.oauthbearer.assertion.private.key.passphrase'),
    claims: Object.fromEntries(Object.entries(claims).filter((claim): claim is [string, string] => claim[1] !== null)),
    templateFile: configs.file('sasl.oauthbearer.assertion.template.file'),
    expirySeconds: configs.get('sasl.oauthbearer.assertion.claim.exp.seconds'),
    notBeforeSeconds: configs.get('sasl.oauthbearer.assertion.claim.nbf.seconds'),
    hasId: configs.get('sasl.oauthbearer.assertion.claim.jti.include'),
    nowMs: () => clock.nowMs(),
  };
  return () => clientAssertion(options);
}

function required(name: string): ConfigError {
  return new ConfigError(name, null, 'is required to request OAuth tokens');
}
