/** The `ssl.*` and `sasl.*` configurations, which clients and brokers have in common. */
import { ConfigDef } from './config-def.ts';
import { ConfigValues } from './config-values.ts';
import type { BrokerConfigValues } from './generated/broker-configs.ts';
import { securityConfigKeys } from './generated/security-configs.ts';

/**
 * Parses a client's `ssl.*` and `sasl.*` configurations, and ignores all other properties.
 *
 * @throws ConfigError
 */
export function parseSecurityConfigs(properties: ReadonlyMap<string, string>): ConfigValues<BrokerConfigValues> {
  return new ConfigValues(new ConfigDef(securityConfigKeys).parse(properties));
}

/** The names of all security properties of Kafka's Java clients. */
export const SECURITY_PROPERTIES: ReadonlySet<string> = new Set([
  'security.protocol',
  'sasl.mechanism',
  ...securityConfigKeys.map(({ name }) => name),
]);
