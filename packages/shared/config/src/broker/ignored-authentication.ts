/** Finds authentication settings that are spelled correctly, but configured for a listener that does not use them. */
import type { ParsedBrokerConfig } from './parsed-broker-config.ts';

const CLIENT_AUTH = 'ssl.client.auth';

/** Yields each configuration that would have no effect, and what to do instead. */
export function* ignoredAuthentication({ listeners, originals }: ParsedBrokerConfig): Generator<[string, string]> {
  const isRequired = (name: string): boolean => originals.get(name)?.trim().toLowerCase() === 'required';
  const prefixOf = (listener: string): string => `listener.name.${listener.toLowerCase()}.`;
  const has = (protocol: string): boolean =>
    listeners.all.some(({ securityProtocol }) => securityProtocol === protocol);

  if (isRequired(CLIENT_AUTH) && !has('SSL') && !has('SASL_SSL')) yield [CLIENT_AUTH, 'Give this node a TLS listener'];

  for (const { listener, securityProtocol } of listeners.all) {
    const own = prefixOf(listener) + CLIENT_AUTH;
    const otherProtocol = `Give the listener ${listener} another protocol than ${securityProtocol}`;
    const jaasConfigs = [...originals.keys()].filter(
      (name) => name.startsWith(prefixOf(listener)) && name.endsWith('jaas.config'),
    );
    if (!securityProtocol.startsWith('SASL')) for (const jaasConfig of jaasConfigs) yield [jaasConfig, otherProtocol];
    if (!securityProtocol.endsWith('SSL') && isRequired(own)) yield [own, otherProtocol];
    if (!securityProtocol.endsWith('SSL') || originals.has(own)) continue;

    // As in JVM Kafka, `ssl.client.auth` without a listener prefix applies only to listeners without SASL.
    if (isRequired(CLIENT_AUTH) && !has('SSL')) yield [CLIENT_AUTH, `Write ${own}`];
    if (isRequired(CLIENT_AUTH) && securityProtocol === 'SSL') continue;
    const byProtocol = prefixOf(securityProtocol) + CLIENT_AUTH;
    if (isRequired(byProtocol) && !listeners.all.some((other) => other.listener === securityProtocol))
      yield [byProtocol, `Write ${own}`];
  }
}
