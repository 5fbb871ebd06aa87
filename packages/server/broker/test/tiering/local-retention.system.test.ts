/** A replica deletes a local segment only after the store has shown that it has the records. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { electLeadersApi, newElectLeadersRequest } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { PER_SEGMENT, TieredCluster, TOPIC, valuesUpTo } from './tiered-cluster.ts';

const COUNT = 3 * PER_SEGMENT + 1;
const DELETE_LOCAL = { 'local.retention.bytes': '1' };
const keyAt = (tiered: TieredCluster, offset: number, suffix: string): string =>
  tiered.stored.find((key) => key.includes(`/${String(offset).padStart(20, '0')}-`))!.replace('.log', suffix);
const localStarts = (tiered: TieredCluster): number[] => [1, 2].map((id) => tiered.log(id).localStartOffset);

/** Broker 1 leads. It has copied the segments at 0, 5 and 10, and both replicas still have them. */
async function withCopies(t: TestContext): Promise<TieredCluster> {
  const configs = { 'local.retention.bytes': '-2' };
  const tiered = await TieredCluster.start(t, { brokers: 2, configs });
  await tiered.produce(COUNT);
  await tiered.until(() => [1, 2].every((id) => tiered.log(id).tier.highestRemoteOffset === 14));
  return tiered;
}

async function electFollower(tiered: TieredCluster): Promise<void> {
  await tiered.reassign([2, 1]);
  const topicPartitions = [{ topic: TOPIC, partitions: [0] }];
  await tiered.call(electLeadersApi, newElectLeadersRequest({ topicPartitions, timeoutMs: 5000 }));
  await tiered.until(() => tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!.isLeader);
}

test('keeps the segments of all replicas while the store is empty, also when idle and after an election', async (t) => {
  const tiered = await withCopies(t);
  const { objects } = tiered.store.memory;
  const mounted = [...objects];
  objects.clear();
  await tiered.alter(DELETE_LOCAL);
  await tiered.simulation.pass(1000);
  await electFollower(tiered);
  await tiered.simulation.pass(1000);
  assert.deepEqual([localStarts(tiered), objects.size, tiered.hasWarned('is missing')], [[0, 0], 0, true]);
  assert.deepEqual([tiered.tiering(1).manager.blockedCount, tiered.tiering(2).manager.blockedCount], [1, 1]);

  for (const [key, object] of mounted) objects.set(key, object);
  await tiered.until(() => String(localStarts(tiered)) === '15,15');
  assert.deepEqual([await tiered.consume(), tiered.tiering(1).manager.blockedCount], [valuesUpTo(COUNT), 0]);
});

test('keeps the segments of all replicas while the store fails', async (t) => {
  const tiered = await withCopies(t);
  tiered.store.script = () => 'error';
  await tiered.alter(DELETE_LOCAL);
  await tiered.simulation.pass(1000);
  assert.deepEqual([localStarts(tiered), tiered.hasWarned('local retention waits')], [[0, 0], true]);
});

for (const [suffix, size] of [
  ['.log', undefined],
  ['.log', 100],
  ['.indexes', 10],
  ['.rsm-manifest', undefined],
] as const) {
  test(`copies a segment again whose ${suffix} is ${size === undefined ? 'missing' : 'short'}`, async (t) => {
    const tiered = await withCopies(t);
    const [{ objects }, key] = [tiered.store.memory, keyAt(tiered, 10, suffix)];
    const object = objects.get(key)!;
    if (size === undefined) objects.delete(key);
    else objects.set(key, { ...object, size, bytes: object.bytes.subarray(0, size) });
    tiered.store.script = (operation) => (operation === 'upload' ? 'error' : undefined);
    await tiered.alter(DELETE_LOCAL);
    await tiered.simulation.pass(1000);
    assert.deepEqual([localStarts(tiered), tiered.hasWarned(key)], [[10, 10], true]);
    assert.ok(tiered.segments().some(({ id, state }) => key.includes(id) && state === 1));

    tiered.store.script = () => undefined;
    await tiered.until(() => String(localStarts(tiered)) === '15,15' && tiered.stored.length === 3);
    assert.deepEqual(await tiered.consume(), valuesUpTo(COUNT));
  });
}

/** Lets broker 1 lose the last `count` batches of its segment at offset 5 while it runs. */
function loseBatches(tiered: TieredCluster, count: number): void {
  const { segments } = tiered.log(1).state;
  const segment = segments.get(5)!;
  segments.remove(segment);
  segment.truncateTo(10 - count, 0);
  if (segment.size > 0) segments.add(segment);
}

/** Nothing is tiered yet. Broker 1 leads, and its disk has lost the last `count` batches before offset 10. */
async function withHole(t: TestContext, count: number, replicas = [1, 2]): Promise<TieredCluster> {
  const configs = { 'remote.storage.enable': 'false' };
  const tiered = await TieredCluster.start(t, { brokers: 2, replicas: [replicas], configs });
  await tiered.produce(COUNT);
  loseBatches(tiered, count);
  return tiered;
}

