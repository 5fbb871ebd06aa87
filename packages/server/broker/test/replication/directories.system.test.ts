/**
 * Brokers with two log directories: a failed one takes only its own replicas offline, and replicas move between them
 * while records are appended.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import { UNRESTRICTED } from '@skarab/metadata';
import {
  alterReplicaLogDirsApi,
  deleteRecordsApi,
  ErrorCode,
  newAlterPartitionReassignmentsRequest,
  newAlterReplicaLogDirsRequest,
  newDeleteRecordsRequest,
  newIncrementalAlterConfigsRequest,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { FaultyStorage } from '@skarab/storage/testing';
import { quietPeriod } from '../../../../../tests/harness/delays.ts';
import { assertFasterThan } from '../../../../../tests/harness/time-limits.ts';
import { BrokerCluster } from '../../src/testing/index.ts';
import { bytesOf, logsOf } from './replica-view.ts';
import { connect, produce } from './test-producer.ts';

const TOPIC = 'orders';
const PARTITIONS = 4;
const MIB = 1 << 20;
const MOVE_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';

async function start(t: TestContext) {
  const storages = [1, 2, 3].map((id) => new FaultyStorage(seededRandom(id)));
  const cluster = await BrokerCluster.start({
    brokers: 3,
    properties: { 'log.dirs': '/meta,/a,/b', 'metadata.log.dir': '/meta' },
    storageOf: (id) => storages[id - 1]!,
  });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: TOPIC, partitions: PARTITIONS, configs: { 'min.insync.replicas': '2' } });
  const topicId = cluster.controller.image.topics.byName.get(TOPIC)!.id;
  const write = async (partition: number, value: string) => {
    const { leader } = cluster.registration(TOPIC, partition)!;
    const connection = await connect({ host: '127.0.0.1', port: cluster.broker(leader).port });
    const result = await produce(connection, { topicId, partition, values: [value], timeoutMs: 10_000 });
    connection.close();
    return result.errorCode;
  };
  return { cluster, storages, write };
}

function directoryOf(cluster: BrokerCluster, id: number, partition: number): string {
  return cluster.broker(id).server.replicas.get(TOPIC, partition)!.log.logDir;
}

/** Starts to move a broker's replica of partition 0 to its other directory, which is returned. */
async function moveReplica(cluster: BrokerCluster, id: number): Promise<string> {
  const target = directoryOf(cluster, id, 0) === '/a' ? '/b' : '/a';
  assert.equal(await requestMove(cluster, id, TOPIC, target), ErrorCode.NONE);
  return target;
}

/** Requests that a broker keep its replica of partition 0 in a directory. Returns the error code. */
async function requestMove(
  cluster: BrokerCluster,
  id: number,
  topic: string,
  path: string,
): Promise<number | undefined> {
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(id).port });
  const dirs = [{ path, topics: [{ name: topic, partitions: [0] }] }];
  const response = await connection.send(alterReplicaLogDirsApi, newAlterReplicaLogDirsRequest({ dirs }), 5000);
  connection.close();
  return response.results[0]?.partitions[0]?.errorCode;
}

/** Limits the rate of moves, as kafka-reassign-partitions --replica-alter-log-dirs-throttle does. */
function throttleMoves(cluster: BrokerCluster, id: number, bytesPerSecond: number): Promise<void> {
  return setConfig(cluster, id, MOVE_RATE, String(bytesPerSecond));
}

async function setConfig(cluster: BrokerCluster, id: number, name: string, value: string): Promise<void> {
  const configs = [{ name, value, configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: String(id), configs }];
  const request = newIncrementalAlterConfigsRequest({ resources });
  const { controller } = cluster.controller;
  const { responses } = await controller.incrementalAlterConfigs({ requestVersion: 1 }, request, UNRESTRICTED);
  assert.equal(responses[0]?.errorCode, ErrorCode.NONE);
}

