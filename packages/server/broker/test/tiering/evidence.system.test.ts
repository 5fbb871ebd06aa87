/**
 * What brokers do while they do not know enough: after restarts, and after the loss of epochs, metadata, directories or
 * the store.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ConfigResourceType, REMOTE_LOG_METADATA_TOPIC as METADATA } from '@skarab/config';
import {
  deleteRecordsApi,
  ErrorCode,
  incrementalAlterConfigsApi,
  newDeleteRecordsRequest,
  newIncrementalAlterConfigsRequest,
  newOffsetForLeaderEpochRequest,
  offsetForLeaderEpochApi,
} from '@skarab/protocol';
import { metadataPartitionOf } from '@skarab/tiered';
import { clientOf } from '../replication/cluster-client.ts';
import { TransactionClient } from '../replication/transaction-client.ts';
import {
  EARLIEST,
  LATEST,
  MAX_TIMESTAMP,
  PER_SEGMENT,
  TieredCluster,
  TOPIC,
  UNVERIFIED_START,
  valueAt,
  valuesUpTo,
} from './tiered-cluster.ts';

const diskOf = (tiered: TieredCluster, id: number) => tiered.simulation.storages.get(id)!.openForProcess();

/** Stops a broker cleanly, changes its disk, and starts it again. */
async function whileDown(tiered: TieredCluster, id: number, change: (disk: ReturnType<typeof diskOf>) => unknown) {
  await tiered.run(tiered.cluster.broker(id).stop());
  await tiered.run(Promise.resolve(change(diskOf(tiered, id))));
  await tiered.run(tiered.cluster.broker(id).start());
  await tiered.until(() => tiered.cluster.broker(id).server.replicas.get(TOPIC, 0)?.isLeader === true);
}

function metadataLogs(tiered: TieredCluster) {
  return tiered.cluster
    .broker(1)
    .server.replicas.ofTopic(METADATA)
    .map(({ log }) => log);
}

test('deletes nothing below retention.bytes after a clean restart with many partitions in both tiers', async (t) => {
  // A sole replica would first compare itself with the store, and learn its remote offsets meanwhile.
  const replicas = Array.from({ length: 16 }, () => [1, 2]);
  const configs = { 'local.retention.bytes': '-2', 'retention.bytes': '4500' };
  const properties = { 'rlmm.config.remote.log.metadata.topic.min.isr': '1' };
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas, configs, properties });
  for (const partition of replicas.keys()) await tiered.produce(4 * PER_SEGMENT + 1, { partition });
  // A copy whose object is stored, but whose end is not recorded yet, would be repeated after the restart.
  const isCopied = (index: number) => tiered.log(1, index).tier.highestRemoteOffset === 4 * PER_SEGMENT - 1;
  await tiered.until(() => replicas.keys().every(isCopied));
  await tiered.run(tiered.cluster.broker(2).stop());
  await whileDown(tiered, 1, () => {});
  await tiered.simulation.pass(1000);
  assert.deepEqual(
    [replicas.map((_, index) => tiered.log(1, index).logStartOffset), tiered.stored.length],
    [Array(16).fill(0), 64],
  );
});

/** Broker 2 leads. The offsets from 7 to 20 are in the store twice, and those from 21 only as the log has them. */
async function withLostBranch(t: TestContext, count: number) {
  const configs = { 'unclean.leader.election.enable': 'true', 'local.retention.bytes': '1' };
  const tiered = await TieredCluster.start(t, { brokers: 3, replicas: [[1, 2]], configs });
  await tiered.produce(7);
  await tiered.run(tiered.cluster.broker(2).stop());
  await tiered.produce(14, { prefix: 'lost' });
  await tiered.untilRemote(20);
  await tiered.run(tiered.cluster.broker(1).kill());
  await tiered.run(tiered.cluster.broker(2).start());
  await tiered.until(() => tiered.leader === 2 && tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!.isLeader);
  await tiered.produce(count - 7);
  await tiered.untilRemote(15, 2);
  return tiered;
}

const DAMAGES = {
  damaged: (disk: ReturnType<typeof diskOf>, path: string) => disk.replaceFile(path, new Uint8Array(20)),
  missing: (disk: ReturnType<typeof diskOf>, path: string) => disk.delete(path),
};

