/**
 * Reads the property file of Confluent's REST Proxy, so that a gateway can replace a Confluent proxy with the same
 * configuration.
 */
import { readFileSync } from 'node:fs';
import { ConfigError, messageOf } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { readSettings, type SettingsOf } from '@skarab/config/settings';
import { completeEnvironment, type HttpEnvironment, parseClientTls } from '@skarab/http';
import type { SchemaRegistryOptions } from '@skarab/serde';
import { PropertyCatalogue, type ServiceCode } from '@skarab/service';
import { restProxySettings } from '../rest-proxy/rest-proxy-settings.ts';
import { parseWebhooks } from '../webhooks/webhook-options.ts';
import { type GatewayOptions, GatewayServer } from './gateway-server.ts';
import { gatewaySettings } from './gateway-settings.ts';

/** The result of `parseGatewayProperties`. `options` are for `GatewayServer.start`. */
export interface GatewayProperties {
  /** The consumer properties, for `Kafka.fromProperties`. `producers` and `admins` are used in the same way. */
  readonly consumers: ReadonlyMap<string, string>;
  /** The producer properties, for the option `producers`. */
  readonly producers: ReadonlyMap<string, string>;
  /** The admin client properties, for the option `admins`. */
  readonly admins: ReadonlyMap<string, string>;
  /** The options for `GatewayServer.start`, including TLS and authentication. */
  readonly options: Omit<GatewayOptions, 'kafka' | 'producers' | 'admins' | 'logger'>;
  /** The names of the given properties that the gateway does not use. */
  readonly ignored: readonly string[];
}

type Properties = ReadonlyMap<string, string>;
type Settings = SettingsOf<typeof gatewaySettings>;

const REGISTRY_TLS = /^schema\.registry\.(ssl\.(?:keystore\..+|truststore\..+|key\.password))$/;
/**
 * Settings of Confluent's proxy that the gateway ignores. Their prefixes make them look like client properties, but
 * they must not be passed to Kafka clients.
 */
const WITHOUT_EFFECT =
  /^(consumer\.(threads|iterator\..*)|client\.(init\.timeout\.ms|timeout\.ms|zk\..*)|producer\.threads)$/;
const CLIENT = /^(client|consumer|producer|admin)\.(.+)$/;
const PASSWORD_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

const catalogue = new PropertyCatalogue({
  variablePrefix: 'KAFKA_REST_',
  tables: [gatewaySettings, restProxySettings],
  isPassedOn: (name) => (CLIENT.test(name) && !WITHOUT_EFFECT.test(name)) || REGISTRY_TLS.test(name),
});

/**
 * Converts the properties of Confluent's REST Proxy into options, and reads the files that they name.
 *
 * @throws ConfigError for an invalid value.
 * @example
 * const { consumers, options } = parseGatewayProperties(new Map([['bootstrap.servers', 'localhost:9092']]));
 * await using gateway = await GatewayServer.start({ ...options, kafka: Kafka.fromProperties(consumers) });
 */
export function parseGatewayProperties(
  properties: Properties,
  givenEnvironment: Partial<HttpEnvironment> = {},
): GatewayProperties {
  const environment = completeEnvironment(givenEnvironment);
  const common = catalogue.commonOptions(properties, environment);
  const settings = readSettings(gatewaySettings, properties);
  const { bootstrapServers, advertisedUrl, tokenMechanism, webhooksFile } = settings;
  const consumers = clientProperties('consumer', bootstrapServers, properties);

  return {
    consumers,
    producers: clientProperties('producer', bootstrapServers, properties),
    admins: clientProperties('admin', bootstrapServers, properties),
    ignored: catalogue.ignoredIn(properties),
    options: {
      ...common,
      advertisedUrl: advertisedUrl?.split(',')[0]?.trim().replace(/\/+$/, '') || undefined,
      schemaRegistry: buildRegistryOptions(settings, properties),
      restProxy: readSettings(restProxySettings, properties),
      tokenMechanism,
      ...resolveCredentialPropagation(settings, consumers.get('sasl.mechanism')),
      ...(webhooksFile !== undefined && {
        webhooks: parseWebhooks(webhooksText(webhooksFile), environment.env),
      }),
    },
  };
}

/** Tells `skarab` how to start this service from its properties. @internal */
export const serviceCode: ServiceCode<GatewayOptions> = {
  catalogue,
  optionsOf: (properties, environment) => {
    const { consumers, producers, admins, options } = parseGatewayProperties(properties, environment);
    const kafka = Kafka.fromProperties(consumers, environment.clients);
    return { ...options, kafka, producers: kafka.withProperties(producers), admins: kafka.withProperties(admins) };
  },
  start: (options) => GatewayServer.start(options),
};

function webhooksText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw new ConfigError(gatewaySettings.webhooksFile.kafkaName, path, `cannot be read: ${messageOf(error)}`);
  }
}

/**
 * Returns the properties for one kind of Kafka client. Properties with that kind's prefix, such as `producer.`,
 * override those with the prefix `client.`.
 */
function clientProperties(kind: string, bootstrapServers: string, properties: Properties): Properties {
  const withPrefix = (prefix: string): [string, string][] =>
    [...properties]
      .filter(([name]) => CLIENT.exec(name)?.[1] === prefix && !WITHOUT_EFFECT.test(name) && !catalogue.has(name))
      .map(([name, value]) => [name.replace(CLIENT, '$2'), value]);
  return new Map([
    ['client.id', 'gateway'],
    ['bootstrap.servers', bootstrapServers],
    ...withPrefix('client'),
    ...withPrefix(kind),
  ]);
}

function buildRegistryOptions(
  { registryUrl: url, registryUser = '' }: Settings,
  properties: Properties,
): SchemaRegistryOptions | undefined {
  if (url === undefined) return undefined;
  const [, username, password = ''] = /^([^:]*):(.*)$/s.exec(registryUser) ?? [];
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

/**
 * Returns the options for passing callers' credentials on to Kafka. Callers authenticate with the same SASL mechanism
 * as the gateway's own Kafka clients.
 */
function resolveCredentialPropagation(
  { propagation }: Settings,
  mechanism: string | undefined,
): Pick<GatewayOptions, 'passwordMechanism' | 'passesTokens'> {
  if (propagation === 'NONE') return {};
  const passwordMechanism = PASSWORD_MECHANISMS.find((known) => known === mechanism);
  if (passwordMechanism === undefined && mechanism !== 'OAUTHBEARER')
    throw new ConfigError(
      gatewaySettings.propagation.kafkaName,
      propagation,
      `needs client.sasl.mechanism set to OAUTHBEARER, ${PASSWORD_MECHANISMS.join(', ')}`,
    );
  return { passwordMechanism, passesTokens: mechanism === 'OAUTHBEARER' };
}
