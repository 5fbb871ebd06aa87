import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { healthRoutes, json, type Route } from '@skarab/http';
import { MetricsRegistry } from '@skarab/telemetry';
import { until } from '../../../../tests/harness/eventually.ts';
import { start } from './test-server.ts';

const sizeRoute = (path: string, isPublic = false): Route => ({
  method: 'POST',
  path,
  isPublic,
  handle: async (request) => json(200, (await request.bytes()).length),
});
const echoRoute: Route = {
  method: 'POST',
  path: '/chunks',
  handle: async (request) => {
    const chunks = await Array.fromAsync(request.chunks());
    return json(200, Buffer.concat(chunks).toString());
  },
};

async function open(t: TestContext, port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  return socket;
}

test('a body in chunks of one byte arrives unchanged, as few objects', async (t) => {
  let chunks = 0;
  const { server, url } = await start(t, {
    routes: [echoRoute],
    nodeRoutes: [
      {
        prefix: '/count',
        handle: (incoming, outgoing) => void incoming.on('data', () => chunks++).on('end', () => outgoing.end('done')),
      },
    ],
  });
  const text = '0123456789'.repeat(10_000);

  for (const [path, expected] of [
    ['/chunks', `"${text}"`],
    ['/count', 'done'],
  ] as const) {
    const socket = await open(t, server.port);
    socket.write(`POST ${path} HTTP/1.1\r\nhost: a\r\nconnection: close\r\ntransfer-encoding: chunked\r\n\r\n`);
    socket.write(`${text.replace(/./g, '1\r\n$&\r\n')}0\r\n\r\n`);
    assert.ok(
      Buffer.concat(await socket.toArray())
        .toString()
        .endsWith(expected),
    );
  }

  assert.ok(chunks < 1000, `${chunks} chunks`);
  const session = connectHttp2(url);
  t.after(() => session.destroy());
  const stream = session.request({ ':method': 'POST', ':path': '/chunks' });
  for (const digit of text.slice(0, 200)) await new Promise((resolve) => stream.write(digit, resolve));
  assert.equal(Buffer.concat(await stream.end().toArray()).toString(), `"${text.slice(0, 200)}"`);
});

test('unfinished bodies at a public route keep out neither callers nor small public requests', async (t) => {
  const limits = { maxBodyBytes: 10_000, maxTotalBodyBytes: 40_000 };
  const route = sizeRoute('/public', true);
  let begun = 0;

  const handle: Route['handle'] = (request) => {
    begun++;
    return route.handle(request);
  };

  const { server, url } = await start(t, { routes: [{ ...route, handle }, sizeRoute('/private')], limits });
  for (let i = 0; i < 4; i++)
    (await open(t, server.port)).write(
      `POST /public HTTP/1.1\r\nhost: a\r\ncontent-length: 10000\r\n\r\n${'x'.repeat(9999)}`,
    );

  await until(() => begun === 4);
  for (const [path, size] of [
    ['/private', 10_000],
    ['/public', 100],
  ] as const)
    assert.equal(await (await fetch(`${url}${path}`, { method: 'POST', body: 'x'.repeat(size) })).json(), size);
});

test('idle connections of an unauthenticated client do not keep a caller out', async (t) => {
  const limits = { maxConnections: 10, headersMs: 600_000 };
  const { server, url } = await start(t, { routes: [sizeRoute('/size')], limits });
  for (let i = 0; i < 20; i++) await open(t, server.port);
  assert.equal((await fetch(`${url}/size`, { method: 'POST' })).status, 200);
});

test('a service that is not ready yet logs no warning for its probes', async (t) => {
  const levels: string[] = [];
  const logger = { ...silentLogger, warn: () => levels.push('warn'), debug: () => levels.push('debug') };
  const { url } = await start(t, {
    routes: healthRoutes(new MetricsRegistry(), () => 'starting', systemClock),
    logger,
  });
  assert.equal((await fetch(`${url}/readyz`)).status, 503);
  await until(() => levels.length > 0);
  assert.deepEqual(levels, ['debug']);
});
