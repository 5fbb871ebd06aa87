import { canonicalAddress } from '@skarab/security';

/**
 * Returns the key under which a client is counted for limits. It is the IPv4 address, or the /64 prefix of an IPv6
 * address, because providers assign whole IPv6 networks.
 */
export function networkOf(address: string | undefined): string {
  const canonical = canonicalAddress(address ?? '');
  return canonical.includes(':') ? canonical.split(':', 4).join(':') : canonical;
}
