/** Finds the configuration of a container that was written for the image of Apache Kafka, Confluent or Bitnami. */
import { StateError } from '@skarab/base';
import type { Environment } from '@skarab/command-line';
import { parseProperties } from '@skarab/config';
import { bitnamiSetup, isBitnami } from './bitnami-environment.ts';
import type { ContainerFiles } from './container-files.ts';
import { withDataVolume } from './data-volume.ts';
import { IMAGE_CLUSTER_ID, imageDefaults } from './image-defaults.ts';
import { imageProperties } from './image-environment.ts';
import type { NodeSetup } from './node-setup.ts';

interface ContainerSources {
  readonly env: Environment;
  readonly files: ContainerFiles;
  /** The path of a server.properties file, which may be missing. */
  readonly configFile: string;
  readonly secretsDirectory: string;
  /** The properties of the command line. */
  readonly overrides: ReadonlyMap<string, string>;
}

/**
 * Merges the file, the environment and the overrides, with later ones winning. The defaults apply only if neither file
 * nor environment set anything.
 *
 * @throws StateError
 */
export function containerSetup(sources: ContainerSources): NodeSetup {
  const { env, files, configFile, secretsDirectory, overrides } = sources;
  const file = files.exists(configFile) ? parseProperties(files.read(configFile)) : new Map<string, string>();
  const usesBitnami = !file.has('process.roles') && isBitnami(env, files);
  const setup: NodeSetup = usesBitnami
    ? bitnamiSetup(env, files)
    : {
        properties: imageProperties(env, { directory: secretsDirectory, read: files.read }),
        // The image's scripts set the default ID, so it does not count as the user's choice.
        clusterId: env['CLUSTER_ID'] === IMAGE_CLUSTER_ID ? undefined : env['CLUSTER_ID'] || undefined,
        initialControllers: undefined,
        clientProperties: new Map(),
        scramCredentials: [],
        warnings: [],
      };

  const given = new Map([...file, ...setup.properties]);
  const warnings = [...setup.warnings];
  const merged = new Map([...(given.size === 0 ? imageDefaults() : given), ...overrides]);
  checkRoles(merged);
  // Many public Compose files set this variable without an authorizer. In a properties file, that stops the start.
  if (!file.has('super.users') && !merged.get('authorizer.class.name') && merged.delete('super.users'))
    warnings.push('super.users has no effect without authorizer.class.name: every client may do everything');
  return { ...setup, properties: withDataVolume(merged, files, (line) => warnings.push(line)), warnings };
}

/** @throws StateError with advice if the node has no roles. */
function checkRoles(properties: ReadonlyMap<string, string>): void {
  if (properties.has('process.roles')) return;
  const variables =
    'KAFKA_PROCESS_ROLES, KAFKA_NODE_ID, KAFKA_LISTENERS, KAFKA_CONTROLLER_LISTENER_NAMES and KAFKA_CONTROLLER_QUORUM_VOTERS';
  const advice = properties.has('zookeeper.connect')
    ? `Kafka 4 does not use ZooKeeper. Remove zookeeper.connect and the ZooKeeper service, and set ${variables}`
    : `any setting, such as ${[...properties.keys()][0]}, switches all defaults off; also set ${variables}`;
  throw new StateError(`Missing required configuration "process.roles": ${advice}`);
}
