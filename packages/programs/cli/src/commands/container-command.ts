/** `skarab container`: runs one node that is configured like the Docker image of Apache Kafka. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { StateError } from '@skarab/base';
import { type Command, type Environment, type OptionValues, parseOptions } from '@skarab/command-line';
import { configProviders } from '@skarab/command-line/config-providers';
import { BrokerConfig, formatProperties, parseProperties, withResolvedVariables } from '@skarab/config';
import type { FormatDirectories } from '@skarab/kafka-tools';
import type { FormatArguments } from '@skarab/kafka-tools/format-request';
import { IMAGE_CLUSTER_ID, imageDefaults } from '../container/image-defaults.ts';
import { imageProperties } from '../container/image-environment.ts';
import { applyLog4jLevels } from '../container/log4j-levels.ts';
import { checkVolume, IMAGE_VOLUME } from '../container/volume.ts';
import { whenFilled } from '../container/when-filled.ts';
import { jvmSettings } from '../kafka-server-start/jvm-settings.ts';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import type { StartNode } from '../node/running-node.ts';
import { hostOptions, nodeOptions, observabilityOptions, withSettings } from './node-options.ts';
import { formatAlone, hasUnformattedDirectory, isFormatted } from './prepare-directory.ts';
import { serveNode } from './serve-node.ts';

const options = {
  config: {
    value: 'FILE',
    default: '/mnt/shared/config/server.properties',
    help: 'A server.properties file; the environment overrides it. It may be missing only at the default path, or with --prepare.',
  },
  'secrets-dir': {
    value: 'DIR',
    default: '/etc/kafka/secrets',
    help: 'Directory of the files that KAFKA_SSL_KEYSTORE_FILENAME, KAFKA_SSL_KEYSTORE_CREDENTIALS and so on name.',
  },
  set: nodeOptions.set,
  prepare: { value: 'FILE', help: 'Format the log directories, write the configuration to this file, and exit.' },
  'initial-controllers': {
    value: 'LIST',
    help: 'Format each new log directory for a dynamic quorum with these voters, as id@host:port:directoryId,…; with none, the node joins a quorum.',
  },
  'release-version': {
    value: 'VERSION',
    help: 'Start a new cluster with the feature levels of this Kafka release, such as 4.2.',
  },
  'wait-for': { value: 'FILE', help: 'Start only when this file exists and is not empty.' },
  ...hostOptions,
  ...observabilityOptions,
  ...loggingOptions,
  ...logFileOption,
  'log-format': { ...loggingOptions['log-format'], default: 'kafka' },
} as const;

export function containerCommand(
  loadFormatter: () => Promise<FormatDirectories>,
  loadStartNode: () => Promise<StartNode>,
): Command {
  return {
    name: 'skarab container',
    summary: 'run one node that KAFKA_* variables configure',
    usage: '[options]',
    description: [
      "Runs a node that understands the environment of Apache Kafka's Docker image. KAFKA_LOG_RETENTION_HOURS sets log.retention.hours: " +
        'in names, _ stands for a dot, __ for an underscore and ___ for a hyphen. Without any setting, one node listens on port 9092.',
      'On its first start, the node formats its log directories for the cluster CLUSTER_ID.',
    ],
    options,
    examples: [
      'skarab container',
      'KAFKA_NODE_ID=2 KAFKA_PROCESS_ROLES=broker KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka-2:9092 … skarab container',
    ],
    run: async (context) => {
      const { args, env } = context;
      const values = parseOptions(options, args, env);
      const output = logOutput(values, context);
      const logger = await openLogger(values, output);
      for (const line of [...applyLog4jLevels(env, logger.levels), ...jvmSettings(env)]) logger.warn({}, line);
      if (values['wait-for'] !== undefined && !(await whenFilled(values['wait-for'], context.endRequested, logger)))
        return 0;

      const properties = containerProperties(values, env);
      const config = withResolvedVariables(properties, configProviders(env), BrokerConfig.fromProperties);
      if (!properties.has('log.dirs') && !properties.has('log.dir'))
        logger.warn({}, `without KAFKA_LOG_DIRS, the records are in ${config.logDirs}, and not in ${IMAGE_VOLUME}`);
      if (values.prepare !== undefined) writeFileSync(values.prepare, formatProperties(properties), { mode: 0o600 });

      const clusterId = env['CLUSTER_ID'] || IMAGE_CLUSTER_ID;
      // Do not check the cluster ID if it is the image's default. The image's scripts set that ID, so it does not count
      // as the user's choice.
      checkVolume(config, clusterId === IMAGE_CLUSTER_ID ? undefined : clusterId);
      const format = formatArguments(values, config);
      if (format !== undefined)
        await formatAlone(config, clusterId, await loadFormatter(), (line) => logger.info({}, line), format);
      if (values.prepare !== undefined) return 0;
      return serveNode(context, { config, logger, output, loadStartNode, values });
    },
  };
}

/**
 * Merges the properties of the file, the environment and `--set`, with later ones winning. The defaults apply only if
 * neither file nor environment set anything.
 *
 * @throws StateError
 */
