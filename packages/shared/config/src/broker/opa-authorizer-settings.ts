/**
 * The settings of the Open Policy Agent authorizer. They are not part of the broker's configuration definitions.
 *
 * Source: org.openpolicyagent.kafka.OpaAuthorizer 1.5.1, a plugin for JVM Kafka. `opa.authorizer.token` is from other
 * versions of that plugin.
 */
import { ConfigError } from '@skarab/base';

export const OPA_AUTHORIZER = 'org.openpolicyagent.kafka.OpaAuthorizer';

/** The known settings with their defaults. */
const DEFAULTS = {
  'opa.authorizer.url': '',
  'opa.authorizer.allow.on.error': 'false',
  /** This setting is accepted but unused. In the JVM plugin, it only preallocates memory. */
  'opa.authorizer.cache.initial.capacity': '5000',
  'opa.authorizer.cache.maximum.size': '50000',
  'opa.authorizer.cache.expire.after.seconds': '3600',
  'opa.authorizer.truststore.path': '',
  'opa.authorizer.truststore.password': 'changeit',
  'opa.authorizer.truststore.type': 'PKCS12',
  'opa.authorizer.metrics.enabled': 'false',
  'opa.authorizer.token': '',
} as const;

type Name = keyof typeof DEFAULTS;

export const OPA_AUTHORIZER_CONFIGS: ReadonlySet<string> = new Set(Object.keys(DEFAULTS));

export interface OpaAuthorizerSettings {
  /** The policy to query, such as `http://localhost:8181/v1/data/kafka/authz/allow`. */
  readonly url: URL;
  /** Whether an action is allowed when the query to Open Policy Agent fails. */
  readonly allowsOnError: boolean;
  readonly cache: { readonly maxSize: number; readonly lifetimeMs: number };
  /** The trust store, or null to use the platform's trusted certificates. */
  readonly trustStore: { readonly path: string; readonly password: string } | null;
  readonly hasMetrics: boolean;
  /** A bearer token; null for none. */
  readonly token: string | null;
}

/** @throws ConfigError */
export function opaAuthorizerSettings(properties: ReadonlyMap<string, string>): OpaAuthorizerSettings {
  const text = (name: Name): string => properties.get(name)?.trim() || DEFAULTS[name];
  const flag = (name: Name): boolean => text(name).toLowerCase() === 'true';
  const count = (name: Name): number => {
    const value = Number(text(name));
    if (Number.isInteger(value) && value >= 0) return value;
    throw new ConfigError(name, text(name), 'expected a whole number');
  };

  const path = text('opa.authorizer.truststore.path');
  return {
    url: urlOf(text('opa.authorizer.url')),
    allowsOnError: flag('opa.authorizer.allow.on.error'),
    cache: {
      maxSize: count('opa.authorizer.cache.maximum.size'),
      lifetimeMs: count('opa.authorizer.cache.expire.after.seconds') * 1000,
    },
    trustStore: path === '' ? null : { path, password: text('opa.authorizer.truststore.password') },
    hasMetrics: flag('opa.authorizer.metrics.enabled'),
    token: text('opa.authorizer.token') || null,
  };
}

function urlOf(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && /^https?:$/.test(url.protocol)) return url;
  const example = 'http://localhost:8181/v1/data/kafka/authz/allow';
  throw new ConfigError('opa.authorizer.url', text, `expected the URL of a policy, such as ${example}`);
}
