import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, type TestContext, test } from 'node:test';
import type { TlsOptions } from 'node:tls';
import { type Clock, systemClock } from '@skarab/base';
import type { FrameHandler, Listener } from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';
import {
  acceptorOf,
  bindListener,
  closed,
  openSecureSocket,
  openSocket,
  SECURED,
  type Secured,
} from './test-listener.ts';

const ca = new CertificateAuthority('test CA');
const broker = ca.issue('broker');
const CIPHER = 'TLS_AES_128_GCM_SHA256';
const REQUEST = Buffer.from([0, 0, 0, 4, 1, 2, 3, 4]);

/** Sends each frame back, preceded by its length. */
const echo: FrameHandler = {
  overlaps: () => false,
  handle: (_connection, frame, respond) => respond([REQUEST.subarray(0, 4), frame]),
  onClosed: () => {},
};

interface Setting {
  readonly handler?: FrameHandler;
  readonly options?: TlsOptions;
  readonly handshakeTimeoutMs?: number;
}

async function serve(
  t: TestContext,
  place: Secured,
  { handler = echo, options, ...settings }: Setting = {},
): Promise<Listener> {
  const { transport } = acceptorOf(place, { ...broker, ...options }, settings);
  const listener = await bindListener(handler, { transport });
  listener.open();
  t.after(() => listener.stop(0));
  return listener;
}

