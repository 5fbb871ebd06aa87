import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Clock, systemClock } from '@skarab/base';
import type { CommittedOffset } from '@skarab/coordinator';
import { ConsumerLag } from './consumer-lag.ts';

const at = (partition: number, offset: number): CommittedOffset => ({ groupId: 'g', topic: 't', partition, offset });

test('reports the lag in records and in time, from the ends seen at earlier refreshes', async () => {
  let [nowMs, end, committed] = [0, 0, 0];
  const clock: Clock = { ...systemClock, monotonicMs: () => nowMs };
  const lag = new ConsumerLag({
    committedOffsets: () => [at(0, committed)],
    endOffset: async () => ({ offset: end }),
    clock,
  });
  assert.deepEqual([...lag.positions()], [], 'nothing is known before the first refresh');
  await lag.refresh();
  [nowMs, end] = [10_000, 100];
  await lag.refresh();
  nowMs = 12_000;
  assert.deepEqual([...lag.positions()], [{ ...at(0, 0), lag: 100, lagSeconds: 12 }]);
  committed = 100;
  assert.deepEqual([...lag.positions()], [{ ...at(0, 100), lag: 0, lagSeconds: 0 }]);
});

test('a broker that does not respond delays a refresh only for a while, and partitions without end have no lag', async () => {
  const clock: Clock = {
    ...systemClock,
    after: (_delayMs, callback) => systemClock.after(0, callback),
  };
  const lag = new ConsumerLag({
    committedOffsets: () => [at(0, 5), at(1, 5), at(2, 5)],
    endOffset: ({ partition }) => {
      if (partition === 0) return new Promise(() => {});
      return Promise.resolve(partition === 1 ? { errorCode: 5 } : { offset: 7 });
    },
    clock,
  });
  await lag.refresh();
  assert.deepEqual(
    [...lag.positions()].map((position) => [position.partition, position.lag]),
    [[2, 2]],
  );
});
