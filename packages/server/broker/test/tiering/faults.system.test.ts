/** Stale leaders, gaps of compaction, and changes in the middle of a read. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigResourceType } from '@skarab/config';
import { deleteRecordsApi, ErrorCode, newDeleteRecordsRequest } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { committedRecords } from '@skarab/sim/clients';
import { clientOf } from '../replication/cluster-client.ts';
import { TransactionClient } from '../replication/transaction-client.ts';
import { PER_SEGMENT, TieredCluster, TOPIC, valueAt, valuesUpTo } from './tiered-cluster.ts';

test('reads on in the local log if compaction has left a gap at the end of the remote records', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1' } });
  await tiered.produce(PER_SEGMENT);
  const { latestEpoch: partitionLeaderEpoch } = tiered.log();
  const records = [{ key: null, value: Buffer.from(valueAt(9)), timestamp: tiered.simulation.clock.nowMs() }];
  const batch = buildBatch({ baseOffset: 9, partitionLeaderEpoch: partitionLeaderEpoch!, records });
  tiered.log().appendAsFollower(batch, { leaderEpoch: partitionLeaderEpoch! });
  await tiered.untilRemote(9);
  assert.deepEqual(await tiered.consume(), [...valuesUpTo(5), valueAt(9)]);
});

test('serves no aborted record from a follower while the segment with its marker is being deleted', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2 });
  const client = new TransactionClient(clientOf(tiered.simulation), 'id', 'addedByBrokers');
  t.after(() => client.close());
  await tiered.run(client.producer.initialize());
  await tiered.run(client.producer.send(TOPIC, 0, ['aborted']));
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.run(client.producer.end(false));
  await tiered.untilRemote(12, 2);

  // The follower has not heard of the new log start offset yet, and has received the records when the deletion begins.
  t.mock.method(tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!, 'onLeaderOffsets', () => {});
  const { store } = tiered.tiering(2);
  const [scan, gate] = [store.scan, Promise.withResolvers<void>()];
  t.mock.method(store, 'scan', (...request: Parameters<typeof scan>) => scan(...request).finally(() => gate.promise));
  await tiered.fetch(0, { isolationLevel: 1 }, 2);

  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 12n }] }];
  await tiered.call(deleteRecordsApi, newDeleteRecordsRequest({ timeoutMs: 1, topics }));
  await tiered.until(() => tiered.segments(2).length === 0);
  gate.resolve();
  const data = await tiered.fetch(0, { isolationLevel: 1 }, 2);
  assert.deepEqual([data.errorCode, committedRecords(data, 0).records], [ErrorCode.KAFKA_STORAGE_ERROR, []]);
});

test('keeps a fetch of remote records parked while the partition gets appends', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  tiered.store.delayMs = 50;
  const fetching = tiered.startFetch({ 0: 0 });
  await tiered.simulation.pass(10);
  await tiered.produce(1);
  const [data] = await tiered.run(fetching);
  assert.equal(committedRecords(data!, 0).records[0]?.value, valueAt(0));
});

test('deletes nothing as a leader that cannot confirm its metadata with the controller', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  const catchingUp = Promise.withResolvers<void>();
  t.mock.method(tiered.cluster.broker(1).server, 'whenPublished', () => catchingUp.promise);
  await tiered.alter({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
  await tiered.simulation.pass(500);
  assert.equal(tiered.stored.length, 2);
  catchingUp.resolve();
  await tiered.until(() => tiered.stored.length === 0);
});

test('deletes no remote segment before the log start offset is durable', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  const persisting = Promise.withResolvers<void>();
  t.mock.method(tiered.cluster.broker(1).server.logs, 'persistLogStart', () => persisting.promise);
  await tiered.alter({ 'retention.bytes': '1' });
  await tiered.simulation.pass(400);
  assert.deepEqual([tiered.log().logStartOffset, tiered.stored.length], [5, 2]);
  persisting.resolve();
  await tiered.until(() => tiered.stored.length === 1);
});

test('keeps its log start offset while it reads the metadata after a crash', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  await tiered.restart(1);
  assert.deepEqual(await tiered.consume(), valuesUpTo(10));
});

test('copies a segment under a new ID after a failure', async (t) => {
  const tiered = await TieredCluster.start(t);
  const keys: string[] = [];
  tiered.store.script = (operation, key) => (operation === 'upload' && keys.push(key) === 1 ? 'half' : undefined);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  assert.equal(new Set(keys).size, 2);
});

test('stores no object before the metadata names its segment', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2 });
  const isNamed: boolean[] = [];
  tiered.store.script = (operation, key) => {
    if (operation === 'upload') isNamed.push(tiered.segments().some(({ id }) => key.includes(id)));
    return undefined;
  };
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  assert.deepEqual(isNamed, [true]);
});

test('retries to delete an object that it has stored after the next leader had deleted its segment', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2 });
  const { memory } = tiered.store;
  const late = Promise.withResolvers<void>();
  let lateKey: string | undefined;
  memory.onPut = async (key, apply) => {
    if (key.endsWith('.log')) lateKey ??= key;
    if (key === lateKey) await late.promise;
    return apply();
  };

  await tiered.produce(PER_SEGMENT);
  await tiered.until(() => lateKey !== undefined);
  await tiered.reassign([2]);
  await tiered.until(() => tiered.log(2).localStartOffset === 5 && tiered.segments(2).length === 1);
  tiered.store.script = (operation) => (operation === 'delete' ? 'error' : undefined);
  late.resolve();
  await tiered.until(() => memory.objects.has(lateKey!));
  await tiered.simulation.pass(300);
  tiered.store.script = () => undefined;
  await tiered.until(() => memory.objects.size === 3, 2000);
});

test('allows no unclean election for the metadata topic, whatever the default of the brokers is', async (t) => {
  const tiered = await TieredCluster.start(t);
  const configs = () => tiered.cluster.controller.image.configs.get(ConfigResourceType.TOPIC, '__remote_log_metadata');
  await tiered.until(() => configs().size > 0);
  assert.equal(configs().get('unclean.leader.election.enable'), 'false');
});

test('has durably lost its old epochs when a follower starts from remote storage', async (t) => {
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [[1]] });
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  const steps: string[] = [];
  const { prototype } = tiered.log().constructor as { prototype: ReturnType<TieredCluster['log']> };
  const { startAfter, flush } = prototype;
  t.mock.method(prototype, 'startAfter', function (this: typeof prototype, history: Parameters<typeof startAfter>[0]) {
    steps.push(`start at ${history.endOffset}`);
    t.mock.method(this, 'flush', (done = () => {}) => flush.call(this, () => void (steps.push('durable') && done())));
    startAfter.call(this, history);
  });
  await tiered.reassign([1, 2]);
  assert.deepEqual(steps, ['start at 0', 'durable', 'start at 10', 'durable']);
});
