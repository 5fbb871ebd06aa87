/** The properties of the rebalancer's own Kafka clients. */
import { ConfigError } from '@skarab/base';

export const CLIENT_PREFIX = 'client.';

/**
 * Returns the Kafka client properties from a rebalancer's configuration: `bootstrap.servers`, and those with the prefix
 * `client.`.
 *
 * @throws ConfigError if `security.protocol` is set without the prefix, as it is in a Cruise Control file. The setting
 * would otherwise be silently ignored.
 */
export function clientProperties(properties: ReadonlyMap<string, string>): Map<string, string> {
  const protocol = properties.get('security.protocol') ?? 'PLAINTEXT';
  if (protocol.trim().toUpperCase() !== 'PLAINTEXT' && !properties.has('client.security.protocol')) {
    const text = 'security.protocol would have no effect. Give it and the other security properties the prefix client.';
    throw new ConfigError('security.protocol', protocol, text, text);
  }
  const own = [...properties].filter(([name]) => name.startsWith(CLIENT_PREFIX) && name !== 'client.id');
  return new Map([
    ['client.id', properties.get('client.id') ?? 'rebalancer'],
    ['bootstrap.servers', properties.get('bootstrap.servers') ?? 'localhost:9092'],
    ...own.map(([name, value]): [string, string] => [name.slice(CLIENT_PREFIX.length), value]),
  ]);
}
