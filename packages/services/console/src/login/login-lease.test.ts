import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { LoginLease } from './login-lease.ts';

test('a login outlasts a short outage, is suspended in a long one, and ends for good with its password', async () => {
  const clock = new ManualClock(0);
  let isCorrect: boolean | undefined;
  const lease = new LoginLease(async () => isCorrect ?? Promise.reject(new Error('no broker')), clock);
  const after = (ms: number, state: boolean | undefined): Promise<boolean> => {
    isCorrect = state;
    clock.advance(ms);
    return lease.isValid();
  };
  assert.equal(await after(10_000, undefined), true);
  await assert.rejects(after(290_000, undefined), /cannot confirm/);
  assert.deepEqual(
    [await after(10_000, true), await after(10_000, false), await after(10_000, true)],
    [true, false, false],
  );
});
