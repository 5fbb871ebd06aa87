/**
 * Followers that start from remote storage, changes of the leader, moves between directories, and the metadata after a
 * restart.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sleep } from '@skarab/base';
import {
  alterPartitionReassignmentsApi,
  alterReplicaLogDirsApi,
  ErrorCode,
  newAlterPartitionReassignmentsRequest,
  newAlterReplicaLogDirsRequest,
} from '@skarab/protocol';
import { clientOf } from '../replication/cluster-client.ts';
import { TransactionClient } from '../replication/transaction-client.ts';
import { EARLIEST, PER_SEGMENT, TieredCluster, TOPIC, valueAt, valuesUpTo } from './tiered-cluster.ts';

/** Leaves a transaction that begins in the first segment and is aborted in the fourth. Returns the committed values. */
async function withAbortAcrossSegments(tiered: TieredCluster): Promise<string[]> {
  const client = new TransactionClient(clientOf(tiered.simulation), 'id', 'addedByBrokers');
  await tiered.run(client.producer.initialize());
  await tiered.run(client.producer.send(TOPIC, 0, [valueAt(0, 'aborted')]));
  await tiered.produce(16);
  await tiered.run(client.producer.end(false));
  client.close();
  await tiered.until(() => tiered.log().logEndOffset === 18);
  await tiered.untilRemote(10);
  assert.equal(tiered.log().localStartOffset, 10);
  return valuesUpTo(17, 1);
}

test('moves only the local part in a reassignment, with the epochs and producers of the remote part', async (t) => {
  const configs = { 'local.retention.bytes': '-2' };
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [[1]], configs });
  const idempotent = { producerId: 77, producerEpoch: 0, baseSequence: 0 };
  await tiered.run(tiered.send([valueAt(0)], idempotent));
  await tiered.restart(1);
  await tiered.produce(22);
  await tiered.alter({ 'local.retention.bytes': '1100' });
  await tiered.untilRemote(15);
  const epochs = tiered.log().epochEntries;
  await tiered.reassign([2]);
  const log = tiered.log(2);
  assert.deepEqual([log.logStartOffset, log.segmentBaseOffsets[0], log.epochEntries.slice(0, 2)], [0, 15, epochs]);
  assert.equal((await tiered.run(tiered.send([valueAt(0)], idempotent))).baseOffset, 0n);
  assert.deepEqual(await tiered.consume(), valuesUpTo(23));
});

test('starts a follower from remote storage after it has lost its log, although the metadata does not change', async (t) => {
  const tiered = await TieredCluster.start(t, {
    brokers: 2,
    replicas: [[1, 2]],
    configs: { 'local.retention.bytes': '1100' },
  });
  await tiered.produce(18);
  await tiered.untilRemote(10);
  const [follower, { directory }] = [tiered.cluster.broker(2), tiered.log(2)];
  await tiered.run(follower.stop());
  follower.storage.delete(directory);

  // Delay the repair until the other replicas of this broker are back in their ISRs.
  const leader = tiered.cluster.broker(1).server.replicas.get(TOPIC, 0)!;
  const unavailable = t.mock.method(leader, 'checkLeaderEpoch', () => ErrorCode.KAFKA_STORAGE_ERROR);
  await tiered.run(follower.start());
  await tiered.simulation.pass(3000);
  unavailable.mock.restore();
  await tiered.until(() => leader.leadership!.isr.includes(2), 20_000);
  assert.equal(tiered.log(2).logEndOffset, 18);
});

test('lets a new follower abort a transaction that began in remote storage', async (t) => {
  const configs = { 'local.retention.bytes': '1100' };
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [[1]], configs });
  const committed = await withAbortAcrossSegments(tiered);
  await tiered.reassign([1, 2]);
  await tiered.until(() => tiered.log(2).lastStableOffset === 18);
  assert.deepEqual(await tiered.consume(0, 2), committed);
});

test('moves only the local part to another log directory, with the open transactions at its start', async (t) => {
  const properties = { 'log.dirs': '/first,/second' };
  const tiered = await TieredCluster.start(t, { properties, configs: { 'local.retention.bytes': '1100' } });
  const committed = await withAbortAcrossSegments(tiered);
  const path = tiered.log().logDir === '/first' ? '/second' : '/first';
  const dirs = [{ path, topics: [{ name: TOPIC, partitions: [0] }] }];
  await tiered.call(alterReplicaLogDirsApi, newAlterReplicaLogDirsRequest({ dirs }));
  await tiered.until(() => tiered.log().logDir === path);
  assert.deepEqual([await tiered.offsets(EARLIEST), await tiered.consume()], [[0], committed]);
  await tiered.alter({ 'local.retention.bytes': '0' });
  await tiered.untilRemote(18);
  await tiered.restart(1);
  assert.deepEqual(await tiered.consume(), committed);
});

test('starts an empty follower after the last tiered offset with follower.fetch.last.tiered.offset.enable', async (t) => {
  const properties = { 'follower.fetch.last.tiered.offset.enable': 'true' };
  const configs = { 'local.retention.bytes': '3000' };
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [[1]], properties, configs });
  await tiered.produce(28);
  await tiered.until(() => tiered.log().localStartOffset === 10 && tiered.log().tier.highestRemoteOffset === 24);
  await tiered.reassign([1, 2]);
  assert.deepEqual([tiered.log(2).logStartOffset, tiered.log(2).segmentBaseOffsets], [0, [25]]);
});

