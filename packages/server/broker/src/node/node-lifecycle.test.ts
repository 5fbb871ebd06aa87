import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { NodeLifecycle } from './node-lifecycle.ts';

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('stops the components in reverse order, whether or not one fails', async () => {
  const lifecycle = new NodeLifecycle(new ManualClock(0), silentLogger);
  const stopped: string[] = [];
  lifecycle.onStop(() => void stopped.push('first'));
  lifecycle.onStop(() => Promise.reject(new Error('broken')));
  lifecycle.onStop(() => void stopped.push('last'));
  await Promise.all([lifecycle.stop(), lifecycle.stop()]);
  assert.deepEqual(stopped, ['last', 'first']);
  await lifecycle.ended;
});

for (const outcome of ['succeeds', 'fails']) {
  test(`stops components that start after the time limit, when the late start ${outcome}`, async () => {
    const clock = new ManualClock(0);
    const lifecycle = new NodeLifecycle(clock, silentLogger);
    const stopped: string[] = [];
    const slow = Promise.withResolvers<void>();

    const started = lifecycle.start(
      async () => {
        lifecycle.onStop(() => void stopped.push('early'));
        await slow.promise;
        lifecycle.onStop(() => void stopped.push('late'));
        if (outcome === 'fails') throw new Error('no quorum');
      },
      { maxMs: 1000 },
    );

    const rejected = assert.rejects(started, /not started within 1000 ms/);
    clock.advance(1000);
    await rejected;
    assert.deepEqual(stopped, ['early']);

    slow.resolve();
    await settle();
    assert.deepEqual(stopped, ['early', 'late']);
  });
}
