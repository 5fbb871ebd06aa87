/**
 * Once TLS has failed, Node keeps all further bytes in memory. Any client can send them, even before it has
 * authenticated.
 */
import { Buffer } from 'node:buffer';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { CertificateAuthority } from '@skarab/network/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { acceptorOf, bindListener, openSocket, SECURED } from './test-listener.ts';

const broker = new CertificateAuthority('test CA').issue('broker');
const REQUEST = Buffer.of(0, 0, 0, 1, 1);
const FORGED_RECORD = Buffer.concat([Buffer.of(23, 3, 3, 0, 40), Buffer.alloc(40)]);

for (const place of SECURED)
  test(`${place}: closes a connection after a record that cannot be decrypted`, async (t) => {
    const parked = Promise.withResolvers<void>();
    const handler = { overlaps: () => false, handle: () => parked.resolve(), onClosed: () => {} };
    const listener = await bindListener(handler, { transport: acceptorOf(place, broker).transport, maxIdleMs: -1 });
    listener.open();
    t.after(() => listener.stop(0));
    const raw = await openSocket(listener);
    t.after(() => raw.destroy());
    const socket = new Duplex({ read: () => {}, write: (chunk, _encoding, done) => raw.write(chunk, done) });
    raw.on('data', (chunk) => socket.push(chunk));
    const secured = connect({ socket, rejectUnauthorized: false }).on('error', () => {});
    secured.write(REQUEST);
    await parked.promise;
    raw.write(FORGED_RECORD);
    await until(() => listener.connectionCount === 0);
  });
