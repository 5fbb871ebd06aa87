import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { SocketRoute } from '@skarab/http';
import { WebSocket } from 'ws';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { type Running, start } from './test-server.ts';

const echo: SocketRoute = {
  path: '/echo/:name',
  connect: async ({ params }, socket) => {
    for await (const message of socket.messages())
      await socket.send(typeof message === 'string' ? `${params['name']}: ${message}` : message);
  },
};

async function open(t: TestContext, { url }: Running, path: string): Promise<WebSocket> {
  const socket = new WebSocket(`${url.replace('http', 'ws')}${path}`);
  t.after(() => socket.terminate());
  await once(socket, 'open');
  return socket;
}

test('exchanges text and bytes, and closes with the server', async (t) => {
  const running = await start(t, { sockets: [echo] });
  const socket = await open(t, running, '/echo/a%20b');
  const received: unknown[] = [];
  socket.on('message', (data, isBinary) => received.push(isBinary ? data : String(data)));
  socket.send('grüße');
  socket.send(Buffer.from([0, 255]));
  while (received.length < 2) await once(socket, 'message');
  assert.deepEqual(received, ['a b: grüße', Buffer.from([0, 255])]);
  const closed = once(socket, 'close');
  await running.server.stop(10_000);
  assert.equal((await closed)[0], 1001);
  assert.deepEqual(running.logged, []);
});

test('a client that reads nothing slows down the handler, and one that sends too fast is not read', async (t) => {
  let [sent, read] = [0, 0];

  const running = await start(t, {
    sockets: [
      {
        path: '/endless',
        connect: async ({ signal }, socket) => {
          for (; !signal.aborted; sent++) await socket.send(Buffer.alloc(1 << 20));
        },
      },
      {
        path: '/slow',
        connect: async ({ signal }, socket) => {
          for await (const message of socket.messages()) {
            read += message.length;
            if (!signal.aborted) await once(signal, 'abort');
          }
        },
      },
    ],
  });

  const reader = await open(t, running, '/endless');
  reader.pause();
  const writer = await open(t, running, '/slow');
  for (let i = 0; i < 64; i++) writer.send(Buffer.alloc(1 << 20));
  await quietPeriod(200);
  assert(sent < 32, `${sent} messages are buffered`);
  assert(writer.bufferedAmount > 16 << 20, `only ${writer.bufferedAmount} bytes wait at the client`);
  assert.equal(read, 1 << 20);
});

test('refuses unknown paths, other requests and malformed handshakes, and hides errors', async (t) => {
  const failing: SocketRoute = {
    path: '/failing',
    connect: async () => {
      throw new Error('secret');
    },
  };
  const running = await start(t, { sockets: [echo, failing] });
  const { server, url, logged } = running;
  assert.equal((await fetch(`${url}/echo/a`)).status, 426);

  const upgrade = async (path: string, key: string) => {
    const socket = connect(server.port, '127.0.0.1');
    socket.write(
      `GET ${path} HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\n${key}\r\n`,
    );
    return Buffer.concat(await socket.toArray()).toString();
  };

  const key = 'sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n';
  assert.match(await upgrade('/none', key), /^HTTP\/1.1 404 .*not found\n$/s);
  assert.match(await upgrade('/echo/a', ''), /^HTTP\/1.1 400/);
  assert.deepEqual(logged, []);

  const [code, reason] = await once(await open(t, running, '/failing'), 'close');
  assert.deepEqual([code, String(reason), logged.length], [1011, 'internal error', 1]);
});
