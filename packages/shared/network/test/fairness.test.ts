import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { systemClock } from '@skarab/base';
import type { FrameHandler } from '@skarab/network';
import { bindListener, openSocket, testOnBoth } from './test-listener.ts';

const PINGS = 30;
const FLOOD_BYTES = 65_536;
const BUSY_CONNECTIONS = 8;
const LARGE_BYTES = 65_536;
/** Handling a frame takes longer than receiving it, so that more are always waiting. */
const BUSY_MS = 0.3;

/** Floods one connection from another thread, and sends one small frame after the other over a second connection. */
const clients = `
const { port, size, isSecure } = require('node:worker_threads').workerData;
const connect = () => require(isSecure ? 'node:tls' : 'node:net').connect({ port, host: '127.0.0.1', rejectUnauthorized: false });
const frame = Buffer.alloc(4 + size);
frame.writeInt32BE(size, 0);
const flooding = connect().on('error', () => {});
const flood = () => { while (flooding.write(frame)); };
flooding.on('connect', flood).on('drain', flood);
const ping = Buffer.from([0, 0, 0, 1, 7]);
const small = connect().on('error', () => {});
small.on('connect', () => setTimeout(() => small.write(ping), 100)).on('data', () => small.write(ping));
`;

/** Adds the size of each request to `seen` when it starts. */
const notingSizes = (seen: number[]): FrameHandler => ({
  overlaps: () => true,
  handle: (_connection, frame, respond) => {
    seen.push(frame.length);
    respond(null);
  },
  onClosed: () => {},
});

// This test and the next one need all requests to arrive in the same turn, which no test can demand of another thread.
test('starts a small request before the later ones of a connection with many large ones', async (t) => {
  const seen: number[] = [];
  const handler = notingSizes(seen);
  const listener = await bindListener(handler);
  listener.open();
  t.after(() => listener.stop(0));
  const [large, small] = [await openSocket(listener), await openSocket(listener)];
  // The listener accepts both before it reads.
  await new Promise(setImmediate);
  const frame = Buffer.alloc(4 + LARGE_BYTES);
  frame.writeInt32BE(LARGE_BYTES, 0);
  large.write(Buffer.concat([frame, frame, frame]));
  small.write(Buffer.from([0, 0, 0, 1, 7]));
  while (seen.length < 4) await new Promise(setImmediate);
  assert.ok(seen.indexOf(1) <= 1, `sizes in the order of their start: ${seen}`);
});

test('starts the request of a small client before the later ones of many busy connections', async (t) => {
  const seen: number[] = [];
  const handler = notingSizes(seen);
  const listener = await bindListener(handler, { clock: { ...systemClock, monotonicMs: () => 0 } });
  listener.open();
  t.after(() => listener.stop(0));
  const small = await openSocket(listener);
  const busy = await Promise.all(Array.from({ length: BUSY_CONNECTIONS }, () => openSocket(listener)));
  const ping = Buffer.from([0, 0, 0, 1, 7]);
  for (const socket of [small, ...busy]) socket.write(ping);
  while (seen.length <= BUSY_CONNECTIONS) await new Promise(setImmediate);
  seen.length = 0;
  const frame = Buffer.alloc(4 + LARGE_BYTES);
  frame.writeInt32BE(LARGE_BYTES, 0);
  for (const socket of busy) socket.write(Buffer.concat([frame, frame, frame]));
  small.write(ping);
  while (seen.length <= 3 * BUSY_CONNECTIONS) await new Promise(setImmediate);
  assert.ok(seen.indexOf(1) <= 2, `sizes in the order of their start: ${seen}`);
});

testOnBoth(
  'serves a small client between the requests of one that sends as fast as it can',
  async ({ bindListener, isSecure }, t) => {
    let flooded = 0;
    const floodedBetween: number[] = [];
    const { promise: done, resolve } = Promise.withResolvers<void>();

    const handler: FrameHandler = {
      overlaps: () => false,
      handle: (_connection, frame, respond) => {
        if (frame.length === 1) {
          floodedBetween.push(flooded);
          flooded = 0;
          if (floodedBetween.length === PINGS) resolve();
          respond([Buffer.from([0, 0, 0, 1, 7])]);
          return;
        }
        flooded++;
        const endMs = performance.now() + BUSY_MS;
        while (performance.now() < endMs);
        respond(null);
      },
      onClosed: () => {},
    };

    const listener = await bindListener(handler);
    listener.open();
    const worker = new Worker(clients, {
      eval: true,
      workerData: { port: listener.port, size: FLOOD_BYTES, isSecure },
    });
    t.after(async () => {
      await worker.terminate();
      await listener.stop(0);
    });
    await done;

    const median = floodedBetween.toSorted((a, b) => a - b)[PINGS / 2]!;
    t.diagnostic(`${median} large requests between two small ones`);
    assert.ok(median <= 16, `${median} large requests between two small ones`);
  },
);

testOnBoth(
  'starts a request that waits for its turn although its client has closed, as with acks=0',
  async ({ bindListener, openSocket }, t) => {
    let started = 0;
    let closed = 0;
    const handler: FrameHandler = {
      overlaps: () => true,
      handle: (_connection, _frame, respond) => {
        started++;
        respond(null);
      },
      onClosed: () => closed++,
    };
    const listener = await bindListener(handler, { clock: { ...systemClock, monotonicMs: () => 0 } });
    listener.open();
    t.after(() => listener.stop(0));

    const sockets = await Promise.all(Array.from({ length: BUSY_CONNECTIONS }, () => openSocket(listener)));
    // Small requests make the turns short.
    for (const socket of sockets) socket.write(Buffer.from([0, 0, 0, 1, 7]));
    while (started < BUSY_CONNECTIONS) await new Promise(setImmediate);
    const frame = Buffer.alloc(4 + LARGE_BYTES);
    frame.writeInt32BE(LARGE_BYTES, 0);
    for (const socket of sockets) socket.end(frame);
    while (closed < BUSY_CONNECTIONS) await new Promise(setImmediate);
    assert.equal(started, 2 * BUSY_CONNECTIONS);
  },
);
