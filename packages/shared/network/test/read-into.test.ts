import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { CertificateAuthority } from '@skarab/network/testing';
import { readInto } from '../src/host/read-into.ts';

test('a TLS socket reads into the given buffer, and stops and continues as asked', async () => {
  const ca = new CertificateAuthority('test CA');
  const buffer = Buffer.alloc(65_536);
  const sent = Buffer.from(Array.from({ length: 300_000 }, (_, i) => i % 251));
  const received: Buffer[] = [];
  const all = Promise.withResolvers<void>();
  let isReplaced = false;

  const server = createServer(ca.issue('broker'), (secured: TLSSocket) => {
    let length = 0;
    isReplaced = readInto(buffer, secured, (bytes) => {
      received.push(Buffer.from(buffer.subarray(0, bytes)));
      length += bytes;
      if (length === sent.length) all.resolve();
      setImmediate(() => secured.resume());
      return false;
    });
    if (!isReplaced) all.resolve();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');

  const { port } = server.address() as AddressInfo;
  const client = connect({ host: '127.0.0.1', port, ca: ca.cert, checkServerIdentity: () => undefined });
  client.end(sent);
  await all.promise;
  client.destroy();
  server.close();
  assert.ok(isReplaced, 'this version of Node has other fields: TLS works, but allocates memory for each record');
  assert.deepEqual(Buffer.concat(received), sent);
});