for (const [name, damage] of Object.entries(DAMAGES)) {
  test(`restores a ${name} checkpoint of epochs from the store, and serves no lost record meanwhile`, async (t) => {
    const tiered = await withLostBranch(t, 17);
    const { directory, epochEntries } = tiered.log(2);
    tiered.store.script = (operation, key) => (operation === 'read' && key.endsWith('.indexes') ? 'error' : undefined);
    await whileDown(tiered, 2, (disk) => damage(disk, `${directory}/leader-epoch-checkpoint`));
    await tiered.until(() => tiered.segments(2).length > 0);
    const partitions = [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }];
    const request = newOffsetForLeaderEpochRequest({ topics: [{ topic: TOPIC, partitions }] });
    const endOfFirstEpoch = async () => (await tiered.call(offsetForLeaderEpochApi, request)).topics[0]!.partitions[0]!;
    assert.equal((await endOfFirstEpoch()).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    assert.equal((await tiered.fetch(0, { maxWaitMs: 1000 })).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    const reader = { upperBound: 'highWatermark', maxBytes: 1, minOneMessage: true, currentLeaderEpoch: -1 } as const;
    const position = { fetchOffset: 16, lastFetchedEpoch: 0, fromLeaderOnly: true, follower: undefined };
    const replica = tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!;
    assert.equal(replica.read({ ...reader, ...position }).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);

    tiered.store.script = () => undefined;
    assert.deepEqual(await tiered.consume(), valuesUpTo(17));
    assert.deepEqual(tiered.log(2).epochEntries.slice(0, epochEntries.length), epochEntries);
    assert.equal((await endOfFirstEpoch()).endOffset, 7n);
  });
}

test('serves and deletes neither branch if nothing shows which one is its own', async (t) => {
  const tiered = await withLostBranch(t, 17);
  await tiered.alter({ 'local.retention.bytes': '0' });
  await tiered.untilRemote(17, 2);
  const [{ directory }, { stored }] = [tiered.log(2), tiered];
  await whileDown(tiered, 2, (disk) => DAMAGES.damaged(disk, `${directory}/leader-epoch-checkpoint`));
  await tiered.until(() => tiered.hasWarned('the store has several histories'));
  assert.equal((await tiered.fetch(10, { maxWaitMs: 1000 })).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  assert.deepEqual([await tiered.offsets(EARLIEST), tiered.stored], [[0], stored]);
});

test('keeps its log start offset and its objects after the metadata is lost, and goes on tiering', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  const logs = metadataLogs(tiered);
  await whileDown(tiered, 1, (disk) => Promise.all(logs.map(({ directory }) => disk.remove(directory))));
  await tiered.until(() => tiered.hasWarned('run skarab rebuild-tiered'));
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(15);
  await tiered.simulation.pass(1000);
  assert.deepEqual([await tiered.offsets(EARLIEST), tiered.stored.length], [[0], 3]);
  assert.equal((await tiered.fetch(0, { maxWaitMs: 1000 })).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  assert.deepEqual(await tiered.consume(10), valuesUpTo(15, 10));
});

test('drops a snapshot of metadata that the topic no longer has, although the topic has grown beyond it', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const logs = metadataLogs(tiered);
  const path = `${logs[0]!.logDir}/remote-log-metadata.${metadataPartitionOf(tiered.log().topicId!, 0, 2)}.snapshot`;
  let snapshot!: Uint8Array;
  await whileDown(tiered, 1, (disk) => {
    snapshot = disk.readFile(path)!;
    return Promise.all(logs.map(({ directory }) => disk.remove(directory)));
  });
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(15);
  await whileDown(tiered, 1, (disk) => disk.replaceFile(path, snapshot));
  assert.deepEqual(await tiered.consume(5), valuesUpTo(15, 5));
});

test('relies on no segment of a snapshot if later metadata was deleted unread', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const path = `${metadataLogs(tiered)[0]!.logDir}/remote-log-metadata.${metadataPartitionOf(tiered.log().topicId!, 0, 2)}.snapshot`;
  let snapshot!: Uint8Array;
  await whileDown(tiered, 1, (disk) => (snapshot = disk.readFile(path)!));
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(10);
  for (const log of metadataLogs(tiered)) log.maybeIncrementLogStartOffset(log.highWatermark);
  await whileDown(tiered, 1, (disk) => disk.replaceFile(path, snapshot));
  await tiered.until(() => tiered.hasWarned('run skarab rebuild-tiered'));
  assert.deepEqual([tiered.segments(), await tiered.offsets(EARLIEST), tiered.stored.length], [[], [0], 2]);
});

