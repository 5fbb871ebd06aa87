import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { untilExpired } from './stream-ends.ts';

test('an idle stream ends when the certificate of its caller expires', async () => {
  const clock = new ManualClock(0);
  const caller = { principal: { type: 'User', name: 'CN=alice' }, expiresAtMs: clock.nowMs() + 5000 };
  async function* items(): AsyncGenerator<number> {
    yield* [1, 2];
    await new Promise(() => {});
  }
  const stream = untilExpired(items(), caller, clock)[Symbol.asyncIterator]();
  assert.equal((await stream.next()).value, 1);
  clock.advance(4999);
  assert.equal((await stream.next()).value, 2);
  const waiting = stream.next();
  clock.advance(1);
  await assert.rejects(waiting, { status: 401, message: 'the certificate has expired' });
});
