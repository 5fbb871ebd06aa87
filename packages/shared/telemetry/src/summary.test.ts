import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Summary } from './summary.ts';

const QUANTILES = [0.5, 0.99];

test('quantiles are at most an eighth off', () => {
  const summary = new Summary();
  for (let value = 1; value <= 1000; value++) summary.observe(value / 10);
  const [median, tail] = summary.quantiles(QUANTILES, 0);
  assert.ok(Math.abs(median! - 50) < 50 / 8, String(median));
  assert.ok(Math.abs(tail! - 99) < 99 / 8, String(tail));
  assert.deepEqual([summary.count, Math.round(summary.sum)], [1000, 50050]);
});

test('forgets values after two windows, but keeps their sum', () => {
  const summary = new Summary();
  summary.observe(8);
  assert.ok(summary.quantiles(QUANTILES, 0)[0]! > 7);
  assert.ok(summary.quantiles(QUANTILES, 59_000)[0]! > 7, 'in the same window');
  assert.ok(summary.quantiles(QUANTILES, 60_000)[0]! > 7, 'the window moves after this read');
  assert.deepEqual(summary.quantiles(QUANTILES, 61_000), [0, 0]);
  assert.equal(summary.sum, 8);
  assert.deepEqual(summary.recent(61_000), { mean: Number.NaN, max: Number.NaN });
});

test('takes the smallest and the largest values', () => {
  const summary = new Summary();
  summary.observe(0);
  assert.ok(summary.quantiles([1], 0)[0]! <= 0.001);
  summary.observe(1e12);
  assert.ok(summary.quantiles([1], 0)[0]! > 4e6);
});

test('mean and maximum are those of the last two windows', () => {
  const summary = new Summary();
  summary.observe(10);
  assert.deepEqual(summary.recent(0), { mean: 10, max: 10 });
  summary.observe(2);
  summary.observe(4);
  assert.deepEqual(summary.recent(60_000), { mean: 16 / 3, max: 10 });
  assert.deepEqual(summary.recent(60_000), { mean: 3, max: 4 });
});
