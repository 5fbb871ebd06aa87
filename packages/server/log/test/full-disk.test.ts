/** Which writes a log directory accepts as its disk fills up. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogConfig } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { buildEndTransactionMarkerBatch, ControlRecordType } from '@skarab/records';
import { batchOf } from '../src/testing/log-fixture.ts';
import { at, ManagerFixture } from '../src/testing/manager-fixture.ts';

const CAPACITY = 800_000;
const RESERVE = CAPACITY / 8;
const { NONE, KAFKA_STORAGE_ERROR } = ErrorCode;

async function openDisk(config: Partial<LogConfig> = {}, capacity = CAPACITY) {
  const fixture = new ManagerFixture();
  const { storage } = fixture;
  fixture.config = { ...fixture.config, ...config };
  storage.setCapacity(capacity, '/a');
  const manager = await fixture.open({ logDirs: ['/a', '/b'] });
  await fixture.pass(0);

  /** Appends about 10 kB. */
  const produce = (topic: string, key = 0, directory = '/a'): ErrorCode => {
    const log = manager.getOrCreate(at(topic), { directory });
    return log.appendAsLeader(batchOf([String(key).padEnd(5000)]), { leaderEpoch: 0 }).errorCode;
  };
  /** Produces within one turn of the event loop, so that no timer runs and nothing is written meanwhile. */
  const burst = async (topic: string, count: number, keys = count, directory = '/a'): Promise<void> => {
    for (let i = 0; i < count; i++) produce(topic, i % keys, directory);
    await fixture.settle();
    manager.get(at(topic))!.updateHighWatermark(count);
  };
  return { fixture, storage, manager, produce, burst, free: () => storage.space('/a').usableBytes };
}

test('a burst stops at the reserve, and writes resume a second after the retention is lowered', async () => {
  const { fixture, manager, produce, burst, free } = await openDisk();
  await burst('t', 200);
  await fixture.pass(1000);
  assert.ok(Math.abs(free() - RESERVE) < 11_000, String(free()));
  assert.deepEqual([produce('t'), produce('elsewhere', 0, '/b')], [KAFKA_STORAGE_ERROR, NONE]);
  assert.equal(manager.getOrCreate(at('new')).logDir, '/b');

  manager.updateConfig(at('t'), { ...fixture.config, retentionMs: 1 });
  await fixture.pass(1000);
  assert.deepEqual([produce('t'), fixture.failures], [NONE, []]);
});

for (const topic of ['__consumer_offsets', '__transaction_state', '__share_group_state', '__remote_log_metadata']) {
  test(`${topic} may use most of the reserve, but not all`, async () => {
    const { fixture, produce, burst, free } = await openDisk();
    await burst('t', 200);
    assert.equal(produce(topic), NONE);
    await burst(topic, 200);
    assert.ok(free() > 0 && free() < RESERVE / 5, String(free()));
    assert.deepEqual(fixture.failures, []);
  });
}

test('a follower without room for records still copies a transaction marker', async () => {
  const { fixture, storage, manager } = await openDisk();
  const log = manager.getOrCreate(at('t'), { directory: '/a' });
  storage.fill(0, '/a');
  await fixture.pass(1000);

  const producer = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0 };
  const marker = buildEndTransactionMarkerBatch({ ...producer, type: ControlRecordType.COMMIT, timestamp: 0 });
  const outcomes = [batchOf(['a']), marker].map((bytes) => log.appendAsFollower(bytes, { leaderEpoch: 0 }).errorCode);
  assert.deepEqual(outcomes, [KAFKA_STORAGE_ERROR, NONE]);
});

test('notices during a burst that another program has filled the disk', async () => {
  const { fixture, storage, produce, burst } = await openDisk();
  storage.fill(0, '/a');
  await burst('t', 200);
  assert.deepEqual([produce('t'), produce('__consumer_offsets'), fixture.failures], [KAFKA_STORAGE_ERROR, NONE, []]);
  storage.heal();
  await fixture.pass(1000);
  assert.equal(produce('t'), NONE);
});

test('accepts writes on a disk of 2 TB with 40 MB left, and on one that reports no size', async () => {
  const { fixture, storage, produce } = await openDisk({}, 2e12);
  storage.fill(40e6, '/a');
  await fixture.pass(1000);
  assert.equal(produce('t'), NONE);
  await fixture.settle();

  storage.space = () => ({ totalBytes: 0, usableBytes: 0 });
  await fixture.pass(1000);
  assert.equal(produce('t'), NONE);
});

test('a move fails before it makes its target full', async () => {
  const { fixture, manager, produce, burst } = await openDisk();
  await burst('large', 100, 100, '/b');
  manager.moves.begin(at('large'), '/a');
  await assert.rejects(async () => {
    for (let i = 0; i < 100; i++) await manager.moves.copy(at('large'), 1);
  }, /is full/);
  assert.deepEqual([produce('t'), fixture.failures], [NONE, []]);
});

const compacted = { compact: true, delete: false };

test('compaction waits while a cleaned segment would make the disk full', async () => {
  const { fixture, storage, manager, produce, burst } = await openDisk(compacted);
  await burst('t', 38);
  const log = manager.get(at('t'))!;
  log.roll();
  await fixture.pass(15_000);
  assert.deepEqual([manager.cleaner!.firstDirtyOffset(log), produce('t'), fixture.failures], [0, NONE, []]);

  storage.setCapacity(2 * CAPACITY, '/a');
  for (let i = 0; i < 3; i++) await fixture.pass(15_000);
  assert.equal(manager.cleaner!.firstDirtyOffset(log), 38);
});

test('compaction frees a full disk, one segment after the other', async () => {
  const { fixture, produce, burst } = await openDisk({ ...compacted, segmentBytes: 45_000 });
  for (let i = 0; i < 3; i++) {
    await burst('t', 200, 50);
    await fixture.pass(1000);
  }
  assert.equal(produce('t'), KAFKA_STORAGE_ERROR);
  for (const durationMs of [15_000, 1000]) await fixture.pass(durationMs);
  assert.deepEqual([produce('t'), fixture.failures], [NONE, []]);
});
