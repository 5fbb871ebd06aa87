/** The retries of the three clouds, against a server that fails on purpose. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { type Clock, foregroundClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { AzureStore } from './azure-store.ts';
import { GcsStore } from './gcs-store.ts';
import type { ObjectStore } from './object-store.ts';
import { Requests, unreachable } from './requests.ts';
import { S3Store } from './s3-store.ts';

type Respond = (request: IncomingMessage, response: ServerResponse, body: Buffer) => void;

const { signal } = new AbortController();
const credentials = { accessKeyId: 'key', secretAccessKey: 'secret' };
const CLOUDS: Record<string, (endpoint: string, clock: Clock) => ObjectStore | Promise<ObjectStore>> = {
  S3: (endpoint, clock) => new S3Store({ bucket: 'data', endpoint, usesPathStyle: true, credentials, clock }),
  GCS: (endpoint, clock) => new GcsStore({ bucket: 'data', endpoint, usesDefaultCredentials: false, clock }),
  Azure: (endpoint, clock) =>
    AzureStore.open({ container: 'data', endpoint: `${endpoint}/account`, sasToken: 'sig=a', clock }),
};

/** The clock records the delays between attempts, and skips them. */
async function storeAt(t: TestContext, cloud: string, respond: Respond) {
  const delays: number[] = [];
  const after: Clock['after'] = (ms, callback) => {
    if (ms > 0 && ms < 2000) delays.push(ms);
    return foregroundClock.after(ms < 2000 ? 0 : 600_000, callback);
  };
  const server = createServer(
    (request, response) => void buffer(request).then((body) => respond(request, response, body)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const store = await CLOUDS[cloud]!(endpoint, { ...foregroundClock, after });
  t.after(() => {
    store.close();
    server.close().closeAllConnections();
  });
  return { store, delays };
}

for (const cloud of Object.keys(CLOUDS)) {
  test(`${cloud}: sends every kind of request five times with growing delays, but a refused one only once`, async (t) => {
    let [status, count] = [503, 0];
    const { store, delays } = await storeAt(t, cloud, (_, response) => {
      count++;
      response.writeHead(status).end();
    });

    const calls = [
      () => store.put('a', [Buffer.from('a')], { signal }),
      () => store.get('a', signal),
      () => store.describe('a', signal),
      () => store.read('a', { position: 0, size: 1, signal, receive() {} }),
      () => store.delete('a', signal),
      () => Array.fromAsync(store.list('', signal)),
    ];

    for (const call of calls) {
      [status, count, delays.length] = [503, 0, 0];
      await assert.rejects(call(), { code: 'UNAVAILABLE' });
      assert.deepEqual([count, delays.length, delays], [5, 4, delays.toSorted((a, b) => a - b)], String(call));
      [status, count] = [403, 0];
      await assert.rejects(call(), { code: 'REFUSED' });
      assert.equal(count, 1);
    }
  });

  test(`${cloud}: sends the whole body of a put again`, async (t) => {
    const bodies: Buffer[] = [];
    const { store } = await storeAt(t, cloud, (_, response, body) => {
      const status = bodies.push(body) === 1 ? 503 : cloud === 'Azure' ? 201 : 200;
      response.writeHead(status, { etag: '"1"' }).end(cloud === 'GCS' ? '{"generation":"1"}' : '');
    });
    const bytes = Buffer.alloc(1 << 20, 'abc');
    await store.put('a', [bytes], { signal });
    assert.deepEqual(
      bodies.map((body) => body.equals(bytes)),
      [true, true],
    );
  });

  test(`${cloud}: continues a broken download after the bytes that have arrived`, async (t) => {
    const [content, pieces] = [Buffer.from('0123456789'), [] as Buffer[]];
    let first: ServerResponse | undefined;
    const { store } = await storeAt(t, cloud, ({ headers }, response) => {
      const from = Number(/=(\d+)-/.exec(String(headers['x-ms-range'] ?? headers.range))![1]);
      response.writeHead(206, { etag: '"1"', 'content-length': 10 - from, 'content-range': `bytes ${from}-9/10` });
      first ??= response;
      if (response === first) response.write(content.subarray(from, 5));
      else response.end(content.subarray(from));
    });
    const receive = (piece: Uint8Array): void => {
      pieces.push(Buffer.from(piece));
      if (pieces.length === 1) first!.destroy();
    };
    const count = await store.read('a', { position: 2, size: 8, signal, receive });
    assert.deepEqual([count, Buffer.concat(pieces).toString()], [8, '23456789']);
  });

  test(`${cloud}: reports no conflict that may be with its own earlier attempt`, async (t) => {
    let count = 0;
    const { store } = await storeAt(t, cloud, (_, response) => response.writeHead(++count === 1 ? 503 : 412).end());
    const put = () => store.put('a', [Buffer.from('a')], { signal, replaces: null });
    await assert.rejects(put(), { code: 'UNAVAILABLE' });
    await assert.rejects(put(), { code: 'CONFLICT' });
  });
}

test('gives up after two deadlines, and at once when it is aborted', async () => {
  const clock = new ManualClock(0);
  const requests = new Requests('the store', unreachable, { clock, timeoutMs: 5000 });
  const stopping = new AbortController();
  const counts = [0, 0];
  const results = [signal, stopping.signal].map((own, index) =>
    assert.rejects(
      requests.send('hang', own, () => new Promise(() => counts[index]!++)),
      { code: 'UNAVAILABLE' },
    ),
  );
  for (let step = 0; step < 20; step++) {
    clock.advance(1000);
    await settled();
    if (step === 4) stopping.abort();
  }
  await Promise.all(results);
  assert.deepEqual(counts, [2, 1]);
});
