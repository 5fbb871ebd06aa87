import assert from 'node:assert/strict';
import os from 'node:os';
import { test } from 'node:test';
import { NODES_ON_HOST_VARIABLE } from '@skarab/base';
import { coreShare } from './core-share.ts';

test('the nodes of a host get equal parts of its cores, and at least one', (t) => {
  t.mock.method(os, 'availableParallelism', () => 9);
  t.after(() => delete process.env[NODES_ON_HOST_VARIABLE]);
  const shares = ['1', '4', '16'].map((nodes) => {
    process.env[NODES_ON_HOST_VARIABLE] = nodes;
    return coreShare({});
  });
  assert.deepEqual(shares, [9, 2, 1]);
});

test('SKARAB_CORES replaces the cores of the machine', () => {
  assert.equal(coreShare({ SKARAB_CORES: '48' }), 48);
  assert.throws(() => coreShare({ SKARAB_CORES: 'all' }), /SKARAB_CORES.*a number of cores/);
});
