/** The properties of the rebalancer's own Kafka clients. */
import { checkClientPrefix } from '@skarab/service';

export const CLIENT_PREFIX = 'client.';

/**
 * Returns the Kafka client properties from a rebalancer's configuration: `bootstrap.servers`, and those with the prefix
 * `client.`.
 *
 * @throws ConfigError if `security.protocol` is set without the prefix, as it is in a Cruise Control file. The setting
 * would otherwise be silently ignored.
 */
export function clientProperties(properties: ReadonlyMap<string, string>): Map<string, string> {
  checkClientPrefix(properties);
  const own = [...properties].filter(([name]) => name.startsWith(CLIENT_PREFIX) && name !== 'client.id');
  return new Map([
    ['client.id', properties.get('client.id') ?? 'rebalancer'],
    ['bootstrap.servers', properties.get('bootstrap.servers') ?? 'localhost:9092'],
    ...own.map(([name, value]): [string, string] => [name.slice(CLIENT_PREFIX.length), value]),
  ]);
}
