import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { json } from '@skarab/http';
import { watchdog } from '../../../../tests/harness/delays.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { start } from './test-server.ts';

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const random = seededRandom(SEED);
const get = (path: string, headers = '') => `GET ${path} HTTP/1.1\r\nhost: a\r\n${headers}\r\n`;
const upgrade = 'connection: upgrade\r\nupgrade: websocket\r\n';

const absurd: Readonly<Record<string, string | Buffer>> = {
  noise: Buffer.from(random.bytes(100_000)),
  'a TLS handshake': Buffer.from('1603010200010001fc0303', 'hex'),
  'HTTP/2 with noise': Buffer.concat([Buffer.from(PREFACE), Buffer.from(random.bytes(10_000))]),
  'HTTP/2 with a frame that is too large': Buffer.concat([Buffer.from(PREFACE), Buffer.alloc(9, 0xff)]),
  'a tunnel': 'CONNECT a:80 HTTP/1.1\r\nhost: a\r\n\r\n',
  'an unknown method': 'BREW / HTTP/1.1\r\nhost: a\r\n\r\n',
  'two lengths': `POST /a HTTP/1.1\r\nhost: a\r\ncontent-length: 1\r\ncontent-length: 2\r\n\r\nab`,
  'a length and chunks': `POST /a HTTP/1.1\r\nhost: a\r\ncontent-length: 1\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n`,
  'a broken chunk': `POST /a HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n`,
  'a path that leaves the root': get('/../../etc/passwd'),
  'a path with a zero byte': get('/%00', 'connection: close\r\n'),
  'a path that is badly encoded': get('/%ff%', 'connection: close\r\n'),
  'a long path': get(`/${'a/'.repeat(7000)}`, 'connection: close\r\n'),
  'the name of a prototype': get('/__proto__?__proto__=1', 'connection: close\r\n'),
  'a whole URL': get('http://b/a', 'connection: close\r\n'),
  'a WebSocket without a key': get('/socket', upgrade),
  'a WebSocket with noise': Buffer.concat([
    Buffer.from(
      get('/socket', `${upgrade}sec-websocket-version: 13\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n`),
    ),
    Buffer.from(random.bytes(1000)),
  ]),
  'malformed credentials': get('/a', `authorization: Basic ${'='.repeat(5000)}\r\nconnection: close\r\n`),
};

test('absurd requests end at most their own connection, and are no errors of the server', async (t) => {
  const { server, url, logged } = await start(t, {
    routes: [{ method: 'POST', path: '/:name', handle: async (request) => json(200, await request.json()) }],
    sockets: [
      { path: '/socket', connect: async (_request, socket) => void (await Array.fromAsync(socket.messages())) },
    ],
    limits: { headersMs: 300, requestMs: 300 },
  });

  await Promise.all(
    Object.entries(absurd).map(async ([name, bytes]) => {
      const socket = connect(server.port, '127.0.0.1');
      // The server may close the connection before it has read everything.
      socket.on('error', () => {});
      socket.write(bytes);
      const answered = await Promise.race([
        new Promise((resolve) => socket.resume().once('close', () => resolve(true))),
        watchdog(10_000, false),
      ]);
      assert(answered, name);
    }),
  );
  assert.equal((await fetch(`${url}/a`, { method: 'POST', body: '1' })).status, 200);
  assert.deepEqual(logged, []);
});
