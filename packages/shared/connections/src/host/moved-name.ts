/**
 * Aborts a connection attempt once the host name resolves to another address.
 *
 * A restarted pod has a new address, but DNS caches return the old one for a while. Packets to it are often dropped
 * silently. Without this check, an attempt would last until its timeout of up to 30 s, long after DNS has the new
 * address.
 */
import { isIP, type Socket } from 'node:net';
import type { Clock, Timer } from '@skarab/base';

/** Resolves with all IP addresses of a host name. Rejects if it has none. */
export type AddressLookup = (host: string) => Promise<string[]>;

/**
 * The interval between DNS lookups during a connection attempt. On a healthy network, the connection opens before the
 * first of these lookups.
 */
const CHECK_INTERVAL_MS = 1000;

/** Resolves a host name in the same way as sockets do. */
export const lookUpAddresses: AddressLookup = async (host) => {
  const found = await process.getBuiltinModule('node:dns').promises.lookup(host, { all: true });
  return found.map(({ address }) => address);
};

/**
 * Watches a connecting socket, and destroys it if `host` no longer resolves to any address that the socket is trying.
 */
export function abandonWhenMoved(socket: Socket, host: string, clock: Clock, lookUp = lookUpAddresses): void {
  if (isIP(host) !== 0) return;
  const tried = new Set<string>();
  let timer: Timer | undefined;

  const check = async (): Promise<void> => {
    const addresses = await lookUp(host).catch(() => []);
    if (!socket.connecting) return;
    if (addresses.length === 0 || addresses.some((address) => tried.has(address))) checkLater();
    else socket.destroy(Object.assign(new Error(`the name has moved to ${addresses[0]}`), { code: 'EHOSTUNREACH' }));
  };

  const checkLater = (): void => {
    timer = clock.after(CHECK_INTERVAL_MS, () => void check());
  };

  // Begin the DNS checks only after the socket's own lookup, so that a slow name server gets one lookup at a time.
  socket.on('lookup', (error, address) => {
    if (error) return;
    if (tried.size === 0) checkLater();
    tried.add(address);
  });
  socket.once('connect', () => timer?.cancel());
  socket.once('close', () => timer?.cancel());
}
