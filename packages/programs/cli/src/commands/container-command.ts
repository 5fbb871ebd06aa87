/**
 * `skarab container`: runs one node that is configured like the Docker images of Apache Kafka, Confluent and Bitnami.
 */

import { existsSync, writeFileSync } from 'node:fs';
import { StateError } from '@skarab/base';
import { type Command, type Environment, type OptionValues, parseOptions } from '@skarab/command-line';
import { configProviders } from '@skarab/command-line/config-providers';
import { BrokerConfig, formatProperties, withResolvedVariables } from '@skarab/config';
import type { FormatDirectories } from '@skarab/kafka-tools';
import type { FormatArguments } from '@skarab/kafka-tools/format-request';
import { BITNAMI_CONFIG_DIRECTORY } from '../container/bitnami-environment.ts';
import { containerFiles } from '../container/container-files.ts';
import { containerSetup } from '../container/container-setup.ts';
import { IMAGE_CLUSTER_ID } from '../container/image-defaults.ts';
import { applyLog4jLevels } from '../container/log4j-levels.ts';
import type { NodeSetup } from '../container/node-setup.ts';
import { checkVolume, writeProblem } from '../container/volume.ts';
import { whenFilled } from '../container/when-filled.ts';
import { jvmSettings } from '../kafka-server-start/jvm-settings.ts';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import type { StartNode } from '../node/running-node.ts';
import { hostOptions, nodeOptions, observabilityOptions, withSettings } from './node-options.ts';
import { formatAlone, formattedClusterId, hasUnformattedDirectory, isFormatted } from './prepare-directory.ts';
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
  'no-format': { help: 'Do not format the log directories, because another command does that.' },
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
      "It also understands the variables of Confluent's cp-kafka, and Bitnami's KAFKA_CFG_* with their TLS and SASL variables.",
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

      const setup = readSetup(values, env);
      for (const line of setup.warnings) logger.warn({}, line);
      const { properties } = setup;
      const config = withResolvedVariables(properties, configProviders(env), BrokerConfig.fromProperties);
      writeClientConfigs(setup.clientProperties);
      if (values.prepare !== undefined) writeFileSync(values.prepare, formatProperties(properties), { mode: 0o600 });

      checkVolume(config, setup.clusterId);
      const format = values['no-format'] ? undefined : formatArguments(values, setup, config);
      const print = (line: string): void => logger.info({}, line);
      if (format !== undefined)
        await formatAlone(config, setup.clusterId ?? defaultClusterId(config), await loadFormatter(), print, format);
      if (values.prepare !== undefined) return 0;
      return serveNode(context, { config, logger, output, loadStartNode, values });
    },
  };
}

/** @throws StateError */
function readSetup(values: OptionValues<typeof options>, env: Environment): NodeSetup {
  // Only the default configuration file may be missing. A file that the user has named must exist. Without it, this
  // node would start with the defaults and form a cluster of its own. It would then serve clients that are meant for
  // another cluster.
  const isOptional = values.config === options.config.default || values.prepare !== undefined;
  if (!isOptional && !existsSync(values.config))
    throw new StateError(`the configuration ${values.config} does not exist`);
  return containerSetup({
    env,
    files: containerFiles,
    configFile: values.config,
    secretsDirectory: values['secrets-dir'],
    overrides: withSettings(new Map(), values.set),
  });
}

/** Writes the files that health checks for Bitnami's image pass to the tools, unless the root is read-only. */
function writeClientConfigs(properties: ReadonlyMap<string, string>): void {
  if (properties.size === 0 || !existsSync(BITNAMI_CONFIG_DIRECTORY)) return;
  for (const name of ['producer', 'consumer']) {
    const path = `${BITNAMI_CONFIG_DIRECTORY}/${name}.properties`;
    if (writeProblem(path) === undefined) writeFileSync(path, formatProperties(properties), { mode: 0o600 });
  }
}

/** A directory that is added later joins the cluster of the node's other directories. */
const defaultClusterId = (config: BrokerConfig): string => formattedClusterId(config) ?? IMAGE_CLUSTER_ID;

/**
 * Returns the arguments for formatting the log directories, or undefined if there is nothing to format.
 *
 * @throws StateError
 */
function formatArguments(
  values: OptionValues<typeof options>,
  { scramCredentials, initialControllers: fromEnvironment }: NodeSetup,
  config: BrokerConfig,
): Partial<FormatArguments> | undefined {
  const { 'initial-controllers': initialControllers = fromEnvironment, 'release-version': releaseVersion } = values;
  const common = {
    ...(releaseVersion && { releaseVersion }),
    ...(scramCredentials.length > 0 && { scramCredentials }),
  };
  if (initialControllers === undefined) {
    if (isFormatted(config)) return undefined;
    checkQuorum(config);
    return common;
  }
  if (isFormatted(config) && !hasUnformattedDirectory(config)) return undefined;
  const joins = initialControllers === 'none';
  return { ...common, standalone: false, noInitialControllers: joins, ...(!joins && { initialControllers }) };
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
