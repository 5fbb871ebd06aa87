/**
 * Parses `host:port` in Kafka's configurations, with an optional scheme and optional brackets around an IPv6 address.
 *
 * Source: Utils.getHost, getPort and validHostPattern.
 */

/** An address as configured, without name resolution. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

const hostPortPattern = /^(?:[0-9a-zA-Z\-%._]*:\/\/)?\[?([0-9a-zA-Z\-%._:]*)\]?:([0-9]+)$/;
const hostPattern = /^[0-9a-zA-Z\-%._:]*$/;

/** Returns undefined if the address is malformed. The range of the port is not checked. */
export function parseHostPort(address: string): HostPort | undefined {
  const found = hostPortPattern.exec(address);
  return found === null ? undefined : { host: found[1] ?? '', port: Number(found[2]) };
}

/** Whether a host consists only of characters that names and addresses may have. */
export function isValidHost(host: string): boolean {
  return hostPattern.test(host);
}
