import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { HttpError, HttpServer, type HttpServerOptions, json, type Route, text } from '@skarab/http';
import { type Running, start as startServer } from './test-server.ts';

const start = (t: TestContext, routes: Route[], options: Partial<HttpServerOptions> = {}): Promise<Running> =>
  startServer(t, { routes, ...options });

const get = (path: string, handle: Route['handle']): Route => ({ method: 'GET', path, handle });
const echo: Route = { method: 'POST', path: '/echo', handle: async (request) => json(200, await request.json()) };

/** Sends raw bytes and returns everything received until the server closes the connection. */
async function exchange(running: Running, bytes: string): Promise<string> {
  const socket = connect(running.server.port, '127.0.0.1');
  if (bytes !== '') socket.write(bytes);
  let received = '';
  let isReset = false;
  socket.on('data', (chunk) => {
    received += chunk.toString();
  });
  socket.on('error', () => {
    isReset = true;
  });
  await new Promise((resolve) => socket.once('close', resolve));
  // A server that closes before it has read everything resets the connection, which can lose the response.
  return isReset && received === '' && bytes !== '' ? exchange(running, bytes) : received;
}

test('responds with text and JSON, and to HEAD without a body', async (t) => {
  const { url } = await start(t, [
    get('/text', () => text(200, 'grüße\n')),
    get('/:name', ({ params, query, headers }) =>
      json(201, { name: params['name'], page: query.get('page'), agent: headers['user-agent'] }),
    ),
  ]);
  const response = await fetch(`${url}/text`);
  assert.deepEqual(
    [response.status, response.headers.get('content-type'), response.headers.get('content-length')],
    [200, 'text/plain; charset=utf-8', '8'],
  );
  assert.equal(await response.text(), 'grüße\n');
  const head = await fetch(`${url}/text`, { method: 'HEAD' });
  assert.deepEqual([head.status, head.headers.get('content-length'), await head.text()], [200, '8', '']);
  const created = await fetch(`${url}/a%20b?page=2`, { headers: { 'user-agent': 'test' } });
  assert.deepEqual([created.status, created.headers.get('content-type')], [201, 'application/json']);
  assert.deepEqual(await created.json(), { name: 'a b', page: '2', agent: 'test' });
});

test('errors become responses in one place, and unexpected ones are logged but not shown', async (t) => {
  const { url, logged } = await start(
    t,
    [
      get('/known', () => {
        throw new HttpError(409, 'exists', { 'retry-after': '1' });
      }),
      get('/unexpected', async () => {
        throw new Error('secret');
      }),
    ],
    { renderError: ({ status, message }) => json(status, { message }) },
  );

  const known = await fetch(`${url}/known`);
  assert.deepEqual(
    [known.status, known.headers.get('retry-after'), await known.json()],
    [409, '1', { message: 'exists' }],
  );
  assert.deepEqual(logged, []);

  const unexpected = await fetch(`${url}/unexpected?token=x`);
  assert.deepEqual([unexpected.status, await unexpected.json()], [500, { message: 'internal error' }]);
  assert.equal(logged.length, 1);
  assert.match(logged[0]!, /"path":"\/unexpected".*secret/);

  const missing = await fetch(`${url}/missing`);
  assert.deepEqual([missing.status, await missing.json()], [404, { message: 'not found' }]);
  const wrongMethod = await fetch(`${url}/known`, { method: 'PUT' });
  assert.deepEqual([wrongMethod.status, wrongMethod.headers.get('allow')], [405, 'GET, HEAD']);
});

test('errors are plain text by default', async (t) => {
  const { url } = await start(t, []);
  assert.equal(await (await fetch(url)).text(), 'not found\n');
});

test('a response that cannot be sent closes only its connection', async (t) => {
  const { url, logged } = await start(t, [
    get('/bad', () => ({ status: 200, headers: { x: 'a\nb' }, body: '' })),
    get('/good', () => text(200, 'ok')),
  ]);
  await assert.rejects(fetch(`${url}/bad`));
  assert.equal(logged.length, 1);
  assert.equal((await fetch(`${url}/good`)).status, 200);
});

