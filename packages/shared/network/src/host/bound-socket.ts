import net, { isIPv4 } from 'node:net';

/**
 * Binds a numeric IPv4 address. Returns undefined for other hosts, and on Node before 26.4.
 *
 * This shortens startup: Node would otherwise resolve the host, and compile an IPv6 regular expression that takes a
 * twelfth of a broker's startup time.
 *
 * @throws the errors of `bind(2)`.
 */
export function bindSocket(host: string, port: number): net.BoundSocket | undefined {
  const { BoundSocket } = net as Partial<typeof net>;
  return BoundSocket === undefined || !isIPv4(host) ? undefined : new BoundSocket({ host, port });
}