test('serves no transactional record while a segment that may have its abort marker is missing from the metadata', async (t) => {
  const tiered = await TieredCluster.start(t);
  const client = new TransactionClient(clientOf(tiered.simulation), 'id', 'addedByBrokers');
  t.after(() => client.close());
  await tiered.run(client.producer.initialize());
  await tiered.run(client.producer.send(TOPIC, 0, ['aborted']));
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.run(client.producer.end(false));
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(15);
  const { table } = [...tiered.tiering().manager.partitions][0]!.remote!;
  table.update(tiered.segments().find(({ hasAborts }) => hasAborts)!.id, 2, null);
  assert.equal(
    (await tiered.fetch(0, { isolationLevel: 1, maxWaitMs: 1000 })).errorCode,
    ErrorCode.KAFKA_STORAGE_ERROR,
  );
});

test('continues after its remote segments as a sole replica that has lost its directory, and takes no record before', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1' } });
  await tiered.produce(2 * PER_SEGMENT + 2);
  await tiered.untilRemote(10);
  const { directory } = tiered.log();
  tiered.store.script = () => 'error';
  await whileDown(tiered, 1, (disk) => disk.remove(directory));
  await tiered.simulation.pass(500);

  const rejected = [
    await tiered.run(tiered.send([valueAt(0, 'early')])),
    await tiered.fetch(5),
    await tiered.listOffset(LATEST),
  ];
  assert.deepEqual(
    rejected.map(({ errorCode }) => errorCode),
    Array(3).fill(ErrorCode.KAFKA_STORAGE_ERROR),
  );

  tiered.store.script = () => undefined;
  await tiered.until(() => tiered.hasWarned('an empty or outdated log continues after its remote segments'));
  assert.deepEqual(await tiered.offsets(EARLIEST, LATEST), [0, 10]);
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.untilRemote(15);
  await tiered.restart(1);
  assert.deepEqual(await tiered.consume(), valuesUpTo(16));
});

/** Returns a function that kills broker 1, and starts it with the partition's files as they are now. */
async function backUp(tiered: TieredCluster): Promise<() => Promise<void>> {
  const { directory } = tiered.log();
  const files = new Map<string, Uint8Array>();
  await whileDown(tiered, 1, (disk) => {
    for (const { name } of disk.list(directory)) files.set(name, disk.readFile(`${directory}/${name}`)!);
  });
  return async () => {
    await tiered.run(tiered.cluster.broker(1).kill());
    const disk = diskOf(tiered, 1);
    await tiered.run(disk.remove(directory));
    disk.makeDirectory(directory);
    for (const [name, bytes] of files) disk.replaceFile(`${directory}/${name}`, bytes);
    await tiered.run(tiered.cluster.broker(1).start());
    await tiered.until(() => tiered.cluster.broker(1).server.replicas.get(TOPIC, 0)?.isLeader === true);
    await tiered.untilServing();
  };
}

test('continues after its remote segments as a sole replica whose disk returns with old data', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1' } });
  await tiered.produce(PER_SEGMENT + 2);
  await tiered.untilRemote(5);
  const restore = await backUp(tiered);
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(15);
  await restore();
  assert.deepEqual(await tiered.offsets(EARLIEST, LATEST), [0, 15]);
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.untilRemote(20);
  await tiered.restart(1);
  assert.deepEqual(await tiered.consume(), valuesUpTo(21));
});

test('keeps an old log whose last records the history in the store has replaced', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1' } });
  await tiered.produce(2);
  const restoreOlder = await backUp(tiered);
  await tiered.produce(2);
  const restoreNewer = await backUp(tiered);
  await restoreOlder();
  await tiered.produce(PER_SEGMENT, { prefix: 'other' });
  await tiered.until(() => tiered.log().localStartOffset > 0);
  await restoreNewer();
  assert.deepEqual(await tiered.consume(), valuesUpTo(4));
});