/** Gives a broker a checkpoint of the cleaner, whose threads do not run on a virtual clock. */
function setCleanedOffset(t: TestContext, tiered: TieredCluster, id: number, offset: number): void {
  t.mock.getter(tiered.cluster.broker(id).server.logs, 'cleaner', () => ({ firstDirtyOffset: () => offset }));
}

const ENABLE = { 'remote.storage.enable': 'true', ...DELETE_LOCAL };

for (const [what, count, kept] of [
  ['the last batches of a segment', 2, 5],
  ['a whole segment', PER_SEGMENT, 0],
] as const) {
  test(`copies nothing from where the leader has lost ${what}, and the next leader does`, async (t) => {
    const tiered = await withHole(t, count);
    await tiered.alter(ENABLE);
    await tiered.simulation.pass(1000);
    assert.deepEqual([localStarts(tiered), tiered.stored.length], [[kept, kept], kept / PER_SEGMENT]);
    assert.ok(tiered.hasWarned(`lacks the offsets ${10 - count} to 9`));

    await electFollower(tiered);
    await tiered.until(() => String(localStarts(tiered)) === '15,15');
    assert.deepEqual(await tiered.consume(), valuesUpTo(COUNT));
  });

  test(`keeps the segment of a follower if the copy lacks ${what}, and replaces that copy as the leader`, async (t) => {
    const tiered = await withHole(t, count);
    // Nothing tells this leader that the gap is a loss.
    setCleanedOffset(t, tiered, 1, 15);
    await tiered.alter(ENABLE);
    await tiered.untilRemote(15, 1);
    await tiered.simulation.pass(1000);
    assert.deepEqual([tiered.log(2).localStartOffset, tiered.hasWarned('lacks records')], [kept, true]);

    await electFollower(tiered);
    await tiered.untilRemote(15, 2);
    assert.deepEqual([await tiered.consume(), tiered.stored.length], [valuesUpTo(COUNT), 3]);
  });
}

test('copies what is left of the only replica, with a warning', async (t) => {
  const tiered = await withHole(t, 2, [1]);
  await tiered.alter(ENABLE);
  await tiered.untilRemote(15);
  assert.ok(tiered.hasWarned('no other replica has them'));
});

test('copies a segment that ends early if its other gaps show that it was compacted', async (t) => {
  const tiered = await withHole(t, 2);
  const { log } = tiered.log(1).state.segments.get(5)!;
  const bytes = new Uint8Array(log.size());
  log.read(bytes, 0);
  // The base offset has no checksum. The last batch moves from offset 7 to 8.
  const last = [...iterateBatches(bytes)].at(-1)!;
  log.write([Uint8Array.of(8)], bytes.length - last.sizeInBytes + 7);
  await tiered.alter(ENABLE);
  await tiered.untilRemote(15, 1);
});

test('does not replace a copy by a segment that has fewer records', async (t) => {
  const tiered = await withCopies(t);
  loseBatches(tiered, 2);
  setCleanedOffset(t, tiered, 1, 15);
  const { stored } = tiered;
  tiered.store.memory.objects.delete(keyAt(tiered, 5, '.indexes'));
  await tiered.alter(DELETE_LOCAL);
  await tiered.simulation.pass(1000);
  assert.deepEqual([localStarts(tiered), tiered.stored], [[5, 5], stored]);
});

test('compares a copy that begins before the local log with the rest of it', async (t) => {
  const tiered = await withHole(t, 2);
  setCleanedOffset(t, tiered, 1, 15);
  for (const id of [1, 2]) tiered.log(id).maybeIncrementLogStartOffset(7);
  await tiered.alter(ENABLE);
  await tiered.untilRemote(15, 1);
  await tiered.simulation.pass(1000);
  assert.deepEqual([tiered.log(2).localStartOffset, tiered.hasWarned('lacks records')], [7, true]);
});

test('tiers a formerly compacted topic whose replicas were cleaned to different extents', async (t) => {
  const tiered = await withHole(t, 2);
  setCleanedOffset(t, tiered, 1, 15);
  setCleanedOffset(t, tiered, 2, 0);
  await tiered.alter(ENABLE);
  await tiered.until(() => String(localStarts(tiered)) === '15,15');
  assert.deepEqual(await tiered.consume(), valuesUpTo(COUNT).toSpliced(8, 2));
});

for (const [baseOffset, isServed] of [
  [0, true],
  [5, false],
] as const) {
  test(`${isServed ? 'serves' : 'keeps offline'} a sole replica that has lost its copied segment at ${baseOffset}`, async (t) => {
    const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '-2' } });
    const broker = tiered.cluster.broker(1);
    await tiered.produce(COUNT);
    await tiered.until(() => tiered.log().tier.highestRemoteOffset === 14);
    const { path } = tiered.log().state.segments.get(baseOffset)!.log;
    await tiered.run(broker.stop());
    tiered.simulation.storages.get(1)!.openForProcess().delete(path);

    await tiered.run(broker.start());
    await tiered.simulation.pass(5000);
    if (isServed) assert.deepEqual(await tiered.consume(), valuesUpTo(COUNT));
    else assert.equal(broker.server.replicas.get(TOPIC, 0), undefined);
  });
}
