/**
 * Refuses a file in which a configuration that restricts access would have no effect. Kafka starts with such a file, and is then more open than its
 * operator thinks.
 */
import { ConfigError, nearest } from '@skarab/base';
import { misspelledName } from '../misspelled-name.ts';
import { brokerConfigDef } from '../resource-defs.ts';
import { isBrokerConfig, type ParsedBrokerConfig } from './parsed-broker-config.ts';
import { refusedReason } from './refused-broker-configs.ts';

const AUTHORIZER = 'authorizer.class.name';
const RESTRICTING = [
  AUTHORIZER,
  'alter.config.policy.class.name',
  'connections.max.reauth.ms',
  'create.topic.policy.class.name',
  'listener.security.protocol.map',
  'max.connections',
  'max.connections.per.ip',
  'max.connections.per.ip.overrides',
  'principal.builder.class',
  'sasl.enabled.mechanisms',
  'sasl.kerberos.principal.to.local.rules',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.jwks.endpoint.url',
  'sasl.oauthbearer.jwt.validator.class',
  'sasl.server.callback.handler.class',
  'ssl.cipher.suites',
  'ssl.client.auth',
  'ssl.enabled.protocols',
  'ssl.engine.factory.class',
  'ssl.principal.mapping.rules',
  'ssl.truststore.certificates',
  'ssl.truststore.location',
];
/** Names that are too far from the right one for a typing error. The last one is that of Confluent's HTTP services. */
const MISTAKEN: ReadonlyMap<string, string> = new Map([
  ['authorizer.class', AUTHORIZER],
  ['authorizer.name', AUTHORIZER],
  ['ssl.client.authentication', 'ssl.client.auth'],
]);
const OF_LISTENER = /^(listeners?\.names?\.)([^.]+)\.((?:plain|gssapi|oauthbearer|scram.sha.\d+)\.)?(.+)$/i;

/** Errors: ConfigError. */
export function checkRestrictions(config: ParsedBrokerConfig): void {
  for (const [name, value] of config.originals) {
    const meant = meantName(config, name);
    if (meant !== undefined && meant !== name) {
      const text = `${name} would have no effect, and access would be less restricted than it seems. Write ${meant}, or remove it.`;
      throw new ConfigError(name, null, text, text);
    }
    // Those without the prefix of a listener were checked with all other values.
    const base = OF_LISTENER.exec(name)?.[4] ?? '';
    const reason = refusedReason(base);
    if (reason !== undefined && value.trim() !== (brokerConfigDef.get(base)?.default ?? ''))
      throw new ConfigError(name, value, reason);
  }
}

/** Returns the right spelling of a name; undefined unless it is meant to restrict access. */
function meantName(config: ParsedBrokerConfig, name: string): string | undefined {
  const listeners = [...config.listeners.securityProtocols.keys()].map((one) => one.toLowerCase());
  const [, prefix, listener = '', mechanism = '', base = name] =
    OF_LISTENER.exec(withWholeListener(name, listeners)) ?? [];
  const meant = isBrokerConfig(base)
    ? RESTRICTING.find((known) => known === base)
    : (MISTAKEN.get(base) ?? misspelledName(base, RESTRICTING));
  if (meant === undefined || prefix === undefined || meant === AUTHORIZER) return meant;
  const nameFor = (one: string): string =>
    `listener.name.${one}.${mechanism.toLowerCase().replace(/[._](?!$)/g, '-')}${meant}`;
  // Files may configure listeners that only other nodes have, or that are added later.
  const near = nearest(listener.toLowerCase(), listeners, 2);
  const isMeant = near !== undefined && !config.originals.has(nameFor(near));
  return nameFor(isMeant ? near : listener.toLowerCase());
}

/** The variables of a container turn the listener SASL_SSL into `sasl.ssl`, unless its underscore is doubled. */
function withWholeListener(name: string, listeners: readonly string[]): string {
  // The name is right as it is, even if another listener's name begins like it.
  if (isBrokerConfig(OF_LISTENER.exec(name)?.[4] ?? '') && listeners.includes(name.split('.')[2] ?? '')) return name;
  const dotted = (listener: string): string => `listener.name.${listener.replace(/[_-]/g, '.')}.`;
  const split = listeners.find((one) => /[_-]/.test(one) && name.startsWith(dotted(one)));
  return split === undefined ? name : `listener.name.${split}.${name.slice(dotted(split).length)}`;
}