test('takes records after a crash while the store is down, if it is configured to', async (t) => {
  const tiered = await TieredCluster.start(t, {
    properties: UNVERIFIED_START,
    configs: { 'local.retention.bytes': '1' },
  });
  await tiered.produce(PER_SEGMENT + 2);
  await tiered.untilRemote(5);
  const crash = await backUp(tiered);
  tiered.store.script = () => 'error';
  await crash();
  await tiered.produce(1);
  assert.deepEqual(await tiered.consume(5), valuesUpTo(8, 5));
});

test('stays closed as an empty leader while the store has segments that the metadata lacks', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const logs = [tiered.log(), ...metadataLogs(tiered)];
  await whileDown(tiered, 1, (disk) => Promise.all(logs.map(({ directory }) => disk.remove(directory))));
  await tiered.until(() => tiered.hasWarned('run skarab rebuild-tiered'));
  assert.equal((await tiered.run(tiered.send([valueAt(0)]))).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
});

test('starts at offset 0 after the loss of its directory if neither metadata nor store has a segment', async (t) => {
  const tiered = await TieredCluster.start(t);
  const { directory } = tiered.log();
  await whileDown(tiered, 1, (disk) => disk.remove(directory));
  await tiered.until(() => !tiered.cluster.broker(1).server.replicas.get(TOPIC, 0)!.isAwaitingHistory);
  await tiered.produce(1);
  assert.deepEqual(await tiered.consume(), valuesUpTo(1));
});

test('copies nothing to a store that lacks the earlier segments, such as an empty mount point', async (t) => {
  const tiered = await TieredCluster.start(t, { replicas: [[1], [1]] });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const { objects } = tiered.store.memory;
  const mounted = [...objects];
  objects.clear();
  for (const partition of [0, 1]) await tiered.produce(PER_SEGMENT, { partition });
  await tiered.simulation.pass(1000);
  assert.deepEqual([objects.size, tiered.log().localStartOffset, tiered.hasWarned('Check its mount')], [0, 5, true]);
  for (const [key, object] of mounted) objects.set(key, object);
  await tiered.untilRemote(10);
  assert.deepEqual(await tiered.consume(), valuesUpTo(10));
});

test('keeps the local segments of finished copies while the store lacks them', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '-2' } });
  await tiered.produce(PER_SEGMENT + 1);
  await tiered.until(() => tiered.log().tier.highestRemoteOffset === 4);
  const { objects } = tiered.store.memory;
  const mounted = [...objects];
  objects.clear();
  await tiered.produce(PER_SEGMENT);
  await tiered.until(() => tiered.hasWarned('Check its mount'));
  await tiered.alter({ 'local.retention.bytes': '1' });
  await tiered.simulation.pass(1000);
  assert.equal(tiered.log().localStartOffset, 0);
  for (const [key, object] of mounted) objects.set(key, object);
  await tiered.untilRemote(10);
});

for (const [what, size] of [
  ['a wrong checksum', 0],
  ['an incomplete batch', 10],
] as const) {
  test(`copies no segment that has ${what}`, async (t) => {
    const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1' } });
    tiered.store.script = () => 'error';
    await tiered.produce(PER_SEGMENT + 1);
    const { directory, logDir } = tiered.log();
    const path = `${directory}/${'0'.repeat(20)}.log`;
    await whileDown(tiered, 1, (disk) => {
      const bytes = disk.readFile(path)!.slice();
      if (size === 0) bytes[100]! ^= 1;
      disk.replaceFile(path, bytes.subarray(0, bytes.length - size));
      // As after a crash, the start does not notice that the log has shrunk.
      disk.delete(`${logDir}/.skarab_logs`);
      tiered.store.script = () => undefined;
    });
    await tiered.until(() => tiered.hasWarned('The segment at offset 0 is damaged'));
    assert.equal(tiered.log().localStartOffset, 0);
  });
}

