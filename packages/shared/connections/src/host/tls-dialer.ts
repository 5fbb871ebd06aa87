/**
 * Opens TLS connections. They are open once the handshake is complete and the certificate of the other side has been
 * verified.
 */
import { isIP, type OnReadOpts, type Socket } from 'node:net';
import type { ConnectionOptions, SecureContext } from 'node:tls';
import { systemClock } from '@skarab/base';
import type { Address, Dialer, SocketChannel, SocketEvents } from '../ports.ts';
import { abandonWhenMoved } from './moved-name.ts';
import { onreadOption, wrapSocket } from './socket-channel.ts';

export interface ClientTls {
  /** The trusted certificates, and the client's own certificate if it has one. */
  readonly context: SecureContext;
  /** Whether the server's certificate must match the host name or address (`ssl.endpoint.identification.algorithm`). */
  readonly isHostVerified: boolean;
}

/**
 * `tls` returns the settings for the next connection. `addressOf` can bypass DNS: it returns the address to connect to
 * for a host name. The server's certificate must still match the host name.
 */
export function tlsDialer(tls: () => ClientTls, addressOf = (host: string, _port: number): string => host): Dialer {
  return {
    dial: (address, events) =>
      dialTls(address, tls(), onreadOption(events), events, addressOf(address.host, address.port)).channel,
  };
}

/**
 * Opens one connection to `address`, and returns it together with its socket. Received bytes go to `onread`, not to
 * `events`. The server's certificate must match `host`.
 */
export function dialTls(
  { host, port }: Address,
  { context, isHostVerified }: ClientTls,
  onread: OnReadOpts,
  events: Pick<SocketEvents, 'onOpen' | 'onClosed'>,
  address = host,
): { readonly socket: Socket; readonly channel: SocketChannel } {
  // Node's type declarations for TLS lack the `onread` option.
  const options: ConnectionOptions & { readonly onread: OnReadOpts } = {
    host: address,
    port,
    secureContext: context,
    onread,
    // Send SNI only for a host name, because SNI does not allow IP addresses.
    ...(isIP(host) === 0 && { servername: host }),
    ...(!isHostVerified && { checkServerIdentity: () => undefined }),
  };
  // Loaded on first use, because it takes megabytes of memory.
  const socket = process.getBuiltinModule('node:tls').connect(options);
  abandonWhenMoved(socket, address, systemClock);
  return { socket, channel: wrapSocket(socket, 'secureConnect', events) };
}
