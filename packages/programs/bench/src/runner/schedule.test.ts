import assert from 'node:assert/strict';
import { test } from 'node:test';
import { alternate } from './rounds.ts';
import { Schedule } from './schedule.ts';

/** Returns the systems in the order of their runs, each of which takes 1 ms. */
function orderOf(rounds: number, deadlineMs: number): string {
  let order = '';
  for (const { system } of alternate(['A', 'B'], rounds, deadlineMs, () => order.length)) order += system;
  return order;
}

test('every other round reverses the order of the systems', () => {
  assert.equal(orderOf(3, Number.POSITIVE_INFINITY), 'ABBAAB');
});

test('rounds end before the deadline, in pairs, but not before the fourth', () => {
  assert.equal(orderOf(12, 15), 'ABBA'.repeat(3));
  assert.equal(orderOf(12, 16), 'ABBA'.repeat(4));
  assert.equal(orderOf(12, 0), 'ABBA'.repeat(2));
});

test('later scenarios make up for a slow one, and the last one ends at the limit', () => {
  const schedule = new Schedule([2, 1, 1], 100);
  assert.deepEqual([schedule.deadlineOf(0, 0), schedule.deadlineOf(1, 70), schedule.deadlineOf(2, 80)], [50, 85, 100]);
  assert.deepEqual([schedule.secondsLeft(1, 70), schedule.secondsLeft(2, 110)], [30, 0]);
});

test('without a limit, there is no deadline, and the time left is extrapolated', () => {
  const schedule = new Schedule([20, 10, 30], Number.POSITIVE_INFINITY);
  assert.equal(schedule.deadlineOf(1, 40), Number.POSITIVE_INFINITY);
  assert.deepEqual([schedule.secondsLeft(0, 5), schedule.secondsLeft(1, 40)], [60, 80]);
});
