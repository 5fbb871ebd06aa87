/** `skarab rebuild-tiered` in new clusters. The loss of directories is in rebuild-tiered.system.test.ts. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { RESTORE_LEADER_EPOCH, RESTORE_TOPIC_ID } from '@skarab/config';
import { startCluster } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { newerVersionOf } from '../../../../tests/harness/formats.ts';
import { connect, newBucket, padded, TIERED, TOPIC } from './tiered-stage.ts';

type Bucket = ReturnType<typeof newBucket>;

async function newCluster(bucket: Bucket, brokers = 1, config = {}) {
  const cluster = await startCluster({ brokers, config: { ...bucket.config, ...config } });
  bucket.closers.push(() => cluster.close());
  const clients = await connect(bucket, cluster.bootstrapServers);
  return { ...clients, cluster, end: () => clients.close().then(() => cluster.close()) };
}

/** Leaves the records a to d of a cluster that is gone. */
async function bucketWithFourRecords(t: TestContext): Promise<Bucket> {
  const bucket = newBucket(t);
  const old = await newCluster(bucket);
  await old.admin.createTopics({ name: TOPIC, configs: TIERED });
  await old.produce(['a', 'b', 'c', 'd', 'local']);
  await old.untilRemote(4);
  await old.end();
  return bucket;
}

test('brings back records, offsets and aborts in a new cluster, which goes on and can be rebuilt again', async (t) => {
  const bucket = newBucket(t);
  const old = await newCluster(bucket);
  await old.admin.createTopics({ name: TOPIC, partitions: 3, configs: TIERED });
  await old.produce(['deleted', 'a']);
  await old.admin.deleteRecords({ topic: TOPIC, partition: 0, before: 1 });
  await old.cluster.stop(1);
  await old.cluster.start(1);

  const transactional = old.kafka.producer({ transactionalId: 'id' });
  const aborting = transactional.transaction(async (transaction) => {
    transaction.write({ topic: TOPIC, partition: 0, value: padded('aborted') });
    await transactional.flush();
    throw new Error('abort');
  });
  await assert.rejects(aborting, /abort/);

  await transactional.close();
  await old.produce(['b', 'c', 'local']);
  await old.produce(['x', 'local'], 1);
  await Promise.all([old.untilRemote(6), old.untilRemote(1, 1)]);
  const before = await old.consume(5);
  assert.deepEqual(before, ['1 a', '4 b', '5 c']);
  await eventually(() => bucket.paths('.log').length === 5);
  await old.end();

  const fresh = await newCluster(bucket, 3);
  const create = ['--create-topics', '--partitions', '3', '--replication-factor', '3'];
  const skipped = await fresh.run('rebuild-tiered');
  assert.deepEqual([skipped.code, /skipped, because .* --create-topics/.test(skipped.stdout)], [1, true]);
  const dry = await fresh.run('rebuild-tiered', ...create, '--dry-run');
  assert.match(
    dry.stdout,
    /would be created with 3 partitions\n {2}partition 0: offsets 1 to 5 in 4 segments, 4 to add\n/,
  );
  assert.match(dry.stdout, /The store does not show:\n {2}- Records that had not been copied/);
  assert.deepEqual(await fresh.admin.listTopics().then((all) => all.filter(({ name }) => name === TOPIC)), []);

  const { code, stdout } = await fresh.run('rebuild-tiered', ...create, '--json');
  const [topic] = JSON.parse(stdout).topics;
  assert.deepEqual(
    [code, topic.action, topic.isServed, topic.partitions[1].offsets],
    [0, 'create', true, { start: 0, end: 1 }],
  );
  assert.deepEqual([await fresh.consume(5), await fresh.consume(0, 1)], [before, ['0 x']]);

  // A new producer may get the ID of an old one.
  assert.deepEqual((await fresh.admin.describeProducers({ topic: TOPIC, partition: 1 })).producers, []);
  assert.deepEqual([await fresh.produce(['y', 'z'], 1), await fresh.produce(['first'], 2)], [[1, 2], [0]]);
  assert.deepEqual(await fresh.produce(['d', 'e', 'local']), [6, 7, 8]);

  await fresh.admin.alterConfigs({ type: 'TOPIC', name: TOPIC, set: TIERED });
  await fresh.produce(['local']);
  await fresh.untilRemote(9);
  await fresh.cluster.stop(fresh.cluster.partitionState(TOPIC, 0).leader);
  const after = await fresh.consume(8);
  assert.deepEqual(after, [...before, '6 d', '7 e', '8 local']);
  assert.match((await fresh.run('rebuild-tiered')).stdout, /partition 0: offsets 1 to 8 in 5 segments, 0 added/);
  assert.equal((await fresh.run('verify-storage')).code, 0);
  await fresh.end();

  const third = await newCluster(bucket);
  assert.equal((await third.run('rebuild-tiered', '--create-topics')).code, 0);
  assert.deepEqual([await third.consume(8), await third.produce(['f'])], [after, [9]]);
});

test('keeps all records of a created topic, whatever the retention of the cluster is', async (t) => {
  const fresh = await newCluster(await bucketWithFourRecords(t), 1, {
    'log.retention.ms': 1,
    'log.retention.bytes': 1,
  });
  await fresh.run('rebuild-tiered', '--create-topics');
  const { configs } = await fresh.admin.describeConfigs({
    type: 'TOPIC',
    name: TOPIC,
    configs: ['retention.ms', 'retention.bytes'],
  });
  assert.deepEqual([configs.map(({ value }) => value), await fresh.offset('earliest')], [['-1', '-1'], 0]);
});

