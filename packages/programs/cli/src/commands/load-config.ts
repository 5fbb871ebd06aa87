/** Builds a node's configuration from a command's options and its server.properties file, if any. */

import { readFileSync } from 'node:fs';
import type { Environment } from '@skarab/command-line';
import { configProviders } from '@skarab/command-line/config-providers';
import { BrokerConfig, parseProperties, withResolvedVariables } from '@skarab/config';
import { type NodeOptionValues, nodeProperties } from './node-options.ts';

/**
 * @throws UsageError if an option is invalid.
 * @throws ConfigError with Kafka's text if a configuration is invalid.
 * @throws Node's error if the file cannot be read.
 */
export async function loadConfig(
  values: NodeOptionValues & { readonly config?: string | undefined },
  env: Environment,
): Promise<BrokerConfig> {
  const file =
    values.config === undefined ? new Map<string, string>() : parseProperties(readFileSync(values.config, 'utf8'));
  return withResolvedVariables(nodeProperties(values, file), configProviders(env), BrokerConfig.fromProperties);
}
