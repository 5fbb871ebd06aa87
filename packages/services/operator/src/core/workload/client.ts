/** Builds the TLS and SASL client properties with which a service's pods connect to Kafka. */
import { InvalidResourceError } from '../conditions.ts';
import { toConfigStrings } from '../config-values.ts';
import type { DataObject, StringMap } from '../objects.ts';
import { secretText } from '../secrets.ts';
import type { ClientSpec } from './spec.ts';

/** The Secrets that `secretNamesOf` lists, by name. The value is undefined if a Secret does not exist. */
export type Secrets = ReadonlyMap<string, DataObject | undefined>;

const STRIMZI_OAUTH_HANDLER = 'io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler';
const HANDLER = 'sasl.login.callback.handler.class';
export const TOKEN_URL = 'sasl.oauthbearer.token.endpoint.url';
const OAUTH_OPTIONS =
  /^oauth\.(token\.endpoint\.uri|client\.id|client\.secret|scope|ssl\.truststore\.(location|type|password))$/;

export function secretNamesOf({ tls, authentication }: ClientSpec): string[] {
  const sources = [
    ...(tls?.trustedCertificates ?? []),
    authentication?.certificateAndKey,
    authentication?.passwordSecret,
  ];
  return sources.flatMap((source) => source?.secretName ?? []);
}

export const prefixed = (prefix: string, properties: StringMap): StringMap =>
  Object.fromEntries(Object.entries(properties).map(([name, value]) => [prefix + name, value]));

function read(secrets: Secrets, name: string, key: string): string {
  const text = secretText(secrets.get(name), key);
  if (!text) throw new Error(`Waiting for the Secret ${name} with the key ${key}.`);
  return text;
}

/** Matches a Secret key against a glob pattern, in which only `*` and `?` are special. */
function matches(pattern: string, key: string): boolean {
  let ends = [0];
  for (const sign of pattern) {
    if (sign !== '*')
      ends = ends.filter((at) => at < key.length && (sign === '?' || sign === key[at])).map((at) => at + 1);
    else if (ends.length > 0) ends = Array.from({ length: key.length + 1 }, (_, at) => at).slice(ends[0]);
  }
  return ends.includes(key.length);
}

/**
 * Returns `security.protocol`, `ssl.*` and `sasl.*`, with passwords and keys in plain text.
 *
 * @throws InvalidResourceError
 * @throws Error if a Secret is missing.
 */
export function buildSecurityConfig(spec: ClientSpec, secrets: Secrets): StringMap {
  const trusted = (spec.tls?.trustedCertificates ?? []).flatMap(({ secretName, certificate, pattern }) => {
    const wanted = certificate ?? pattern;
    if (wanted === undefined)
      throw new InvalidResourceError(`The trusted Secret ${secretName} needs certificate or pattern.`);
    const keys = Object.keys(secrets.get(secretName)?.data ?? {}).filter((key) => matches(wanted, key));
    return (keys.length > 0 ? keys.sort() : [wanted]).map((key) => read(secrets, secretName, key));
  });
  const { type, sasl } = spec.authentication ?? {};
  const usesSasl = type === 'custom' ? sasl : type !== undefined && type !== 'tls';
  return {
    'security.protocol': `${usesSasl ? 'SASL_' : ''}${spec.tls ? 'SSL' : 'PLAINTEXT'}`,
    ...(trusted.length > 0 && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': trusted.join('\n') }),
    ...buildAuthenticationConfig(spec, secrets),
  };
}

export const quoted = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;

function buildAuthenticationConfig({ tls, authentication }: ClientSpec, secrets: Secrets): StringMap {
  if (authentication === undefined) return {};
  const { type, certificateAndKey: pair, username, passwordSecret, config } = authentication;
  if (type === 'custom') return customAuthenticationConfig(toConfigStrings(config));
  if (type === 'tls') {
    if (pair === undefined || tls === undefined)
      throw new InvalidResourceError('The authentication of the type tls needs certificateAndKey, and tls beside it.');
    const chain = read(secrets, pair.secretName, pair.certificate);
    const key = read(secrets, pair.secretName, pair.key);
    return { 'ssl.keystore.type': 'PEM', 'ssl.keystore.certificate.chain': chain, 'ssl.keystore.key': key };
  }
  if (!username || passwordSecret === undefined)
    throw new InvalidResourceError(`The authentication of the type ${type} needs username and passwordSecret.`);
  const module = `org.apache.kafka.common.security.${type === 'plain' ? 'plain.Plain' : 'scram.Scram'}LoginModule`;
  const password = read(secrets, passwordSecret.secretName, passwordSecret.password);
  return {
    'sasl.mechanism': type.toUpperCase(),
    'sasl.jaas.config': `${module} required username=${quoted(username)} password=${quoted(password)};`,
  };
}

function customAuthenticationConfig(given: StringMap): StringMap {
  const config =
    given[HANDLER] === STRIMZI_OAUTH_HANDLER
      ? { ...given, ...oauthClientConfig(given['sasl.jaas.config'] ?? '') }
      : given;
  for (const [name, value] of Object.entries(config)) {
    if (!/^(sasl\.|ssl\.keystore\.|ssl\.key\.)/.test(name))
      throw new InvalidResourceError(`The authentication cannot set ${name}, but only sasl.* and ssl.keystore.*.`);
    if (name.endsWith('.class') && !value.startsWith('org.apache.kafka.'))
      throw new InvalidResourceError(`The authentication needs the Java class ${value}, which cannot be loaded.`);
  }
  return config;
}

function oauthClientConfig(jaas: string): StringMap {
  const options = new Map(
    [...jaas.matchAll(/([\w.]+)\s*=\s*(?:"([^"]*)"|([^\s;]+))/g)].map(([, key, text, bare]) => [key!, text ?? bare!]),
  );
  const unknown = [...options.keys()].filter((key) => !OAUTH_OPTIONS.test(key));
  const url = options.get('oauth.token.endpoint.uri');
  if (unknown.length > 0 || url === undefined)
    throw new InvalidResourceError(
      `OAuth client authentication needs oauth.token.endpoint.uri, oauth.client.id and oauth.client.secret. It cannot use: ${unknown.join(', ')}.`,
    );

  options.delete('oauth.token.endpoint.uri');
  const renamed = [...options].map(
    ([key, value]) =>
      `${key.slice('oauth.'.length).replace('client.id', 'clientId').replace('client.secret', 'clientSecret')}="${value}"`,
  );
  return {
    [HANDLER]: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
    [TOKEN_URL]: url,
    'sasl.jaas.config': `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${renamed.join(' ')};`,
  };
}
