import net, { isIPv4 } from 'node:net';

/**
 * Binds a numeric IPv4 address; returns undefined for other hosts and in versions of Node before 26.4.
 *
 * Otherwise Node resolves the host, and compiles an expression for IPv6 addresses that takes a twelfth of the time in which a broker starts.
 * Errors: those of `bind(2)`.
 */
export function bindSocket(host: string, port: number): net.BoundSocket | undefined {
  const { BoundSocket } = net as Partial<typeof net>;
  return BoundSocket === undefined || !isIPv4(host) ? undefined : new BoundSocket({ host, port });
}
