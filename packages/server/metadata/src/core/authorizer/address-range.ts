/**
 * A range of IP addresses in CIDR notation, as the host of an ACL (KIP-1276). An IPv4 range contains only IPv4 clients,
 * and an IPv6 range only IPv6 clients. Bits of the address after the prefix are ignored.
 *
 * Source: org.apache.kafka.server.authorizer.internals.CidrUtils.
 */
import { canonicalAddress } from '@skarab/security';

export interface AddressRange {
  /** The size of the addresses: 32 or 128 bits. */
  readonly bits: number;
  readonly address: bigint;
  readonly prefixLength: number;
}

const IPV4_RANGE = /^(?:\d{1,3}\.){3}\d{1,3}\/\d{1,2}$/;
const IPV4 = /^(?:\d{1,3}\.){3}\d{1,3}$/;
const IPV6 = /^(?:[\da-f]{1,4}:){7}[\da-f]{1,4}$/;

/** Whether the host of an ACL is meant as a range, valid or not. */
export const isRangeNotation = (host: string): boolean => host.includes('/');

/** Parses a host with a slash. Returns Kafka's reason if it is not a valid range. */
export function parseAddressRange(text: string): AddressRange | string {
  const slash = text.indexOf('/');
  const host = text.slice(0, slash);
  const prefix = text.slice(slash + 1);
  const prefixLength = Number(prefix);
  const unparsable = (what: string, detail = ''): string => `Could not parse [${what}]${detail && ` - ${detail}`}`;

  if (!text.includes(':')) {
    if (!IPV4_RANGE.test(text)) return unparsable(text);
    const octet = host.split('.').find((part) => Number(part) > 255);
    if (octet !== undefined) return `Value [${octet}] not in range [0,255]`;
    if (prefixLength > 32) return `Value [${prefix}] not in range [0,32]`;
    return { ...parseAddress(host)!, prefixLength };
  }

  if (!/^[+-]?\d+$/.test(prefix) || Math.abs(prefixLength) >= 2 ** 31) return unparsable(text, 'invalid prefix length');
  if (prefixLength < 0 || prefixLength > 128) return unparsable(text, 'prefix length must be between 0 and 128');
  const parsed = parseAddress(canonicalAddress(host));
  if (parsed === undefined) return unparsable(host);
  return parsed.bits === 128 ? { ...parsed, prefixLength } : unparsable(host, 'not an IPv6 address');
}

/** Whether the range contains an address in the form of `canonicalAddress`. */
export function rangeIncludes({ bits, address, prefixLength }: AddressRange, host: string): boolean {
  const client = parseAddress(host);
  return client?.bits === bits && (client.address ^ address) >> BigInt(bits - prefixLength) === 0n;
}

function parseAddress(text: string): Omit<AddressRange, 'prefixLength'> | undefined {
  const join = (parts: string[], radix: number, width: bigint): bigint =>
    parts.reduce((sum, part) => (sum << width) | BigInt(Number.parseInt(part, radix)), 0n);
  if (IPV4.test(text)) return { bits: 32, address: join(text.split('.'), 10, 8n) };
  return IPV6.test(text) ? { bits: 128, address: join(text.split(':'), 16, 16n) } : undefined;
}
