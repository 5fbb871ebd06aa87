/** `skarab container`: runs one node that is configured like the Docker image of Apache Kafka. */

import { existsSync, readFileSync } from 'node:fs';
import { StateError } from '@skarab/base';
import { type Command, type Environment, type OptionValues, parseOptions } from '@skarab/command-line';
import { configProviders } from '@skarab/command-line/config-providers';
import { BrokerConfig, parseProperties, withResolvedVariables } from '@skarab/config';
import type { FormatDirectories } from '@skarab/kafka-tools';
import { IMAGE_CLUSTER_ID, IMAGE_DEFAULTS } from '../container/image-defaults.ts';
import { imageProperties } from '../container/image-environment.ts';
import { applyLog4jLevels } from '../container/log4j-levels.ts';
import { jvmSettings } from '../kafka-server-start/jvm-settings.ts';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import type { StartNode } from '../node/running-node.ts';
import { nodeOptions, observabilityOptions, withSettings } from './node-options.ts';
import { formatAlone, isFormatted } from './prepare-directory.ts';
import { serveNode } from './serve-node.ts';

const options = {
  config: {
    value: 'FILE',
    default: '/mnt/shared/config/server.properties',
    help: 'A server.properties file, if it exists; the environment overrides it.',
  },
  'secrets-dir': {
    value: 'DIR',
    default: '/etc/kafka/secrets',
    help: 'Directory of the files that KAFKA_SSL_KEYSTORE_FILENAME, KAFKA_SSL_KEYSTORE_CREDENTIALS and so on name.',
  },
  set: nodeOptions.set,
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
      const logger = await openLogger(values, logOutput(values, context));
      applyLog4jLevels(env, logger.levels);
      for (const line of jvmSettings(env)) logger.warn({}, line);
      const config = readContainerConfig(values, env);
      if (!isFormatted(config)) {
        checkQuorum(config);
        const clusterId = env['CLUSTER_ID'] || IMAGE_CLUSTER_ID;
        await formatAlone(config, clusterId, await loadFormatter(), (line) => logger.info({}, line));
      }
      return serveNode(context, { config, logger, loadStartNode, observability: values });
    },
  };
}

/** The file, then the environment, then `--set`; the defaults apply only if neither file nor environment set anything. */
function readContainerConfig(values: OptionValues<typeof options>, env: Environment): BrokerConfig {
  const file = existsSync(values.config) ? parseProperties(readFileSync(values.config, 'utf8')) : [];
  const secrets = { directory: values['secrets-dir'], read: (path: string) => readFileSync(path, 'utf8') };
  const given = new Map([...file, ...imageProperties(env, secrets)]);
  const properties = withSettings(given.size === 0 ? IMAGE_DEFAULTS : given, values.set);
  return withResolvedVariables(properties, configProviders(env), BrokerConfig.fromProperties);
}

/** Several controllers without a list of voters would each found a quorum of their own. Errors: StateError. */
function checkQuorum(config: BrokerConfig): void {
  const isFounder = config.processRoles.has('controller') && config.quorumVoters.size === 0;
  if (isFounder && (config.get('controller.quorum.bootstrap.servers') ?? []).length > 1)
    throw new StateError(
      'a new controller needs the list of all controllers, such as KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093,2@kafka-2:9093',
    );
}
