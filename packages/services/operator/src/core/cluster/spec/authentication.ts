/** Converts a listener's `authentication` into broker configurations, without the prefix `listener.name.NAME.`. */
import { InvalidResourceError, type Notice } from '../../conditions.ts';
import { toConfigStrings } from '../../config-values.ts';
import type { StringMap } from '../../objects.ts';
import type { Listener } from '../resources.ts';

const STRIMZI_VALIDATOR = 'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler';
const KAFKA_VALIDATOR = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler';
const HANDLER = 'oauthbearer.sasl.server.callback.handler.class';
const JAAS = 'oauthbearer.sasl.jaas.config';
export const JWKS_URL = 'sasl.oauthbearer.jwks.endpoint.url';

/** Maps the JAAS options of Strimzi's OAuth callback handler to the configurations of Kafka's own validator. */
const OAUTH_OPTIONS: Readonly<Record<string, (value: string) => StringMap>> = {
  'oauth.jwks.endpoint.uri': (url) => ({ [JWKS_URL]: url }),
  'oauth.valid.issuer.uri': (issuer) => ({ 'sasl.oauthbearer.expected.issuer': issuer }),
  'oauth.username.claim': (claim) => ({ 'sasl.oauthbearer.sub.claim.name': claim }),
  'oauth.jwks.refresh.seconds': (seconds) => ({
    'sasl.oauthbearer.jwks.endpoint.refresh.ms': String(Number(seconds) * 1000),
  }),
};
/**
 * Options of Strimzi's OAuth handler that are accepted without an entry in `OAUTH_OPTIONS`. Some are handled separately
 * by `oauthConfig`. The others are safe to ignore.
 */
const OTHER_ACCEPTED_OPTIONS =
  /^(unsecuredLogin.*|oauth\.(ssl\.truststore\.(location|type|password)|client\.id|check\.(audience|issuer|access\.token\.type)|enable\.metrics|config\.id|fail\.fast|http\.retr.*|(connect|read)\.timeout\.seconds|jwks\.refresh\.min\.pause\.seconds))$/;

/** The options of Strimzi's OAuth handler that are accepted only with their default values. */
const DEFAULT_OPTIONS: StringMap = {
  'oauth.access.token.is.jwt': 'true',
  'oauth.include.accept.header': 'true',
  'oauth.jwks.ignore.key.use': 'false',
  'oauth.jwks.expiry.seconds': '360',
  'oauth.ssl.endpoint.identification.algorithm': 'https',
};

export const usesSasl = ({ authentication }: Listener): boolean =>
  authentication?.type === 'scram-sha-512' || (authentication?.type === 'custom' && authentication.sasl === true);

/**
 * Returns the broker configurations for a listener's authentication.
 *
 * @throws InvalidResourceError
 */
