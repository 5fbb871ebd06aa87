/** What the server does for every route, without the route's help. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { Authentication, type Route, text } from '@skarab/http';
import { WebSocket } from 'ws';
import { start } from './test-server.ts';

const routes: Route[] = [
  { method: 'GET', path: '/', handle: ({ network }) => text(200, network) },
  { method: 'POST', path: '/', isPublic: true, handle: () => text(200, '') },
  { method: 'GET', path: '/page', isPage: true, handle: () => text(200, '') },
];

async function send(url: string, headers: Record<string, string>, method = 'GET'): Promise<IncomingMessage> {
  return (await once(request(url, { method, headers, agent: false }).end(), 'response'))[0];
}

const statusOf = async (...args: Parameters<typeof send>) => (await send(...args)).resume().statusCode;

test('without TLS or authentication, only names that no web page can have are served, on any address', async (t) => {
  const { url } = await start(t, { routes, host: '0.0.0.0', ownHosts: ['own.example'] });
  for (const host of ['localhost:1', 'a.LOCALHOST.', '10.1.2.3', '[::1]:80', 'registry:8081', 'a.b.svc', 'own.example'])
    assert.equal(await statusOf(url, { host }), 200, host);
  for (const host of [
    'evil.example',
    'localhost.evil.example',
    '127.0.0.1.evil.example',
    'a.own.example',
    'localhost@a.example',
    'notlocalhost.',
  ])
    assert.equal(await statusOf(url, { host }), 403, host);
});

test('authentication makes any name safe, unless the allowed names are listed', async (t) => {
  const open = await start(t, { routes, hasOwnAuthentication: true });
  const listed = await start(t, { routes, hasOwnAuthentication: true, allowedHosts: ['*.corp.example'] });
  assert.equal(await statusOf(open.url, { host: 'any.example' }), 200);
  assert.equal(await statusOf(listed.url, { host: 'a.corp.example' }), 200);
  assert.equal(await statusOf(listed.url, { host: 'evilcorp.example' }), 403);
});

test('a page of another origin can follow a link to a page, and do nothing else', async (t) => {
  const { url } = await start(t, { routes, publicUrl: 'http://proxy.example/a' });
  const link = { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' };
  const json = { 'content-type': 'application/json' };
  for (const [method, path, headers, status] of [
    ['GET', '/page', link, 200],
    ['GET', '/', link, 403],
    ['GET', '/page', { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'iframe' }, 403],
    ['POST', '/', { origin: 'null' }, 415],
    ['POST', '/', { referer: 'http://evil.example/', 'content-type': 'text/plain' }, 415],
    ['POST', '/', { origin: 'http://127.0.0.1:1', ...json }, 403],
    ['POST', '/', { origin: url }, 200],
    ['POST', '/', { origin: 'http://proxy.example' }, 200],
    ['POST', '/', { origin: 'https://other.proxy', 'sec-fetch-site': 'same-origin' }, 200],
    ['POST', '/', { 'content-type': 'application/x-www-form-urlencoded' }, 200],
  ] as const)
    assert.equal(await statusOf(url + path, headers, method), status, `${method} ${path} ${JSON.stringify(headers)}`);
});

test('X-Forwarded-For counts only as far as trusted proxies have written it', async (t) => {
  const clientOf = async (trustedProxies: string[]) => {
    const { url } = await start(t, { routes, trustedProxies });
    return textOf(await send(url, { 'x-forwarded-for': '6.6.6.6, 1.2.3.4, 10.0.0.9' }));
  };
  assert.deepEqual([await clientOf([]), await clientOf(['127.0.0.1', '10.0.0.0/8'])], ['127.0.0.1', '1.2.3.4']);
});

test('streams and WebSockets end with their credentials, even if their handlers never look', async (t) => {
  const clock = new ManualClock(0);
  let isRevoked = false;
  const authentication = new Authentication({
    tokens: (_, done) => done({ user: 'alice', expiresAtMs: Number.MAX_SAFE_INTEGER, isRevoked: () => isRevoked }),
    allowsAnonymous: false,
    realm: 'test',
    clock,
  });

  const forever = new Promise<void>(() => {});
  async function* lines() {
    yield 'first';
    await forever;
  }

  const { url } = await start(t, {
    clock,
    authentication,
    routes: [{ method: 'GET', path: '/stream', handle: () => text(200, lines()) }],
    sockets: [{ path: '/socket', connect: () => forever }],
    nodeRoutes: [{ prefix: '/rpc', handle: (_, outgoing) => void (outgoing as NodeJS.WritableStream).write('first') }],
  });
  const headers = { authorization: 'Bearer token' };
  const socket = new WebSocket(`${url.replace('http', 'ws')}/socket`, { headers });
  await once(socket, 'open');
  const streams = [await send(`${url}/stream`, headers), await send(`${url}/rpc`, headers)];
  const ends = [once(socket, 'close'), ...streams.map((stream) => assert.rejects(textOf(stream), /aborted/))];

  isRevoked = true;
  clock.advance(5000);
  await Promise.all(ends);
});
