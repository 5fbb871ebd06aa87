/** Refuses options that a client does not know, and suggests the one that was meant. */
import { ConfigError, nearest } from '@skarab/base';

/**
 * Maps kafkajs option names to the corresponding Skarab option names. It lists only names that differ too much for
 * `nearest` to suggest them.
 */
const NAMES_OF_KAFKAJS: Readonly<Record<string, string>> = {
  brokers: 'bootstrapServers',
  ssl: 'tls',
  fromBeginning: 'autoOffsetReset',
  logLevel: 'logger',
  retry: 'retryBackoffMs',
  numPartitions: 'partitions',
  configEntries: 'configs',
};

/**
 * Checks that every option is one of `names`.
 *
 * @throws ConfigError, which suggests the most similar valid name.
 */
export function checkNames(names: readonly string[], options: object): void {
  for (const [name, value] of Object.entries(options))
    if (value !== undefined && !names.includes(name)) throw unknownName(name, names);
}

export function unknownName(name: string, names: readonly string[]): ConfigError {
  const former = NAMES_OF_KAFKAJS[name];
  const similar = former !== undefined && names.includes(former) ? former : nearest(name, names);
  const hint = similar === undefined ? '' : `; did you mean ${similar}?`;
  return new ConfigError(name, null, '', `Unknown option ${name}${hint}`);
}
