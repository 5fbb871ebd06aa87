import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recentRate } from './recent-rate.ts';

test('returns the increase per second over at least half a minute', () => {
  let [count, ms] = [0, 1000];
  const rate = recentRate(
    () => count,
    () => ms,
  );
  assert.equal(rate(), 0);
  [count, ms] = [300, 31_000];
  assert.equal(rate(), 10, 'since the start');
  [count, ms] = [300, 61_000];
  assert.equal(rate(), 5, 'the previous window counts');
  assert.equal(rate(), 0, 'the first window does not count any more');
});
