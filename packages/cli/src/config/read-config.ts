/** Reads a node's server.properties file for Kafka's own programs. */
import { readFile } from 'node:fs/promises';
import { BrokerConfig, parseProperties, withResolvedVariables } from '@skarab/config';
import type { Environment } from '../options/options.ts';
import { configProviders } from './config-providers.ts';

/** Errors: ConfigError with Kafka's text, Node's error if the file cannot be read. */
export async function readConfig(
  path: string,
  env: Environment,
  overrides: Iterable<readonly [string, string]> = [],
): Promise<BrokerConfig> {
  const properties = parseProperties(await readFile(path, 'utf8'));
  for (const [key, value] of overrides) properties.set(key, value);
  return withResolvedVariables(properties, configProviders(env), BrokerConfig.fromProperties);
}
