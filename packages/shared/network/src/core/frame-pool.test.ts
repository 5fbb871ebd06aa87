import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holdMemory, releaseMemory } from '@skarab/base';
import { FrameAssembler } from '@skarab/protocol';
import { FramePool } from './frame-pool.ts';

test('a released frame is handed out again', () => {
  const pool = new FramePool(1 << 20);
  const frame = pool.acquire(50_000);
  assert.equal(frame.length, 50_000);
  pool.release(frame);
  assert.equal(pool.idleBytes, 69_632);
  assert.equal(pool.acquire(40_000).buffer, frame.buffer);
  assert.equal(pool.idleBytes, 0);
});

test('a batch whose size is a power of two fits into the same size class as its request', () => {
  const pool = new FramePool(1 << 24);
  for (let shift = 14; shift <= 22; shift++) {
    assert.equal(pool.acquire((1 << shift) + 1000).buffer.byteLength, (1 << shift) * (17 / 16));
    assert.equal(pool.acquire((1 << shift) * (17 / 16)).buffer.byteLength, (1 << shift) * (17 / 16));
  }
  assert.equal(pool.acquire(8193).buffer.byteLength, 17 * 1024);
  assert.equal(pool.acquire(5_000_000).buffer.byteLength, 5_000_000);
});

test('keeps unused buffers up to the limit, and frees others immediately', () => {
  const pool = new FramePool(70_000);
  const frames = [pool.acquire(60_000), pool.acquire(60_000), pool.acquire(5_000_000)];
  for (const frame of frames) pool.release(frame);
  assert.equal(pool.idleBytes, 69_632);
  assert.deepEqual(
    frames.map(({ length }) => length),
    [60_000, 0, 0],
  );
});

test('does not reuse a buffer while a view of it is held', () => {
  const pool = new FramePool(1 << 20, true);
  const frame = pool.acquire(50_000).fill(1);
  const view = frame.subarray(100, 200);
  holdMemory(view);
  pool.release(frame);
  assert.notEqual(pool.acquire(50_000).buffer, frame.buffer);
  assert.ok(view.every((byte) => byte === 1));
  releaseMemory(view);
  assert.ok(
    view.every((byte) => byte === 0xdd),
    'released memory is overwritten',
  );
  assert.equal(pool.acquire(50_000).buffer, frame.buffer);
});

test('drops the buffers of the least recently used size first', () => {
  const pool = new FramePool(1 << 20);
  const old = Array.from({ length: 15 }, () => pool.acquire(60_000));
  for (const frame of old) pool.release(frame);
  const frame = pool.acquire(500_000);
  pool.release(frame);
  assert.equal(pool.idleBytes, 557_056 + 7 * 69_632);
  assert.equal(pool.acquire(500_000).buffer, frame.buffer);
});

test('a stream of frames over 1 MiB needs one buffer', () => {
  const pool = new FramePool(8 << 20);
  const buffers = new Set<ArrayBufferLike>();
  const assembler = new FrameAssembler(1 << 24, pool, (whole) => {
    buffers.add(whole.buffer);
    pool.release(whole);
  });
  const length = (1 << 20) + 5000;
  const bytes = Buffer.alloc(4 + length);
  bytes.writeInt32BE(length, 0);
  for (let i = 0; i < 5; i++) assembler.push(bytes, bytes.length);
  assert.equal(buffers.size, 1);
});
