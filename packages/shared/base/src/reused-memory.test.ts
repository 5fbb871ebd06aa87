import assert from 'node:assert/strict';
import { test } from 'node:test';
import { holdMemory, ReusedMemory, releaseMemory } from './reused-memory.ts';

test('memory is returned after its last release, and can be reused', () => {
  let returned = 0;
  const memory = new ReusedMemory(new ArrayBuffer(100), () => returned++);
  const view = new Uint8Array(memory.buffer, 10, 20);
  for (let use = 1; use <= 2; use++) {
    memory.hold();
    holdMemory(view.subarray(5));
    releaseMemory(view);
    assert.equal(returned, use - 1);
    assert.equal(memory.isHeld, true);
    releaseMemory(view);
    assert.equal(returned, use);
    assert.equal(memory.isHeld, false);
  }
});

test('a release without a hold fails; ordinary memory is not counted', () => {
  const memory = new ReusedMemory(new ArrayBuffer(8), () => {});
  assert.throws(() => releaseMemory(new Uint8Array(memory.buffer)), /released more often than held/);
  holdMemory(new Uint8Array(8));
  releaseMemory(new Uint8Array(8));
});
