/**
 * Blocks outgoing requests to private networks. The addresses are checked after the DNS lookup for each connection,
 * because any name may resolve to a private address.
 */
import { BlockList, isIP, type LookupFunction } from 'node:net';
import { KafkaError } from '@skarab/base';

/**
 * Source: IANA's special-purpose address registries (RFC 6890), multicast, and IPv6 ranges that embed IPv4 addresses.
 */
const PRIVATE_RANGES = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.0.2.0/24',
  '192.88.99.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '224.0.0.0/4',
  '240.0.0.0/4',
  '2001::/23',
  '2001:db8::/32',
  '2002::/16',
  '3fff::/20',
];

/**
 * Only these IPv6 addresses are routed on the Internet. All others are local or represent IPv4 addresses. Source: RFC
 * 4291, 2.4.
 */
const GLOBAL_UNICAST = ['2000::/3'];

/** The lists are built on demand, because most processes never need them. */
let lists: { readonly blocked: BlockList; readonly globalUnicast: BlockList } | undefined;

export function isPublicAddress(address: string): boolean {
  lists ??= { blocked: listOf(PRIVATE_RANGES), globalUnicast: listOf(GLOBAL_UNICAST) };
  const family = familyOf(address);
  return !lists.blocked.check(address, family) && (family === 'ipv4' || lists.globalUnicast.check(address, family));
}

function listOf(ranges: readonly string[]): BlockList {
  const list = new BlockList();
  for (const range of ranges) {
    const [address, bits] = range.split('/') as [string, string];
    list.addSubnet(address, Number(bits), familyOf(address));
  }
  return list;
}

/**
 * A `lookup` function for `node:http` that returns only public addresses. If there are none, the callback gets
 * KafkaError PRIVATE_ADDRESS.
 */
export const publicLookup: LookupFunction = (hostname, options, callback) => {
  process.getBuiltinModule('node:dns').lookup(hostname, { ...options, all: true }, (error, addresses) => {
    if (error !== null) {
      callback(error, '', 0);
      return;
    }
    const found = addresses.filter(({ address }) => isPublicAddress(address));
    const [first] = found;
    if (first === undefined) callback(privateAddress(hostname), '', 0);
    else if (options.all === true) callback(null, found);
    else callback(null, first.address, first.family);
  });
};

/**
 * Checks a host that is an IP address, because Node does not call `publicLookup` for such hosts.
 *
 * @throws KafkaError PRIVATE_ADDRESS.
 */
export function checkHost(hostname: string): void {
  const address = hostname.replace(/^\[(.*)\]$/, '$1');
  if (isIP(address) !== 0 && !isPublicAddress(address)) throw privateAddress(hostname);
}

function privateAddress(hostname: string): KafkaError {
  return new KafkaError('PRIVATE_ADDRESS', `${hostname} is in a private network; set allowPrivateNetworks to call it`);
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 6 ? 'ipv6' : 'ipv4';
}