test('reads a body up to its limit, whether or not its length is announced', async (t) => {
  const { url } = await start(t, [echo], { limits: { maxBodyBytes: 100_000 } });
  const post = (body: string | Uint8Array | ReadableStream) =>
    fetch(`${url}/echo`, { method: 'POST', body, duplex: 'half' } as RequestInit);
  const chunked = (bytes: string) => new Blob([bytes]).stream();
  const fits = JSON.stringify('x'.repeat(99_998));
  const tooLarge = JSON.stringify('x'.repeat(5_000_000));
  for (const body of [fits, chunked(fits)]) assert.equal(await (await post(body)).text(), fits);
  for (const body of [tooLarge, chunked(tooLarge)]) {
    const response = await post(body);
    assert.deepEqual([response.status, await response.text()], [413, 'the request body exceeds 100000 bytes\n']);
  }
  for (const body of ['{', '', new Uint8Array([0x22, 0xff, 0x22])]) assert.equal((await post(body)).status, 400);
});

test('a connection is still usable after a body that was too large', async (t) => {
  const running = await start(t, [echo], { limits: { maxBodyBytes: 10 } });
  const received = await exchange(
    running,
    `POST /echo HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n14\r\n${'x'.repeat(20)}\r\n14\r\n${'x'.repeat(20)}\r\n0\r\n\r\n` +
      'POST /echo HTTP/1.1\r\nhost: a\r\nconnection: close\r\ncontent-length: 1\r\n\r\n7',
  );
  assert.deepEqual(received.match(/HTTP\/1.1 \d+/g), ['HTTP/1.1 413', 'HTTP/1.1 200']);
});

test('a connection is still usable after a body that was read in part', async (t) => {
  const readStart: Route['handle'] = async (request) => {
    for await (const chunk of request.chunks()) return text(200, String(chunk.length > 0));
    return text(200, '');
  };
  const running = await start(t, [{ method: 'POST', path: '/start', handle: readStart }, echo]);
  const received = await exchange(
    running,
    `POST /start HTTP/1.1\r\nhost: a\r\ncontent-length: 1000000\r\n\r\n${'x'.repeat(1_000_000)}` +
      'POST /echo HTTP/1.1\r\nhost: a\r\nconnection: close\r\ncontent-length: 1\r\n\r\n7',
  );
  assert.deepEqual(received.match(/HTTP\/1.1 \d+/g), ['HTTP/1.1 200', 'HTTP/1.1 200']);
});

test('a client that disconnects in the middle of a body causes no error', async (t) => {
  const reading = Promise.withResolvers<void>();
  const handle: Route['handle'] = (request) => {
    reading.resolve();
    return echo.handle(request);
  };
  const { server, logged } = await start(t, [{ ...echo, handle }]);
  const socket = connect(server.port, '127.0.0.1');
  socket.write('POST /echo HTTP/1.1\r\nhost: a\r\ncontent-length: 10\r\n\r\n12');
  await reading.promise;
  socket.destroy();
  await server.stop(10_000);
  assert.deepEqual(logged, []);
});

test('requests that arrive too slowly or with too many headers are refused', async (t) => {
  const running = await start(t, [echo], { limits: { headersMs: 100, requestMs: 100, maxHeaderBytes: 1000 } });
  assert.match(await exchange(running, 'GET / HTTP/1.1\r\n'), /^HTTP\/1.1 408/);
  assert.match(
    await exchange(running, 'POST /echo HTTP/1.1\r\nhost: a\r\ncontent-length: 10\r\n\r\n1'),
    /^HTTP\/1.1 408/,
  );
  assert.match(await exchange(running, `GET / HTTP/1.1\r\nx: ${'x'.repeat(2000)}\r\n\r\n`), /^HTTP\/1.1 431/);
});