export function authenticationConfig({ name, authentication }: Listener, warnings: Notice[]): StringMap {
  if (authentication === undefined) return {};
  if (authentication.type === 'tls') return { 'ssl.client.auth': 'required' };
  if (authentication.type === 'scram-sha-512') {
    const jaas = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
    return { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512', 'scram-sha-512.sasl.jaas.config': jaas };
  }

  const given = toConfigStrings(authentication.listenerConfig);
  const saslKey = Object.keys(given).find((key) => /(^|\.)sasl\./.test(key));
  if (saslKey !== undefined && authentication.sasl !== true)
    throw new InvalidResourceError(
      `The listener ${name} would not use ${saslKey}, and admit everyone. Set sasl: true.`,
    );
  if (authentication.sasl !== true && given['ssl.client.auth'] !== 'required')
    warnings.push({ reason: 'Authentication', message: `The listener ${name} admits clients without credentials.` });
  const config =
    given[HANDLER] === STRIMZI_VALIDATOR ? { ...given, ...oauthConfig(name, given[JAAS] ?? '', warnings) } : given;

  for (const [key, value] of Object.entries(config)) {
    if (key.startsWith('ssl.keystore.'))
      throw new InvalidResourceError(`The listener ${name} cannot set ${key}. Use brokerCertChainAndKey.`);
    if (/(callback\.handler|principal\.builder)\.class$/.test(key) && !value.startsWith('org.apache.kafka.'))
      throw new InvalidResourceError(
        `The listener ${name} needs the Java class ${value}, which cannot be loaded. Use tls, scram-sha-512 or OAUTHBEARER.`,
      );
  }

  // A node does not start if it has a JWKS URL but no expected issuer or audience, so reject that here.
  const has = (suffix: string, value = /\S/): boolean =>
    Object.entries(config).some(([key, text]) => key.endsWith(suffix) && value.test(text));
  const unchecked = ['issuer', 'audience'].find(
    (claim) => !has(`.expected.${claim}`) && !has(`.allow.unverified.${claim}`, /^\s*true\s*$/i),
  );
  if (has(JWKS_URL) && unchecked !== undefined)
    throw new InvalidResourceError(`The listener ${name} needs sasl.oauthbearer.expected.${unchecked}.`);
  return config;
}

function oauthConfig(listener: string, jaas: string, warnings: Notice[]): StringMap {
  const options = new Map(
    [...jaas.matchAll(/([\w.]+)\s*=\s*(?:"([^"]*)"|([^\s;]+))/g)].map(([, key, quoted, bare]) => [
      key!,
      quoted ?? bare!,
    ]),
  );

  for (const [key, value] of options) if (value.toLowerCase() === DEFAULT_OPTIONS[key]) options.delete(key);

  const invalid = (problem: string) =>
    new InvalidResourceError(`The OAuth configuration of the listener ${listener} ${problem}.`);
  const unknown = [...options.keys()].filter((key) => !(key in OAUTH_OPTIONS) && !OTHER_ACCEPTED_OPTIONS.test(key));
  if (unknown.length > 0)
    throw invalid(
      `cannot use ${unknown.join(', ')}. It only checks signed tokens against the keys of the issuer; remove these options if that suffices`,
    );

  const mistyped = [...options].find(([key, value]) => key.startsWith('oauth.check.') && !/^(true|false)$/.test(value));
  if (mistyped !== undefined) throw invalid(`needs true or false as ${mistyped[0]}`);

  if (!options.has('oauth.jwks.endpoint.uri')) throw invalid('needs oauth.jwks.endpoint.uri');
  if (!options.has('oauth.valid.issuer.uri') && options.get('oauth.check.issuer') !== 'false')
    throw invalid('needs oauth.valid.issuer.uri');

  const audience = options.get('oauth.check.audience') === 'true' ? (options.get('oauth.client.id') ?? '') : undefined;
  if (audience === '') throw invalid('needs oauth.client.id to check the audience');
  if (options.get('oauth.check.access.token.type') === 'true')
    throw invalid('cannot check the type of a token. Use oauth.check.audience');
  // Strimzi does not check the audience by default. As in Kafka 4.4, skipping that check must be configured explicitly.
  if (audience === undefined && options.get('oauth.check.audience') !== 'false')
    throw invalid('needs oauth.check.audience=true and oauth.client.id, or else oauth.check.audience=false');

  const unverified = [
    ...(audience === undefined ? ['audience'] : []),
    ...(options.has('oauth.valid.issuer.uri') ? [] : ['issuer']),
  ];
  for (const claim of unverified)
    warnings.push({ reason: 'OAuth', message: `The listener ${listener} accepts tokens of any ${claim}.` });
  const trust = [...options]
    .filter(([key]) => key.startsWith('oauth.ssl.'))
    .map(([key, value]) => ` ${key.slice('oauth.'.length)}="${value}"`);

  return Object.assign(
    {
      [HANDLER]: KAFKA_VALIDATOR,
      [JAAS]: `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required${trust.join('')};`,
    },
    ...unverified.map((claim) => ({ [`sasl.oauthbearer.allow.unverified.${claim}`]: 'true' })),
    audience && { 'sasl.oauthbearer.expected.audience': audience },
    ...[...options].map(([key, value]) => OAUTH_OPTIONS[key]?.(value)),
  );
}