test('starts an empty follower after the last tiered offset although its leader has all records on disk', async (t) => {
  const properties = { 'follower.fetch.last.tiered.offset.enable': 'true' };
  const configs = { 'local.retention.bytes': '-2' };
  const tiered = await TieredCluster.start(t, { brokers: 3, replicas: [[1]], properties, configs });
  await tiered.produce(13);
  await tiered.until(() => tiered.log().tier.highestRemoteOffset === 9);
  await tiered.reassign([1, 2]);
  assert.deepEqual([tiered.log(2).logStartOffset, tiered.log(2).segmentBaseOffsets], [0, [10]]);
  // Without the store, a follower copies everything after a few attempts.
  tiered.store.script = () => 'error';
  await tiered.reassign([1, 2, 3]);
  assert.equal(tiered.log(3).localStartOffset, 0);
});

test('replicates other partitions while a follower waits for a store that hangs', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [[1], [1]] });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  tiered.store.script = () => 'hang';
  const topics = [{ name: TOPIC, partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [1, 2] })) }];
  await tiered.call(alterPartitionReassignmentsApi, newAlterPartitionReassignmentsRequest({ topics }));
  await tiered.until(() => tiered.tiering(2).counts.total.restoreRequests > 0);
  await tiered.until(() => tiered.cluster.registration(TOPIC, 1)!.isr.length === 2);
  await tiered.produce(1, { partition: 1 });
  assert.deepEqual([tiered.log(2, 1).logEndOffset, tiered.tiering(2).counts.total.restoreErrors], [1, 0]);
  await tiered.until(() => tiered.warnings.some((line) => line.includes('cannot start from remote storage')));
  tiered.store.script = () => undefined;
  await tiered.until(() => tiered.cluster.registration(TOPIC, 0)!.isr.length === 2);
});

test('reads each offset once and none of the lost branch after an unclean election', async (t) => {
  const configs = { 'unclean.leader.election.enable': 'true', 'local.retention.bytes': '-2' };
  const tiered = await TieredCluster.start(t, { brokers: 3, replicas: [[1, 2]], configs });
  await tiered.produce(3);

  // The replicas roll at different offsets.
  await tiered.until(() => tiered.log(2).logEndOffset === 3);
  tiered.log(2).roll();
  await tiered.produce(4);
  await tiered.run(tiered.cluster.broker(2).stop());
  await tiered.produce(14, { prefix: 'lost' });

  await tiered.alter({ 'local.retention.bytes': '0' });
  await tiered.untilRemote(21);
  await tiered.run(tiered.cluster.broker(1).kill());
  await tiered.run(tiered.cluster.broker(2).start());
  await tiered.until(() => tiered.leader === 2 && tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!.isLeader);
  await tiered.produce(10);
  await tiered.untilRemote(17, 2);
  assert.deepEqual(await tiered.consume(), valuesUpTo(17));
  assert.match(tiered.warnings.join('\n'), /^the store has records after the end of this log/m);

  // The former leader diverges below its local start offset.
  await tiered.restart(1);
  await tiered.restart(2);
  assert.deepEqual([tiered.leader, await tiered.offsets(EARLIEST), await tiered.consume()], [1, [0], valuesUpTo(17)]);
  assert.equal((await tiered.fetch(18)).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
});

test('deletes the unfinished copy of a former leader once other segments have its records, also an object that arrives late', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 3 });
  tiered.store.script = (_, key) => (key.endsWith('manifest') ? 'hang' : undefined);
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.until(() => tiered.store.memory.objects.size === 2);
  // A killed process deletes nothing.
  tiered.store.script = (operation) => (operation === 'delete' ? 'error' : undefined);
  await tiered.run(tiered.cluster.broker(1).kill());
  const [abandoned] = tiered.stored;
  await tiered.until(() => tiered.leader > 1);
  tiered.store.script = () => undefined;
  await tiered.untilRemote(6);
  // The store completes the last upload of the killed process only now.
  await tiered.run(sleep(tiered.simulation.clock, 1000));
  const late = abandoned!.replace(/log$/, 'rsm-manifest');
  await tiered.store.memory.put(late, [new Uint8Array(1)], { signal: t.signal });
  await tiered.until(() => !tiered.stored.includes(abandoned!) && !tiered.store.memory.objects.has(late));
  assert.deepEqual([tiered.stored.length, await tiered.consume()], [2, valuesUpTo(6)]);
});

test('starts from the snapshot of the metadata instead of its topic', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(3 * PER_SEGMENT);
  await tiered.untilRemote(15);
  await tiered.run(tiered.cluster.broker(1).stop());
  await tiered.restart(1);
  assert.deepEqual(await tiered.consume(), valuesUpTo(15));
  const partitions = tiered.cluster.broker(1).server.replicas.ofTopic('__remote_log_metadata');
  assert.deepEqual(
    partitions.map(({ traffic }) => traffic.bytesOut),
    [0, 0],
  );
});
