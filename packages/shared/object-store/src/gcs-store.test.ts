import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type Clock, foregroundClock } from '@skarab/base';
import { GcsStore } from './gcs-store.ts';
import { piecesOf } from './testing/index.ts';

const { signal } = new AbortController();
const PART = 256 << 10;
/** Shortens only the back-off between the attempts of a request. */
const clock: Clock = {
  ...foregroundClock,
  after: (ms, callback) => foregroundClock.after(ms > 2000 ? 600_000 : 0, callback),
};

async function storeAt(
  t: TestContext,
  respond: (request: IncomingMessage, response: ServerResponse) => void,
  credentialsJson = '{"access_token":"SECRET"}',
): Promise<GcsStore> {
  const server = createServer((request, response) =>
    request.resume().on('end', () => respond(request, response)),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const store = new GcsStore({ bucket: 'data', endpoint, credentialsJson, partSize: PART, clock });
  t.after(() => {
    store.close();
    server.close().closeAllConnections();
  });
  return store;
}

test('sends a part again that the server has not kept, and the MD5 with the last one', async (t) => {
  const seen: unknown[] = [];
  const store = await storeAt(t, ({ method, headers }, response) => {
    if (method === 'POST') return void response.writeHead(200, { location: `http://${headers.host}/session` }).end();
    seen.push([headers['content-range'], headers['x-goog-hash']]);
    response.writeHead(seen.length < 3 ? 308 : 200, { range: `bytes=0-${seen.length === 1 ? 9 : PART - 1}` }).end();
  });
  const bytes = Buffer.alloc(PART + 1, 7);
  await store.upload('a', piecesOf(bytes), signal);
  const first = [`bytes 0-${PART - 1}/*`, undefined];
  assert.deepEqual(seen, [first, first, [`bytes ${PART}-${PART}/${PART + 1}`, `md5=${hash('md5', bytes, 'base64')}`]]);
});

test('cancels an upload whose source fails', async (t) => {
  const cancelled = Promise.withResolvers<string | undefined>();
  const store = await storeAt(t, ({ method, headers, url }, response) => {
    if (method === 'DELETE') cancelled.resolve(url);
    response
      .writeHead(method === 'PUT' ? 308 : 200, {
        location: `http://${headers.host}/session`,
        range: `bytes=0-${PART - 1}`,
      })
      .end();
  });
  await assert.rejects(store.upload('a', piecesOf(Buffer.alloc(PART + 1), new Error('failed')), signal), /failed/);
  assert.equal(await cancelled.promise, '/session');
});

test('sends its token and condition, and explains each error status', async (t) => {
  const store = await storeAt(t, ({ url, headers }, response) => {
    const query = new URL(url!, 'http://host').searchParams;
    const isRight = headers.authorization === 'Bearer SECRET' && query.get('ifGenerationMatch') === '0';
    response.writeHead(isRight ? Number(query.get('name')) : 400).end('{"error":{"message":"No."}}');
  });
  const expected = {
    401: ['REFUSED', /credentials are missing/],
    403: ['REFUSED', /Storage Object User/],
    404: ['REFUSED', /bucket does not exist/],
    412: ['CONFLICT', /412/],
    503: ['UNAVAILABLE', /503/],
  };
  for (const [status, [code, message]] of Object.entries(expected))
    await assert.rejects(store.put(status, [], { signal, replaces: null }), { code, message });
});

test('refuses malformed credentials without quoting them', async (t) => {
  for (const json of ['SECRET', '{"type":"service_account","private_key":"SECRET"}'])
    await assert.rejects((await storeAt(t, assert.fail as () => void, json)).get('a', signal), {
      code: 'REFUSED',
      message: /^(?!.*SECRET).*credentials/,
    });
});

test('closes the connection of an aborted request, before and after the headers of its response', async (t) => {
  for (const begins of [false, true]) {
    const controller = new AbortController();
    const closed = Promise.withResolvers<void>();
    const abort = (): void => controller.abort();
    const store = await storeAt(t, ({ socket }, response) => {
      socket.on('close', () => closed.resolve());
      if (begins) response.writeHead(206, { 'content-length': 2 }).write('a');
      else abort();
    });
    await assert.rejects(
      store.read('a', { position: 0, size: 2, signal: controller.signal, receive: abort }),
      /aborted/,
    );
    await closed.promise;
  }
});

test('gets a token, and does not mistake an error of the token endpoint for a missing object', async (t) => {
  const statuses = [404, 400];
  const tokens = createServer((_, response) => {
    if (statuses.length > 0) response.writeHead(statuses[0]!).end('{"error":"SECRET"}');
    else
      response.writeHead(200, { 'content-type': 'application/json' }).end('{"access_token":"new","expires_in":3600}');
  }).listen(0, '127.0.0.1');
  await once(tokens, 'listening');
  t.after(() => tokens.close().closeAllConnections());

  const credentials = {
    type: 'external_account_authorized_user',
    refresh_token: 'SECRET',
    token_url: `http://127.0.0.1:${(tokens.address() as AddressInfo).port}`,
  };

  const store = await storeAt(
    t,
    ({ headers }, response) => response.end(headers.authorization),
    JSON.stringify(credentials),
  );
  for (; statuses.length > 0; statuses.shift())
    await assert.rejects(store.get('a', signal), { code: 'REFUSED', message: /^(?!.*SECRET).*credentials/ });
  assert.equal(String((await store.get('a', signal))!.bytes), 'Bearer new');
});
