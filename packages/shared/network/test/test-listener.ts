/** A listener on a free port of loopback, and raw connections to it. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { after, type TestContext, test } from 'node:test';
import { type ConnectionOptions, type TLSSocket, type TlsOptions, connect as tlsConnect } from 'node:tls';
import { silentLogger, systemClock } from '@skarab/base';
import {
  type Acceptor,
  type FrameHandler,
  Listener,
  type ListenerOptions,
  NetworkThreads,
  TlsAcceptor,
  type TlsSettings,
} from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';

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

const threads = new NetworkThreads((error) => assert.fail(error));
after(() => threads.stop());
let listeners = 0;

/** The places in which TLS can run. */
export const SECURED = ['TLS', 'TLS in threads'] as const;
export type Secured = (typeof SECURED)[number];

/** By default, principals are named by the subjects of their certificates. */
export function acceptorOf(place: Secured, options: TlsOptions, own: Partial<TlsSettings> = {}): Acceptor {
  const settings = { options, principalRules: 'DEFAULT', handshakeTimeoutMs: 3_600_000, clock: systemClock, ...own };
  return place === 'TLS' ? new TlsAcceptor(settings) : threads.acceptor(`SSL${listeners++}`, settings, () => 2);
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

/** How a test gets listeners and connections. */
interface Sockets {
  readonly isSecure: boolean;
  readonly bindListener: typeof bindListener;
  /** Does not wait for the handshake, because a listener may leave a connection waiting. */
  readonly openSocket: typeof openSocket;
}

const identity = new CertificateAuthority('test CA').issue('broker');

/** All connections share one thread, so that they compete for its credit. */
const inThread: Sockets = {
  isSecure: true,
  bindListener(handler, options) {
    const settings = { options: identity, principalRules: 'DEFAULT', handshakeTimeoutMs: 3_600_000 };
    return bindListener(handler, {
      ...options,
      transport: threads.acceptor(`SSL${listeners++}`, settings, () => 1).transport,
    });
  },
  async openSocket({ port }) {
    const socket = tlsConnect({ port, host: '127.0.0.1', rejectUnauthorized: false }).on('error', () => {});
    await once(socket, 'connect');
    return socket;
  },
};

/** A listener that a failed test leaves open would keep the process alive. */
function stoppingAfter(t: TestContext, sockets: Sockets): Sockets {
  return {
    ...sockets,
    async bindListener(handler, options) {
      const listener = await sockets.bindListener(handler, options);
      t.after(() => (t.passed ? undefined : listener.stop(0)));
      return listener;
    },
  };
}

/** Runs a test over plain TCP, and over TLS in a network thread. */
export function testOnBoth(name: string, run: (sockets: Sockets, t: TestContext) => Promise<void>): void {
  test(`${name}, over TCP`, (t) => run(stoppingAfter(t, { isSecure: false, bindListener, openSocket }), t));
  test(`${name}, over TLS in threads`, async (t) => {
    await run(stoppingAfter(t, inThread), t);
    assert.ok(threads.running.length > 0, 'a thread has had the connections');
  });
}

/** Resolves when the connection is closed or reset. */
export function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.resume().once('close', () => resolve());
  });
}
