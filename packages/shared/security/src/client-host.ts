/**
 * Formats client addresses for comparisons and logs. The format is Java's, so that ACLs and quotas written for JVM
 * Kafka apply. Source: java.net.InetAddress.
 */

const IPV4_END = /(\d+)\.(\d+)\.(\d+)\.(\d+)$/;
const MAPPED_PREFIX = '0:0:0:0:0:ffff:';

/**
 * Returns an address in the form `127.0.0.1` (also for an IPv4-mapped IPv6 address) or `0:0:0:0:0:0:0:1`, without
 * brackets and zone. Any other string is returned unchanged.
 */
export function canonicalAddress(address: string): string {
  if (!address.includes(':')) return address;
  const hex = address
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/%.*$/, '')
    .replace(IPV4_END, (_, a, b, c, d) => `${groupOf(a, b)}:${groupOf(c, d)}`);
  const [head = [], tail, ...others] = hex.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const zeros = tail === undefined ? [] : Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0');
  const groups = [...head, ...zeros, ...(tail ?? [])];
  if (others.length > 0 || groups.length !== 8 || !groups.every((one) => /^[\da-f]{1,4}$/i.test(one))) return address;
  const numbers = groups.map((group) => Number.parseInt(group, 16));
  const text = numbers.map((number) => number.toString(16)).join(':');
  if (!text.startsWith(MAPPED_PREFIX)) return text;
  return numbers
    .slice(6)
    .flatMap((number) => [number >> 8, number & 255])
    .join('.');
}

/**
 * Formats an address with a leading slash, such as `/127.0.0.1`. This form is used for the hosts of group members, and
 * in policies.
 */
export function clientHostOf(address: string): string {
  return `/${canonicalAddress(address)}`;
}

const groupOf = (high: string, low: string): string => (Number(high) * 256 + Number(low)).toString(16);
