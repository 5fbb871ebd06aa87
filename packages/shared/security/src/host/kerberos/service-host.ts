/**
 * Finds the host name in a service principal, such as `broker.example.com` in `kafka/broker.example.com`.
 *
 * Source: sun.security.krb5.PrincipalName.
 */
import { lookup, lookupService } from 'node:dns/promises';
import { isIP } from 'node:net';

async function lookUpCanonicalName(host: string): Promise<string> {
  return (await lookupService((await lookup(host, { order: 'ipv4first' })).address, 0)).hostname;
}

/**
 * Replaces an IP address with its name. If `expandsNames`, adds the domain to a short name. DNS cannot replace a name
 * with a different one, because whoever forges its responses could then pose as the service.
 *
 * @throws a DNS error if an IP address has no name.
 */
export async function resolveServiceHost(
  host: string,
  expandsNames: boolean,
  canonicalNameOf = lookUpCanonicalName,
): Promise<string> {
  if (isIP(host) !== 0) return (await canonicalNameOf(host)).toLowerCase();
  const name = host.toLowerCase();
  const canonical = expandsNames ? (await canonicalNameOf(name).catch(() => name)).toLowerCase() : name;
  return (canonical.startsWith(`${name}.`) ? canonical : name).replace(/\.$/, '');
}
