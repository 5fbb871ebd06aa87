/**
 * Turns the environment of Bitnami's Kafka image in KRaft mode into a node's configuration:
 * `KAFKA_CFG_LOG_RETENTION_HOURS` sets `log.retention.hours`.
 *
 * Source: the README and the start scripts of bitnami/kafka 3.3 to 4.0.
 */
import { type Environment, withoutServiceLinks } from '@skarab/command-line';
import { isBrokerConfig, parseProperties } from '@skarab/config';
import { bitnamiSecurity } from './bitnami-security.ts';
import type { ContainerFiles } from './container-files.ts';
import { SINGLE_REPLICA_DEFAULTS } from './image-defaults.ts';
import { propertiesOf } from './image-environment.ts';
import type { NodeSetup } from './node-setup.ts';
import { BITNAMI_VOLUME } from './volume.ts';

const PREFIX = 'KAFKA_CFG_';
const MOUNTED_CONFIG_DIRECTORY = '/bitnami/kafka/config';
export const BITNAMI_CONFIG_DIRECTORY = '/opt/bitnami/kafka/config';

/** Matches the variables that name a file with the value of another variable, such as a Docker secret. */
const FROM_FILE = /^(KAFKA_(?:\w+_(?:PASSWORDS?|USERS?|CLUSTER_ID)|CLUSTER_ID|INITIAL_CONTROLLERS))_FILE$/;

const mountedDirectory = (env: Environment): string => env['KAFKA_MOUNTED_CONF_DIR'] || MOUNTED_CONFIG_DIRECTORY;

/** Whether the container is set up for Bitnami's image. Stray variables beside those of apache/kafka do not count. */
export function isBitnami(env: Environment, files: ContainerFiles): boolean {
  if (env[`${PREFIX}PROCESS_ROLES`]) return true;
  if (env['KAFKA_PROCESS_ROLES']) return false;
  const hasVariables = Object.keys(env).some((name) => name.startsWith(PREFIX) || name === 'KAFKA_ENABLE_KRAFT');
  return hasVariables || files.exists(`${mountedDirectory(env)}/server.properties`);
}

/**
 * @throws StateError if the users and passwords do not match, or if a TLS listener has no certificate.
 * @throws Node's error if a file cannot be read.
 */
export function bitnamiSetup(given: Environment, files: ContainerFiles): NodeSetup {
  const env = withFileContents(withoutServiceLinks(given), files);
  // That image ignores the variable once the volume is formatted.
  const isFormatted = files.exists(`${BITNAMI_VOLUME}/meta.properties`);
  const identity = {
    clusterId: (!isFormatted && (env['KAFKA_CLUSTER_ID'] || env['KAFKA_KRAFT_CLUSTER_ID'])) || undefined,
    initialControllers: env['KAFKA_INITIAL_CONTROLLERS'] || undefined,
  };

  // As in that image, a mounted file replaces all variables.
  const file = `${mountedDirectory(env)}/server.properties`;
  if (files.exists(file)) {
    const properties = parseProperties(files.read(file));
    const warnings = Object.keys(env).some((name) => name.startsWith(PREFIX))
      ? [`${file} is mounted, so the variables ${PREFIX}* have no effect`]
      : [];
    return { ...identity, properties, clientProperties: new Map(), scramCredentials: [], warnings };
  }

  const own = configuredProperties(env);
  const configured = new Map([...defaultsFor(own), ...own]);
  const security = bitnamiSecurity(configured, env, files, [mountedDirectory(env), BITNAMI_CONFIG_DIRECTORY]);
  return { ...identity, ...security, properties: new Map([...security.properties, ...configured]) };
}

function withFileContents(env: Environment, files: ContainerFiles): Environment {
  const contents = Object.entries(env).flatMap(([name, path]) => {
    const variable = FROM_FILE.exec(name)?.[1];
    return variable !== undefined && path ? [[variable, files.read(path).replace(/\n+$/, '')]] : [];
  });
  return { ...env, ...Object.fromEntries(contents) };
}

function configuredProperties(env: Environment): Map<string, string> {
  const prefixed = Object.entries(env)
    .filter(([name]) => name.startsWith(PREFIX))
    // That image has no escape for an underscore, but knows the two protocols that have one in their names.
    .map(([name, value]) => [name.replace('_CFG', '').replace(/(?<=_NAME_SASL)_(?=SSL|PLAINTEXT)/, '__'), value]);
  const properties = propertiesOf(Object.fromEntries(prefixed));

  // Images before 4.0 accept the common variables without CFG_ too. KAFKA_LOG_DIR is for the server's own log there.
  const { KAFKA_LOG_DIR: _, ...others } = env;
  const aliases = propertiesOf(others);
  if (properties.has('node.id')) aliases.delete('broker.id');
  return new Map([...[...aliases].filter(([name]) => isBrokerConfig(name)), ...properties]);
}

function defaultsFor(properties: ReadonlyMap<string, string>): Map<string, string> {
  const defaults = new Map([...SINGLE_REPLICA_DEFAULTS, ['controller.listener.names', 'CONTROLLER']]);
  if (!properties.has('log.dir')) defaults.set('log.dirs', BITNAMI_VOLUME);
  if (properties.has('process.roles') || properties.has('zookeeper.connect')) return defaults;

  // Images 3.3 and 3.4 run a single node unless the variables say otherwise.
  const id = properties.get('node.id') ?? properties.get('broker.id') ?? '1';
  return defaults
    .set('process.roles', 'broker,controller')
    .set('node.id', id)
    .set('controller.quorum.voters', `${id}@localhost:9093`)
    .set('listeners', 'PLAINTEXT://:9092,CONTROLLER://:9093');
}
