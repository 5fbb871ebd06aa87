import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type Clock, foregroundClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { S3Store } from './s3-store.ts';
import { MemoryObjectStore, objectStoreContract } from './testing/index.ts';

const { signal } = new AbortController();

async function storeAt(t: TestContext, listener: RequestListener, clock: Clock = foregroundClock): Promise<S3Store> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = { accessKeyId: 'key', secretAccessKey: 'secret' };
  const store = new S3Store({ bucket: 'data', endpoint, usesPathStyle: true, credentials, clock });
  t.after(() => {
    store.close();
    server.close().closeAllConnections();
  });
  return store;
}

test('the store in memory keeps the contract', (t) => objectStoreContract(t, new MemoryObjectStore()));

test('a call to S3 that gets no response fails at its deadline, and is retriable', async (t) => {
  const clock = new ManualClock(0);
  const store = await storeAt(t, () => clock.advance(30_000), clock);
  await assert.rejects(store.get('a', signal), { retriable: true, message: /no response within 30000 ms/ });
});

test('an overloaded S3 is retriable, and a missing bucket is not', async (t) => {
  const store = await storeAt(t, (request, response) => {
    const [status, code] = request.url!.includes('busy') ? [503, 'SlowDown'] : [404, 'NoSuchBucket'];
    response.writeHead(status).end(`<Error><Code>${code}</Code><Message>No.</Message></Error>`);
  });
  await assert.rejects(store.put('busy', [], { signal }), { code: 'UNAVAILABLE', message: /503, SlowDown/ });
  await assert.rejects(store.get('a', signal), { code: 'REFUSED', message: /bucket data: the bucket does not exist/ });
});
