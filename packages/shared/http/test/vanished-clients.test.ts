import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2, constants } from 'node:http2';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import { json, type Route, text } from '@skarab/http';
import { start } from './test-server.ts';

const route = (method: string, path: string, handle: Route['handle']): Route => ({ method, path, handle });

async function http2(t: TestContext, url: string): Promise<ClientHttp2Session> {
  const session = connectHttp2(url).on('error', () => {});
  t.after(() => session.destroy());
  await once(session, 'connect');
  return session;
}

/** An endless stream that calls `onEnded` when the server stops reading it. */
function endless(onEnded: () => void): AsyncIterable<string> {
  return {
    [Symbol.asyncIterator]: () => ({
      next: async () => ({ value: 'x' }),
      return: async () => {
        onEnded();
        return { done: true, value: undefined };
      },
    }),
  };
}

test('a client that resets its HTTP/2 stream aborts the request', async (t) => {
  const [arrived, aborted, ended] = [1, 2, 3].map(() => Promise.withResolvers<void>());
  const slow = route('GET', '/slow', async ({ signal }) => {
    arrived!.resolve();
    await once(signal, 'abort');
    aborted!.resolve();
    return text(200, endless(ended!.resolve));
  });
  const { url, logged } = await start(t, {
    routes: [slow, route('GET', '/', ({ signal }) => json(200, signal.aborted))],
  });
  const session = await http2(t, url);
  assert.equal(Buffer.concat(await session.request({ ':path': '/' }).toArray()).toString(), 'false');

  const stream = session.request({ ':path': '/slow' }).on('error', () => {});
  await arrived!.promise;
  stream.close(constants.NGHTTP2_CANCEL);
  await aborted!.promise;
  await ended!.promise;
  assert.deepEqual(logged, []);
});

test('a client that closes its HTTP/2 connection ends its streams', async (t) => {
  const { promise: aborted, resolve } = Promise.withResolvers<void>();
  const events = route('GET', '/', ({ signal }) => {
    signal.addEventListener('abort', () => resolve());
    async function* pieces() {
      yield 'a';
      await once(signal, 'abort');
    }
    return text(200, pieces());
  });
  const { url } = await start(t, { routes: [events] });
  const session = await http2(t, url);
  await once(
    session.request({ ':path': '/' }).on('error', () => {}),
    'data',
  );
  session.destroy();
  await aborted;
});

test('the log names the addresses of clients that have gone', async (t) => {
  const lines: unknown[] = [];
  const debug: Logger['debug'] = ({ address, isSent }) => lines.push([address, isSent]);
  const { url, server } = await start(t, {
    routes: [route('GET', '/', () => text(200, 'a'))],
    logger: { ...silentLogger, debug },
  });
  const session = await http2(t, url);
  await session.request({ ':path': '/' }).toArray();
  session.destroy();
  await server.stop(1000);
  assert.deepEqual(lines, [['127.0.0.1', true]]);
});

test('a client cannot keep a stream open after its response', async (t) => {
  const receive = route('POST', '/', async (request) => text(200, await request.bytes()));
  const { url } = await start(t, { routes: [receive], limits: { requestMs: 100 } });
  const stream = (await http2(t, url)).request({ ':method': 'POST', ':path': '/' });
  stream.write('part');
  const [{ ':status': status }] = await once(stream, 'response');
  assert.equal(status, 408);
  await once(stream.resume(), 'close');
});

test('a refused WebSocket behind an unfinished request only closes the connection', async (t) => {
  const { promise: closed, resolve } = Promise.withResolvers<void>();
  const slow = route('GET', '/slow', async ({ signal }) => {
    await once(signal, 'abort');
    resolve();
    return text(200, '');
  });
  const { server, logged } = await start(t, {
    routes: [slow],
    sockets: [{ path: '/socket', connect: async () => {} }],
  });
  const socket = connect(server.port, '127.0.0.1').on('error', () => {});
  const upgrade = 'GET /none HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n';
  socket.write(`GET /slow HTTP/1.1\r\nhost: a\r\n\r\n${upgrade}`);
  await closed;
  socket.destroy();
  assert.deepEqual(logged, []);
});
