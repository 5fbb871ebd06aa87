/**
 * Rejects a properties file or a dynamic update in which a configuration that restricts access would have no effect.
 * JVM Kafka accepts such a configuration, and the broker is then more open than its operator thinks.
 */
import { ConfigError, nearest } from '@skarab/base';
import { type ConfigProblem, catchConfigProblem } from '../config-problem.ts';
import { misspelledName } from '../misspelled-name.ts';
import { brokerConfigDef } from '../resource-defs.ts';
import { ignoredAuthentication } from './ignored-authentication.ts';
import { OPA_AUTHORIZER } from './opa-authorizer-settings.ts';
import { isBrokerConfig, type ParsedBrokerConfig } from './parsed-broker-config.ts';
import { refusedReason } from './refused-broker-configs.ts';

const AUTHORIZER = 'authorizer.class.name';
const ALLOW_EVERYONE = 'allow.everyone.if.no.acl.found';
const SUPER_USERS = 'super.users';
const OPA_URL = 'opa.authorizer.url';
/** Node-wide configurations, which have no effect with a listener prefix. */
const OF_WHOLE_NODE = [
  AUTHORIZER,
  'alter.config.policy.class.name',
  'client.quota.callback.class',
  'connection.failed.authentication.delay.ms',
  'create.topic.policy.class.name',
  'delegation.token.expiry.time.ms',
  'delegation.token.max.lifetime.ms',
  'listener.security.protocol.map',
  'max.connections.per.ip',
  'max.connections.per.ip.overrides',
  'security.inter.broker.protocol',
];
const RESTRICTING = [
  ...OF_WHOLE_NODE,
  'connections.max.reauth.ms',
  'max.connection.creation.rate',
  'max.connections',
  'principal.builder.class',
  'sasl.enabled.mechanisms',
  'sasl.kerberos.principal.to.local.rules',
  'sasl.oauthbearer.clock.skew.seconds',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.jwks.endpoint.url',
  'sasl.oauthbearer.jwt.validator.class',
  'sasl.oauthbearer.sub.claim.name',
  'sasl.server.callback.handler.class',
  'sasl.server.max.receive.size',
  'ssl.cipher.suites',
  'ssl.client.auth',
  'ssl.enabled.protocols',
  'ssl.endpoint.identification.algorithm',
  'ssl.engine.factory.class',
  'ssl.principal.mapping.rules',
  'ssl.truststore.certificates',
  'ssl.truststore.location',
];
/**
 * These configurations restrict clients only when set to false. A misspelled name with the value true is common and
 * harmless, so it is not rejected.
 */
const RESTRICTING_IF_FALSE = ['auto.create.topics.enable', 'delete.topic.enable'];
/**
 * Common wrong names that are too different from the right name to be detected as typos. The last entry comes from
 * Confluent's HTTP services.
 */
const MISTAKEN: ReadonlyMap<string, string> = new Map([
  ['authorizer', AUTHORIZER],
  ['authorizer.class', AUTHORIZER],
  ['authorizer.name', AUTHORIZER],
  ['ssl.protocols', 'ssl.enabled.protocols'],
  ['ssl.client.authentication', 'ssl.client.auth'],
]);
const OF_LISTENER = /^(listeners?\.names?\.)([^.]+)\.((?:plain|gssapi|oauthbearer|scram.sha.\d+)\.)?(.+)$/i;
/** Listener-wide configurations, which have no effect with a SASL mechanism prefix. */
const OF_WHOLE_LISTENER = /^(ssl|max|principal)\.|^sasl\.enabled\./;
/**
 * Matches the prefix of an environment variable that was copied into a file, such as KAFKA_AUTHORIZER_CLASS_NAME or
 * Bitnami's KAFKA_CFG_AUTHORIZER_CLASS_NAME.
 */
const OF_VARIABLE = /^(kafka[._])?(cfg[._])?/i;

/** @throws ConfigError */
export function checkRestrictions(config: ParsedBrokerConfig): void {
  if (config.originals.get(ALLOW_EVERYONE)?.trim().toLowerCase() === 'false' && !config.originals.get(AUTHORIZER)) {
    const text = `${ALLOW_EVERYONE}=false would have no effect, and every client could do everything. Set ${AUTHORIZER}, or remove it.`;
    throw new ConfigError(ALLOW_EVERYONE, null, text, text);
  }

  const valueFor = (name: string): string => config.originals.get(name)?.trim() ?? '';
  if (valueFor(SUPER_USERS) !== '' && valueFor(AUTHORIZER) === '') refuse(SUPER_USERS, `Set ${AUTHORIZER}`);
  if (valueFor(OPA_URL) !== '' && valueFor(AUTHORIZER) !== OPA_AUTHORIZER)
    refuse(OPA_URL, `Set ${AUTHORIZER} to ${OPA_AUTHORIZER}`);

  checkNames(config, [...config.originals.keys()]);
}

/**
 * Checks only the names that a dynamic update sets, so that a bad name stored earlier does not block other changes.
 * `next` is the resulting configuration.
 *
 * @throws ConfigError
 */
export function checkAlteredRestrictions(next: ParsedBrokerConfig, names: readonly string[], perBroker: boolean): void {
  checkNames(next, names);
  if (!perBroker) return;

  // A properties file may be shared with nodes that have other listeners. The dynamic configuration of one broker is
  // not shared, so it may name only that broker's listeners.
  const { all, controllerNames } = next.listeners;
  const own = new Set([...all.map(({ listener }) => listener), ...controllerNames].map((one) => one.toLowerCase()));
  for (const name of names) {
    const [, , listener = '', , base = ''] = OF_LISTENER.exec(name) ?? [];
    if (RESTRICTING.includes(base) && !own.has(listener))
      refuse(name, `Name one of this broker's listeners (${[...own].join(', ')})`);
  }
}

