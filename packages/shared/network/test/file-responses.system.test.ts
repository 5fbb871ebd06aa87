import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { ByteSource } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import type { FrameHandler, Listener, ListenerOptions } from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';
import { quietPeriod, simulateDelay } from '../../../../tests/harness/delays.ts';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { acceptorOf, bindListener, openSecureSocket, openSocket, SECURED, type Secured } from './test-listener.ts';

const FILE_BYTES = 1_000_000;
const REQUEST = Buffer.from([0, 0, 0, 1, 7]);

/** Responds to each frame with a header, a whole file, and a tail. */
class FileHandler implements FrameHandler {
  readonly bytes = randomBytes(FILE_BYTES);
  readonly #fd: number;
  readonly #hasRegion: boolean;
  taken = 0;
  released = 0;

  constructor(t: TestContext, hasRegion: boolean) {
    const directory = mkdtempSync(join(tmpdir(), 'skarab-file-responses-'));
    const file = join(directory, 'file');
    writeFileSync(file, this.bytes);
    this.#fd = openSync(file, 'r');
    this.#hasRegion = hasRegion;
    t.after(() => {
      closeSync(this.#fd);
      rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    });
  }

  get response(): Buffer {
    return Buffer.concat([Buffer.from('head'), this.bytes, Buffer.from('tail')]);
  }

  overlaps(): boolean {
    return true;
  }

  handle(_connection: unknown, _frame: Buffer, respond: Parameters<FrameHandler['handle']>[2]): void {
    this.taken++;
    respond([Buffer.from('head'), this.#source(), Buffer.from('tail')]);
  }

  onClosed(): void {}

  #source(): ByteSource {
    const fd = this.#fd;
    return {
      byteLength: FILE_BYTES,
      // Delayed, so that the socket may accept bytes again while a piece is still queued.
      readInto: async (offset, target) => {
        await simulateDelay(offset % 3);
        return readSync(fd, target, 0, target.length, offset);
      },
      ...(this.#hasRegion && { fileRegion: () => ({ fd, position: 0 }) }),
      release: () => {
        this.released++;
      },
    };
  }
}

const ca = new CertificateAuthority('test');

async function start(
  t: TestContext,
  handler: FrameHandler,
  protocol: Secured | 'TCP',
  more: Partial<ListenerOptions> = {},
): Promise<Listener> {
  const options = protocol === 'TCP' ? {} : { transport: acceptorOf(protocol, ca.issue('broker')).transport };
  const listener = await bindListener(handler, { ...options, ...more });
  listener.open();
  t.after(() => listener.stop(1000));
  return listener;
}

async function open(t: TestContext, listener: Listener, protocol: Secured | 'TCP'): Promise<Socket> {
  const socket = await (protocol === 'TCP' ? openSocket(listener) : openSecureSocket(listener, { ca: ca.cert }));
  t.after(() => socket.destroy());
  return socket;
}

/** Reads `length` bytes, with a pause after each `pauseAfterBytes` of them. */
async function readSlowly(socket: Socket, length: number, pauseAfterBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let received = 0;
  let sincePause = 0;
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    received += chunk.length;
    sincePause += chunk.length;
    if (received >= length) break;
    if (sincePause < pauseAfterBytes) continue;
    sincePause = 0;
    await simulateDelay(2);
  }
  return Buffer.concat(chunks);
}

for (const { how, hasRegion, protocol } of [
  { how: 'by sendfile if the platform has it', hasRegion: true, protocol: 'TCP' },
  { how: 'by read and write', hasRegion: false, protocol: 'TCP' },
  { how: 'over TLS', hasRegion: true, protocol: 'TLS' },
  { how: 'read by a thread', hasRegion: true, protocol: 'TLS in threads' },
  { how: 'passed to a thread in pieces', hasRegion: false, protocol: 'TLS in threads' },
] as const) {
  test(`a slow reader receives many file responses completely and in order, ${how}`, async (t) => {
    const handler = new FileHandler(t, hasRegion);
    const socket = await open(t, await start(t, handler, protocol), protocol);
    const { response } = handler;
    for (let i = 0; i < 20; i++) socket.write(REQUEST);
    await simulateDelay(50);
    const received = await readSlowly(socket, 20 * response.length, 1_000_000);
    assert.equal(received.length, 20 * response.length);
    for (let i = 0; i < 20; i++)
      assert.ok(received.subarray(i * response.length, (i + 1) * response.length).equals(response));
    await until(() => handler.released >= 20);
    assert.equal(handler.released, 20);
  });

  test(`releases every file when readers disconnect in the middle, ${how}`, async (t) => {
    const handler = new FileHandler(t, hasRegion);
    const listener = await start(t, handler, protocol);
    for (let round = 0; round < 10; round++) {
      const socket = await open(t, listener, protocol);
      for (let i = 0; i < 8; i++) socket.write(REQUEST);
      if (round % 2 === 0) await once(socket, 'data');
      else await simulateDelay(5);
      socket.destroy();
    }
    await until(() => handler.taken !== 0 && handler.released >= handler.taken);
  });
}

for (const protocol of ['TCP', ...SECURED] as const) {
  test(`reads no more of a file once its reader has disconnected, over ${protocol}`, async (t) => {
    let reads = 0;
    let released = 0;
    const source: ByteSource = {
      byteLength: 1 << 30,
      readInto: (_offset, target) => {
        reads++;
        return target.length;
      },
      release: () => {
        released++;
      },
    };

    const handler: FrameHandler = {
      overlaps: () => true,
      handle: (_connection, _frame, respond) => respond([source]),
      onClosed: () => {},
    };
    const socket = await open(t, await start(t, handler, protocol), protocol);
    socket.pause().write(REQUEST);
    for (let before = -1; reads === 0 || reads > before; await quietPeriod(50)) before = reads;

    const readBefore = reads;
    socket.destroy();
    await until(() => released !== 0);
    assert.ok(reads <= readBefore + 2, `${reads - readBefore} more pieces`);
  });
}

for (const protocol of ['TCP', ...SECURED] as const) {
  test(`closes a connection that does not read its responses after connections.max.idle.ms, over ${protocol}`, async (t) => {
    const [clock, handler] = [new ManualClock(0), new FileHandler(t, true)];
    const listener = await start(t, handler, protocol, { clock });
    const socket = await open(t, listener, protocol);
    socket.pause().write(Buffer.concat(Array(100).fill(REQUEST)));
    await eventually(() => handler.taken > 0);

    await eventually(() => {
      clock.advance(20_000);
      return listener.connectionCount === 0 && handler.released === handler.taken;
    });
    assert.ok(clock.monotonicMs() > 60_000, `closed after ${clock.monotonicMs()} ms`);
  });
}