for (const place of SECURED)
  describe(place, () => {
    for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
      test(`carries a request and its response over ${version}`, async (t) => {
        const listener = await serve(t, place);
        const socket = await openSecureSocket(listener, {
          ca: ca.cert,
          minVersion: version,
          maxVersion: version,
        });
        socket.write(REQUEST);
        const [response] = await once(socket, 'data');
        assert.deepEqual(response, REQUEST);
      });
    }

    test('identifies clients by their certificates, and rejects untrusted ones', async (t) => {
      const handler: FrameHandler = {
        ...echo,
        handle: ({ principal, tls }, _frame, respond) => respond([Buffer.from(`${tls?.cipher} ${principal.name}`)]),
      };
      const options = { ca: ca.cert, requestCert: true, rejectUnauthorized: false };
      const listener = await serve(t, place, { handler, options });

      for (const [identity, name] of [
        [ca.issue('alice'), 'CN=alice'],
        [{}, 'ANONYMOUS'],
      ] as const) {
        const socket = await openSecureSocket(listener, { ca: ca.cert, ciphers: CIPHER, ...identity });
        socket.write(REQUEST);
        const [response] = await once(socket, 'data');
        assert.equal(String(response), `${CIPHER} ${name}`);
        socket.destroy();
      }

      const impostor = new CertificateAuthority('untrusted CA').issue('alice');
      const socket = await openSecureSocket(listener, { ca: ca.cert, ...impostor });
      await closed(socket);
    });

    test('reports why handshakes have failed, but not connections without any data', async (t) => {
      const failures: string[] = [];
      const options = { ...broker, ca: ca.cert, requestCert: true, rejectUnauthorized: true };
      const acceptor = acceptorOf(place, options, {
        principalRules: 'RULE:^CN=(alice)$/$1/',
        onHandshake: (address, error) => failures.push(`${address} ${error?.message ?? 'ok'}`),
      });
      const listener = await bindListener(echo, { transport: acceptor.transport });
      listener.open();
      t.after(() => listener.stop(0));

      const probe = await openSocket(listener);
      probe.destroy();
      const impostor = new CertificateAuthority('untrusted CA').issue('alice');
      for (const [index, identity] of [impostor, ca.issue('bob'), {}].entries()) {
        const socket = await openSecureSocket(listener, { ca: ca.cert, ...identity });
        await closed(socket);
        await until(() => failures.length > index);
      }

      const alice = await openSecureSocket(listener, { ca: ca.cert, ...ca.issue('alice') });
      alice.write(REQUEST);
      await once(alice, 'data');
      assert.deepEqual(failures.slice(0, 2), [
        '127.0.0.1 closed during the handshake; perhaps the client certificate is not trusted',
        '127.0.0.1 no rule of ssl.principal.mapping.rules applies to the client certificate',
      ]);
      assert.match(failures[2] ?? '', /peer did not return a certificate/);
      assert.deepEqual(failures.slice(3), ['127.0.0.1 ok']);
    });

    test('identifies clients that resume a session', async (t) => {
      const handler: FrameHandler = {
        ...echo,
        handle: ({ principal }, _frame, respond) => respond([Buffer.from(principal.name)]),
      };
      const listener = await serve(t, place, { handler, options: { ca: ca.cert, requestCert: true } });

      for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
        const options = { ca: ca.cert, maxVersion, ...ca.issue('alice') };
        const first = await openSecureSocket(listener, options);
        const sessions: Buffer[] = [];
        first.on('session', (session) => sessions.push(session));
        first.write(REQUEST);
        assert.equal(String((await once(first, 'data'))[0]), 'CN=alice');

        const session = sessions.at(-1) ?? first.getSession();
        const second = await openSecureSocket(listener, { ...options, session });
        assert.equal(second.isSessionReused(), true);

        second.write(REQUEST);
        assert.equal(String((await once(second, 'data'))[0]), 'CN=alice');
        first.destroy();
        second.destroy();
      }
    });

    test('closes a connection whose handshake takes too long', async (t) => {
      const listener = await serve(t, place, { handshakeTimeoutMs: 300 });
      const startMs = performance.now();
      const silent = await openSocket(listener);
      const trickling = await openSocket(listener);
      // The beginning of a ClientHello of 512 bytes, followed by single bytes.
      trickling.write(Buffer.from([22, 3, 1, 2, 0, 1, 0, 1, 0xfc]));
      const trickle = setInterval(() => trickling.write(Buffer.from([3])), 20);
      t.after(() => clearInterval(trickle));
      const bothClosed = Promise.all([silent, trickling].map(closed));
      await bothClosed;
      const elapsedMs = performance.now() - startMs;
      assert.ok(elapsedMs >= 290, `${elapsedMs} ms`);
      assertFasterThan(3000, elapsedMs, 'closing unfinished handshakes');
      await until(() => listener.connectionCount === 0);
    });

    test('serves other clients while handshakes are unfinished', async (t) => {
      const listener = await serve(t, place);
      const silent = await openSocket(listener);
      const begun = await openSocket(listener);
      begun.write(Buffer.from([22, 3, 1, 2, 0, 1, 0, 1, 0xfc]));
      const other = await openSecureSocket(listener, { ca: ca.cert });
      other.write(REQUEST);
      await once(other, 'data');
      assert.equal(listener.connectionCount, 3);
      for (const socket of [silent, begun]) socket.destroy();
    });

    test('closes a connection that speaks plaintext', async (t) => {
      const listener = await serve(t, place);
      const plain = await openSocket(listener);
      plain.write(REQUEST);
      await closed(plain);
      await until(() => listener.connectionCount === 0);
    });

    test('sends the pending response before it stops, without waiting for idle connections', async (t) => {
      const pending: (() => void)[] = [];
      const handler: FrameHandler = {
        ...echo,
        handle: (connection, frame, respond) => pending.push(() => echo.handle(connection, frame, respond)),
      };
      const listener = await serve(t, place, { handler });
      await openSocket(listener);
      await openSecureSocket(listener, { ca: ca.cert });
      const busy = await openSecureSocket(listener, { ca: ca.cert });
      busy.write(REQUEST);
      await until(() => pending.length > 0);
      const stopped = listener.stop(3_600_000);
      const response = once(busy, 'data');
      pending[0]!();
      assert.deepEqual(await response, [REQUEST]);
      await stopped;
    });
  });

test('starts one handshake per turn of the event loop, so that established connections are served in between', async (t) => {
  const turns: (() => void)[] = [];
  const clock: Clock = { ...systemClock, soon: (callback) => turns.push(callback) };
  const listener = await bindListener(echo, { transport: acceptorOf('TLS', broker, { clock }).transport });
  listener.open();
  t.after(() => listener.stop(0));

  let secured = 0;
  for (let i = 0; i < 3; i++) {
    void openSecureSocket(listener, { ca: ca.cert }).then((socket) => {
      secured++;
      t.after(() => socket.destroy());
    });
  }

  for (let expected = 1; expected <= 3; expected++) {
    await until(() => turns.length > 0);
    await quietPeriod(expected === 1 ? 100 : 0);
    assert.equal(turns.length, 1);
    turns.pop()!();
    await until(() => secured >= expected);
    await quietPeriod(20);
    assert.equal(secured, expected);
  }
  assert.equal(turns.length, 0);
});
