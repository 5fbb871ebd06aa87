import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchMemory } from './batch-memory.ts';

test('reuses buffers of the size that the partition usually needs, up to a limit', () => {
  const memory = new BatchMemory(16_384, 100_000);
  const large = memory.acquire(60_000);
  assert.equal(large.length >= 60_000, true);
  memory.release(large);
  assert.notEqual(memory.acquire(10_000), large);
  assert.equal(memory.acquire(50_000), large);
  const buffers = [large, memory.acquire(60_000)];
  for (const buffer of buffers) memory.release(buffer);
  assert.equal(memory.acquire(60_000), large);
  assert.equal(buffers.includes(memory.acquire(60_000)), false);
});

test('partitions with few records get small buffers, which are not kept', () => {
  const memory = new BatchMemory(16_384, 100_000);
  const small = memory.acquire(100);
  assert.equal(small.length, 512);
  memory.release(small);
  assert.notEqual(memory.acquire(100), small);
});
