import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type Clock, foregroundClock, seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { checkStore } from './check-store.ts';
import { S3Store } from './s3-store.ts';
import { FaultyObjectStore, MemoryObjectStore, objectStoreContract } from './testing/index.ts';

const { signal } = new AbortController();

async function storeAt(t: TestContext, listener: RequestListener, clock: Clock = foregroundClock): Promise<S3Store> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = { accessKeyId: 'key', secretAccessKey: 'secret' };
  const store = new S3Store({ bucket: 'data', endpoint, usesPathStyle: true, credentials, clock, maxAttempts: 1 });
  t.after(() => {
    store.close();
    server.close().closeAllConnections();
  });
  return store;
}

test('the store in memory keeps the contract', (t) => objectStoreContract(t, new MemoryObjectStore(foregroundClock)));

test('the store that fails on purpose keeps the contract while it has no faults', (t) =>
  objectStoreContract(t, new FaultyObjectStore({ clock: foregroundClock, random: seededRandom(1) })));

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

test('the check names a wrong region, and an address where nothing listens', async (t) => {
  const store = await storeAt(t, (_, response) =>
    response.writeHead(400).end('<Error><Code>AuthorizationHeaderMalformed</Code></Error>'),
  );
  await assert.rejects(checkStore(store, 'a', signal), { code: 'REFUSED', message: /in another region/ });
  const credentials = { accessKeyId: 'key', secretAccessKey: 'secret' };
  const nowhere = new S3Store({
    bucket: 'data',
    endpoint: 'http://127.0.0.1:1',
    credentials,
    clock: foregroundClock,
    maxAttempts: 1,
  });
  await assert.rejects(checkStore(nowhere, 'a', signal), {
    code: 'UNAVAILABLE',
    message: /nothing listens at the address/,
  });
});

test('a download that stalls in its body ends at the deadline, and closes its connection', async (t) => {
  const [clock, closed] = [new ManualClock(0), Promise.withResolvers<void>()];
  const store = await storeAt(
    t,
    (_, response) => response.on('close', closed.resolve).writeHead(206, { 'content-length': 9 }).write('some'),
    clock,
  );
  await assert.rejects(store.read('a', { position: 0, size: 9, signal, receive: () => clock.advance(30_000) }), {
    message: /no response within/,
  });
  await closed.promise;
});

test('a download is refused if the connection ends early, or if the server ignores the range', async (t) => {
  const store = await storeAt(t, (request, response) => {
    if (request.url!.includes('whole')) response.end('whole');
    else
      response
        .writeHead(206, { 'content-length': 9, 'content-range': 'bytes 1-9/10' })
        .write('some', () => response.destroy());
  });
  for (const key of ['whole', 'short'])
    await assert.rejects(store.read(key, { position: 1, size: 9, signal, receive() {} }), { code: 'UNAVAILABLE' });
});
