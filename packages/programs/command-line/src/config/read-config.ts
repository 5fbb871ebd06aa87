/** Reads a node's server.properties file for Kafka's own programs. */
import { readFileSync } from 'node:fs';
import { BrokerConfig, parseProperties, withResolvedVariables } from '@skarab/config';
import type { Environment } from '../options/environment.ts';
import { configProviders } from './config-providers.ts';

/**
 * @throws ConfigError with Kafka's text if the configuration is invalid.
 * @throws Node's error if the file cannot be read.
 */
export async function readConfig(
  path: string,
  env: Environment,
  overrides: Iterable<readonly [string, string]> = [],
): Promise<BrokerConfig> {
  // Read synchronously. An asynchronous read would start Node's thread pool before its size is set from the number of
  // log directories.
  const properties = parseProperties(readFileSync(path, 'utf8'));
  for (const [key, value] of overrides) properties.set(key, value);
  return withResolvedVariables(properties, configProviders(env), BrokerConfig.fromProperties);
}