test('connections above the limit are closed immediately', async (t) => {
  const running = await start(t, [], { limits: { maxConnections: 1 } });
  const first: Socket = connect(running.server.port, '127.0.0.1');
  await once(first, 'connect');
  assert.equal(await exchange(running, ''), '');
  first.destroy();
});

test('the error for a port in use says what to do', async (t) => {
  const { server } = await start(t, []);
  const second = new HttpServer({ host: '127.0.0.1', port: server.port, routes: [], logger: silentLogger });
  await assert.rejects(second.start(), {
    code: 'LISTEN',
    message: `cannot listen on 127.0.0.1:${server.port}: another process listens there: stop it or choose another port`,
  });
});

test('a stop waits for requests in flight, but not for idle connections', async (t) => {
  const { promise: started, resolve: onStarted } = Promise.withResolvers<void>();
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
  const { server, url } = await start(t, [
    get('/idle', () => text(200, 'ok')),
    get('/slow', async () => {
      onStarted();
      await finished;
      return text(200, 'done');
    }),
  ]);
  await (await fetch(`${url}/idle`)).text();

  const silent = connect(server.port, '127.0.0.1');
  await once(silent, 'connect');
  const response = fetch(`${url}/slow`);
  await started;
  const stopped = server.stop(60_000);
  await assert.rejects(fetch(`${url}/idle`));

  finish();
  assert.equal(await (await response).text(), 'done');
  assert.equal((await response).headers.get('connection'), 'close');
  await stopped;
  silent.destroy();
});

test('a stop closes requests in flight at its deadline', async (t) => {
  const { promise: started, resolve: onStarted } = Promise.withResolvers<void>();
  const { server, url } = await start(t, [
    get('/', () => {
      onStarted();
      return new Promise(() => {});
    }),
  ]);
  const response = assert.rejects(fetch(url));
  await started;
  await server.stop(20);
  await response;
});

test('streams a response in pieces between which other requests are served', async (t) => {
  let isOtherServed = false;
  function* pieces(): Generator<string> {
    yield 'first\n';
    for (let i = 0; !isOtherServed && i < 100_000; i++) yield '.';
    yield isOtherServed ? '\nlast\n' : '\nblocked\n';
  }

  const { url, logged } = await start(t, [
    get('/long', () => text(200, pieces())),
    get('/other', () => {
      isOtherServed = true;
      return text(200, '');
    }),
  ]);
  const long = await fetch(`${url}/long`);
  await fetch(`${url}/other`);
  assert.equal(long.headers.get('content-encoding'), 'gzip');
  assert.match(await long.text(), /^first\n\.*\nlast\n$/);

  const plain = await fetch(`${url}/long`, { headers: { 'accept-encoding': 'identity' } });
  assert.deepEqual([plain.headers.get('content-encoding'), await plain.text()], [null, 'first\n\nlast\n']);
  isOtherServed = false;
  const abandoned = new AbortController();
  const cancelled = await fetch(`${url}/long`, { signal: abandoned.signal });
  abandoned.abort();
  await assert.rejects(cancelled.text());
  await fetch(`${url}/other`);
  assert.deepEqual(logged, []);
});

test('bodies of all requests together take limited memory', async (t) => {
  const { promise: finished, resolve: finish } = Promise.withResolvers<void>();
  const { promise: received, resolve: onReceived } = Promise.withResolvers<void>();
  const slow: Route = {
    method: 'POST',
    path: '/slow',
    handle: async (request) => {
      await request.bytes();
      onReceived();
      await finished;
      return text(200, 'done');
    },
  };

  const { url } = await start(t, [echo, slow], { limits: { maxTotalBodyBytes: 1000 } });
  const post = (path: string): Promise<Response> =>
    fetch(`${url}${path}`, { method: 'POST', body: JSON.stringify('x'.repeat(600)) });
  const first = post('/slow');
  await received;
  assert.equal((await post('/echo')).status, 503);

  finish();
  assert.equal(await (await first).text(), 'done');
  assert.equal((await post('/echo')).status, 200);
});
