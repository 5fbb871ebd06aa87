import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import type { Writable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { type Incoming, json, type Route, text } from '@skarab/http';
import { quietPeriod, simulateDelay } from '../../../../tests/harness/delays.ts';
import { start } from './test-server.ts';

const MIB = 1 << 20;
const route = (method: string, path: string, handle: Route['handle']): Route => ({ method, path, handle });

test('sends each piece at once, and ends the work when the client leaves', async (t) => {
  const { promise: ended, resolve: onEnded } = Promise.withResolvers<string>();
  const events = route('GET', '/events', ({ signal }) => {
    async function* pieces() {
      try {
        yield 'data: 1\n\n';
        await once(signal, 'abort');
      } finally {
        onEnded('ended');
      }
    }
    return text(200, pieces(), 'text/event-stream');
  });

  const { url, logged } = await start(t, { routes: [events] });
  const abandoned = new AbortController();
  const { headers, body } = await fetch(`${url}/events`, { signal: abandoned.signal });
  const { value } = await body!.getReader().read();
  assert.deepEqual([Buffer.from(value!).toString(), headers.get('content-encoding')], ['data: 1\n\n', null]);

  abandoned.abort();
  assert.equal(await ended, 'ended');
  assert.deepEqual(logged, []);
});

test('a client that reads nothing stops the production, and is disconnected', async (t) => {
  let produced = 0;
  async function* endless() {
    for (;;) {
      produced += MIB;
      yield Buffer.alloc(MIB);
    }
  }

  const { server } = await start(t, {
    routes: [route('GET', '/', () => text(200, endless()))],
    limits: { stallMs: 300 },
  });
  const socket = connect(server.port, '127.0.0.1');
  socket.write('GET / HTTP/1.1\r\nhost: a\r\n\r\n');
  socket.pause();
  await quietPeriod(150);
  const whileStalled = produced;
  assert(whileStalled < 32 * MIB, `${whileStalled} bytes`);

  await server.stop(10_000);
  assert.equal(produced, whileStalled);
  socket.destroy();
});

test('a handler reads a body while it arrives', async (t) => {
  const sizes = route('POST', '/', async (request) => {
    async function* pieces() {
      for await (const chunk of request.chunks()) yield `${chunk.length} `;
    }
    return text(200, pieces());
  });
  const { url } = await start(t, { routes: [sizes], limits: { maxBodyBytes: 1 } });
  const session = await http2(t, url);
  const stream = session.request({ ':method': 'POST', ':path': '/' });
  for (const size of [10, 20]) {
    stream.write(Buffer.alloc(size));
    const [received] = await once(stream, 'data');
    assert.equal(String(received), `${size} `);
  }
  stream.end();
  await once(stream.resume(), 'end');
});

async function http2(t: TestContext, url: string): Promise<ClientHttp2Session> {
  const session = connectHttp2(url);
  t.after(() => session.destroy());
  await once(session, 'connect');
  return session;
}

test('HTTP/1.1 and HTTP/2 share a port', async (t) => {
  const handle: Route['handle'] = async (request) => json(200, { sent: await request.json() });
  const { url, server, logged } = await start(t, { routes: [route('POST', '/a', handle)] });
  const session = await http2(t, url);

  const exchange = async (path: string, body: string) => {
    const stream = session.request({ ':method': 'POST', ':path': path }).end(body);
    const [headers] = await once(stream, 'response');
    return [headers[':status'], Buffer.concat(await stream.toArray()).toString()];
  };

  const responses = await Promise.all([exchange('/a', '1'), exchange('/a', '{'), exchange('/b', '')]);
  assert.deepEqual(responses, [
    [200, '{"sent":1}'],
    [400, 'the request body is not valid JSON\n'],
    [404, 'not found\n'],
  ]);
  assert.equal(await (await fetch(`${url}/a`, { method: 'POST', body: '2' })).text(), '{"sent":2}');

  const closed = once(session, 'close');
  await server.stop(10_000);
  await closed;
  assert.deepEqual(logged, []);
});

test('recognizes the protocol whatever the sizes of the first packets, and closes silent connections', async (t) => {
  const { server } = await start(t, {
    routes: [route('PUT', '/', () => text(200, 'put'))],
    limits: { headersMs: 200 },
  });
  const exchange = async (packets: readonly string[]) => {
    const socket = connect({ port: server.port, host: '127.0.0.1', noDelay: true });
    for (const packet of packets) {
      socket.write(packet);
      await simulateDelay(10);
    }
    return Buffer.concat(await socket.toArray()).toString('latin1');
  };
  assert.match(await exchange(['P', 'UT / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n']), /^HTTP\/1.1 200/);
  assert.match(await exchange(['P', 'R', 'I * HTTP/2.0\r\n\r\nSM\r\n\r\nxxxxxxxxxxxxxxxxx']), /^\0\0/);
  assert.equal(await exchange([]), '');
  assert.equal(await exchange(['PR']), '');
});

test('handlers for node:http serve the paths below their prefix', async (t) => {
  const { url } = await start(t, {
    nodeRoutes: [{ prefix: '/rpc/', handle: ({ url = '' }, outgoing) => void outgoing.end(url) }],
  });
  assert.equal(await (await fetch(`${url}/rpc/a?b`)).text(), '/rpc/a?b');
  assert.equal((await fetch(`${url}/rpc`)).status, 404);
  const stream = (await http2(t, url)).request({ ':path': '/rpc/c' });
  assert.equal(Buffer.concat(await stream.toArray()).toString(), '/rpc/c');
});

test('handlers for node:http are told to end their streams when the server stops', async (t) => {
  const streams: Writable[] = [];
  const handle = (_: Incoming, outgoing: Writable): void => {
    streams.push(outgoing);
    outgoing.write('a');
  };
  const onStop = (): void => {
    for (const outgoing of streams) outgoing.end('b');
  };
  const { url, server } = await start(t, { nodeRoutes: [{ prefix: '/rpc/', handle, onStop }] });
  const response = await fetch(`${url}/rpc/a`);
  await server.stop(10_000);
  assert.equal(await response.text(), 'ab');
});
