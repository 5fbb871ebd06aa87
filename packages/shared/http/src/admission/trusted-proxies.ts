/** Finds the address of a client behind reverse proxies. */
import { BlockList, isIP } from 'node:net';
import { canonicalAddress } from '@skarab/security';
import type { Incoming } from '../http-port.ts';

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** Some proxies write a hop as `198.51.100.3:5555` or `[2001:db8::1]:443`. */
const withoutPort = (hop: string): string => hop.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');

/** Returns whether a string is an IP address, or a network such as `10.0.0.0/8`. */
export function isNetwork(text: string): boolean {
  const [, address = '', bits = '0'] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  return isIP(address) !== 0 && Number(bits) <= (isIP(address) === 6 ? 128 : 32);
}

export class TrustedProxies {
  readonly #networks: BlockList | undefined;

  /** Each of `networks` must pass `isNetwork`. */
  constructor(networks: readonly string[]) {
    this.#networks = networks.length === 0 ? undefined : new BlockList();
    for (const network of networks) {
      const [address = '', bits] = network.split('/');
      if (bits === undefined) this.#networks?.addAddress(address, familyOf(address));
      else this.#networks?.addSubnet(address, Number(bits), familyOf(address));
    }
  }

  /**
   * Returns the client's address. Normally that is the peer's address.
   * If the peer is a trusted proxy, it is the last hop in X-Forwarded-For that is not a trusted proxy. Earlier hops are
   * ignored, because a client can forge them.
   */
  clientOf({ socket, headers }: Incoming): string | undefined {
    let address = socket.remoteAddress && canonicalAddress(socket.remoteAddress);
    if (this.#networks === undefined) return address;

    const hops = String(headers['x-forwarded-for'] ?? '').split(',');
    while (address !== undefined && this.#networks.check(address, familyOf(address))) {
      const hop = withoutPort(hops.pop()?.trim() ?? '');
      if (isIP(hop) === 0) break;
      address = canonicalAddress(hop);
    }
    return address;
  }
}
