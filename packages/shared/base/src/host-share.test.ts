import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryShare, NODES_ON_HOST_VARIABLE } from './host-share.ts';

test('a pool gets its fraction of the limit of a small container, and never more than its maximum', (t) => {
  t.mock.method(process, 'constrainedMemory', () => 128 << 20);
  assert.equal(memoryShare(1 / 8, 64 << 20), 16 << 20);
  assert.equal(memoryShare(1 / 8, 4 << 20), 4 << 20);
});

test('the nodes of a host get equal parts of its memory', (t) => {
  t.mock.method(process, 'constrainedMemory', () => 128 << 20);
  t.after(() => delete process.env[NODES_ON_HOST_VARIABLE]);
  process.env[NODES_ON_HOST_VARIABLE] = '4';
  assert.equal(memoryShare(1 / 8, 64 << 20), 4 << 20);
});
