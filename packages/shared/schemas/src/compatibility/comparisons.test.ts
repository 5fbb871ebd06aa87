import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Comparisons, TooComplexError } from './comparisons.ts';
import type { Incompatibility } from './incompatibility.ts';

const PROBLEM: Incompatibility = { type: 'T', path: '/', message: 'm' };

test('comparisons may be nested deeper than the stack', () => {
  const comparisons = new Comparisons();
  const compare = (level: number): readonly Incompatibility[] =>
    comparisons.compare([level], () => (level === 20_000 ? [PROBLEM] : compare(level + 1)));
  assert.deepEqual(compare(0), [PROBLEM]);
});

test('a long cycle is compatible', () => {
  const comparisons = new Comparisons();
  const compare = (level: number): readonly Incompatibility[] =>
    comparisons.compare([level % 1000], () => compare(level + 1));
  assert.deepEqual(compare(0), []);
});

test('a result that relied on a wrong assumption is not reused', () => {
  const comparisons = new Comparisons();
  const inner = (): readonly Incompatibility[] => comparisons.compare(['inner'], outer);
  const outer = (): readonly Incompatibility[] =>
    comparisons.compare(['outer'], () => (inner().length === 0 ? [PROBLEM] : []));
  comparisons.compare(['root'], () => {
    assert.deepEqual(outer(), [PROBLEM]);
    assert.deepEqual(inner(), [PROBLEM]);
    return [];
  });
});

test('the number of comparisons is bounded', () => {
  const comparisons = new Comparisons();
  const compare = (level: number): readonly Incompatibility[] => comparisons.compare([level], () => []);
  assert.throws(() => {
    for (let level = 0; ; level++) compare(level);
  }, TooComplexError);
});
