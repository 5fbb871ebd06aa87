import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeUsage, type Usage } from './usage.ts';

const STEADY: Usage = { 'heap MiB': 30, 'buffer MiB': 10, 'resident MiB': 200, 'open files': 100, handles: 20 };
const judge = (usageAt: (index: number) => Partial<Usage>, length = 120): string[] =>
  judgeUsage(
    'node',
    Array.from({ length }, (_, index) => ({ ...STEADY, ...usageAt(index) })),
    () => {},
  );

test('growth during the warm-up and single peaks count as level', () => {
  assert.deepEqual(
    judge((i) => ({ 'resident MiB': Math.min(i, 30) * 10, 'open files': i % 7 === 0 ? 500 : 100 })),
    [],
  );
});

test('steady growth of any resource is a finding', () => {
  for (const resource of Object.keys(STEADY))
    assert.deepEqual(
      judge((i) => ({ [resource]: i })),
      [`node, ${resource}: 45 → 75 → 105 does not level off`],
    );
});

test('too few samples are a finding', () => {
  assert.deepEqual(
    judge(() => ({}), 3),
    ['node: 3 samples are too few for a verdict'],
  );
});
