import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Samples } from '@skarab/load';
import { pairedRatio, verdictOf } from './ratio.ts';
import { summarize } from './summary.ts';

test('a summary has minimum, median and maximum', () => {
  assert.equal(summarize([]), undefined);
  assert.deepEqual(summarize([7]), { count: 1, min: 7, median: 7, max: 7 });
  assert.deepEqual(summarize([10, 2, 9]), { count: 3, min: 2, median: 9, max: 10 });
  assert.deepEqual(summarize([10, 2, 9, 4]), { count: 4, min: 2, median: 6.5, max: 10 });
});

test('a ratio has the t interval of the paired logarithms', () => {
  // The logarithms are 0, 0.2, 0.4 and 0.6: their standard error is 0.1291, and t is 3.182.
  const { value, interval } = pairedRatio(
    [0, 0.2, 0.4, 0.6].map((log, round) => [Math.exp(log) * 10 ** round, 10 ** round]),
  )!;
  assert.deepEqual(
    [value, ...interval!].map((each) => Math.log(each).toFixed(3)),
    ['0.300', '-0.111', '0.711'],
  );
});

test('a ratio needs positive values, and its interval four rounds', () => {
  assert.equal(pairedRatio([]), undefined);
  assert.equal(pairedRatio([[1, 0]]), undefined);
  assert.deepEqual(pairedRatio(Array.from({ length: 3 }, () => [2, 2])), { value: 1 });
});

test('a ratio whose interval contains 1 is neither a win nor a loss', () => {
  const verdicts = (low: number, high: number) =>
    (['higher', 'lower', 'neither'] as const).map((better) => verdictOf({ value: low, interval: [low, high] }, better));
  assert.deepEqual(verdicts(1.01, 2), ['win', 'loss', 'undecided']);
  assert.deepEqual(verdicts(0.5, 0.99), ['loss', 'win', 'undecided']);
  assert.deepEqual(verdicts(0.5, 1.01), ['undecided', 'undecided', 'undecided']);
  assert.equal(verdictOf({ value: 9 }, 'higher'), 'undecided');
});

test('quantiles use the nearest rank', () => {
  const samples = new Samples();
  assert.equal(samples.at(0.5), Number.NaN);
  for (let i = 100; i >= 1; i--) samples.add(i);
  assert.deepEqual(
    [0, 0.01, 0.5, 0.99, 0.999, 1].map((q) => samples.at(q)),
    [1, 1, 50, 99, 100, 100],
  );
  samples.add(1000);
  assert.equal(samples.at(1), 1000);
});

test('samples can exceed the initial capacity', () => {
  const samples = new Samples();
  for (let i = 0; i < 200_000; i++) samples.add(200_000 - i);
  assert.deepEqual([samples.count, samples.at(0.5), samples.at(1)], [200_000, 100_000, 200_000]);
});