async function assertEqualReplicas(cluster: BrokerCluster, partition: number): Promise<void> {
  const logs = [...logsOf(cluster, TOPIC, partition).values()];
  await cluster.until(() => new Set(logs.flatMap((log) => [log.logEndOffset, log.highWatermark])).size === 1);
  const [first, ...others] = logs.map(bytesOf);
  for (const bytes of others) assert.deepEqual(bytes, first);
}

test('moves the leadership of partitions in a failed log directory, and keeps that of all others', async (t) => {
  const { cluster, storages, write } = await start(t);
  for (let i = 0; i < PARTITIONS; i++) assert.equal(await write(i, 'before'), ErrorCode.NONE);
  const led = Array.from({ length: PARTITIONS }, (_, i) => i).find(
    (i) => directoryOf(cluster, cluster.registration(TOPIC, i)!.leader, i) === '/a',
  )!;
  const { leader: id } = cluster.registration(TOPIC, led)!;
  const failed: number[] = [];
  const alive: number[] = [];
  for (let i = 0; i < PARTITIONS; i++) (directoryOf(cluster, id, i) === '/a' ? failed : alive).push(i);
  assert.ok(failed.length > 0 && alive.length > 0);

  storages[id - 1]!.fail({ operation: 'write', path: '/a/', errno: 'EIO', times: 1_000_000 });
  await write(led, 'lost with the directory').catch(() => {});
  await cluster.until(() =>
    failed.every(
      (i) => cluster.registration(TOPIC, i)!.leader !== id && !cluster.registration(TOPIC, i)!.isr.includes(id),
    ),
  );
  for (const i of alive)
    assert.equal(cluster.registration(TOPIC, i)!.isr.includes(id), true, `partition ${i} is in /b`);
  for (let i = 0; i < PARTITIONS; i++) assert.equal(await write(i, 'after'), ErrorCode.NONE);
  await cluster.createTopic({ topic: 'later', partitions: 1 });
  await cluster.until(() => cluster.broker(id).server.replicas.get('later', 0) !== undefined);
  assert.notEqual(cluster.broker(id).server.replicas.get('later', 0)!.log.logDir, '/a');

  await cluster.broker(id).kill();
  storages[id - 1]!.heal();
  await cluster.broker(id).start();
  const isWhole = (): boolean =>
    Array.from({ length: PARTITIONS }, (_, i) => cluster.registration(TOPIC, i)!).every(({ isr }) => isr.length === 3);
  await cluster.until(isWhole);
  for (let i = 0; i < PARTITIONS; i++) await assertEqualReplicas(cluster, i);
});

test('fails only the partitions of a log directory that fails during a request', async (t) => {
  const { cluster, storages, write } = await start(t);
  for (let i = 0; i < PARTITIONS; i++) assert.equal(await write(i, 'before'), ErrorCode.NONE);
  const { id, server } = cluster.broker(1);
  const led = Array.from({ length: PARTITIONS }, (_, i) => server.replicas.get(TOPIC, i)!);
  const failing = led.find((partition) => partition.log.logDir === '/a')!;
  storages[id - 1]!.fail({ operation: 'write', path: '/a/', errno: 'EIO', times: 1_000_000 });
  const largeBatch = () =>
    buildBatch({ records: [{ timestamp: Date.now(), key: null, value: Buffer.alloc(300_000) }] });
  failing.log.appendAsLeader(largeBatch(), { leaderEpoch: failing.leaderEpoch });
  // A batch of this size is written right after the current task. Then the directory is offline, but the partition has
  // not been notified yet.
  await Promise.resolve();
  const expected = failing.isLeader ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  assert.equal(failing.append(largeBatch(), -1, 'client').errorCode, expected);
  assert.equal(failing.offsetForTimestamp(0), ErrorCode.KAFKA_STORAGE_ERROR);
  assert.equal(failing.deleteRecordsBefore(1), ErrorCode.KAFKA_STORAGE_ERROR);
});

