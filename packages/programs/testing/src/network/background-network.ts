/**
 * TCP connections and listeners that do not keep the process alive, so that a test run ends even if a broker was not
 * closed.
 */
import { backgroundTcpDialer, type Dialer } from '@skarab/connections';
import { Listener, type ListenerOptions, type ServerListener } from '@skarab/network';

export const backgroundNetwork: Dialer & { listen(options: ListenerOptions): ServerListener } = {
  dial: (address, events) => backgroundTcpDialer.dial(address, events),
  listen: (options) => new Listener({ ...options, keepsProcessAlive: false }),
};
