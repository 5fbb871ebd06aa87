/**
 * Reads the properties file of a Kafka Connect worker, so that a Skarab worker can replace a JVM worker without
 * configuration changes.
 */
import { ConfigError } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { kafkaProviders, misspelledName, resolveConfigVariables } from '@skarab/config';
import { readSettings, resolveSettings } from '@skarab/config/settings';
import { withoutEffect } from '@skarab/http';
import { allowedByKafkaOpts, systemProperties } from '@skarab/security';
import { PropertyCatalogue, type ServiceCode, type ServiceEnvironment } from '@skarab/service';
import { ConnectServer, type ConnectServerOptions, type Listener } from './connect-server.ts';
import type { WorkerOptions } from './connect-worker.ts';
import { readConnectorFile } from './connector-file.ts';
import { isClientProperty, ownClientProperties } from './core/client-properties.ts';
import { responseHeaders } from './core/response-headers.ts';
import { createInternalTopic, internalTopic } from './store/internal-topics.ts';
import { addressSettings, clusterSettings, taskSettings } from './worker-settings.ts';

type Properties = ReadonlyMap<string, string>;

const CLIENT_PREFIX = /^(?:producer|consumer|admin)\./;
const PASSED_ON =
  /^((key|value|header)\.converter\.|(config|offset|status)\.storage\.|(admin\.)?listeners\.https\.ssl\.|config\.providers(\.|$))/;
/**
 * Client properties that are accepted but have no effect: Java classes, JMX, and socket buffer sizes, which Node.js
 * leaves to the kernel.
 */
const JVM_ONLY_PROPERTY =
  /(interceptor\.classes|(send|receive)\.buffer\.bytes|bootstrap\.resolve\.timeout\.ms|metric\.reporters)$|(^|\.)metrics\./;
const HTTPS = 'listeners.https.';
const BASIC_AUTH = 'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension';

const catalogue = new PropertyCatalogue({
  variablePrefix: 'CONNECT_',
  tables: [taskSettings, clusterSettings, addressSettings],
  isPassedOn: (name) =>
    PASSED_ON.test(name) || (isClientProperty(name.replace(CLIENT_PREFIX, '')) && !JVM_ONLY_PROPERTY.test(name)),
});

/**
 * Trims the values of known settings, as the JVM does. A trailing space in `group.id` would otherwise create a second
 * group on the same topics.
 */
const trimmed = (properties: Properties): Properties =>
  new Map([...properties].map(([name, value]) => [name, catalogue.has(name) ? value.trim() : value]));

/**
 * Converts the properties of Kafka's worker into the options of a `ConnectWorker`, for programs that embed one.
 *
 * @throws ConfigError
 */
export function parseWorkerOptions(
  untrimmed: Properties,
  clients: ServiceEnvironment['clients'] = {},
): WorkerOptions & { readonly kafka: Kafka } {
  const given = trimmed(untrimmed);
  const { bootstrapServers } = readSettings(addressSettings, given);
  const properties = { ...Object.fromEntries(given), 'bootstrap.servers': bootstrapServers };
  const { 'ssl.client.auth': _, ...own } = ownClientProperties(properties);
  // Disable tracing: spans for the worker's internal topics would not belong to any request.
  const kafka = Kafka.fromProperties({ 'client.id': 'connect', ...own }, { ...clients, tracing: undefined });
  return { ...readSettings(taskSettings, given), ...readSettings(clusterSettings, given), properties, kafka };
}

/**
 * Creates the missing internal topics of a worker's cluster, and yields each topic when it exists. @internal
 *
 * @throws ConfigError
 * @throws AdminError
 */
export async function* createInternalTopics(
  unresolved: Properties,
  env: ServiceEnvironment['env'],
): AsyncGenerator<{ name: string; isNew: boolean }> {
  const {
    kafka,
    properties = {},
    ...options
  } = parseWorkerOptions(resolveConfigVariables(unresolved, kafkaProviders(env)));
  await using admin = kafka.admin();
  for (const kind of ['offset', 'config', 'status'] as const) {
    const topic = internalTopic(kind, resolveSettings(clusterSettings, options), properties);
    yield { name: topic.name, isNew: await createInternalTopic(admin, topic) };
  }
}

/**
 * Translates the JVM's REST server properties into Skarab's HTTP properties. Properties under `tlsPrefix` replace
 * `ssl.*`.
 *
 * @throws ConfigError
 */
export function toHttpProperties(given: Properties, tlsPrefix = HTTPS): Map<string, string> {
  const { extensions } = readSettings(addressSettings, given);
  const prefixed = [...given].filter(([name]) => name.startsWith(tlsPrefix));
  // If any prefixed TLS property is set, the unprefixed `ssl.*` properties apply only to Kafka connections.
  const properties = new Map([...given].filter(([name]) => prefixed.length === 0 || !name.startsWith('ssl.')));
  for (const [name, value] of prefixed) properties.set(name.slice(tlsPrefix.length), value);

  const clientAuth = properties.get('ssl.client.auth');
  if (clientAuth !== undefined && /^(none|requested|required)$/i.test(clientAuth.trim())) {
    properties.delete('ssl.client.auth');
    properties.set('ssl.client.authentication', clientAuth);
  }

  const listener = properties.get('listeners')?.trim();
  if (listener !== undefined) properties.set('listeners', listener.replace('://:', '://0.0.0.0:'));
  const unsupported = extensions.find((name) => name !== BASIC_AUTH);
  if (unsupported !== undefined)
    throw withoutEffect('rest.extension.classes', `Java classes cannot be loaded, such as ${unsupported}`);

  if (extensions.length > 0)
    properties.set('authentication.method', 'BASIC').set('authentication.realm', 'KafkaConnect');
  return properties;
}

