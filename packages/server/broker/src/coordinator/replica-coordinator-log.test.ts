import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig } from '@skarab/config';
import { LogHost, openPartitionLogNow } from '@skarab/log';
import { buildBatch } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import type { Partition } from '../replica/partition.ts';
import { ReplicaSet } from '../replica/replica-set.ts';
import { ReplicaCoordinatorLog } from './replica-coordinator-log.ts';

test('reads batches that were written before loading but are not flushed yet', async () => {
  const clock = new ManualClock(0);
  const host = new LogHost({ storage: new MemoryStorage(), clock, tailCacheBytes: 0 });
  const log = openPartitionLogNow(host, '/data/offsets-0', { config: { ...defaultLogConfig, flushMessages: 1 } });
  log.appendAsLeader(buildBatch({ records: [{ key: null, value: Buffer.from('v'), timestamp: 1 }] }), {
    leaderEpoch: 0,
  });
  host.writer.flushStaged();
  assert.equal(log.logEndOffset, 0);

  const replicas = new ReplicaSet();
  replicas.put({ topic: 'offsets', index: 0, topicId: 'id', log } as Partition);
  const offsets: number[] = [];
  const reading = new ReplicaCoordinatorLog('offsets', replicas, clock, 1000).readAll(0, ({ baseOffset }) => {
    offsets.push(baseOffset);
    return true;
  });
  for (let i = 0; i < 10; i++) {
    clock.runSoon();
    await new Promise((resolve) => setImmediate(resolve));
  }
  assert.deepEqual([(await reading).logEndOffset, offsets], [1, [0]]);
});

test('reads up to the log end even if compaction has removed the last records', async () => {
  const clock = new ManualClock(0);
  const host = new LogHost({ storage: new MemoryStorage(), clock, tailCacheBytes: 0 });
  const log = openPartitionLogNow(host, '/data/offsets-0');
  const batchAt = (baseOffset: number) =>
    buildBatch({ baseOffset, records: [{ key: Buffer.from('k'), value: null, timestamp: 1 }] });
  for (const offset of [0, 5]) log.appendAsFollower(batchAt(offset), { leaderEpoch: 0 });
  log.truncateTo(5);
  const replicas = new ReplicaSet();
  replicas.put({ topic: 'offsets', index: 0, topicId: 'id', log } as Partition);
  const reading = new ReplicaCoordinatorLog('offsets', replicas, clock, 1000).readAll(0, () => true);
  clock.runSoon();
  assert.equal((await reading).logEndOffset, 5);
});

test('reads in pieces of the configured size', async () => {
  const clock = new ManualClock(0);
  const host = new LogHost({ storage: new MemoryStorage(), clock, tailCacheBytes: 0 });
  const log = openPartitionLogNow(host, '/data/offsets-0');
  const batch = () => buildBatch({ records: [{ key: null, value: Buffer.alloc(100), timestamp: 1 }] });
  for (let i = 0; i < 6; i++) log.appendAsLeader(batch(), { leaderEpoch: 0 });
  host.writer.flushStaged();
  const replicas = new ReplicaSet();
  replicas.put({ topic: 'offsets', index: 0, topicId: 'id', log } as Partition);

  const loadBufferBytes = 2 * batch().byteLength + 10;
  let turns = 0;
  let isDone = false;
  const reading = new ReplicaCoordinatorLog('offsets', replicas, clock, loadBufferBytes)
    .readAll(0, () => true)
    .then(() => (isDone = true));
  for (; !isDone && turns < 100; turns++) {
    clock.runSoon();
    await new Promise((resolve) => setImmediate(resolve));
  }

  await reading;
  assert.equal(turns, 3);
});