test('copies other partitions while one waits for its partition of the metadata topic', async (t) => {
  const replicas = Array.from({ length: 8 }, () => [1]);
  const tiered = await TieredCluster.start(t, {
    replicas,
    properties: { 'remote.log.manager.copier.thread.pool.size': '1' },
  });
  await tiered.until(() => [...tiered.tiering().manager.partitions].every(({ remote }) => remote !== undefined));
  const sourceOf = (index: number): number => metadataPartitionOf(tiered.log().topicId!, index, 2);
  const other = [...replicas.keys()].find((index) => sourceOf(index) !== sourceOf(0))!;
  tiered.cluster.broker(1).server.replicas.get(METADATA, sourceOf(0))!.goOffline();
  await tiered.produce(PER_SEGMENT);
  await tiered.simulation.pass(500);
  await tiered.produce(PER_SEGMENT, { partition: other });
  await tiered.until(() => tiered.log(1, other).localStartOffset === 5, 2000);
  assert.equal(tiered.log().localStartOffset, 0);
});

test('finds the largest timestamp after DeleteRecords has passed that of a remote segment', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '1' } });
  const nowMs = tiered.simulation.clock.nowMs();
  await tiered.produce(2 * PER_SEGMENT + 2, {
    timestampOf: (offset) => nowMs - ({ 1: 0, 3: 10, 11: 20 }[offset] ?? 30),
  });
  await tiered.untilRemote(10);
  const offsets = [];
  for (const offset of [1n, 2n, 4n]) {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }];
    await tiered.call(deleteRecordsApi, newDeleteRecordsRequest({ timeoutMs: 5000, topics }));
    offsets.push(...(await tiered.offsets(MAX_TIMESTAMP)));
  }
  assert.deepEqual(offsets, [1, 3, 11]);
});

test('refuses to disable tiering without deletion, however remote.storage.enable is spelled', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'remote.storage.enable': 'true ' } });
  const configs = [{ name: 'remote.storage.enable', value: 'false', configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: TOPIC, configs }];
  const { responses } = await tiered.call(incrementalAlterConfigsApi, newIncrementalAlterConfigsRequest({ resources }));
  assert.equal(responses[0]!.errorCode, ErrorCode.INVALID_CONFIG);
});

test('gives all replicas one log start offset when tiering is disabled, and deletes only records that were remote', async (t) => {
  const tiered = await TieredCluster.start(t, {
    brokers: 2,
    replicas: [[1]],
    configs: { 'local.retention.bytes': '3000' },
    properties: { 'follower.fetch.last.tiered.offset.enable': 'true' },
  });
  await tiered.produce(28);
  await tiered.until(() => tiered.log().localStartOffset === 10 && tiered.log().tier.highestRemoteOffset === 24);
  await tiered.reassign([1, 2]);
  await tiered.alter({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
  await tiered.until(() => tiered.log(1).logStartOffset === 25 && tiered.log(2).logStartOffset === 25);
  tiered.log(2).maybeIncrementLogStartOffset(27);
  await tiered.simulation.pass(2000);
  assert.equal(tiered.log(1).logStartOffset, 25);
});

test('reports no failure of the store after one failed request at the start, and leaves no object of its check', async (t) => {
  const tiered = await TieredCluster.start(t);
  let deletions = 0;
  await whileDown(tiered, 1, () => {
    tiered.store.script = (operation) => (operation === 'delete' && ++deletions === 1 ? 'error' : undefined);
  });
  await tiered.until(() => deletions === 2);
  await tiered.simulation.pass(100);
  assert.deepEqual([tiered.store.memory.objects.size, tiered.hasWarned('does not work')], [0, false]);
});

test('keeps fresh remote records with remote.log.copy.disable although a later local segment has expired', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  await tiered.alter({ 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2', 'retention.ms': '60000' });
  await tiered.produce(PER_SEGMENT + 1, { timestampOf: () => tiered.simulation.clock.nowMs() - 70_000 });
  await tiered.simulation.pass(1000);
  assert.deepEqual(await tiered.consume(), valuesUpTo(11));
  await tiered.alter({ 'retention.ms': '1' });
  await tiered.until(() => tiered.log().logStartOffset === 11 && tiered.stored.length === 0);
});
