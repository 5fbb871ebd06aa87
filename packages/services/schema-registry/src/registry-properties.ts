/**
 * Reads the property file of Confluent's registry, so that a Skarab node can replace a Confluent node with the same
 * configuration.
 */
import { Kafka } from '@skarab/client';
import { readSettings } from '@skarab/config/settings';
import { completeEnvironment, type HttpEnvironment } from '@skarab/http';
import { PropertyCatalogue, type ServiceCode } from '@skarab/service';
import { AccessRules } from './host/access-rules.ts';
import { type SchemaRegistryOptions, SchemaRegistryServer } from './host/registry-server.ts';
import { accessSettings, registrySettings } from './registry-settings.ts';

/** The result of `parseRegistryProperties`. `options` are for `SchemaRegistryServer.start`. */
export interface RegistryProperties {
  /** The Kafka client properties, for `Kafka.fromProperties`. */
  readonly client: ReadonlyMap<string, string>;
  /** The options for `SchemaRegistryServer.start`, including TLS, authentication and access rules. */
  readonly options: Omit<SchemaRegistryOptions, 'kafka' | 'logger'>;
  /** The names of the given properties that this registry does not use. */
  readonly ignored: readonly string[];
}

const CLIENT = /^kafkastore\.((?:ssl|sasl)\..*)$/;

const catalogue = new PropertyCatalogue({
  variablePrefix: 'SCHEMA_REGISTRY_',
  tables: [registrySettings, accessSettings],
  isPassedOn: (name) => CLIENT.test(name),
});

/**
 * Returns the properties that environment variables set as in Confluent's container image:
 * `SCHEMA_REGISTRY_KAFKASTORE_TOPIC` sets `kafkastore.topic`.
 */
export function registryVariables(env: HttpEnvironment['env']): Map<string, string> {
  return catalogue.variablesIn(env);
}

/**
 * Converts the properties of Confluent's registry into options, and reads the files that they name.
 *
 * @throws ConfigError for an invalid value.
 * @example
 * const { client, options } = parseRegistryProperties(new Map([['kafkastore.bootstrap.servers', 'localhost:9092']]));
 * await using registry = await SchemaRegistryServer.start({ ...options, kafka: Kafka.fromProperties(client) });
 */
export function parseRegistryProperties(
  properties: ReadonlyMap<string, string>,
  givenEnvironment: Partial<HttpEnvironment> = {},
): RegistryProperties {
  const environment = completeEnvironment(givenEnvironment);
  const common = catalogue.commonOptions(properties, environment);
  const { bootstrapServers, securityProtocol, accessFile } = readSettings(accessSettings, properties);
  const client = new Map([
    ['bootstrap.servers', bootstrapServers],
    ['client.id', 'schema-registry'],
  ]);
  if (securityProtocol !== undefined) client.set('security.protocol', securityProtocol);
  for (const [name, value] of properties) if (CLIENT.test(name)) client.set(name.replace(CLIENT, '$1'), value);
  const { clock, logger } = environment;
  const accessRules = accessFile === undefined ? undefined : new AccessRules(accessFile, clock, logger);
  const options = { ...common, ...readSettings(registrySettings, properties), accessRules };
  return { client, options, ignored: catalogue.ignoredIn(properties) };
}

/** Tells `skarab` how to start this service from its properties. @internal */
export const serviceCode: ServiceCode<SchemaRegistryOptions> = {
  catalogue,
  optionsOf: (properties, environment) => {
    const { client, options } = parseRegistryProperties(properties, environment);
    // Turn tracing off for the Kafka clients, because spans for the registry's internal topic would belong to no
    // request.
    return { ...options, kafka: Kafka.fromProperties(client, { ...environment.clients, tracing: undefined }) };
  },
  start: (options) => SchemaRegistryServer.start(options),
};
