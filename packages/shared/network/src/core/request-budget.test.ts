import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestBudget } from './request-budget.ts';

test('is used up by queued requests or by bytes, until they are released', () => {
  const budget = new RequestBudget(2, 100);
  budget.onArrived(10);
  assert.equal(budget.isUsedUp, false);
  budget.onArrived(10);
  assert.equal(budget.isUsedUp, true);
  budget.onStarted(1);
  assert.equal(budget.isUsedUp, false);
  budget.onArrived(90);
  budget.onStarted(2);
  assert.equal(budget.isUsedUp, true, 'running requests still take memory');
  budget.release(20);
  assert.equal(budget.isUsedUp, false);
});

test('large requests wait for memory in order, but the first one may exceed the budget', () => {
  const budget = new RequestBudget(500, 100);
  const woken: string[] = [];
  const first = (): void => void woken.push('first');
  const second = (): void => void woken.push('second');
  assert.equal(
    budget.reserve(250, () => assert.fail()),
    true,
  );
  assert.equal(budget.reserve(50, first), false);
  assert.equal(budget.reserve(50, first), false);
  assert.equal(budget.reserve(50, second), false);
  assert.equal(budget.isAwaited, true);
  budget.release(100);
  assert.deepEqual(woken, []);
  budget.release(150);
  assert.deepEqual(woken, ['first', 'second']);
  assert.equal(budget.isAwaited, false);
});

test('does not call back after stopWaiting', () => {
  const budget = new RequestBudget(500, 100);
  budget.onArrived(100);
  const gone = (): void => assert.fail();
  assert.equal(budget.reserve(1, gone), false);
  budget.stopWaiting(gone);
  budget.release(100);
});