/**
 * Returns the options of all listeners, with the advertised one first.
 *
 * @throws ConfigError
 */
function parseListeners(given: Properties, environment: ServiceEnvironment) {
  const settings = readSettings(addressSettings, given);
  const headers = responseHeaders(settings.responseHeaders);
  const urlsIn = (name: string): string[] =>
    (given.get(name)?.split(',') ?? []).flatMap((url) => {
      if (/^\s*(https?:\/\/\S+)?\s*$/i.test(url)) return url.trim() || [];
      throw new ConfigError(name, url, 'must be addresses such as http://0.0.0.0:8083 or https://0.0.0.0:8443');
    });
  const urls = urlsIn('listeners');
  const adminUrls = urlsIn('admin.listeners');
  const isSecure = (url = ''): boolean => /^https/i.test(url);

  const optionsOf = (url: string | undefined, isAdmin = false) => {
    const properties = toHttpProperties(
      url === undefined ? given : new Map([...given, ['listeners', url]]),
      isAdmin ? `admin.${HTTPS}` : HTTPS,
    );
    // As on the JVM, client certificate authentication (mTLS) applies only to HTTPS listeners.
    if (!isSecure(url) && [...urls, ...adminUrls].some(isSecure)) {
      if (/required/i.test(properties.get('ssl.client.authentication') ?? ''))
        environment.logger.warn({ listener: url }, 'the callers of a listener without TLS need no certificate');
      properties.delete('ssl.client.authentication');
    }
    const { http, ...address } = catalogue.commonOptions(properties, environment);
    return { ...address, http: { ...http, headers } };
  };

  const advertised = urls.find((url) => isSecure(url) === (settings.advertisedScheme === 'https')) ?? urls[0];
  const further = (url: string, isAdmin: boolean): Listener => {
    const { host, port, http } = optionsOf(url, isAdmin);
    return { host: host!, port: port!, http, isAdmin };
  };

  const others = urls.filter((_, index) => index !== urls.indexOf(advertised!));
  const listeners = [...others.map((url) => further(url, false)), ...adminUrls.map((url) => further(url, true))];
  return { ...optionsOf(advertised), listeners };
}

/**
 * Builds the server options from worker properties. The worker is standalone if connector files are given, or if there
 * is an offsets file and no `group.id`.
 */
function parseServerOptions(
  unresolved: Properties,
  environment: ServiceEnvironment,
  isStandalone?: boolean,
): ConnectServerOptions {
  const providers = kafkaProviders(environment.env);
  const given = trimmed(resolveConfigVariables(unresolved, providers));
  const { advertisedHost, advertisedPort, advertisedScheme, adminListeners, offsetFile } = readSettings(
    addressSettings,
    given,
  );
  const { operands = [] } = environment;

  const runsStandalone = isStandalone ?? (operands.length > 0 || (offsetFile !== undefined && !given.has('group.id')));
  const { kafkaName } = addressSettings.offsetFile;
  if (runsStandalone && offsetFile === undefined)
    throw new ConfigError(
      kafkaName,
      null,
      '',
      `Missing required configuration "${kafkaName}" which has no default value.`,
    );

  const common = parseListeners(given, environment);
  const worker = parseWorkerOptions(given, environment.clients);
  if (common.http.authentication !== undefined && worker.protocol !== 'sessioned')
    throw new ConfigError(
      'connect.protocol',
      worker.protocol ?? null,
      'must be sessioned with authentication, because requests between workers are authenticated only by their signatures',
    );

  const system = systemProperties(environment.env);
  return {
    ...common,
    ...worker,
    ownPaths: allowedByKafkaOpts(system, 'file'),
    allowedOauthUrls: [...(worker.allowedOauthUrls ?? []), ...(allowedByKafkaOpts(system, 'URL') ?? [])],
    advertisedHost: common.advertisedHost ?? advertisedHost,
    advertisedPort,
    advertisedScheme,
    servesLoggers: adminListeners === undefined,
    clients: environment.clients,
    providers,
    ...(runsStandalone && { offsetFile, connectors: operands.map((file) => readConnectorFile(file)) }),
  };
}

/** Tells `skarab` how to start this service from its properties. @internal */
export const serviceCode: ServiceCode<ConnectServerOptions> = {
  catalogue,
  optionsOf: parseServerOptions,
  start: (options) => ConnectServer.start(options),
};

/**
 * Starts the worker as Kafka's `connect-distributed.sh` or `connect-standalone.sh` would. It listens on all interfaces
 * unless `listeners` is set. @internal
 */
export function scriptCode(isStandalone: boolean): ServiceCode<ConnectServerOptions> {
  const optionsOf = (properties: Properties, environment: ServiceEnvironment): ConnectServerOptions => {
    const meant = properties.keys().find((name) => name === 'rest.host.name' || misspelledName(name, ['listeners']));
    if (meant !== undefined && !properties.has('listeners') && !/^\s*0\.0\.0\.0\s*$/.test(properties.get(meant)!))
      throw withoutEffect(meant, 'the worker listens on all interfaces unless listeners is set');
    return parseServerOptions(new Map([['listeners', 'http://:8083'], ...properties]), environment, isStandalone);
  };
  return { ...serviceCode, optionsOf };
}