test('moves replicas of leaders and followers between directories while records are appended', async (t) => {
  const { cluster, write } = await start(t);
  let isWriting = true;
  let written = 0;

  const writing = (async () => {
    while (isWriting) {
      assert.equal(await write(0, `v${written}`), ErrorCode.NONE);
      written++;
    }
  })();
  await cluster.until(() => written > 20);
  for (const { id } of cluster.brokers) {
    const target = await moveReplica(cluster, id);
    await cluster.until(() => directoryOf(cluster, id, 0) === target);
  }

  const before = written;
  await cluster.until(() => written > before + 20);
  isWriting = false;
  await writing;
  await assertEqualReplicas(cluster, 0);
  assert.equal(cluster.registration(TOPIC, 0)!.isr.length, 3);
});

test('moves a replica at the throttled rate, and faster as soon as the rate is raised (KIP-113)', async (t) => {
  const { cluster, write } = await start(t);
  for (let i = 0; i < 64; i++) assert.equal(await write(0, 'x'.repeat(MIB / 16)), ErrorCode.NONE);
  const { leader: id } = cluster.registration(TOPIC, 0)!;
  const isIn = (directory: string) => () => directoryOf(cluster, id, 0) === directory;

  await throttleMoves(cluster, id, MIB);
  const startMs = performance.now();
  await cluster.until(isIn(await moveReplica(cluster, id)));
  const tookMs = performance.now() - startMs;
  assert.ok(tookMs > 2500, `4 MiB at 1 MiB/s, after a burst of 1 MiB: ${tookMs} ms`);
  assertFasterThan(8000, tookMs, 'the throttled move');

  await throttleMoves(cluster, id, 10_000);
  const target = await moveReplica(cluster, id);
  await quietPeriod(1500);
  assert.equal(isIn(target)(), false);
  await throttleMoves(cluster, id, 100 * MIB);
  const raisedMs = performance.now();
  await cluster.until(isIn(target));
  assertFasterThan(2000, performance.now() - raisedMs, 'the move at the raised rate');
  await assertEqualReplicas(cluster, 0);
});

test('continues a move after a crash, and cancels it when the replica is requested in its current directory', async (t) => {
  const { cluster, write } = await start(t);
  for (let i = 0; i < 48; i++) assert.equal(await write(0, 'x'.repeat(MIB / 16)), ErrorCode.NONE);
  const { leader: id } = cluster.registration(TOPIC, 0)!;
  await throttleMoves(cluster, id, 100_000);

  const target = await moveReplica(cluster, id);
  const future = () => cluster.broker(id).server.logs.getFuture({ topic: TOPIC, partition: 0 });
  await cluster.until(() => (future()?.logEndOffset ?? 0) > 0);
  await cluster.broker(id).kill();
  await cluster.broker(id).start();
  assert.notEqual(directoryOf(cluster, id, 0), target);
  assert.equal(future()?.logDir, target);

  await throttleMoves(cluster, id, 100 * MIB);
  await cluster.until(() => directoryOf(cluster, id, 0) === target);
  await assertEqualReplicas(cluster, 0);
  const directoryId = cluster.broker(id).server.logs.directoryId(target);
  const { replicas, directories } = cluster.registration(TOPIC, 0)!;
  assert.equal(directories[replicas.indexOf(id)], directoryId);

  await throttleMoves(cluster, id, 1);
  await moveReplica(cluster, id);
  assert.notEqual(future(), undefined);
  assert.equal(await requestMove(cluster, id, TOPIC, target), ErrorCode.NONE);
  assert.deepEqual([future(), directoryOf(cluster, id, 0)], [undefined, target]);
});

test('rejects a move if the topic name is too long for a future log', async (t) => {
  const { cluster } = await start(t);
  const topic = 'long'.repeat(60);
  await cluster.createTopic({ topic, partitions: 1 });
  const results = await Promise.all(['/a', '/b'].map((directory) => requestMove(cluster, 1, topic, directory)));
  assert.deepEqual(results, [ErrorCode.INVALID_TOPIC_EXCEPTION, ErrorCode.INVALID_TOPIC_EXCEPTION]);
  assert.equal(cluster.broker(1).server.logs.onlineDirectories().length, 3);
});