test('says which offsets are missing, and deletes nothing before them', async (t) => {
  const bucket = await bucketWithFourRecords(t);
  for (const suffix of ['.log', '.indexes', '.rsm-manifest']) rmSync(bucket.paths(suffix)[1]!);
  rmSync(bucket.paths('.log')[1]!);
  const fresh = await newCluster(bucket);
  const { code, stdout } = await fresh.run('rebuild-tiered', '--create-topics');
  assert.equal(code, 1);
  assert.match(stdout, /problem: no segment has the offsets 1 to 1; restore them/);
  assert.match(stdout, /problem: .*00002-.*\.log or its indexes are missing/);
  assert.deepEqual([await fresh.offset('earliest'), await fresh.offset('latest')], [0, 4]);
});

test('creates nothing if a manifest has a newer version, and does not advise moving it away', async (t) => {
  const bucket = await bucketWithFourRecords(t);
  const [path, { json, message }] = [bucket.paths('.rsm-manifest')[3]!, newerVersionOf('segment-manifest')];
  writeFileSync(path, json(readFileSync(path, 'utf8')));
  const fresh = await newCluster(bucket);
  const { code, stderr } = await fresh.run('rebuild-tiered', '--create-topics', '--timeout-ms', '1');
  assert.match(stderr.replace(/\s+/g, ' '), message);
  assert.deepEqual([code, (await fresh.admin.listTopics()).some(({ name }) => name === TOPIC)], [1, false]);
});

test('leaves a partition closed while a manifest is damaged, and finishes when it is run again', async (t) => {
  const bucket = await bucketWithFourRecords(t);
  const path = bucket.paths('.rsm-manifest')[3]!;
  const manifest = readFileSync(path);
  writeFileSync(path, '{');
  const fresh = await newCluster(bucket);
  const { code, stdout } = await fresh.run('rebuild-tiered', '--create-topics', '--timeout-ms', '1');
  assert.equal(code, 1);
  assert.match(
    stdout,
    /problem: The object .* is damaged: it is not JSON.*\n {2}problem: not all partitions are served yet/,
  );
  writeFileSync(path, manifest);
  assert.equal((await fresh.run('rebuild-tiered')).code, 0);
  assert.deepEqual([await fresh.consume(3), await fresh.produce(['e'])], [['0 a', '1 b', '2 c', '3 d'], [4]]);
});

test('reports a transaction whose marker was not copied, and hides it until an operator aborts it', async (t) => {
  const bucket = newBucket(t);
  const old = await newCluster(bucket);
  await old.admin.createTopics({ name: TOPIC, configs: TIERED });
  const transactional = old.kafka.producer({ transactionalId: 'id' });
  await transactional.transaction(async (transaction) => {
    for (const name of ['copied', 'local']) {
      transaction.write({ topic: TOPIC, value: padded(name) });
      await transactional.flush();
    }
  });
  await transactional.close();
  await old.untilRemote(1);
  await old.end();

  const fresh = await newCluster(bucket);
  const { code, stdout } = await fresh.run('rebuild-tiered', '--create-topics');
  assert.deepEqual([code, stdout.includes('kafka-transactions.sh abort --start-offset 0')], [1, true]);
  const at = { topic: TOPIC, partition: 0 };
  assert.equal((await fresh.admin.listOffsets(at, { isolationLevel: 'read_committed' })).offset, 0);
  const { producerId, producerEpoch } = (await fresh.admin.describeProducers(at)).producers[0]!;
  await fresh.admin.abortTransaction({ ...at, producerId, producerEpoch, coordinatorEpoch: 0 });
  await fresh.produce(['next']);
  assert.deepEqual(await fresh.consume(2), ['2 next']);
});

test('touches no topic of the same name with another ID, and lets the operator choose among several', async (t) => {
  const bucket = await bucketWithFourRecords(t);
  const second = await newCluster(bucket);
  const { topicId } = await second.admin.createTopics({ name: TOPIC, configs: TIERED });
  await second.produce(['other', 'local']);
  await second.untilRemote(1);
  assert.match((await second.run('rebuild-tiered', '--create-topics')).stdout, /another topic of this name/);
  const configs = { [RESTORE_TOPIC_ID]: topicId, [RESTORE_LEADER_EPOCH]: '1' };
  await assert.rejects(second.admin.createTopics({ name: 'twin', configs }), /A topic with the ID .* already exists/);
  await second.end();

  const third = await newCluster(bucket);
  assert.match((await third.run('rebuild-tiered', '--create-topics')).stdout, /choose one with --topic ID/);
  assert.equal((await third.run('rebuild-tiered', '--create-topics', `--topic=${topicId}`)).code, 0);
  assert.deepEqual(await third.consume(0), ['0 other']);
});

test('finds nothing to rebuild after the reset of a test cluster, which deletes tiered topics with their objects', async (t) => {
  const bucket = newBucket(t);
  const { admin, cluster, produce, untilRemote, run } = await newCluster(bucket);
  await admin.createTopics({ name: TOPIC, configs: TIERED });
  await produce(['a', 'local']);
  await untilRemote(1);
  await cluster.reset();
  await eventually(() => bucket.paths('.log').length === 0);
  assert.match((await run('rebuild-tiered', '--create-topics')).stderr, /The store has no segment/);
  await admin.deleteRecords(
    [0, 1].map((partition) => ({ topic: '__remote_log_metadata', partition, before: 'latest' as const })),
  );
  assert.match((await run('verify-storage')).stdout, /The metadata topic does not start at offset 0/);
});
