import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { HttpClient, type HttpClientOptions } from './http-client.ts';
import { requestSync } from './request-sync.ts';

async function serve(t: TestContext, listener: RequestListener, options: Partial<HttpClientOptions> = {}) {
  const server = createServer(listener);
  const connections: unknown[] = [];
  await once(server.on('connection', (socket) => connections.push(socket)).listen(0, '127.0.0.1'), 'listening');
  const client = new HttpClient({ timeoutMs: 60_000, maxResponseBytes: 100, ...options });
  t.after(() => {
    client.close();
    server.close().closeAllConnections();
  });
  return { client, connections, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test('sends a path verbatim with the length of its body, and reuses the connection', async (t) => {
  const { client, url, connections } = await serve(t, async (request, response) => {
    const body = (await request.toArray()).join('');
    response.end(JSON.stringify([request.method, request.url, request.headers['content-length'], body]));
  });
  const posted = await client.request(url, { method: 'POST', path: '/a/./b?c', body: 'ä' });
  assert.deepEqual(posted.json(), ['POST', '/a/./b?c', '2', 'ä']);
  assert.deepEqual((await client.request(`${url}/d`)).json(), ['GET', '/d', null, '']);
  assert.equal(connections.length, 1);
});

test('returns a redirect without following it', async (t) => {
  const { client, url } = await serve(t, (_, response) => response.writeHead(307, { location: '/other' }).end());
  const { status, ok, headers } = await client.request(url);
  assert.deepEqual([status, ok, headers.location], [307, false, '/other']);
});

test('refuses a response above the size limit, unless it discards bodies', async (t) => {
  const send: RequestListener = (request, response) => response.end('x'.repeat(Number(request.url?.slice(1))));
  const { client, url } = await serve(t, send);
  assert.equal((await client.request(`${url}/100`)).body.length, 100);
  await assert.rejects(client.request(`${url}/101`), { code: 'RESPONSE_TOO_LARGE' });
  const discarding = await serve(t, send, { maxResponseBytes: 'discard' });
  assert.equal((await discarding.client.request(`${discarding.url}/1000000`)).text(), '');
});

test('fails after the deadline if the response is missing or incomplete', async (t) => {
  const { client, url } = await serve(t, (request, response) => request.url === '/part' && response.write('x'), {
    timeoutMs: 50,
  });
  for (const path of ['/none', '/part']) await assert.rejects(client.request(url + path), { code: 'TIMEOUT' });
});

test('fails if the server switches protocols, or if the signal aborts', async (t) => {
  const stop = new AbortController();
  const { client, url } = await serve(t, (request, response) =>
    request.url === '/abort' ? stop.abort() : response.writeHead(101, { connection: 'upgrade', upgrade: 'x' }).end(),
  );
  await assert.rejects(client.request(url), { code: 'UPGRADE' });
  await assert.rejects(client.request(`${url}/abort`, { signal: stop.signal }), { code: 'ABORT_ERR' });
});

test('opens no more connections than it may', async (t) => {
  const { client, url, connections } = await serve(t, (_, response) => response.end(), { maxConnections: 2 });
  await Promise.all(Array.from({ length: 10 }, () => client.request(url)));
  assert.equal(connections.length, 2);
});

test('with isPublicOnly, connects neither to a private address nor to a name that has one', async (t) => {
  const { client, url, connections } = await serve(t, (_, response) => response.end(), { isPublicOnly: true });
  for (const host of ['127.0.0.1', 'localhost'])
    await assert.rejects(client.request(url.replace('127.0.0.1', host)), { code: 'PRIVATE_ADDRESS' });
  assert.equal(connections.length, 0);
});

test('a blocking request has the same deadline', async (t) => {
  // The server cannot respond, because the request blocks its event loop.
  const { url } = await serve(t, () => {});
  const request = { headers: {}, timeoutMs: 50, maxResponseBytes: 100 };
  assert.throws(() => requestSync(new URL(url), request), { name: 'TransportError', code: 'TIMEOUT' });
});
