import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Throttle } from './throttle.ts';

test('returns the wait that brings the average down to the limit, at most every 300 ms', () => {
  const throttle = new Throttle(1000, 0);
  assert.equal(throttle.observe(900, 100), 0);
  assert.equal(throttle.observe(100, 400), 600);
  throttle.onWaited(1000);
  assert.equal(throttle.observe(250, 1200), 0);
  assert.equal(throttle.observe(50, 1301), 0);
  assert.equal(throttle.observe(1000, 1500), 0);
  assert.equal(throttle.observe(0, 1602), 699);
});

test('never waits without a limit', () => {
  assert.equal(new Throttle(Number.MAX_VALUE, 0).observe(1e12, 301), 0);
});
