/** Turns the console's property file into its options. */
import { ConfigError } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { readSettings, withFullName } from '@skarab/config/settings';
import { checkClientPrefix, PropertyCatalogue, type ServiceCode, type ServiceEnvironment } from '@skarab/service';
import type { ClusterOptions } from '../host/cluster.ts';
import { type ConsoleOptions, ConsoleServer } from './console-server.ts';
import { clusterSettings, consoleSettings } from './console-settings.ts';

type Properties = ReadonlyMap<string, string>;

const CLIENT_PREFIX = 'client.';
const FURTHER_CLUSTER = /^clusters\.([^.]+)\.(.+)$/;
const CLIENT_DEFAULTS = {
  'client.id': 'console',
  // The console's timeouts are shorter than the client's defaults, because a user is waiting for each response.
  'default.api.timeout.ms': '10000',
  'max.block.ms': '10000',
  // Raise the producer's limit, so that a large record that a topic has accepted can also be resent.
  'max.request.size': String(32 << 20),
};

/**
 * The settings with which an additional cluster can be restricted further. They cannot lift a restriction that applies
 * to the whole console.
 */
const CLUSTER_RESTRICTIONS = {
  isReadOnly: { ...consoleSettings.isReadOnly, fallback: false },
  masks: consoleSettings.masks,
};

const isClusterProperty = (name: string): boolean =>
  name.startsWith(CLIENT_PREFIX) || Object.values(clusterSettings).some(({ kafkaName }) => kafkaName === name);

const catalogue = new PropertyCatalogue({
  variablePrefix: 'CONSOLE_',
  tables: [consoleSettings, clusterSettings],
  isPassedOn: (name) => {
    const own = FURTHER_CLUSTER.exec(name)?.[2] ?? name;
    return isClusterProperty(own) || Object.values(CLUSTER_RESTRICTIONS).some(({ kafkaName }) => kafkaName === own);
  },
});

function withPrefix(prefix: string, properties: Properties): Map<string, string> {
  const own = [...properties].filter(([name]) => name.startsWith(prefix));
  return new Map(own.map(([name, value]) => [name.slice(prefix.length), value]));
}

function buildClusterOptions(properties: Properties, login: string, { clients }: ServiceEnvironment): ClusterOptions {
  checkClientPrefix(properties);
  const { bootstrapServers, ...settings } = readSettings(clusterSettings, properties);
  const client = new Map([
    ...Object.entries(CLIENT_DEFAULTS),
    ['bootstrap.servers', bootstrapServers],
    ...withPrefix(CLIENT_PREFIX, properties),
  ]);
  const { userMechanism = 'NONE' } = settings;
  const isOnlyAsUser = userMechanism === 'OAUTHBEARER' || (login === 'KAFKA' && userMechanism !== 'NONE');
  const protocol = client.get('security.protocol');
  // Turn SASL off in the base configuration. The console connects to this cluster only on behalf of its users, so it
  // needs no SASL credentials of its own. Each user's client turns SASL on again.
  if (isOnlyAsUser && protocol !== undefined && !client.has('sasl.jaas.config'))
    client.set('security.protocol', protocol.replace(/^SASL_/i, ''));
  return { ...settings, kafka: Kafka.fromProperties(client, clients) };
}

function buildAdditionalCluster(
  name: string,
  properties: Properties,
  login: string,
  environment: ServiceEnvironment,
): ClusterOptions {
  const prefix = `clusters.${name}.`;
  const own = withPrefix(prefix, properties);
  const servers = `${prefix}bootstrap.servers`;
  if (!properties.has(servers)) throw new ConfigError(servers, null, '', `The cluster ${name} needs ${servers}`);
  try {
    return { ...buildClusterOptions(own, login, environment), ...readSettings(CLUSTER_RESTRICTIONS, own), name };
  } catch (error) {
    throw withFullName(prefix, error);
  }
}

/** Tells `skarab` how to start this service from its properties. */
export const serviceCode: ServiceCode<ConsoleOptions> = {
  catalogue,
  optionsOf: (properties, environment) => {
    const settings = readSettings(consoleSettings, properties);
    const { kafka, ...cluster } = buildClusterOptions(properties, settings.login, environment);
    const names = new Set(properties.keys().flatMap((name) => FURTHER_CLUSTER.exec(name)?.slice(1, 2) ?? []));
    return {
      ...catalogue.commonOptions(properties, environment),
      settings,
      kafka,
      cluster,
      furtherClusters: [...names].map((name) => buildAdditionalCluster(name, properties, settings.login, environment)),
    };
  },
  start: (options) => ConsoleServer.start(options),
};
