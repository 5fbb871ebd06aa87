/** Copying segments to remote storage, and deleting them from the disk. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigResourceType } from '@skarab/config';
import { clientOf } from '../replication/cluster-client.ts';
import { TransactionClient } from '../replication/transaction-client.ts';
import {
  EARLIEST,
  EARLIEST_LOCAL,
  LATEST,
  LATEST_TIERED,
  PENDING_UPLOAD,
  PER_SEGMENT,
  TieredCluster,
  TOPIC,
  UNVERIFIED_START,
  valueAt,
  valuesUpTo,
} from './tiered-cluster.ts';

test('keeps local.retention.bytes on disk and the rest in the store, and reads across the border', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1100' } });
  assert.deepEqual(await tiered.offsets(LATEST_TIERED, PENDING_UPLOAD), [-1, -1]);
  await tiered.produce(23);
  await tiered.untilRemote(15);
  await tiered.until(() => tiered.log().tier.highestRemoteOffset === 19);
  const offsets = await tiered.offsets(EARLIEST, EARLIEST_LOCAL, LATEST_TIERED, PENDING_UPLOAD, LATEST);
  assert.deepEqual(offsets, [0, 15, 19, 20, 23]);
  assert.deepEqual([tiered.stored.length, tiered.log().segmentBaseOffsets], [4, [15, 20]]);
  for (const from of [0, 7, 14]) assert.deepEqual(await tiered.consume(from), valuesUpTo(23, from));
  assert.deepEqual(tiered.warnings, []);
});

test('rolls and copies the active segment once it is older than local.retention.ms', async (t) => {
  const configs = { 'local.retention.bytes': '-2', 'local.retention.ms': '1500' };
  const tiered = await TieredCluster.start(t, { configs });
  await tiered.produce(7);
  await tiered.simulation.pass(1200);
  assert.deepEqual([tiered.stored.length, tiered.log().localStartOffset], [1, 0]);
  await tiered.untilRemote(7);
  assert.deepEqual([tiered.log().size, await tiered.consume()], [0, valuesUpTo(7)]);
});

test('deletes a copied segment from the disk although its timestamps are in the future', async (t) => {
  const configs = { 'local.retention.bytes': '-2', 'local.retention.ms': '1500' };
  const tiered = await TieredCluster.start(t, { configs });
  await tiered.produce(7, { timestampOf: () => tiered.simulation.clock.nowMs() + 3_000_000 });
  await tiered.untilRemote(7);
  assert.deepEqual(await tiered.consume(), valuesUpTo(7));
});

test('copies a segment only after remote.copy.lag.ms, and does not count it as lag before', async (t) => {
  const configs = { 'local.retention.bytes': '-2', 'remote.copy.lag.ms': '5000' };
  const tiered = await TieredCluster.start(t, { configs });
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.simulation.pass(4000);
  assert.deepEqual([tiered.stored.length, tiered.log().tier.copyLag.segments], [0, 0]);
  await tiered.simulation.pass(2000);
  assert.equal(tiered.stored.length, 1);

  await tiered.produce(PER_SEGMENT, { timestampOf: () => tiered.simulation.clock.nowMs() + 3_000_000 });
  await tiered.simulation.pass(1000);
  assert.equal(tiered.stored.length, 2, 'a timestamp from the future delays nothing');
});

test('copies a segment only after remote.copy.lag.bytes of newer records, which can change', async (t) => {
  const properties = { 'log.remote.copy.lag.ms': '-1', 'log.remote.copy.lag.bytes': '1500' };
  const tiered = await TieredCluster.start(t, { properties, configs: { 'local.retention.bytes': '-2' } });
  const storedAfter = async (count: number): Promise<number> => {
    await tiered.produce(count);
    await tiered.simulation.pass(2000);
    return tiered.stored.length;
  };
  // A batch has 190 bytes.
  assert.deepEqual([await storedAfter(PER_SEGMENT + 7), await storedAfter(1)], [0, 1]);
  await tiered.alter({ 'remote.copy.lag.bytes': '0' });
  assert.equal(await storedAfter(0), 2);
});

test('delays no copy beyond the local retention, although the default of that was lowered later', async (t) => {
  const configs = { 'local.retention.bytes': '-2', 'remote.copy.lag.ms': '3600000' };
  const tiered = await TieredCluster.start(t, { configs });
  await tiered.produce(7);
  await tiered.alter({ 'log.local.retention.ms': '1500' }, ConfigResourceType.BROKER);
  await tiered.untilRemote(7);
  assert.deepEqual(await tiered.consume(), valuesUpTo(7));
});

test('deletes no local segment while the store fails, and copies nothing of an open transaction', async (t) => {
  const tiered = await TieredCluster.start(t);
  tiered.store.script = () => 'error';
  await tiered.produce(2 * PER_SEGMENT);

  const client = new TransactionClient(clientOf(tiered.simulation), 'id', 'addedByBrokers');
  t.after(() => client.close());
  await tiered.run(client.producer.initialize());
  await tiered.run(client.producer.send(TOPIC, 0, [valueAt(10)]));
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.until(() => tiered.tiering().counts.total.copyErrors >= 5);
  assert.equal(tiered.log().localStartOffset, 0);
  assert.ok(tiered.log().tier.copyLag.segments >= 4);
  assert.match(tiered.warnings.join('\n'), /cannot copy a segment to remote storage.*injected fault/);

  tiered.store.script = () => undefined;
  await tiered.untilRemote(10);
  await tiered.simulation.pass(1000);
  assert.deepEqual([tiered.stored.length, tiered.log().localStartOffset], [2, 10]);

  await tiered.run(client.producer.end(true));
  await tiered.untilRemote(22);
  assert.deepEqual(await tiered.consume(), valuesUpTo(21));
});

test('leaves only finished segments after twenty failed copies, which never count for retention.bytes', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'retention.bytes': '4000' } });
  const faults = ['half', 'lostResponse'] as const;
  let failed = 0;
  tiered.store.script = (operation, key) => {
    if (operation === 'delete') return failed < 20 ? 'error' : undefined;
    return key.includes('00000000000000000010') && failed < 20 ? faults[failed++ % 2] : undefined;
  };
  await tiered.produce(4 * PER_SEGMENT);
  await tiered.untilRemote(20);
  await tiered.until(() => tiered.segments().length === 4);
  const { objects, unfinishedUploads } = tiered.store.memory;
  assert.deepEqual([failed, objects.size, unfinishedUploads.size], [20, 4 * 3, 0]);
  assert.deepEqual(await tiered.consume(), valuesUpTo(20));
});

test('goes on copying after a request that never gets a response', async (t) => {
  const tiered = await TieredCluster.start(t);
  let hangs = 1;
  tiered.store.script = (_, key) => (key.endsWith('.log') && hangs-- > 0 ? 'hang' : undefined);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.simulation.pass(2000);
  assert.deepEqual(tiered.log().tier.copyLag, { segments: 1, bytes: tiered.log().size / 2 });
  await tiered.untilRemote(10);
  assert.deepEqual(tiered.log().tier.copyLag, { segments: 0, bytes: 0 });
});

test('copies no faster than remote.log.manager.copy.max.bytes.per.second, which can change', async (t) => {
  const rate = 'remote.log.manager.copy.max.bytes.per.second';
  const windows = {
    'remote.log.manager.copy.quota.window.num': '2',
    'remote.log.manager.copy.quota.window.size.seconds': '2',
  };
  const tiered = await TieredCluster.start(t, { properties: { [rate]: '1', ...windows } });
  await tiered.produce(8 * PER_SEGMENT);
  // One segment exceeds the quota until its windows have passed.
  await tiered.simulation.pass(3800);
  assert.equal(tiered.stored.length, 1);
  await tiered.simulation.pass(1500);
  assert.equal(tiered.stored.length, 2);
  await tiered.alter({ [rate]: '100000' }, ConfigResourceType.BROKER);
  await tiered.simulation.pass(1500);
  assert.equal(tiered.stored.length, 8);
});

test('copies and deletes as many segments at a time as the sizes of the thread pools say', async (t) => {
  const properties = {
    'remote.log.manager.copier.thread.pool.size': '2',
    'remote.log.manager.expiration.thread.pool.size': '3',
  };
  const tiered = await TieredCluster.start(t, { properties, replicas: [[1], [1], [1], [1], [1]] });
  await tiered.simulation.pass(500);
  Object.assign(tiered.store, { delayMs: 50, maxInFlightCount: 0 });
  for (let partition = 0; partition < 5; partition++) await tiered.produce(2 * PER_SEGMENT, { partition });
  await tiered.until(() => [0, 1, 2, 3, 4].every((partition) => tiered.log(1, partition).localStartOffset === 10));
  assert.equal(tiered.store.maxInFlightCount, 2);
  await tiered.alter({ 'retention.ms': '1' });
  await tiered.until(() => tiered.stored.length === 0);
  assert.equal(tiered.store.maxInFlightCount, 3);
});

test('waits for remote.log.manager.task.interval.ms between rounds, and for the back-off after a failure', async (t) => {
  const properties = {
    'remote.log.manager.task.interval.ms': '3000',
    'remote.log.manager.task.retry.backoff.ms': '200',
    'remote.log.manager.task.retry.backoff.max.ms': '400',
  };
  const tiered = await TieredCluster.start(t, { properties });
  await tiered.simulation.pass(1000);

  const startMs = tiered.simulation.clock.monotonicMs();
  const attempts: number[] = [];
  tiered.store.script = (_, key) => {
    if (!key.endsWith('.log') || tiered.segments().length === 0) return undefined;
    attempts.push(tiered.simulation.clock.monotonicMs());
    return 'error';
  };
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.until(() => attempts.length === 4);

  const pauses = attempts.slice(1).map((atMs, index) => Math.floor((atMs - attempts[index]!) / 200));
  assert.ok(attempts[0]! - startMs > 1500);
  assert.deepEqual(pauses, [1, 2, 2]);
});

test('keeps a segment on disk if its custom metadata is too large', async (t) => {
  const properties = {
    'rsm.config.custom.metadata.fields.include': 'OBJECT_KEY',
    'remote.log.metadata.custom.metadata.max.bytes': '20',
  };
  const tiered = await TieredCluster.start(t, { properties });
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.until(() => tiered.warnings.some((line) => line.includes('raise remote.log.metadata.custom')));
  assert.equal(tiered.log().localStartOffset, 0);
});

test('stops copying with remote.log.copy.disable, and still serves the remote records', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  await tiered.alter({ 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' });
  await tiered.produce(2 * PER_SEGMENT + 1);
  await tiered.simulation.pass(1000);
  assert.deepEqual([tiered.stored.length, await tiered.consume()], [2, valuesUpTo(21)]);
  await tiered.alter({ 'remote.log.copy.disable': 'false' });
  await tiered.until(() => tiered.stored.length === 4);
});

test('says at the start that the bucket does not exist, and serves local records', async (t) => {
  const tiered = await TieredCluster.start(t, { properties: UNVERIFIED_START });
  // Without its checkpoint of epochs, an empty log needs the store to know that it has not lost its directory.
  await tiered.simulation.pass(1100);
  tiered.store.hasVanished = true;
  await tiered.restart(1);
  await tiered.produce(3);
  assert.match(tiered.warnings.join('\n'), /^tiered storage does not work: .*the bucket does not exist/m);
  assert.deepEqual(await tiered.consume(), valuesUpTo(3));
});

test('takes the settings of store and metadata topic from other prefixes', async (t) => {
  const properties = {
    'remote.log.storage.manager.impl.prefix': 'store.',
    'store.url': 's3://bucket/prefix',
    'remote.log.metadata.manager.impl.prefix': 'meta.',
    'meta.remote.log.metadata.topic.num.partitions': '3',
  };
  const tiered = await TieredCluster.start(t, { properties });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  assert.match(tiered.stored[0]!, /^prefix\/orders-/);
  assert.equal(tiered.cluster.controller.image.topics.byName.get('__remote_log_metadata')!.partitions.length, 3);
});
