import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OffsetWaiters } from './offset-waiters.ts';

test('calls waiters in order once their offset is reached, and the rest on failure', () => {
  const waiters = new OffsetWaiters();
  const called: string[] = [];
  for (const offset of [1, 2, 2, 5]) waiters.add(offset, (errorCode) => called.push(`${offset}: ${errorCode}`));
  waiters.reach(2, 0);
  assert.deepEqual(called, ['1: 0', '2: 0', '2: 0']);
  assert.equal(waiters.size, 1);
  waiters.fail(6);
  assert.deepEqual(called.slice(3), ['5: 6']);
  assert.equal(waiters.length, 0);
});

test('does not call a cancelled waiter, which may be cancelled repeatedly', () => {
  const waiters = new OffsetWaiters();
  const called: number[] = [];
  waiters.add(1, () => called.push(1));
  const cancel = waiters.add(2, () => called.push(2));
  cancel();
  cancel();
  assert.equal(waiters.size, 1);
  waiters.reach(3, 0);
  cancel();
  assert.deepEqual(called, [1]);
  assert.equal(waiters.size, 0);
  assert.equal(waiters.length, 0);
});

test('keeps the queue proportional to the number of waiters while no offset is reached', () => {
  const waiters = new OffsetWaiters();
  const cancels: (() => void)[] = [];
  for (let offset = 0; offset < 100_000; offset++) {
    cancels.push(waiters.add(offset, () => assert.fail('was cancelled')));
    if (cancels.length > 100) cancels.shift()!();
    assert.ok(waiters.length <= 2 * waiters.size + 64, `${waiters.length} slots for ${waiters.size} waiters`);
  }
});

test('a waiter may add another one while waiters are called', () => {
  const waiters = new OffsetWaiters();
  const called: string[] = [];
  waiters.add(1, () => {
    called.push('first');
    waiters.add(2, () => called.push('again'));
  });
  waiters.add(1, () => called.push('second'));
  waiters.reach(1, 0);
  assert.deepEqual(called, ['first', 'second']);
  waiters.reach(2, 0);
  assert.deepEqual(called, ['first', 'second', 'again']);
});
