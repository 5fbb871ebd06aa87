import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConcurrencyLimit } from './concurrency-limit.ts';

test('runs a limited number of operations at a time, in order, and continues after a failure', async () => {
  const limit = new ConcurrencyLimit(2);
  const started: number[] = [];
  let running = 0;
  let most = 0;

  const work = (i: number) =>
    limit.run(async () => {
      started.push(i);
      most = Math.max(most, ++running);
      await new Promise((resolve) => setImmediate(resolve));
      running--;
      if (i === 1) throw new Error('one fails');
      return i;
    });

  const results = await Promise.allSettled([0, 1, 2, 3, 4].map(work));
  assert.deepEqual(started, [0, 1, 2, 3, 4]);
  assert.equal(most, 2);
  assert.deepEqual(
    results.map((result) => result.status === 'fulfilled'),
    [true, false, true, true, true],
  );
});

test('an operation whose signal is aborted leaves the queue, but keeps a slot that it has', async () => {
  const limit = new ConcurrencyLimit(1);
  const controller = new AbortController();
  const first = Promise.withResolvers<void>();
  const running = limit.run(() => first.promise, controller.signal);
  const waiting = limit.run(async () => assert.fail(), controller.signal);
  const last = limit.run(async () => 'last');
  controller.abort();
  await assert.rejects(waiting, { name: 'AbortError' });
  assert.deepEqual([limit.pendingCount, limit.waitingCount], [2, 1]);
  first.resolve();
  assert.deepEqual(await Promise.all([running, last]), [undefined, 'last']);
});