test('responds to DeleteRecords once all live replicas have deleted the records', async (t) => {
  const { cluster, write } = await start(t);
  for (let i = 0; i < 5; i++) await write(0, `v${i}`);
  const { leader, isr } = cluster.registration(TOPIC, 0)!;
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(leader).port });
  t.after(() => connection.close());

  const deleteBefore = async (offset: bigint, timeoutMs: number) => {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }];
    const response = await connection.send(deleteRecordsApi, newDeleteRecordsRequest({ topics, timeoutMs }), 20_000);
    const { errorCode, lowWatermark } = response.topics[0]!.partitions[0]!;
    return { errorCode, lowWatermark };
  };

  assert.deepEqual(await deleteBefore(3n, 10_000), { errorCode: ErrorCode.NONE, lowWatermark: 3n });
  assert.deepEqual(
    [...logsOf(cluster, TOPIC, 0).values()].map((log) => log.logStartOffset),
    [3, 3, 3],
  );

  const follower = isr.find((id) => id !== leader)!;
  for (const { id } of cluster.brokers) if (id !== follower) cluster.partition(follower, id);
  assert.deepEqual(await deleteBefore(4n, 100), { errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark: 3n });

  const waiting = deleteBefore(5n, 15_000);
  cluster.heal();
  assert.deepEqual(await waiting, { errorCode: ErrorCode.NONE, lowWatermark: 5n });
});

test('a cordoned directory gets no new replicas, whether the file or a later change has cordoned it', async (t) => {
  const properties = { 'log.dirs': '/a,/b', 'cordoned.log.dirs': '/a' };
  const cluster = await BrokerCluster.start({ brokers: 1, properties });
  t.after(() => cluster.close());
  const directoriesOf = async (topic: string): Promise<Set<string>> => {
    await cluster.createTopic({ topic, partitions: 12 });
    return new Set(Array.from(cluster.broker(1).server.replicas.ofTopic(topic), ({ log }) => log.logDir));
  };
  assert.deepEqual(await directoriesOf('first'), new Set(['/b']));
  await setConfig(cluster, 1, 'cordoned.log.dirs', '/b');
  // Without the cordon, the second dozen would even the directories out, and the third would go to both.
  await directoriesOf('second');
  assert.deepEqual(await directoriesOf('third'), new Set(['/a']));
});

test('a manual assignment gives a cordoned broker no new replica, but may keep those that it has', async (t) => {
  const cluster = await BrokerCluster.start({ brokers: 3 });
  t.after(() => cluster.close());
  await cluster.createTopic({
    topic: 'old',
    partitions: 2,
    replicas: [
      [1, 2],
      [2, 3],
    ],
  });
  await setConfig(cluster, 1, 'cordoned.log.dirs', '*');
  await cluster.until(() => cluster.controller.image.cluster.brokers.get(1)!.cordonedDirectories?.length === 1);
  const cordoned = /includes broker 1, but all its log directories are cordoned/;
  await assert.rejects(cluster.createTopic({ topic: 'new', partitions: 1, replicas: [[2, 1]] }), cordoned);

  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [2, 1] }));
  const request = newAlterPartitionReassignmentsRequest({ timeoutMs: 10_000, topics: [{ name: 'old', partitions }] });
  const { responses } = await cluster.controller.controller.alterPartitionReassignments({ requestVersion: 1 }, request);
  const errorCodes = responses[0]!.partitions.map(({ errorCode }) => errorCode);
  assert.deepEqual(errorCodes, [ErrorCode.NONE, ErrorCode.INVALID_REPLICA_ASSIGNMENT]);
});

test('creates a replica in the directory that was requested before the broker had it', async (t) => {
  const { cluster } = await start(t);
  for (const topic of ['one', 'two', 'three']) {
    assert.equal(await requestMove(cluster, 1, topic, '/b'), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    await cluster.createTopic({ topic, partitions: 1 });
    const replica = () => cluster.broker(1).server.replicas.get(topic, 0);
    await cluster.until(() => replica() !== undefined);
    assert.equal(replica()!.log.logDir, '/b');
  }
});
