import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releaseMemory } from '@skarab/base';
import { FrameSlabs, MAX_SMALL_FRAME } from './frame-slabs.ts';

const ignore = (): void => {};

test('frames of one slab do not overlap', () => {
  const slabs = new FrameSlabs(ignore);
  const frames = [1, 100, 0, 8, 1023].map((length) => slabs.acquire(length));
  for (const [index, frame] of frames.entries()) frame.fill(index + 1);
  assert.deepEqual(
    frames.map((frame) => frame.length),
    [1, 100, 0, 8, 1023],
  );
  for (const [index, frame] of frames.entries()) assert.ok(frame.every((byte) => byte === index + 1));
});

test('reuses a slab only after all of its frames are released', () => {
  const seen: ArrayBuffer[] = [];
  const slabs = new FrameSlabs(({ buffer }) => seen.push(buffer));
  const first = slabs.acquire(MAX_SMALL_FRAME);
  const others = Array.from({ length: 7 }, () => slabs.acquire(MAX_SMALL_FRAME));
  const next = slabs.acquire(MAX_SMALL_FRAME);
  assert.notEqual(next.buffer, first.buffer);
  for (const frame of others) releaseMemory(frame);
  const fill = Array.from({ length: 8 }, () => slabs.acquire(MAX_SMALL_FRAME));
  assert.ok(fill.every((frame) => frame.buffer !== first.buffer));
  assert.deepEqual(seen, []);
  releaseMemory(first);
  assert.deepEqual(seen, [first.buffer]);
  Array.from({ length: 7 }, () => slabs.acquire(MAX_SMALL_FRAME));
  assert.equal(slabs.acquire(MAX_SMALL_FRAME).buffer, first.buffer);
});

test('reuses the start of a slab if each frame is released before the next one', () => {
  const slabs = new FrameSlabs(ignore);
  const first = slabs.acquire(5000);
  releaseMemory(first);
  const second = slabs.acquire(6000);
  assert.equal(second.buffer, first.buffer);
  assert.equal(second.byteOffset, 0);
});
