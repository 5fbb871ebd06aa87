/** Reads the property file of Confluent's REST Proxy, so that a gateway can replace a Confluent proxy with the same configuration. */
import { ConfigError } from '@skarab/base';
import {
  checkIgnoredProperties,
  isHttpProperty,
  isIgnoredRestriction,
  parseClientTls,
  parseHttpProperties,
} from '@skarab/http';
import type { SchemaRegistryOptions } from '@skarab/serde';
import type { RestProxySettings } from '../rest-proxy/rest-proxy-settings.ts';
import type { GatewayOptions } from './gateway-server.ts';

/** The result of `parseGatewayProperties`. `options` are for `GatewayServer.start`. */
export interface GatewayProperties {
  /** The properties of consumers, for `Kafka.fromProperties`. `producers` and `admins` are used in the same way. */
  readonly consumers: ReadonlyMap<string, string>;
  readonly producers: ReadonlyMap<string, string>;
  readonly admins: ReadonlyMap<string, string>;
  readonly options: Omit<GatewayOptions, 'kafka' | 'producers' | 'admins' | 'logger'>;
  /** The names of the given properties that the gateway does not use. */
  readonly ignored: readonly string[];
}

type Properties = ReadonlyMap<string, string>;
type HttpEnvironment = Parameters<typeof parseHttpProperties>[1];

/** The numeric settings of the REST Proxy itself. Some have the prefix `consumer.`, but are not passed to Kafka clients. */
const SETTINGS: Readonly<Record<string, keyof RestProxySettings>> = {
  'consumer.request.timeout.ms': 'requestTimeoutMs',
  'consumer.request.max.bytes': 'requestMaxBytes',
  'consumer.instance.timeout.ms': 'idleMs',
  'fetch.min.bytes': 'minBytes',
};
const REGISTRY_USER = 'schema.registry.basic.auth.user.info';
const REGISTRY_TLS = /^schema\.registry\.(ssl\.(?:keystore\..+|truststore\..+|key\.password))$/;
const DELEGATION = 'delegation.token.mechanism';
const RESTRICTING = ['confluent.rest.auth.propagate.method', DELEGATION];
const OTHERS = new Set([
  'bootstrap.servers',
  'advertised.listeners',
  'host.name',
  'schema.registry.url',
  REGISTRY_USER,
  'confluent.rest.auth.propagate.method',
  DELEGATION,
]);
/** Settings of Confluent's proxy that the gateway ignores. They have the prefix of client properties, but must not be passed to Kafka clients. */
const WITHOUT_EFFECT =
  /^(consumer\.(threads|iterator\..*)|client\.(init\.timeout\.ms|timeout\.ms|zk\..*)|producer\.threads)$/;
const CLIENT = /^(client|consumer|producer|admin)\.(.+)$/;
const TOKEN_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const PASSWORD_MECHANISMS = ['PLAIN', ...TOKEN_MECHANISMS] as const;

/** Returns the properties that environment variables set as in Confluent's container image: `KAFKA_REST_BOOTSTRAP_SERVERS` sets `bootstrap.servers`. */
export function gatewayVariables(env: HttpEnvironment['env']): Map<string, string> {
  const properties = new Map<string, string>();
  for (const [variable, value] of Object.entries(env)) {
    const [, name = ''] = /^KAFKA_REST_(.+)$/.exec(variable) ?? [];
    const property = name.toLowerCase().replaceAll('_', '.');
    // Other programs have variables with the same prefix, such as KAFKA_REST_URL.
    if (value !== undefined && (hasEffect(property) || isIgnoredRestriction(property, value, RESTRICTING)))
      properties.set(property, value);
  }
  return properties;
}

function hasEffect(name: string): boolean {
  const isOfClient = CLIENT.test(name) && !WITHOUT_EFFECT.test(name);
  return (
    isOfClient || Object.hasOwn(SETTINGS, name) || OTHERS.has(name) || REGISTRY_TLS.test(name) || isHttpProperty(name)
  );
}

