import assert from 'node:assert/strict';
import os from 'node:os';
import { test } from 'node:test';
import { coreShare, memoryShare, NODES_ON_HOST_VARIABLE } from './host-share.ts';

test('a pool gets its fraction of the limit of a small container, and never more than its maximum', (t) => {
  t.mock.method(process, 'constrainedMemory', () => 128 << 20);
  assert.equal(memoryShare(1 / 8, 64 << 20), 16 << 20);
  assert.equal(memoryShare(1 / 8, 4 << 20), 4 << 20);
});

test('the nodes of a host get equal parts of its memory and cores, and at least one core', (t) => {
  t.mock.method(process, 'constrainedMemory', () => 128 << 20);
  t.mock.method(os, 'availableParallelism', () => 9);
  t.after(() => delete process.env[NODES_ON_HOST_VARIABLE]);
  assert.equal(coreShare(), 9);
  process.env[NODES_ON_HOST_VARIABLE] = '4';
  assert.deepEqual([memoryShare(1 / 8, 64 << 20), coreShare()], [4 << 20, 2]);
  process.env[NODES_ON_HOST_VARIABLE] = '16';
  assert.equal(coreShare(), 1);
});

test('SKARAB_CORES replaces the cores of the machine', (t) => {
  t.after(() => delete process.env['SKARAB_CORES']);
  process.env['SKARAB_CORES'] = '48';
  assert.equal(coreShare(), 48);
  process.env['SKARAB_CORES'] = 'all';
  assert.throws(coreShare, /SKARAB_CORES.*a number of cores/);
});
