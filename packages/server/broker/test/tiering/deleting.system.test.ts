/** Retention of remote segments, and their deletion with records, topics and tiering. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import {
  deleteRecordsApi,
  deleteTopicsApi,
  ErrorCode,
  newDeleteRecordsRequest,
  newDeleteTopicsRequest,
} from '@skarab/protocol';
import {
  EARLIEST,
  EARLIEST_LOCAL,
  LATEST_TIERED,
  PER_SEGMENT,
  TieredCluster,
  TOPIC,
  valuesUpTo,
} from './tiered-cluster.ts';

const deletion = newDeleteTopicsRequest({ timeoutMs: 5000, topics: [{ name: TOPIC, topicId: ZERO_UUID }] });

test('deletes remote segments by retention.bytes and retention.ms, and never with an empty cleanup.policy', async (t) => {
  const tiered = await TieredCluster.start(t);
  const nowMs = tiered.simulation.clock.nowMs();
  await tiered.produce(6 * PER_SEGMENT, { timestampOf: (offset) => nowMs - (offset < 20 ? 60_000 : 0) });
  await tiered.untilRemote(30);
  await tiered.alter({ 'cleanup.policy': '', 'retention.bytes': '3500' });
  await tiered.simulation.pass(500);
  assert.equal(tiered.stored.length, 6);
  await tiered.alter({ 'cleanup.policy': 'delete' });
  await tiered.until(() => tiered.stored.length === 4);
  assert.equal((await tiered.fetch(9)).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
  assert.deepEqual(await tiered.consume(10), valuesUpTo(30, 10));
  await tiered.alter({ 'retention.ms': '50000' });
  await tiered.until(() => tiered.segments().length === 2);
  assert.deepEqual([tiered.store.memory.objects.size, await tiered.offsets(EARLIEST)], [2 * 3, [20]]);
});

test('deletes the segments below the offset of DeleteRecords, and keeps that offset after a power loss', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(4 * PER_SEGMENT);
  await tiered.untilRemote(20);
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 12n }] }];
  await tiered.call(deleteRecordsApi, newDeleteRecordsRequest({ timeoutMs: 5000, topics }));
  await tiered.until(() => tiered.stored.length === 2);
  await tiered.simulation.crash(1);
  await tiered.restart(1);
  assert.deepEqual(await tiered.offsets(EARLIEST, EARLIEST_LOCAL), [12, 20]);
  assert.deepEqual(await tiered.consume(12), valuesUpTo(20, 12));
});

test('finds a time after DeleteRecords, while the deleted segments are still on disk', async (t) => {
  const tiered = await TieredCluster.start(t, { properties: { 'log.retention.check.interval.ms': '3600000' } });
  await tiered.produce(3 * PER_SEGMENT);
  tiered.log().maybeIncrementLogStartOffset(12);
  assert.equal(tiered.log().segmentBaseOffsets[0], 0);
  assert.deepEqual(await tiered.offsets(0), [12]);
});

test('has made the log start offset durable when it deletes the first object', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(4 * PER_SEGMENT);
  await tiered.untilRemote(20);

  const [{ delete: before }, { logDir }] = [tiered.store.counts, tiered.log()];
  tiered.store.script = (operation) => (operation === 'delete' ? 'hang' : undefined);
  await tiered.alter({ 'retention.bytes': '1500' });
  await tiered.until(() => tiered.store.counts.delete > before);
  await tiered.simulation.crash(1);
  tiered.store.script = () => undefined;
  assert.match(
    Buffer.from(
      tiered.simulation.storages.get(1)!.openForProcess().readFile(`${logDir}/log-start-offset-checkpoint`)!,
    ).toString(),
    /orders 0 10/,
  );

  await tiered.restart(1);
  await tiered.until(() => tiered.segments().length === 2);
  assert.deepEqual([tiered.stored.length, await tiered.consume(10)], [2, valuesUpTo(20, 10)]);
});

test('keeps the earliest offset through restarts and elections', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2 });
  await tiered.produce(3 * PER_SEGMENT);
  for (const id of [1, 2]) await tiered.untilRemote(15, id);
  for (const id of [1, 2]) {
    await tiered.restart(id);
    assert.deepEqual([tiered.leader, await tiered.offsets(EARLIEST)], [3 - id, [0]]);
    assert.deepEqual(await tiered.consume(), valuesUpTo(15));
  }
  assert.deepEqual([tiered.stored.length, await tiered.offsets(LATEST_TIERED)], [3, [14]]);
});

test('raises its log start offset as new leader if the former one has deleted segments unnoticed', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2 });
  await tiered.produce(4 * PER_SEGMENT);
  for (const id of [1, 2]) await tiered.untilRemote(20, id);
  // The follower ignores the log start offset of its leader.
  t.mock.method(tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!, 'onLeaderOffsets', () => {});
  await tiered.alter({ 'retention.bytes': '1500' });
  await tiered.until(() => tiered.segments(2).length === 2);
  await tiered.alter({ 'retention.bytes': '-1' });
  assert.equal(tiered.log(2).logStartOffset, 0);
  await tiered.restart(1);
  assert.deepEqual([tiered.leader, await tiered.offsets(EARLIEST)], [2, [10]]);
});

test('deletes all remote segments with remote.log.delete.on.disable, and tiers again later', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1100' } });
  await tiered.produce(23);
  await tiered.until(() => tiered.stored.length === 4 && tiered.log().localStartOffset === 15);
  await tiered.alter({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
  assert.deepEqual(await tiered.offsets(EARLIEST, LATEST_TIERED), [15, -1]);
  await tiered.until(() => tiered.store.memory.objects.size === 0);
  await tiered.alter({ 'remote.storage.enable': 'true', 'local.retention.bytes': '0' });
  await tiered.untilRemote(23);
  assert.deepEqual(await tiered.consume(15), valuesUpTo(23, 15));
});

test('deletes the segments of a deleted topic', async (t) => {
  const tiered = await TieredCluster.start(t, { properties: { 'remote.log.manager.task.interval.ms': '2000' } });
  await tiered.produce(2 * PER_SEGMENT + 1);
  await tiered.until(() => tiered.log().tier.highestRemoteOffset === 9);
  await tiered.call(deleteTopicsApi, deletion);
  await tiered.until(() => tiered.store.memory.objects.size === 0, 300);
  await tiered.until(() => !tiered.tiering(1).counts.byTopic.has(TOPIC), 300);
});

test('deletes the segments of a deleted topic although the store was down and its last leader has crashed', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 3, replicas: [[3]] });
  await tiered.produce(3 * PER_SEGMENT);
  await tiered.untilRemote(15);
  tiered.store.script = () => 'error';
  await tiered.call(deleteTopicsApi, deletion);
  await tiered.run(tiered.cluster.broker(3).kill());
  await tiered.simulation.pass(500);
  assert.equal(tiered.stored.length, 3);
  tiered.store.script = () => undefined;
  await tiered.until(() => tiered.store.memory.objects.size === 0);
});
