import assert from 'node:assert/strict';
import { ManualClock } from '@skarab/base/testing';
import { type FrameHandler, RequestBudget } from '@skarab/network';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { closed, testOnBoth } from './test-listener.ts';

/** Parks every request. */
const parking: FrameHandler = { overlaps: () => false, handle: () => {}, onClosed: () => {} };

function frameOf(size: number, sentBytes = size): Buffer {
  const bytes = Buffer.alloc(4 + sentBytes);
  bytes.writeInt32BE(size);
  return bytes;
}

for (const [title, frames] of Object.entries({
  'an incomplete request behind a parked one': [frameOf(1), frameOf(1), frameOf(4 << 20, 1_200_000)],
  'a complete request behind a parked one': [frameOf(1), frameOf(2 << 20)],
  'a parked request': [frameOf(2 << 20)],
}))
  testOnBoth(
    `closes a connection that keeps the memory of others with ${title}`,
    async ({ bindListener, openSocket }, t) => {
      const clock = new ManualClock(0);
      const budget = new RequestBudget(500, 1 << 20);
      const listener = await bindListener(parking, { budget, clock, maxRequestBytes: 10 << 20, maxIdleMs: -1 });
      t.after(() => {
        listener.closeAll();
        return listener.stop(0);
      });
      listener.open();

      const greedy = await openSocket(listener);
      let isClosed = false;
      void closed(greedy).then(() => (isClosed = true));
      greedy.write(Buffer.concat(frames));
      await until(() => budget.isUsedUp);
      clock.advance(60_000);
      assert.equal(listener.connectionCount, 1, 'no other client needs the memory');

      (await openSocket(listener)).write(frameOf(2 << 20));
      await until(() => budget.isAwaited);
      while (!isClosed) {
        greedy.write(Buffer.of(0));
        clock.advance(5000);
        await simulateDelay(10);
      }
    },
  );

testOnBoth('a client of a dual-stack listener has its IPv4 address', async ({ bindListener, openSocket }, t) => {
  const listener = await bindListener(parking, { host: '::ffff:127.0.0.1' }).catch(() => undefined);
  if (listener === undefined) return t.skip('this machine has no IPv6');
  t.after(() => listener.stop(0));
  listener.open();
  await openSocket(listener);
  await until(() => listener.connectionCount > 0);
  assert.equal([...listener.connections()][0]?.remoteAddress, '127.0.0.1');
});
