/** Real nodes on small file systems, which producers or another program fill. */
// Needs Linux.
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Kafka } from '@skarab/client';
import { ApiKey, errorName, newProduceRequest, newTopicProduceData, type ProduceResponse } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { until } from '../../harness/eventually.ts';
import { runProgram } from '../../harness/kafka-jvm/jvm.ts';
import { connectTo, scratchDirectory, skarab } from '../../harness/raw-client/brokers.ts';
import { smallDisk, wrapped } from './limits.ts';
import { readPartition } from './verify.ts';

const ORDERS = { topic: 'orders', partition: 0 };
const NO_MOUNT = 'no permission to mount a small disk';
const FULL = 'KAFKA_STORAGE_ERROR';

/** Starts a node on each disk. With `hasWriterThreads`, the metadata log has its own directory on the same disk. */
async function startOnDisks(t: TestContext, sizes: number[], type: 'tmpfs' | 'ext4', hasWriterThreads = false) {
  const stack = new AsyncDisposableStack();
  t.after(() => stack.disposeAsync());
  const disks = sizes.flatMap((megabytes) => smallDisk(megabytes, type) ?? []);
  for (const disk of disks) stack.defer(disk.remove);
  if (disks.length < sizes.length) return undefined;

  const nodes = disks.map(({ directory }, index) => ({
    id: index + 1,
    roles: 'broker,controller' as const,
    distribution: skarab,
    properties: {
      'log.dirs': `${directory}/data`,
      'metadata.log.dir': `${directory}/${hasWriterThreads ? 'm' : 'data'}`,
    },
  }));
  const properties = {
    'replica.lag.time.max.ms': '3600000',
    'broker.session.timeout.ms': sizes.length > 1 ? '60000' : '9000',
  };
  const cluster = stack.use(await ProcessCluster.start({ nodes, properties }));
  const kafka = new Kafka({ bootstrapServers: cluster.bootstrapServers });
  const admin = stack.use(kafka.admin());
  const assignment = [nodes.map(({ id }) => id)];
  await admin.createTopics(
    ['orders', 'payments'].map((name) => ({ name, assignment, configs: { 'segment.bytes': 4 << 20 } })),
  );

  let acknowledged = 0;
  const produce = async (): Promise<string> => {
    const client = await connectTo(t, cluster.node(1).port!);
    const records = buildBatch({ records: [{ key: null, value: new Uint8Array(200_000), timestamp: Date.now() }] });
    const topicData = [newTopicProduceData({ name: 'orders', partitionData: [{ index: 0, records }] })];
    const request = newProduceRequest({ acks: -1, timeoutMs: 60_000, transactionalId: null, topicData });
    const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
    client.close();
    const outcome = errorName(responses[0]!.partitionResponses[0]!.errorCode);
    if (outcome === 'NONE') acknowledged++;
    return outcome;
  };
  const untilAccepted = () => until(async () => (await produce()) === 'NONE', 'an append');
  await untilAccepted();

  return {
    disks,
    cluster,
    admin,
    produce,
    untilAccepted,
    newProducer: () => stack.use(kafka.producer({ transactionalId: 'payer' })),
    lowerRetention: () => admin.alterConfigs({ type: 'TOPIC', name: 'orders', set: { 'retention.bytes': 1 } }),
    isrLength: async () => (await admin.describeTopics('orders')).partitions[0]!.inSyncReplicas.length,

    async produceUntilFull(): Promise<void> {
      const run = async (): Promise<string> => produce().then((outcome) => (outcome === 'NONE' ? run() : outcome));
      assert.deepEqual(new Set(await Promise.all(Array.from({ length: 8 }, run))), new Set([FULL]));
    },

    async consumeAndCommit(): Promise<void> {
      const client = await connectTo(t, cluster.node(1).port!);
      const offset = await readPartition(client, 'orders', 0, (batch) => batch.nextOffset);
      assert.equal(offset, acknowledged);
      await admin.alterGroupOffsets('readers', { ...ORDERS, offset });
    },
  };
}

for (const [type, hasWriterThreads] of [
  ['tmpfs', false],
  ['tmpfs', true],
  ['ext4', false],
] as const) {
  test(`a node survives a full ${type} disk${hasWriterThreads ? ' with writer threads' : ''}`, async (t) => {
    const scene = await startOnDisks(t, [48], type, hasWriterThreads);
    if (scene === undefined) return t.skip(NO_MOUNT);
    const [disk, node] = [scene.disks[0]!, scene.cluster.node(1)];
    await until(() => statSync(`${disk.directory}/data/.skarab_ballast`).size > 2 << 20, 'the ballast');

    await t.test('that another program has filled, and resumes when it is freed', async () => {
      const free = disk.fill();
      await scene.produceUntilFull();
      await scene.consumeAndCommit();
      free();
      await scene.untilAccepted();
    });

    await t.test('that producers have filled, and commits an open transaction', async () => {
      await scene.newProducer().transaction(async (transaction) => {
        await transaction.send({ topic: 'payments', value: 'paid' });
        await scene.produceUntilFull();
      });
      await scene.consumeAndCommit();
      const client = await connectTo(t, node.port!);
      await until(
        async () => (await readPartition(client, 'payments', 0, (batch) => batch.nextOffset)) === 2,
        'a marker',
      );
    });

    await t.test('at a start after a crash and after a shutdown, and frees it by retention', async () => {
      for (const end of [() => node.kill(), () => node.stop()]) {
        disk.fill();
        await end();
        disk.fill();
        await node.start();
        await scene.consumeAndCommit();
        assert.equal(await scene.produce(), FULL);
      }
      await scene.lowerRetention();
      await scene.untilAccepted();
    });
  });
}

test('three nodes fill their disks, and return to a full ISR once records are deleted', async (t) => {
  const scene = await startOnDisks(t, [64, 64, 24], 'tmpfs');
  if (scene === undefined) return t.skip(NO_MOUNT);
  const { admin, cluster } = scene;
  await scene.produceUntilFull();
  await scene.consumeAndCommit();
  assert.equal(await scene.isrLength(), 2, 'only the follower with the smaller disk has left');

  const program = `${dirname(skarab.bin('kafka-topics'))}/skarab`;
  const { stdout } = await runProgram(program, ['doctor', `127.0.0.1:${cluster.node(1).port}`], {});
  assert.match(stdout, /Broker 3 .*data is full/);

  await admin.alterPartitionReassignments({ topic: 'payments', partition: 0, replicas: [2] });
  await until(async () => (await admin.describeTopics('payments')).partitions[0]!.replicas.length === 1, 'the move');
  await admin.deleteTopics('payments');
  await admin.deleteRecords({ ...ORDERS, before: 260 });
  await scene.untilAccepted();
  await until(async () => (await scene.isrLength()) === 3, 'a full ISR');
  assert.ok(cluster.nodes.every(({ isRunning }) => isRunning));
});

test('a node runs although its output goes to a full disk', async (t) => {
  const distribution = wrapped(skarab, await scratchDirectory(t), '[[ $0 == *storage.sh ]] || exec >/dev/full 2>&1');
  await using cluster = await ProcessCluster.prepare({ nodes: [{ id: 1, roles: 'broker,controller', distribution }] });
  const node = cluster.node(1);
  node.launch();

  await until(() => !node.isRunning || connectTo(t, node.port!).catch(() => false), 'the start');
  assert.ok(node.isRunning);
  await using admin = new Kafka({ bootstrapServers: cluster.bootstrapServers }).admin();
  await admin.createTopics({ name: 'orders' });
});
