import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OffsetHistory } from './offset-history.ts';

function historyOf(...samples: readonly (readonly [offset: number, ms: number])[]): OffsetHistory {
  const history = new OffsetHistory();
  for (const [offset, ms] of samples) history.record(offset, ms);
  return history;
}

test('interpolates between samples', () => {
  const history = historyOf([0, 0], [100, 1000], [200, 5000]);
  assert.equal(history.ageOf(50, 6000), 5500);
  assert.equal(history.ageOf(150, 6000), 3000);
  assert.equal(history.ageOf(200, 6000), 0, 'no record yet');
});

test('extrapolates before the first sample at the average rate', () => {
  const history = historyOf([100, 1000], [200, 2000]);
  assert.equal(history.ageOf(0, 2000), 2000);
  assert.equal(historyOf([100, 1000]).ageOf(0, 3000), 2000, 'one sample: at least since then');
});

test('the age grows while nothing is appended', () => {
  const history = historyOf([0, 0], [10, 1000], [10, 60_000]);
  assert.equal(history.ageOf(9, 61_000), 60_100);
});

test('a record after a pause is as old as the end of the pause', () => {
  const history = historyOf([10, 0], [10, 60_000], [11, 61_000]);
  assert.equal(history.ageOf(10, 62_000), 2000);
});

test('forgets earlier offsets after a truncation', () => {
  const history = historyOf([0, 0], [100, 1000], [50, 2000]);
  assert.equal(history.ageOf(10, 3000), 1000);
});

test('keeps the whole time span with few samples', () => {
  const history = new OffsetHistory();
  for (let i = 0; i <= 1000; i++) history.record(i * 10, i * 100);
  assert.ok(Math.abs(history.ageOf(5000, 100_000) - 50_000) < 500);
});
