/** The only broker is restored from a backup, together with its metadata topic. The store has later records. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { REMOTE_LOG_METADATA_TOPIC as METADATA } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { encodeSegmentEvent, metadataPartitionOf, NO_BROKER, type RemoteSegment, SegmentState } from '@skarab/tiered';
import { LATEST, TieredCluster, TOPIC, UNVERIFIED_START, valueAt, valuesUpTo } from './tiered-cluster.ts';

const replicasOf = (tiered: TieredCluster) => tiered.cluster.broker(1).server.replicas;

/** The backup ends at offset 7, and its metadata at 5. `later` are the segments at 5, 10 and 15. The broker is down. */
async function restored(t: TestContext, properties: Record<string, string> = {}) {
  const tiered = await TieredCluster.start(t, { properties, configs: { 'local.retention.bytes': '1' } });
  const broker = tiered.cluster.broker(1);
  const openDisk = () => tiered.simulation.storages.get(1)!.openForProcess();
  await tiered.produce(7);
  await tiered.untilRemote(5);

  const directories = [
    tiered.log(),
    ...replicasOf(tiered)
      .ofTopic(METADATA)
      .map(({ log }) => log),
  ].map(({ directory }) => directory);
  const { logDir } = tiered.log();
  await tiered.run(broker.stop());

  let disk = openDisk();
  const files = [logDir, ...directories].flatMap((directory) =>
    disk
      .list(directory)
      .filter(({ isDirectory }) => !isDirectory)
      .map(({ name }) => [`${directory}/${name}`, disk.readFile(`${directory}/${name}`)!] as const),
  );

  const start = async (): Promise<void> => {
    await tiered.run(broker.start());
    await tiered.until(() => replicasOf(tiered).get(TOPIC, 0)?.isLeader === true);
  };

  await start();
  await tiered.produce(14);
  await tiered.untilRemote(20);
  const later = tiered.segments().slice(1);
  await tiered.run(broker.kill());
  disk = openDisk();
  for (const directory of directories) {
    await tiered.run(disk.remove(directory));
    disk.makeDirectory(directory);
  }
  for (const [path, bytes] of files) disk.replaceFile(path, bytes);
  return { tiered, later, start };
}

/** Writes what `skarab rebuild-tiered` does. */
async function rebuild(tiered: TieredCluster, segments: readonly RemoteSegment[]): Promise<void> {
  await tiered.until(() => tiered.segments().length > 0);
  const timestamp = tiered.simulation.clock.nowMs();
  const records = segments.flatMap((segment) =>
    [SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED].map((state) => {
      return { key: null, value: encodeSegmentEvent({ ...segment, state }, NO_BROKER, timestamp), timestamp };
    }),
  );
  const partition = replicasOf(tiered).get(METADATA, metadataPartitionOf(tiered.log().topicId!, 0, 2))!;
  partition.append(buildBatch({ records }), 1, 'client');
  await tiered.simulation.pass(1000);
}

const withLastEpoch = (later: readonly RemoteSegment[], epoch: number): RemoteSegment[] =>
  later.with(2, { ...later[2]!, epochs: [{ epoch, startOffset: 15 }] });

const isClosed = async (tiered: TieredCluster): Promise<boolean> =>
  (await tiered.run(tiered.send([valueAt(0, 'early')]))).errorCode === ErrorCode.KAFKA_STORAGE_ERROR;

test('stays offline for as long as the store is unavailable, and says how to override that', async (t) => {
  const { tiered, later, start } = await restored(t);
  tiered.store.script = () => 'error';
  await start();
  await tiered.simulation.pass(600_000);
  assert.ok(await isClosed(tiered));
  assert.ok(tiered.hasWarned('unverified.start.timeout.ms'));
  assert.equal(tiered.tiering(1).manager.unavailableCount, 1);

  tiered.store.script = () => undefined;
  await rebuild(tiered, later);
  await tiered.untilServing();
  assert.equal(tiered.tiering(1).manager.unavailableCount, 0);
  assert.equal(tiered.log().logEndOffset, 20);
});