/**
 * Checks the names in a broker's configuration. This variant is for controllers, which do not know the broker's
 * listeners and so can check less.
 */
export function validateRestrictionNames(names: readonly string[]): ConfigProblem | undefined {
  return catchConfigProblem(() => {
    for (const name of names) checkSpelling(name, meantName(name, [], new Map()));
  });
}

function checkNames(config: ParsedBrokerConfig, names: readonly string[]): void {
  const listeners = [...config.listeners.securityProtocols.keys()].map((one) => one.toLowerCase());
  const usesSasl = config.listeners.all.some(({ securityProtocol }) => securityProtocol.startsWith('SASL'));
  for (const name of names) {
    const value = config.originals.get(name) ?? '';
    const meant = meantName(name, listeners, config.originals) ?? meantDefault(config, name, value);
    // Many public Compose files have ssl.enabled.mechanisms beside TLS listeners. It hides nothing without SASL.
    if (usesSasl || name !== 'ssl.enabled.mechanisms') checkSpelling(name, meant);
    // Names without a listener prefix were already checked with all other values.
    const base = OF_LISTENER.exec(name)?.[4] ?? '';
    const reason = refusedReason(base);
    if (reason !== undefined && value.trim() !== (brokerConfigDef.get(base)?.default ?? ''))
      throw new ConfigError(name, value, reason);
  }

  for (const [name, advice] of ignoredAuthentication(config)) if (names.includes(name)) refuse(name, advice);
}

function checkSpelling(name: string, meant: string | undefined): void {
  if (meant !== undefined && meant !== name) refuse(name, `Write ${meant}`);
}

function refuse(name: string, advice: string): never {
  const text = `${name} would have no effect, and access would be less restricted than it seems. ${advice}, or remove it.`;
  throw new ConfigError(name, null, text, text);
}

/**
 * If `name` is a misspelling of a configuration that restricts access, returns the correct name. Otherwise returns
 * undefined.
 */
function meantName(
  name: string,
  listeners: readonly string[],
  originals: ReadonlyMap<string, string>,
): string | undefined {
  const bare = withWholePrefix(name.replace(OF_VARIABLE, ''), listeners);
  const [, prefix, listener = '', given = '', base = bare] = OF_LISTENER.exec(withWholeListener(bare, listeners)) ?? [];
  const meant = isBrokerConfig(base)
    ? RESTRICTING.find((known) => known === base)
    : (MISTAKEN.get(base) ?? misspelledName(base, RESTRICTING));
  if (meant === undefined || prefix === undefined || OF_WHOLE_NODE.includes(meant)) return meant;
  const mechanism = OF_WHOLE_LISTENER.test(meant) ? '' : given;
  const nameFor = (one: string): string =>
    `listener.name.${one}.${mechanism.toLowerCase().replace(/[._](?!$)/g, '-')}${meant}`;
  // A listener name counts as misspelled only if it is close to a known listener name. Other unknown names are allowed,
  // because a file may configure listeners of other nodes, or listeners that are added later.
  const near = nearest(listener.toLowerCase(), listeners, 2);
  const isMeant = near !== undefined && !originals.has(nameFor(near));
  return nameFor(isMeant ? near : listener.toLowerCase());
}

/**
 * Detects a misspelled configuration whose default is permissive, and returns the right spelling. For example, if
 * `listeners` is misspelled, the node serves plaintext on all addresses.
 */
function meantDefault(config: ParsedBrokerConfig, name: string, value: string): string | undefined {
  if (isBrokerConfig(name)) return undefined;
  const names =
    value.trim().toLowerCase() === 'false' ? RESTRICTING_IF_FALSE : value.includes('://') ? ['listeners'] : [];
  const unset = names.filter((known) => !config.originals.has(known));
  const bare = name.replace(OF_VARIABLE, '');
  return unset.includes(bare) ? bare : misspelledName(bare, unset);
}

/**
 * Repairs a malformed listener prefix. `listener.external.…` and `external.…` become `listener.name.external.…`. The
 * prefix `listener.name.` is removed if no listener name follows it.
 */
function withWholePrefix(name: string, listeners: readonly string[]): string {
  if (brokerConfigDef.get(name) !== undefined) return name;
  const rest = name.replace(/^listeners?\.(names?\.)?/i, '');
  if (RESTRICTING.includes(rest)) return rest;
  const [first = '', ...others] = rest.split('.');
  const isOfListener = listeners.includes(first.toLowerCase()) && RESTRICTING.includes(others.join('.'));
  return isOfListener ? `listener.name.${rest}` : name;
}

/**
 * Repairs a listener name that was split at an underscore. When environment variables are converted to properties, the
 * listener SASL_SSL becomes `sasl.ssl` unless its underscore is doubled.
 */
function withWholeListener(name: string, listeners: readonly string[]): string {
  // Keep a name that is already valid, even if its prefix also matches the dotted name of another listener.
  if (isBrokerConfig(OF_LISTENER.exec(name)?.[4] ?? '') && listeners.includes(name.split('.')[2] ?? '')) return name;
  const dotted = (listener: string): string => `listener.name.${listener.replace(/[_-]/g, '.')}.`;
  const split = listeners.find((one) => /[_-]/.test(one) && name.startsWith(dotted(one)));
  return split === undefined ? name : `listener.name.${split}.${name.slice(dotted(split).length)}`;
}
