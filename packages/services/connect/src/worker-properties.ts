/** Reads the property file of Kafka's worker, so that a Skarab worker can replace a JVM worker with the same configuration. */
import { ConfigError } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { kafkaProviders, resolveConfigVariables } from '@skarab/config';
import { readSettings } from '@skarab/config/settings';
import { withoutEffect } from '@skarab/http';
import { PropertyCatalogue, type ServiceCode, type ServiceEnvironment } from '@skarab/service';
import { ConnectServer, type ConnectServerOptions } from './connect-server.ts';
import type { WorkerOptions } from './connect-worker.ts';
import { readConnectorFile } from './connector-file.ts';
import { isClientProperty, ownClientProperties } from './core/client-properties.ts';
import { addressSettings, clusterSettings, taskSettings } from './worker-settings.ts';

type Properties = ReadonlyMap<string, string>;

const OF_CLIENT = /^(?:producer|consumer|admin)\./;
const PASSED_ON =
  /^((key|value|header)\.converter\.|(config|offset|status)\.storage\.|listeners\.https\.ssl\.|config\.providers(\.|$))/;
const HTTPS = 'listeners.https.';
const BASIC_AUTH = 'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension';

const catalogue = new PropertyCatalogue({
  variablePrefix: 'CONNECT_',
  tables: [taskSettings, clusterSettings, addressSettings],
  isPassedOn: (name) =>
    PASSED_ON.test(name) || (isClientProperty(name.replace(OF_CLIENT, '')) && !name.endsWith('interceptor.classes')),
});

/** The JVM drops the spaces at the end of a line. With them, `group.id` would name a second group that uses the same topics. */
const trimmed = (properties: Properties): Properties =>
  new Map([...properties].map(([name, value]) => [name, catalogue.has(name) ? value.trim() : value]));

/** Converts the properties of Kafka's worker into the options of a `ConnectWorker`, for programs that embed one. Errors: ConfigError. */
export function workerOptionsOf(
  untrimmed: Properties,
  clients: ServiceEnvironment['clients'] = {},
): WorkerOptions & { readonly kafka: Kafka } {
  const given = trimmed(untrimmed);
  const { bootstrapServers } = readSettings(addressSettings, given);
  const properties = { ...Object.fromEntries(given), 'bootstrap.servers': bootstrapServers };
  const { 'ssl.client.auth': _, ...own } = ownClientProperties(properties);
  // Spans of the worker's own topics would belong to no request.
  const kafka = Kafka.fromProperties({ 'client.id': 'connect', ...own }, { ...clients, tracing: undefined });
  return { ...readSettings(taskSettings, given), ...readSettings(clusterSettings, given), properties, kafka };
}

/** Translates the properties of the JVM's REST server into those of our services. Errors: ConfigError. */
export function httpPropertiesOf(given: Properties): Map<string, string> {
  const { adminListeners = '', extensions } = readSettings(addressSettings, given);
  const prefixed = [...given].filter(([name]) => name.startsWith(HTTPS));
  // With one such property, the others of `ssl.*` concern only the connections to Kafka.
  const properties = new Map([...given].filter(([name]) => prefixed.length === 0 || !name.startsWith('ssl.')));
  for (const [name, value] of prefixed) properties.set(name.slice(HTTPS.length), value);
  const clientAuth = properties.get('ssl.client.auth');
  if (clientAuth !== undefined && /^(none|requested|required)$/i.test(clientAuth.trim())) {
    properties.delete('ssl.client.auth');
    properties.set('ssl.client.authentication', clientAuth);
  }
  const listener = properties.get('listeners')?.trim();
  if (listener !== undefined) properties.set('listeners', listener.replace('://:', '://0.0.0.0:'));
  if (adminListeners.trim() !== '') throw withoutEffect('admin.listeners', 'there is only one listener');
  const foreign = extensions.find((name) => name !== BASIC_AUTH);
  if (foreign !== undefined)
    throw withoutEffect('rest.extension.classes', `Java classes cannot be loaded, such as ${foreign}`);
  if (extensions.length > 0)
    properties.set('authentication.method', 'BASIC').set('authentication.realm', 'KafkaConnect');
  return properties;
}

function serverOptionsOf(unresolved: Properties, environment: ServiceEnvironment): ConnectServerOptions {
  const providers = kafkaProviders(environment.env);
  const given = trimmed(resolveConfigVariables(unresolved, providers));
  const { advertisedHost, advertisedPort, advertisedScheme, adminListeners } = readSettings(addressSettings, given);
  const common = catalogue.commonOptions(httpPropertiesOf(given), environment);
  const worker = workerOptionsOf(given, environment.clients);
  if (common.http?.authentication !== undefined && worker.protocol !== 'sessioned')
    throw new ConfigError(
      'connect.protocol',
      worker.protocol ?? null,
      'must be sessioned with authentication, because workers do not log in to each other',
    );
  return {
    ...common,
    ...worker,
    advertisedHost: common.advertisedHost ?? advertisedHost,
    advertisedPort,
    advertisedScheme,
    servesLoggers: adminListeners === undefined,
    clients: environment.clients,
    providers,
  };
}

/** How programs start this service from properties. @internal */
export const serviceCode: ServiceCode<ConnectServerOptions> = {
  catalogue,
  optionsOf: serverOptionsOf,
  start: (options) => ConnectServer.start(options),
};

/** How Kafka's scripts start it: on all interfaces unless `listeners` says otherwise, and standalone if there is a list of connector files. @internal */
export function scriptCode(connectorFiles: readonly string[] | undefined): ServiceCode<ConnectServerOptions> {
  const optionsOf = (properties: Properties, environment: ServiceEnvironment): ConnectServerOptions => {
    const options = serverOptionsOf(new Map([['listeners', 'http://:8083'], ...properties]), environment);
    if (connectorFiles === undefined) return options;
    const { offsetFile } = readSettings(addressSettings, trimmed(properties));
    const { kafkaName } = addressSettings.offsetFile;
    if (offsetFile === undefined)
      throw new ConfigError(
        kafkaName,
        null,
        '',
        `Missing required configuration "${kafkaName}" which has no default value.`,
      );
    return { ...options, offsetFile, connectors: connectorFiles.map(readConnectorFile) };
  };
  return { ...serviceCode, optionsOf };
}