/** Converts the properties of Confluent's REST Proxy into options, and reads the files that they name. Errors: ConfigError for an invalid value. */
export function parseGatewayProperties(properties: Properties, environment: HttpEnvironment): GatewayProperties {
  const clients = { client: [], consumer: [], producer: [], admin: [] } as Record<string, [string, string][]>;
  const settings: Partial<Record<keyof RestProxySettings, number>> = {};
  const ignored: string[] = [];
  for (const [name, value] of properties) {
    const [, kind, clientName] = CLIENT.exec(name) ?? [];
    if (!hasEffect(name)) ignored.push(name);
    else if (Object.hasOwn(SETTINGS, name)) settings[SETTINGS[name]!] = numberIn(name, value);
    else if (kind !== undefined) clients[kind]!.push([clientName!, value]);
  }
  checkIgnoredProperties(properties, ignored, RESTRICTING);
  const common: [string, string][] = [
    ['client.id', 'gateway'],
    ['bootstrap.servers', properties.get('bootstrap.servers') ?? 'localhost:9092'],
    ...clients['client']!,
  ];
  const { host, port, ...http } = parseHttpProperties(properties, environment);
  const merged = (kind: string): Properties => new Map([...common, ...clients[kind]!]);
  return {
    consumers: merged('consumer'),
    producers: merged('producer'),
    admins: merged('admin'),
    ignored,
    options: {
      host,
      port,
      http,
      advertisedUrl: advertisedUrlOf(properties, port),
      schemaRegistry: registryOf(properties),
      restProxy: settings,
      ...delegationOf(properties.get(DELEGATION)),
      ...loginsOf(properties.get('confluent.rest.auth.propagate.method'), merged('consumer').get('sasl.mechanism')),
    },
  };
}

function numberIn(name: string, value: string): number {
  // Confluent's default for this setting is -1.
  if (/^\d+$/.test(value.trim()) || (name === 'fetch.min.bytes' && value.trim() === '-1')) return Number(value);
  throw new ConfigError(name, value, 'must be a whole number that is not negative');
}

function advertisedUrlOf(properties: Properties, port = 8082): string | undefined {
  const advertised = properties.get('advertised.listeners')?.split(',')[0]?.trim();
  if (advertised) return advertised.replace(/\/+$/, '');
  const host = properties.get('host.name');
  const scheme = properties.get('listeners')?.startsWith('https') ? 'https' : 'http';
  return host ? `${scheme}://${host}:${port}` : undefined;
}

function registryOf(properties: Properties): SchemaRegistryOptions | undefined {
  const url = properties.get('schema.registry.url');
  if (url === undefined) return undefined;
  const [, username, password = ''] = /^([^:]*):(.*)$/s.exec(properties.get(REGISTRY_USER) ?? '') ?? [];
  const ssl = [...properties].flatMap(([name, value]) => {
    const [, sslName] = REGISTRY_TLS.exec(name) ?? [];
    return sslName === undefined ? [] : [[sslName, value] as const];
  });
  const hasStores = ssl.length > 0 && /^https:/i.test(url);
  return {
    url,
    auth: username === undefined ? undefined : { username, password },
    ...(hasStores && { tls: { secureContext: parseClientTls(new Map(ssl)) } }),
  };
}

function delegationOf(value: string | undefined): Pick<GatewayOptions, 'tokenMechanism'> {
  if (value === undefined) return {};
  const tokenMechanism = TOKEN_MECHANISMS.find((known) => known === value.toUpperCase());
  if (tokenMechanism !== undefined) return { tokenMechanism };
  throw new ConfigError(DELEGATION, value, `must be one of ${TOKEN_MECHANISMS.join(', ')}`);
}

/** Returns the options for passing on the credentials of callers. They use the same SASL mechanism as the gateway's own login. */
function loginsOf(
  method: string | undefined,
  mechanism: string | undefined,
): Pick<GatewayOptions, 'passwordMechanism' | 'passesTokens'> {
  if (method === undefined || method.toUpperCase() === 'NONE') return {};
  const passwordMechanism = PASSWORD_MECHANISMS.find((known) => known === mechanism);
  if (method.toUpperCase() !== 'SASL' || (passwordMechanism === undefined && mechanism !== 'OAUTHBEARER'))
    throw new ConfigError(
      'confluent.rest.auth.propagate.method',
      method,
      `must be SASL, with client.sasl.mechanism set to OAUTHBEARER, ${PASSWORD_MECHANISMS.join(', ')}`,
    );
  return { passwordMechanism, passesTokens: mechanism === 'OAUTHBEARER' };
}
