/** A listener on a free port of loopback, and raw connections to it. */
import type { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, type TLSSocket, type TlsOptions, connect as tlsConnect } from 'node:tls';
import { silentLogger, systemClock } from '@skarab/base';
import { type FrameHandler, Listener, type ListenerOptions, TlsAcceptor, type TransportFactory } from '@skarab/network';

/** Returns a listener that is bound but not open yet. The caller must stop it. */
export async function bindListener(handler: FrameHandler, options: Partial<ListenerOptions> = {}): Promise<Listener> {
  const listener = new Listener({
    name: 'PLAINTEXT',
    host: '127.0.0.1',
    port: 0,
    maxRequestBytes: 1 << 20,
    maxIdleMs: 60_000,
    backlog: 50,
    handler,
    clock: systemClock,
    logger: silentLogger,
    ...options,
  });
  await listener.bind();
  return listener;
}

/** Returns a TLS transport whose principals are named by the subjects of their certificates. */
export function secureTransport(options: TlsOptions, handshakeTimeoutMs = 5000): TransportFactory {
  const principalOf = ({ subject }: X509Certificate) => ({ type: 'User', name: subject });
  return new TlsAcceptor({ options, principalOf, handshakeTimeoutMs, clock: systemClock }).transport;
}

/** Opens a connection whose errors are ignored. */
export async function openSocket(listener: Listener): Promise<Socket> {
  const socket = connect(listener.port, '127.0.0.1');
  socket.on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

/** Opens a TLS connection and waits for its handshake. Later errors are ignored. */
export async function openSecureSocket(listener: Listener, options: ConnectionOptions): Promise<TLSSocket> {
  const socket = tlsConnect({
    port: listener.port,
    host: '127.0.0.1',
    checkServerIdentity: () => undefined,
    ...options,
  });
  socket.on('error', () => {});
  await once(socket, 'secureConnect');
  return socket;
}

/** Resolves when the connection is closed or reset. */
export function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.resume().once('close', () => resolve());
  });
}