function containerProperties(values: OptionValues<typeof options>, env: Environment): Map<string, string> {
  // Only the default configuration file may be missing. A file that the user has named must exist. Without it, this
  // node would start with the defaults and form a cluster of its own. It would then serve clients that are meant for
  // another cluster.
  const isOptional = values.config === options.config.default || values.prepare !== undefined;
  if (!isOptional && !existsSync(values.config))
    throw new StateError(`the configuration ${values.config} does not exist`);
  const file = existsSync(values.config) ? parseProperties(readFileSync(values.config, 'utf8')) : [];
  const secrets = { directory: values['secrets-dir'], read: (path: string) => readFileSync(path, 'utf8') };
  const given = new Map([...file, ...imageProperties(env, secrets)]);
  const properties = withSettings(given.size === 0 ? imageDefaults() : given, values.set);
  if (!properties.has('process.roles')) throw new StateError(missingRoles([...given.keys()]));
  return properties;
}

function missingRoles(names: readonly string[]): string {
  const advice = names.some((name) => name.startsWith('cfg.'))
    ? "KAFKA_CFG_* are the variables of Bitnami's image; leave out CFG_"
    : `any setting, such as ${names[0]}, switches all defaults off; also set KAFKA_PROCESS_ROLES, KAFKA_NODE_ID, KAFKA_LISTENERS, ` +
      'KAFKA_CONTROLLER_LISTENER_NAMES and KAFKA_CONTROLLER_QUORUM_VOTERS';
  return `Missing required configuration "process.roles": ${advice}`;
}

/**
 * Returns the arguments for formatting the log directories, or undefined if there is nothing to format.
 *
 * @throws StateError
 */
function formatArguments(
  values: OptionValues<typeof options>,
  config: BrokerConfig,
): Partial<FormatArguments> | undefined {
  const { 'initial-controllers': initialControllers, 'release-version': releaseVersion } = values;
  const release = releaseVersion === undefined ? {} : { releaseVersion };
  if (initialControllers === undefined) {
    if (isFormatted(config)) return undefined;
    checkQuorum(config);
    return release;
  }
  if (isFormatted(config) && !hasUnformattedDirectory(config)) return undefined;
  const joins = initialControllers === 'none';
  return { ...release, standalone: false, noInitialControllers: joins, ...(!joins && { initialControllers }) };
}

/**
 * Checks that a new controller in a cluster of several controllers has a list of voters. Without that list, each
 * controller would bootstrap a quorum of its own.
 *
 * @throws StateError if the list is missing.
 */
function checkQuorum(config: BrokerConfig): void {
  const bootstrapsQuorum = config.processRoles.has('controller') && config.quorumVoters.size === 0;
  if (bootstrapsQuorum && (config.get('controller.quorum.bootstrap.servers') ?? []).length > 1)
    throw new StateError(
      'a new controller needs the list of all controllers, such as KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093,2@kafka-2:9093',
    );
}
