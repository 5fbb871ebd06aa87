import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { type ByteSource, type LogFields, StorageError, silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import {
  ConnectionSlots,
  type FrameHandler,
  type NetworkProbe,
  RequestBudget,
  type ResponseChunks,
  silentProbe,
} from '@skarab/network';
import { SaslAuthenticator } from '@skarab/security';
import { quietPeriod } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';
import { closed, testOnBoth } from './test-listener.ts';

type Respond = (response: ResponseChunks | null) => void;

function frameOf(text: string): Buffer {
  const bytes = Buffer.alloc(4 + text.length);
  bytes.writeInt32BE(text.length, 0);
  bytes.write(text, 4);
  return bytes;
}

/** Echoes frames. Responses to frames that begin with "slow" wait in `held` until the test sends them. */
class EchoHandler implements FrameHandler {
  readonly seen: string[] = [];
  readonly held: (() => void)[] = [];
  closed = 0;

  overlaps(frame: Buffer): boolean {
    return frame.toString().includes('overlap');
  }

  handle(_connection: unknown, frame: Buffer, respond: Respond): void {
    const text = frame.toString();
    this.seen.push(text);
    const send = (): void => respond(text === 'silent' ? null : [frameOf(text)]);
    if (text.startsWith('slow')) this.held.push(send);
    else send();
  }

  onClosed(): void {
    this.closed++;
  }
}

async function read(socket: Socket, length: number): Promise<string> {
  let received = Buffer.alloc(0);
  while (received.length < length) {
    const [chunk] = (await once(socket.resume(), 'data')) as [Buffer];
    received = Buffer.concat([received, chunk]);
  }
  // A thread that was late sends several responses at once.
  if (received.length > length) socket.pause().unshift(received.subarray(length));
  return received.toString('latin1', 0, length);
}

testOnBoth('sends the responses that are ready together with one write', async ({ bindListener, openSocket }) => {
  const handler = new EchoHandler();
  const writes: number[] = [];
  const probe = { ...silentProbe, onBytesOut: (length: number) => void writes.push(length) };
  const listener = await bindListener(handler, { probe });
  listener.open();
  const socket = await openSocket(listener);
  const frames = Buffer.concat(['slow overlap 1', 'slow overlap 2', 'slow overlap 3'].map(frameOf));
  socket.write(frames);
  await until(() => handler.held.length === 3);
  for (const send of handler.held) queueMicrotask(send);
  assert.equal(await read(socket, frames.length), frames.toString('latin1'));
  assert.deepEqual(writes, [frames.length]);
  await listener.stop(0);
});

testOnBoth(
  'sends responses in request order, even if a later one is ready first',
  async ({ bindListener, openSocket }) => {
    const handler = new EchoHandler();
    const listener = await bindListener(handler);
    listener.open();
    const socket = await openSocket(listener);
    socket.write(Buffer.concat(['slow overlap', 'overlap 2', 'silent', 'plain'].map(frameOf)));
    await until(() => handler.seen.length >= 2);
    assert.deepEqual(handler.seen, ['slow overlap', 'overlap 2']);
    handler.held[0]!();
    const expected = Buffer.concat(['slow overlap', 'overlap 2', 'plain'].map(frameOf));
    assert.equal(await read(socket, expected.length), expected.toString('latin1'));
    assert.deepEqual(handler.seen, ['slow overlap', 'overlap 2', 'silent', 'plain']);
    socket.destroy();
    await listener.stop(1000);
    assert.equal(handler.closed, 1);
  },
);

testOnBoth('connections wait until the listener is opened', async ({ bindListener, openSocket }) => {
  const handler = new EchoHandler();
  const listener = await bindListener(handler);
  const socket = await openSocket(listener);
  socket.write(frameOf('early'));
  await quietPeriod(30);
  assert.deepEqual(handler.seen, []);
  listener.open();
  assert.equal(await read(socket, 9), frameOf('early').toString('latin1'));
  await listener.stop(1000);
});

testOnBoth('a frame above the limit closes its connection, but no other', async ({ bindListener, openSocket }) => {
  const handler = new EchoHandler();
  const listener = await bindListener(handler, { maxRequestBytes: 100 });
  listener.open();
  const [bad, good] = [await openSocket(listener), await openSocket(listener)];
  bad.write(Buffer.from([0x7f, 0, 0, 0]));
  await closed(bad);
  good.write(frameOf('fine'));
  assert.equal(await read(good, 8), frameOf('fine').toString('latin1'));
  good.destroy();
  await listener.stop(1000);
});

testOnBoth(
  'refuses connections above the limit of their address, on all listeners together',
  async ({ bindListener, openSocket }) => {
    const slots = new ConnectionSlots({
      maxConnections: () => Number.POSITIVE_INFINITY,
      maxConnectionsPerAddress: () => 2,
    });
    const listeners = [
      await bindListener(new EchoHandler(), { slots }),
      await bindListener(new EchoHandler(), { slots }),
    ];
    for (const listener of listeners) listener.open();

    const kept = await Promise.all(listeners.map(openSocket));
    await until(() => !listeners.some(({ connectionCount }) => connectionCount === 0));
    const refused = await openSocket(listeners[0]!);
    await closed(refused);
    assert.deepEqual(
      listeners.map(({ connectionCount }) => connectionCount),
      [1, 1],
    );

    for (const socket of kept) socket.destroy();
    await Promise.all(listeners.map((listener) => listener.stop(1000)));
  },
);

testOnBoth('connections above the common limit wait for a free slot', async ({ bindListener, openSocket }) => {
  const slots = new ConnectionSlots({
    maxConnections: () => 1,
    maxConnectionsPerAddress: () => Number.POSITIVE_INFINITY,
  });
  const handler = new EchoHandler();
  const listener = await bindListener(handler, { slots });
  listener.open();

  const first = await openSocket(listener);
  first.write(frameOf('a'));
  await read(first, 5);
  const second = await openSocket(listener);
  second.write(frameOf('b'));
  await quietPeriod(50);
  assert.deepEqual(handler.seen, ['a']);

  first.destroy();
  assert.equal(await read(second, 5), frameOf('b').toString());
  second.destroy();
  await listener.stop(1000);
});

testOnBoth('each broker of a burst above the common limit displaces another client', async (sockets) => {
  const slots = new ConnectionSlots({ maxConnections: () => 4, maxConnectionsPerAddress: () => 100 });
  const clients = await sockets.bindListener(new EchoHandler(), { slots });
  const brokers = await sockets.bindListener(new EchoHandler(), { slots, isProtected: true });
  clients.open();
  for (const listener of [clients, clients, clients, clients, brokers, brokers, brokers])
    await sockets.openSocket(listener);
  await until(() => clients.connectionCount >= 4);
  await quietPeriod(50);
  brokers.open();
  await until(() => clients.connectionCount <= 1);
  assert.deepEqual([clients.connectionCount, brokers.connectionCount], [1, 3]);
  await Promise.all([clients.stop(0), brokers.stop(0)]);
});

testOnBoth('idle connections are closed', async ({ bindListener, openSocket }) => {
  const handler = new EchoHandler();
  const listener = await bindListener(handler, { maxIdleMs: 200 });
  listener.open();
  const socket = await openSocket(listener);
  const begun = performance.now();
  await closed(socket);
  assertFasterThan(2000, performance.now() - begun, 'closing an idle connection');
  await listener.stop(1000);
});

testOnBoth(
  'a client that sends bytes but does not authenticate is disconnected',
  async ({ bindListener, openSocket }) => {
    const sasl = () => new SaslAuthenticator({ mechanisms: new Map(), maxReceiveBytes: 1000, failureDelayMs: 0 });
    const listener = await bindListener(new EchoHandler(), { maxIdleMs: 400, maxAuthenticationMs: 500, sasl });
    listener.open();
    const socket = await openSocket(listener);
    socket.write(Buffer.of(0, 0, 1, 0));
    const timer = setInterval(() => socket.write(Buffer.of(0)), 50);
    await closed(socket);
    clearInterval(timer);
    await listener.stop(1000);
  },
);

testOnBoth('a peer that does not read its responses does not delay others', async ({ bindListener, openSocket }) => {
  const big = 'x'.repeat(500_000);
  const handler = new EchoHandler();
  const listener = await bindListener(handler);
  listener.open();

  const [lazy, eager] = [await openSocket(listener), await openSocket(listener)];
  lazy.pause();
  for (let i = 0; i < 40; i++) lazy.write(frameOf(big));
  await quietPeriod(200);
  const handledWhileLazy = handler.seen.length;
  assert.ok(handledWhileLazy < 40, `${handledWhileLazy} requests were handled for a peer that does not read`);
  eager.write(frameOf('hello'));
  assert.equal(await read(eager, 9), frameOf('hello').toString('latin1'));

  lazy.resume();
  let received = 0;
  lazy.on('data', (chunk) => {
    received += chunk.length;
  });
  await until(() => received >= 40 * (big.length + 4));
  assert.equal(received, 40 * (big.length + 4));
  for (const socket of [lazy, eager]) socket.destroy();
  await listener.stop(1000);
});

testOnBoth(
  'delays connections above the connection rate, and serves them in order',
  async ({ bindListener, openSocket }) => {
    const clock = new ManualClock(0);
    const delays = [0, 60, 60, 0];
    const listener = await bindListener(new EchoHandler(), { clock, connectionDelayMs: () => delays.shift() ?? 0 });
    listener.open();

    const sockets = [];
    for (let i = 0; i < 4; i++) {
      const socket = await openSocket(listener);
      socket.write(frameOf('a'));
      sockets.push(socket);
    }

    for (const [served, remaining] of [
      [1, 2],
      [2, 1],
      [4, 0],
    ] as const) {
      assert.equal(await read(sockets[served - 1]!, 5), frameOf('a').toString());
      await until(() => delays.length <= remaining);
      assert.equal(listener.connectionCount, served);
      clock.advance(59);
      assert.equal(listener.connectionCount, served);
      clock.advance(1);
    }

    for (const socket of sockets) socket.destroy();
    await listener.stop(0);
  },
);

testOnBoth(
  'while the budget is used up, reads only from connections without queued requests',
  async ({ bindListener, openSocket }) => {
    const handler = new EchoHandler();
    const budget = new RequestBudget(3, 1 << 20);
    const listener = await bindListener(handler, { budget });
    listener.open();
    const busy = await openSocket(listener);
    const other = await openSocket(listener);
    busy.write(Buffer.concat(['slow', 'b', 'c', 'd'].map(frameOf)));
    await until(() => handler.seen.length >= 1);
    assert.equal(budget.isUsedUp, true);

    busy.write(frameOf('late'));
    other.write(frameOf('x'));
    assert.equal(await read(other, 5), frameOf('x').toString());

    handler.held[0]!();
    const expected = Buffer.concat(['slow', 'b', 'c', 'd', 'late'].map(frameOf)).toString();
    assert.equal(await read(busy, expected.length), expected);
    assert.equal(budget.isUsedUp, false);
    for (const socket of [busy, other]) socket.destroy();
    await listener.stop(0);
  },
);

testOnBoth(
  'the queued requests of a closed connection no longer count towards the budget',
  async ({ bindListener, openSocket }) => {
    const handler = new EchoHandler();
    const budget = new RequestBudget(2, 1 << 20);
    const listener = await bindListener(handler, { budget });
    listener.open();
    const socket = await openSocket(listener);
    socket.write(Buffer.concat(['slow', 'b', 'c'].map(frameOf)));
    await until(() => budget.isUsedUp);
    listener.closeAll();
    await until(() => handler.closed !== 0);
    assert.equal(budget.isUsedUp, false);
    await listener.stop(0);
  },
);

testOnBoth(
  'a muted connection gets pending responses, but starts no request until the mute ends',
  async ({ bindListener, openSocket }) => {
    const handler = new EchoHandler();
    const mutes = [80, 20];
    const muting: FrameHandler = {
      overlaps: () => true,
      onClosed: () => handler.onClosed(),
      handle: (connection, frame, respond) => {
        if (handler.seen.length < 2) connection.mute(mutes.shift() ?? 0);
        handler.handle(connection, frame, respond);
      },
    };
    const listener = await bindListener(muting);
    listener.open();

    const socket = await openSocket(listener);
    const startMs = performance.now();
    socket.write(Buffer.concat(['a', 'b', 'c'].map(frameOf)));
    assert.equal(await read(socket, 5), frameOf('a').toString(), 'responds immediately');

    assertFasterThan(70, performance.now() - startMs, 'the first response');
    assert.ok(handler.seen.length === 1 || performance.now() - startMs >= 79, 'the next request waits');
    assert.equal(await read(socket, 5), frameOf('b').toString());
    assert.ok(performance.now() - startMs >= 79);
    assert.equal(await read(socket, 5), frameOf('c').toString());
    assert.ok(performance.now() - startMs >= 99);
    socket.destroy();
    await listener.stop(0);
  },
);

testOnBoth('stops without waiting for muted connections', async ({ bindListener, openSocket }) => {
  const listener = await bindListener({
    overlaps: () => false,
    onClosed: () => {},
    handle: (connection, frame, respond) => {
      connection.mute(3_600_000);
      respond([frame]);
    },
  });
  listener.open();
  const socket = await openSocket(listener);
  socket.write(frameOf('a'));
  await read(socket, 1);
  await listener.stop(3_600_000);
});

testOnBoth(
  'never serves connections above the rate of their address, and closes them after a delay',
  async ({ bindListener, openSocket }) => {
    const handler = new EchoHandler();
    const throttlesMs = [0, 60];
    const listener = await bindListener(handler, { ipThrottleMs: () => throttlesMs.shift() ?? 0 });
    listener.open();
    const served = await openSocket(listener);
    const startMs = performance.now();
    const refused = await openSocket(listener);
    refused.write(frameOf('a'));
    // The connection is reset, because its bytes were not read. `once` of node:events would reject on that error.
    await new Promise((resolve) => refused.once('close', resolve));
    assert.ok(performance.now() - startMs >= 55);
    assert.deepEqual(handler.seen, []);
    assert.equal(listener.connectionCount, 1);
    served.destroy();
    await listener.stop(0);
  },
);

function countingProbe(): NetworkProbe & { readonly bytesIn: number } {
  const probe = {
    ...silentProbe,
    bytesIn: 0,
    onBytesIn: (bytes: number): void => {
      probe.bytesIn += bytes;
    },
  };
  return probe;
}

/** Returns the first `arrived` bytes of a frame of `length` bytes, after its length. */
function beginningOf(length: number, arrived: number): Buffer {
  const bytes = Buffer.alloc(4 + arrived);
  bytes.writeInt32BE(length, 0);
  return bytes;
}

testOnBoth(
  'large requests wait for memory while small ones are served, and all memory is released in the end',
  async ({ bindListener, openSocket }) => {
    const handler = new EchoHandler();
    const budget = new RequestBudget(500, 5 << 20);
    const probe = countingProbe();
    const listener = await bindListener(handler, { budget, probe, maxRequestBytes: 10 << 20 });
    listener.open();

    const sockets = await Promise.all(Array.from({ length: 4 }, () => openSocket(listener)));
    for (const socket of sockets) socket.resume().write(beginningOf(8 << 20, 7 << 20));
    await until(() => probe.bytesIn >= 10 << 20);
    await quietPeriod(100);
    assert.ok(
      probe.bytesIn < 12 << 20,
      `received ${probe.bytesIn} bytes of four requests: more than one request and the beginnings of three`,
    );

    const other = await openSocket(listener);
    other.write(frameOf('small'));
    assert.equal(await read(other, 9), frameOf('small').toString());

    sockets[3]!.destroy();
    for (const socket of sockets) socket.write(Buffer.alloc(1 << 20));
    await until(() => handler.seen.length >= 4);
    for (const socket of [...sockets, other]) socket.destroy();
    await until(() => handler.closed >= 5);
    assert.deepEqual([budget.isAwaited, budget.isUsedUp], [false, false]);
    await listener.stop(0);
  },
);

/** Callbacks of `soon` run after pending I/O, as with the system's clock. */
class LoopClock extends ManualClock {
  override soon(callback: () => void): void {
    setImmediate(callback);
  }
}

testOnBoth(
  'while others wait for memory, closes only connections whose client has stopped in the middle of a request',
  async ({ bindListener, openSocket }) => {
    const clock = new LoopClock(0);
    const budget = new RequestBudget(500, 1 << 20);
    const probe = countingProbe();
    const listener = await bindListener(new EchoHandler(), { budget, clock, probe, maxRequestBytes: 10 << 20 });
    listener.open();

    const first = await openSocket(listener);
    const send = (socket: Socket): boolean => socket.write(beginningOf(4 << 20, 2 << 20));
    send(first);
    await until(() => probe.bytesIn >= 4 + (2 << 20));
    const second = await openSocket(listener);
    send(second);
    await until(() => budget.isAwaited);
    await quietPeriod(20);

    // The bytes so far count as progress for one interval.
    clock.advance(10_000);
    await quietPeriod(20);
    assert.equal(listener.connectionCount, 2);

    // The client is throttled, so nothing is read from it.
    for (const connection of listener.connections()) connection.mute(21_000);
    const { bytesIn } = probe;
    first.write(Buffer.alloc(1000));
    await until(() => probe.bytesIn !== bytesIn);
    clock.advance(20_000);
    await quietPeriod(20);
    assert.equal(listener.connectionCount, 2);

    clock.advance(16_000);
    await closed(first);
    second.destroy();
    await listener.stop(0);
  },
);

testOnBoth(
  'warns when it closes a connection because a response cannot be read from its file',
  async ({ bindListener, openSocket }) => {
    const reasons: unknown[] = [];
    const source: ByteSource = {
      byteLength: 10,
      readInto: () => Promise.reject(new StorageError('/data/t-0/0.log', 'EIO', 'input/output error')),
      release: () => {},
    };

    const handler: FrameHandler = {
      overlaps: () => true,
      handle: (_connection, _frame, respond) => respond([source]),
      onClosed: () => {},
    };
    const logger = { ...silentLogger, warn: ({ reason }: LogFields) => void reasons.push(reason) };
    const listener = await bindListener(handler, { logger });
    listener.open();

    const socket = await openSocket(listener);
    socket.write(frameOf('a'));
    await closed(socket);
    await until(() => reasons.length > 0);
    assert.deepEqual(reasons, ['cannot read a response from its file: StorageError: input/output error']);
    await listener.stop(0);
  },
);

testOnBoth(
  'releases the files of a response whose connection is already closed',
  async ({ bindListener, openSocket }) => {
    const responds: Respond[] = [];
    let closed = 0;
    let released = 0;
    const listener = await bindListener({
      overlaps: () => true,
      handle: (_connection, _frame, respond) => responds.push(respond),
      onClosed: () => closed++,
    });
    listener.open();

    const socket = await openSocket(listener);
    socket.write(Buffer.concat(['a', 'b'].map(frameOf)));
    await until(() => responds.length >= 2);
    const source = { byteLength: 10, readInto: () => assert.fail(), release: () => void released++ };
    responds[1]!([source]);
    assert.equal(released, 0, 'the first request has no response yet');

    socket.destroy();
    await until(() => closed !== 0);
    assert.equal(released, 1);

    responds[0]!([source]);
    assert.equal(released, 2);
    await listener.stop(0);
  },
);
