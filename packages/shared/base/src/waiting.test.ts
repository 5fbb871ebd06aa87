import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualClock } from './testing/manual-clock.ts';
import { sleep, withDeadline } from './waiting.ts';

const isPending = (promise: Promise<unknown>) => Promise.race([promise.then(() => false), setImmediate(true)]);

test('sleep resolves after its delay, and leaves no listener on its signal', async () => {
  const clock = new ManualClock(0);
  const { signal } = new AbortController();
  const slept = sleep(clock, 10, signal);
  clock.advance(9);
  assert.ok(await isPending(slept));
  clock.advance(1);
  await slept;
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
});

test('sleep resolves early if its signal is aborted, before or during the delay', async () => {
  const clock = new ManualClock(0);
  const controller = new AbortController();
  const slept = sleep(clock, 10, controller.signal);
  controller.abort();
  assert.ok(!(await isPending(slept)));
  assert.ok(!(await isPending(sleep(clock, 10, controller.signal))));
});

test('withDeadline settles as the work does, and then does not call onTimeout', async () => {
  const clock = new ManualClock(0);
  let timeouts = 0;
  const onTimeout = () => timeouts++;
  assert.equal(await withDeadline(clock, 10, Promise.resolve('done'), onTimeout), 'done');
  await assert.rejects(withDeadline(clock, 10, Promise.reject(new Error('failed')), onTimeout), /failed/);
  clock.advance(10);
  assert.equal(timeouts, 0);
});

test('withDeadline settles as onTimeout does if the work is late, and ignores its later failure', async () => {
  const clock = new ManualClock(0);
  const work = Promise.withResolvers<string>();
  const returned = withDeadline(clock, 10, work.promise, () => 'late');
  const thrown = withDeadline(clock, 10, work.promise, () => assert.fail('too late'));
  clock.advance(10);
  work.reject(new Error('ignored'));
  await assert.rejects(thrown, /too late/);
  assert.equal(await returned, 'late');
});
