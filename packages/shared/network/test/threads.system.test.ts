/** What can go wrong only because a connection's socket is in another thread. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { TLSSocket, TlsOptions } from 'node:tls';
import { type ByteSource, type LogFields, seededRandom, silentLogger } from '@skarab/base';
import { type FrameHandler, NetworkThreads, silentProbe } from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { bindListener, closed, openSecureSocket, openSocket } from './test-listener.ts';

const ca = new CertificateAuthority('test CA');
const broker = ca.issue('broker');

function frameOf(bytes: Uint8Array): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

async function serve(t: TestContext, handle: FrameHandler['handle'], options: TlsOptions = broker) {
  const failure = Promise.withResolvers<Error>();
  const threads = new NetworkThreads(failure.resolve);
  const counts = { threads: 2, bytesIn: 0 };
  const handshake = Promise.withResolvers<string>();
  const warning = Promise.withResolvers<unknown>();
  const logger = { ...silentLogger, warn: ({ reason }: LogFields) => warning.resolve(reason) };

  const settings = {
    options,
    principalRules: 'DEFAULT',
    handshakeTimeoutMs: 3_600_000,
    onHandshake: handshake.resolve,
  };
  const acceptor = threads.acceptor('SSL', settings, () => counts.threads);

  const onBytesIn = (bytes: number): void => {
    counts.bytesIn += bytes;
  };

  const listener = await bindListener(
    { overlaps: () => false, handle, onClosed: () => {} },
    {
      transport: acceptor.transport,
      maxRequestBytes: 8 << 20,
      maxIdleMs: -1,
      probe: { ...silentProbe, onBytesIn },
      logger,
    },
  );

  listener.open();
  t.after(async () => {
    await listener.stop(0);
    await threads.stop();
  });

  const connect = (): Promise<TLSSocket> => openSecureSocket(listener, { ca: ca.cert });
  return {
    threads,
    acceptor,
    listener,
    counts,
    connect,
    failure: failure.promise,
    handshake: handshake.promise,
    warning: warning.promise,
  };
}

async function readAll(socket: TLSSocket, length: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let received = 0;
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    received += chunk.length;
    if (received >= length) break;
  }
  return Buffer.concat(chunks);
}

/** Returns a source of `byteLength` bytes that only a thread can read. */
function fileOf(t: TestContext, bytes: Uint8Array, byteLength: number, release: () => void): ByteSource {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-threads-'));
  writeFileSync(join(directory, 'file'), bytes);
  const fd = openSync(join(directory, 'file'), 'r');
  t.after(() => {
    closeSync(fd);
    rmSync(directory, { recursive: true });
  });
  const readInto = (): never => assert.fail('the main thread reads the file');
  return { byteLength, readInto, fileRegion: () => ({ fd, position: 0 }), release };
}

test('each of many clients gets its own bytes back in order, while connections are muted at random', async (t) => {
  const random = seededRandom(1);
  const { connect } = await serve(t, (connection, frame, respond) => {
    if (random.int(8) === 0) connection.mute(random.int(10));
    respond([frameOf(frame)]);
  });
  const client = async (): Promise<void> => {
    const sizes = Array.from({ length: 60 }, () => random.int(2 ** random.int(21)));
    const sent = Buffer.concat(sizes.map((size) => frameOf(randomBytes(size))));
    const socket = await connect();
    socket.write(sent);
    assert.ok((await readAll(socket, sent.length)).equals(sent));
  };
  await Promise.all(Array.from({ length: 16 }, client));
});

test('a paused connection is read only a little further, and then completely although its client has closed', async (t) => {
  const first = Promise.withResolvers<() => void>();
  let handled = 0;
  const { connect, counts, listener } = await serve(t, (_connection, _frame, respond) => {
    if (handled++ === 0) first.resolve(() => respond(null));
    else respond(null);
  });
  const socket = await connect();
  const frames = 4000;
  const frame = frameOf(Buffer.alloc(16 * 1024));
  let accepted = 0;
  for (let i = 0; i < frames; i++) socket.write(frame, () => accepted++);
  socket.resume().end();

  const respond = await first.promise;
  for (let before = -1; accepted > before; await quietPeriod(200)) before = accepted;
  assert.ok(accepted < frames, 'the client has to wait');
  assert.ok(counts.bytesIn < 30 * frame.length, `${counts.bytesIn} bytes have become requests`);

  respond();
  await until(() => listener.connectionCount === 0);
  assert.equal(handled, frames);
});

