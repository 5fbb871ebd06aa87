import { canonicalAddress } from '@skarab/security';

/** Returns an IPv4 address, or the first half of an IPv6 address, because providers assign whole networks of these. */
export function networkOf(address: string | undefined): string {
  const canonical = canonicalAddress(address ?? '');
  return canonical.includes(':') ? canonical.split(':', 4).join(':') : canonical;
}
