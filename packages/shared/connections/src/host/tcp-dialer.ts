/**
 * Opens TCP connections, with Nagle's algorithm off.
 */
import { Socket } from 'node:net';
import { systemClock } from '@skarab/base';
import type { Dialer } from '../ports.ts';
import { abandonWhenMoved } from './moved-name.ts';
import { onreadOption, wrapSocket } from './socket-channel.ts';

const dialer = (keepsProcessAlive: boolean): Dialer => ({
  dial({ host, port }, events) {
    const options = { allowHalfOpen: false, onread: onreadOption(events) };
    const socket = new Socket(options as ConstructorParameters<typeof Socket>[0]);
    const channel = wrapSocket(socket, 'connect', events);
    abandonWhenMoved(socket, host, systemClock);
    socket.connect({ host, port });
    if (!keepsProcessAlive) socket.unref();
    return channel;
  },
});

export const tcpDialer = dialer(true);
/** Like `tcpDialer`, but its connections do not keep the process alive. */
export const backgroundTcpDialer = dialer(false);