test('takes no record until the metadata is rebuilt, and then continues after the store', async (t) => {
  const { tiered, later, start } = await restored(t, UNVERIFIED_START);
  let listings = 0;
  tiered.store.script = (operation, key) =>
    operation === 'list' && key.startsWith(TOPIC) && ++listings <= 2 ? 'error' : undefined;
  await start();
  await tiered.until(() => tiered.hasWarned('run skarab rebuild-tiered'));
  await tiered.simulation.pass(15_000);
  assert.ok(await isClosed(tiered));

  // What the store has shown still counts when it fails.
  tiered.store.script = () => 'error';
  await tiered.simulation.pass(15_000);
  assert.ok(await isClosed(tiered));

  tiered.store.script = () => undefined;
  await rebuild(tiered, later);
  await tiered.produce(6);
  await tiered.untilRemote(25);
  await tiered.restart(1);
  assert.deepEqual(await tiered.consume(), valuesUpTo(26));
});

test('goes on from the backup once all later manifests have been moved out of the store', async (t) => {
  const { tiered, start } = await restored(t);
  await start();
  for (const key of tiered.stored.slice(1).reverse()) {
    await tiered.simulation.pass(1000);
    assert.ok(await isClosed(tiered));
    tiered.store.memory.objects.delete(key.replace('.log', '.rsm-manifest'));
  }
  assert.deepEqual(await tiered.consume(), valuesUpTo(7));
});

test('gets a leader epoch above that of the store without a restart', async (t) => {
  const { tiered, later, start } = await restored(t);
  await start();
  await rebuild(tiered, withLastEpoch(later, 250));
  await tiered.untilServing();
  assert.deepEqual(await tiered.listOffset(LATEST), { errorCode: ErrorCode.NONE, offset: 20, leaderEpoch: 251 });
  assert.equal(tiered.hasWarned('Restart the broker'), false);
});

for (const [fault, count] of [
  ['error', 1],
  ['hang', 8],
] as const) {
  test(`may be told to start without the store, and keeps ${count} new records after a rebuild`, async (t) => {
    const { tiered, later, start } = await restored(t, UNVERIFIED_START);
    tiered.store.script = () => fault;
    await start();
    await tiered.produce(count, { prefix: 'new' });
    assert.ok(tiered.hasWarned('cannot list the store'));

    tiered.store.script = () => undefined;
    if (count === 8) {
      await tiered.alter({ 'local.retention.bytes': '0' });
      await tiered.untilRemote(15);
    }
    await rebuild(tiered, withLastEpoch(later, 250));
    await tiered.restart(1);
    assert.deepEqual(await tiered.consume(), [...valuesUpTo(7), ...valuesUpTo(7 + count, 7, 'new')]);

    // A controller from the same backup would have handed out the epoch of the later segments again.
    await tiered.run(tiered.cluster.broker(1).stop());
    tiered.store.script = () => 'error';
    await start();
    tiered.log().tier.restoreEpochs([{ epoch: 0, startOffset: 0 }, later[0]!.epochs.at(-1)!]);
    tiered.store.script = () => undefined;
    await tiered.untilServing();
    assert.equal(tiered.log().logEndOffset, 7 + count);
  });
}

test('keeps its log, and stays closed, if the rebuilt segments do not have all its records', async (t) => {
  const { tiered, later, start } = await restored(t);
  await start();
  await rebuild(tiered, later.slice(1));
  assert.deepEqual([await isClosed(tiered), tiered.log().logEndOffset], [true, 7]);
  assert.ok(tiered.hasWarned('move its directory'));
});

test('keeps its log, and stays closed, while the store lacks an object with its records', async (t) => {
  const { tiered, later, start } = await restored(t);
  const { objects } = tiered.store.memory;
  const key = tiered.stored[1]!.replace('.log', '.indexes');
  const object = objects.get(key)!;
  objects.set(key, { ...object, size: object.size - 1 });
  await start();
  await rebuild(tiered, later);
  assert.deepEqual([await isClosed(tiered), tiered.log().logEndOffset], [true, 7]);
});
