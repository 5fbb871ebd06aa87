/**
 * Takes limits that are configured for an IP address or host name, and keys them by canonical IP address, which is the
 * form that connections report.
 */
import { isIP } from 'node:net';
import { canonicalAddress } from '@skarab/security';

/** Resolves a host name to its addresses. */
export type HostLookup = (name: string) => Promise<readonly string[]>;

/**
 * Returns the limits by canonical address. A limit for a host name is added later, when the name has been resolved. If
 * the resolved address has a limit of its own, that limit takes precedence.
 */
export function limitsByAddress(
  limits: Iterable<readonly [host: string, limit: number]>,
  lookUp: HostLookup,
): ReadonlyMap<string, number> {
  const byAddress = new Map<string, number>();
  for (const [host, limit] of limits) {
    const address = canonicalAddress(host);
    const add = (found: readonly string[]): void => {
      for (const one of found.map(canonicalAddress)) if (!byAddress.has(one)) byAddress.set(one, limit);
    };
    if (isIP(address) !== 0) byAddress.set(address, limit);
    else lookUp(host).then(add, () => {});
  }
  return byAddress;
}
