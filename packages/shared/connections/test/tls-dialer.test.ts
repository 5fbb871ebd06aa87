/** TLS connections to other nodes behave alike on the event loop and in network threads. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { after, describe, type TestContext, test } from 'node:test';
import { createSecureContext, type SecureContextOptions, type TlsOptions } from 'node:tls';
import { silentLogger, systemClock } from '@skarab/base';
import { type Address, type Dialer, tlsDialer } from '@skarab/connections';
import { type ClientTlsOptions, Listener, NetworkThreads, TlsAcceptor } from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';

const ca = new CertificateAuthority('test CA');
const REQUEST = Buffer.from([0, 0, 0, 4, 1, 2, 3, 4]);
const LARGE = 1 << 20;

/** Starts a node that responds to every request with a large frame. */
async function serve(t: TestContext, hosts: readonly string[], options: TlsOptions = {}): Promise<number> {
  const { transport } = new TlsAcceptor({
    options: { ...ca.issue('node', hosts), ...options },
    principalRules: 'DEFAULT',
    handshakeTimeoutMs: 5000,
    clock: systemClock,
  });

  const listener = new Listener({
    name: 'SSL',
    host: '127.0.0.1',
    port: 0,
    maxRequestBytes: 1 << 20,
    maxIdleMs: 60_000,
    backlog: 50,
    transport,
    handler: {
      overlaps: () => false,
      handle: (_, __, respond) => respond([Buffer.alloc(LARGE, 7)]),
      onClosed: () => {},
    },
    clock: systemClock,
    logger: silentLogger,
  });

  await listener.bind();
  listener.open();
  t.after(() => listener.stop(0));
  return listener.port;
}

/**
 * Opens a connection, sends a request and resolves with the received bytes, the first of which go to a buffer of the
 * caller.
 */
function exchangeOver(dialer: Dialer, address: Address): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const received = Buffer.alloc(LARGE);
    const own = LARGE / 2;
    let length = 0;

    const onProgress = (): void => {
      if (length === LARGE) resolve(received);
    };

    const socket = dialer.dial(address, {
      onOpen: () => socket.write([REQUEST.subarray(0, 5), REQUEST.subarray(5)]),
      space: () => (length < own ? received.subarray(length, own) : undefined),
      onFilled: (count) => {
        length += count;
        onProgress();
      },
      onBytes: (chunk, count) => {
        chunk.copy(received, length, 0, count);
        length += count;
        onProgress();
      },
      onClosed: (reason, isRefused, isUntrusted) => {
        const kind = isUntrusted ? 'untrusted' : 'closed';
        reject(new Error(`${isRefused ? 'refused' : kind}: ${reason}`));
      },
    });
  }).then((received) => received as Buffer);
}

const threads = new NetworkThreads(assert.ifError);
after(() => threads.stop());

const dialers: Record<string, (tls: () => ClientTlsOptions) => Dialer> = {
  'on the event loop': (tls) => tlsDialer(() => ({ ...tls(), context: createSecureContext(tls().options) })),
  'in a network thread': (tls) => threads.dialer(tls, {}, () => 1),
};

for (const [where, dialerOf] of Object.entries(dialers)) {
  describe(where, () => {
    const exchange = (address: Address, options: SecureContextOptions = {}, isHostVerified = true): Promise<Buffer> =>
      exchangeOver(
        dialerOf(() => ({ options: { ca: ca.cert, ...options }, isHostVerified })),
        address,
      );

    test('receives a large response, partly into a buffer of the caller', async (t) => {
      const port = await serve(t, ['127.0.0.1', 'localhost']);
      for (const host of ['127.0.0.1', 'localhost']) {
        const received = await exchange({ host, port });
        assert.ok(received.equals(Buffer.alloc(LARGE, 7)));
      }
    });

    test('rejects a certificate for another host, unless the check is off', async (t) => {
      const port = await serve(t, ['elsewhere']);
      const address = { host: '127.0.0.1', port };
      await assert.rejects(exchange(address), /untrusted: Hostname\/IP does not match certificate's altnames/);
      await exchange(address, {}, false);
    });

    test('rejects a certificate of an unknown CA, even if hosts are not verified', async (t) => {
      const port = await serve(t, ['127.0.0.1']);
      const { cert } = new CertificateAuthority('another CA');
      await assert.rejects(exchange({ host: '127.0.0.1', port }, { ca: cert }, false), /untrusted: unable to/);
    });

    test('reports refused connections', async () => {
      await assert.rejects(exchange({ host: '127.0.0.1', port: 1 }), /refused: /);
    });

    test('closes the connection after a record that cannot be decrypted', async (t) => {
      const port = await serve(t, ['127.0.0.1']);
      const damaging = createServer((client) => {
        const node = connect(port, '127.0.0.1');
        let length = 0;
        node.on('data', (chunk: Buffer) => {
          length += chunk.length;
          client.write(length > LARGE / 2 ? chunk.fill(0, chunk.length / 2) : chunk);
        });
        client.on('data', (chunk) => length > LARGE / 2 || node.write(chunk));
        for (const socket of [client, node]) {
          socket.on('error', () => {});
          t.after(() => socket.destroy());
        }
      }).listen(0, '127.0.0.1');

      t.after(() => damaging.close());
      await once(damaging, 'listening');
      const address = { host: '127.0.0.1', port: (damaging.address() as AddressInfo).port };
      await assert.rejects(exchange(address), /closed: TLS error: [a-z ]+$/);
    });

    test('sends the certificate that is current when a connection opens', async (t) => {
      const port = await serve(t, ['127.0.0.1'], { ca: ca.cert, requestCert: true, rejectUnauthorized: true });
      let options: SecureContextOptions = { ca: ca.cert };
      const dialer = dialerOf(() => ({ options, isHostVerified: true }));
      const alert = /untrusted: TLS error: .*certificate required/;
      // Node's server drops its alert if the client replies within one turn of its event loop, as a thread can.
      const refusal = where === 'on the event loop' ? alert : new RegExp(`${alert.source}|closed: `);
      await assert.rejects(exchangeOver(dialer, { host: '127.0.0.1', port }), refusal);
      options = { ca: ca.cert, ...ca.issue('client') };
      await exchangeOver(dialer, { host: '127.0.0.1', port });
    });

    test('does not report a reset during the handshake as a refusal', async (t) => {
      const resetting = createServer((client) => client.once('data', () => client.resetAndDestroy())).listen(
        0,
        '127.0.0.1',
      );
      t.after(() => resetting.close());
      await once(resetting, 'listening');
      const address = { host: '127.0.0.1', port: (resetting.address() as AddressInfo).port };
      await assert.rejects(exchange(address), /closed: closed during the TLS handshake: the listener may not use TLS/);
    });

    test('fails only the attempt if an address is invalid', async (t) => {
      await assert.rejects(exchange({ host: '127.0.0.1', port: 70_000 }), /[Pp]ort should be/);
      await exchange({ host: '127.0.0.1', port: await serve(t, ['127.0.0.1']) });
    });

    test('reports only the end of a connection that is closed while it opens', async (t) => {
      const address = { host: '127.0.0.1', port: await serve(t, ['127.0.0.1']) };
      const { promise, resolve } = Promise.withResolvers<string>();
      const events = { onOpen: () => resolve('open'), onBytes: () => {}, onClosed: resolve };
      dialerOf(() => ({ options: { ca: ca.cert }, isHostVerified: true }))
        .dial(address, events)
        .close();
      assert.equal(await promise, 'closed by this side');
    });
  });
}
