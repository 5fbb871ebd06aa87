import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FAULT_KINDS, parseTrace } from './fault.ts';
import { choosePoints, kindOfPath } from './points.ts';

const choice = { from: 1, every: 1, isDistinct: false, faults: FAULT_KINDS, seed: 1 };
const { calls, faultAt } = parseTrace(
  ['1 mkdir a/t-0', '2 write a/t-0/0.log', '3 write a/t-1/7.log', '4 unlink a/t-0/0 x.log', 'fault EIO', '5 wri'].join(
    '\n',
  ),
);

test('parses a trace with a fault and an incomplete last line', () => {
  assert.equal(calls.length, 4);
  assert.deepEqual(faultAt, { number: 4, operation: 'unlink', path: 'a/t-0/0 x.log' });
});

test('selects the possible faults of each call', () => {
  const faultsAt = (wanted: number): string[] =>
    choosePoints(calls, 'short', choice)
      .filter(({ fault }) => fault.number === wanted)
      .map(({ fault }) => fault.kind)
      .sort();
  assert.deepEqual(faultsAt(1), ['EIO', 'ENOSPC', 'after', 'before']);
  assert.deepEqual(faultsAt(2), [...FAULT_KINDS].sort());
  assert.deepEqual(faultsAt(4), ['EIO', 'after', 'before']);
});

test('selects some calls, distinct calls, or one fault per call', () => {
  const numbers = (some: Partial<typeof choice> | { faults: 'any' }): number[] =>
    choosePoints(calls, 'short', { ...choice, faults: ['before'], ...some })
      .map(({ fault }) => fault.number)
      .sort();
  assert.deepEqual(numbers({ from: 2, every: 2 }), [2, 4]);
  assert.equal(numbers({ isDistinct: true }).length, 3);
  assert.deepEqual(numbers({ faults: 'any' }), [1, 2, 3, 4]);
});

test('derives the kind of a path', () => {
  const id = '0123456789abcdef0123456789abcdef';
  assert.equal(kindOfPath('a/recovery-point-offset-checkpoint.tmp'), 'a/recovery-point-offset-checkpoint.tmp');
  assert.equal(kindOfPath('b/t-12/00000000000000000007.log'), kindOfPath('a/other-0/00000000000000000000.log'));
  assert.equal(kindOfPath(`b/t-1.${id}-future/0.log`), 'partition-future/#.log');
  assert.equal(kindOfPath('a/__cluster_metadata-0/quorum-state'), 'metadata/quorum-state');
});