test('handles the requests that arrive during a pause before the end of the stream that follows them', async (t) => {
  const first = Promise.withResolvers<() => void>();
  let handled = 0;
  const { connect, counts, listener } = await serve(t, (_connection, _frame, respond) => {
    if (handled++ === 0) first.resolve(() => respond(null));
    else respond(null);
  });
  counts.threads = 1;

  const socket = await connect();
  const frames = Buffer.concat(Array.from({ length: 50 }, () => frameOf(Buffer.of(1))));
  socket.write(frames);
  await until(() => counts.bytesIn >= frames.length);
  await once(socket.resume().end(frames), 'finish');

  // The thread has read all that it will of the first connection when it passes on a request of a later one.
  (await connect()).resume().end(frameOf(Buffer.of(2)));
  await until(() => handled === 2);
  (await first.promise)();
  await until(() => listener.connectionCount === 0);
  assert.equal(handled, 101);
});

test('keeps a file open as long as the thread may read from it', async (t) => {
  let isReleased = false;
  const bytes = randomBytes(32 << 20);
  const file = fileOf(t, bytes, bytes.length, () => {
    isReleased = true;
  });
  const { connect } = await serve(t, (_connection, _frame, respond) => respond([file]));
  const socket = await connect();
  socket.write(frameOf(Buffer.alloc(1)));
  await once(socket, 'readable');
  await quietPeriod(50);
  assert.equal(isReleased, false);
  assert.ok((await readAll(socket, bytes.length)).equals(bytes));
  await until(() => isReleased);
});

test('warns and closes the connection if a file is truncated before it has been sent', async (t) => {
  const released = Promise.withResolvers<void>();
  const file = fileOf(t, Buffer.alloc(1000), 2000, released.resolve);
  const { connect, warning } = await serve(t, (_connection, _frame, respond) => respond([file, Buffer.from('tail')]));
  const socket = await connect();
  socket.write(frameOf(Buffer.alloc(1)));
  assert.equal((await readAll(socket, 1)).length, 0);
  await released.promise;
  assert.match(
    String(await Promise.race([warning, 'no warning'])),
    /^cannot read a response from its file: .*truncated/,
  );
});

test('reports the address of a client that resets its connection while that is moving', async (t) => {
  const { listener, handshake } = await serve(t, () => {});
  const socket = await openSocket(listener);
  while (listener.connectionCount === 0) await nextTurn();
  socket.write(Buffer.of(0), () => socket.resetAndDestroy());
  assert.equal(await handshake, '127.0.0.1');
});

test('starts threads as connections need them, up to a limit that can change', async (t) => {
  const { connect, threads, counts } = await serve(t, () => {});
  const running: number[] = [threads.running.length];
  for (const limit of [2, 2, 2, 3]) {
    counts.threads = limit;
    await connect();
    running.push(threads.running.length);
  }
  assert.deepEqual(running, [0, 1, 2, 2, 3]);
});

test('all threads use replaced certificates for new connections', async (t) => {
  const { connect, acceptor } = await serve(t, () => {});
  const names = async (): Promise<string[]> =>
    [await connect(), await connect()].map((socket) => socket.getPeerX509Certificate()!.subject);
  assert.deepEqual(await names(), ['CN=broker', 'CN=broker']);
  acceptor.replaceOptions(ca.issue('renewed'));
  assert.deepEqual(await names(), ['CN=renewed', 'CN=renewed']);
});

test('reports a thread that has ended, and closes its connections', async (t) => {
  const { connect, acceptor, listener, counts, failure } = await serve(t, () => {});
  counts.threads = 1;
  const isClosed = closed(await connect());
  acceptor.replaceOptions({ key: 'no key, which the thread cannot survive' });
  await openSocket(listener);
  assert.match((await failure).message, /^The thread network-0 has ended/);
  await isClosed;
  assert.equal(listener.connectionCount, 0);
});

test('a connection to another node is read only a little further while the main thread is busy', async (t) => {
  const bytes = randomBytes(32 << 20);
  const file = fileOf(t, bytes, bytes.length, () => {});
  const { listener, threads } = await serve(t, (_connection, _frame, respond) => respond([file]));
  const chunks: Buffer[] = [];
  let hasUnpooledBytes = false;
  const tls = () => ({ options: { ca: ca.cert }, isHostVerified: false });
  const channel = threads
    .dialer(tls, {}, () => 2)
    .dial(
      { host: '127.0.0.1', port: listener.port },
      {
        onOpen: () => channel.write([frameOf(Buffer.of(1))]),
        onBytes(chunk, length) {
          // Bytes that do not fit into the mailbox's shared memory come in memory of their own.
          hasUnpooledBytes ||= !(chunk.buffer instanceof SharedArrayBuffer);
          if (chunks.length === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
          chunks.push(Buffer.from(chunk.subarray(0, length)));
        },
        onClosed: () => {},
      },
    );

  await until(() => chunks.reduce((sum, { length }) => sum + length, 0) === bytes.length);
  channel.close();
  assert.ok(Buffer.concat(chunks).equals(bytes));
  assert.equal(hasUnpooledBytes, false);
});
