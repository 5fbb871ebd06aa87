/** A check for the services whose Kafka clients take their properties with the prefix `client.`. */
import { ConfigError } from '@skarab/base';

/** @throws ConfigError if `security.protocol` lacks the prefix, because the clients would then connect in plaintext. */
export function checkClientPrefix(properties: ReadonlyMap<string, string>): void {
  const protocol = properties.get('security.protocol') ?? 'PLAINTEXT';
  if (protocol.trim().toUpperCase() === 'PLAINTEXT' || properties.has('client.security.protocol')) return;
  const text = 'security.protocol would have no effect. Give it and the other security properties the prefix client.';
  throw new ConfigError('security.protocol', protocol, text, text);
}
