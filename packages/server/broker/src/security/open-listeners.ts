/**
 * Finds listeners that clients on other machines can use without authentication, so that the node can warn about them.
 */
import type { BrokerConfig, Endpoint } from '@skarab/config';

const LOOPBACK = /^(?:127\.[\d.]+|::1|localhost)$/i;

/** Returns the names of the listeners that other machines can use without authentication. */
export function openListeners(endpoints: readonly Endpoint[], config: BrokerConfig): string[] {
  return endpoints.filter((endpoint) => isOpen(endpoint, config)).map(({ listener }) => listener);
}

function isOpen({ listener, securityProtocol, host }: Endpoint, config: BrokerConfig): boolean {
  if (securityProtocol.startsWith('SASL') || LOOPBACK.test(host ?? '')) return false;
  return securityProtocol === 'PLAINTEXT' || config.forListener(listener).get('ssl.client.auth') !== 'required';
}
