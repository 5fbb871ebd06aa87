/** Fetches and searches by time in remote storage. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigResourceType } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { clientOf } from '../replication/cluster-client.ts';
import { TransactionClient } from '../replication/transaction-client.ts';
import { PER_SEGMENT, TieredCluster, TOPIC, valuesUpTo } from './tiered-cluster.ts';

const times = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

test('hides aborted records whose markers are in later segments of either tier', async (t) => {
  const tiered = await TieredCluster.start(t, { configs: { 'local.retention.bytes': '900' } });
  const [first, second, third] = times(3).map((index) => {
    const client = new TransactionClient(clientOf(tiered.simulation), `id-${index}`, 'addedByBrokers');
    t.after(() => client.close());
    return client.producer;
  });
  for (const [index, producer] of [first!, second!, third!].entries()) {
    await tiered.run(producer.initialize());
    await tiered.run(producer.send(TOPIC, 0, [`transaction ${index}`]));
  }

  const expected = ['transaction 2'];
  for (const [producer, commits] of [
    [first!, false],
    [third!, true],
    [second!, false],
  ] as const) {
    const { logEndOffset } = tiered.log();
    await tiered.produce(2 * PER_SEGMENT);
    expected.push(...valuesUpTo(logEndOffset + 2 * PER_SEGMENT, logEndOffset));
    await tiered.run(producer.end(commits));
    await tiered.until(() => tiered.log().logEndOffset === logEndOffset + 2 * PER_SEGMENT + 1);
  }

  await tiered.untilRemote(25);
  assert.ok(tiered.log().localStartOffset < tiered.log().logEndOffset - 1);
  assert.deepEqual(await tiered.consume(), expected);
});

test('responds with a retriable error until the metadata is read, and while the store is down', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(3 * PER_SEGMENT);
  await tiered.untilRemote(15);
  await tiered.run(tiered.cluster.broker(1).kill());
  await tiered.run(tiered.cluster.broker(1).start());
  assert.equal((await tiered.fetch(0)).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  for (const fault of ['error', 'missing', 'damage'] as const) {
    tiered.store.script = () => fault;
    assert.equal((await tiered.fetch(0)).errorCode, ErrorCode.KAFKA_STORAGE_ERROR, fault);
    assert.equal((await tiered.listOffset(0)).errorCode, ErrorCode.KAFKA_STORAGE_ERROR, fault);
  }
  tiered.store.script = () => undefined;
  assert.deepEqual(await tiered.consume(), valuesUpTo(15));
});

test('never serves a damaged object, even if its manifest has no checksums', async (t) => {
  const tiered = await TieredCluster.start(t);
  await tiered.produce(3 * PER_SEGMENT);
  await tiered.untilRemote(15);
  const { objects } = tiered.store.memory;
  for (const [key, object] of objects) {
    if (!key.endsWith('manifest')) continue;
    const { remoteLogSegmentMetadata: _, ...manifest } = JSON.parse(Buffer.from(object.bytes).toString());
    const bytes = Buffer.from(JSON.stringify(manifest));
    objects.set(key, { ...object, bytes, size: bytes.length });
  }
  // The value of the first record, and the base offset of another segment's.
  tiered.store.damage(tiered.stored[0]!, 100);
  tiered.store.damage(tiered.stored[1]!, 6);
  for (const offset of [0, 5]) assert.equal((await tiered.fetch(offset)).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  assert.match(tiered.warnings.join('\n'), /The remote segment \S+ of orders-0 from offset 0 is damaged/);
  assert.deepEqual(await tiered.consume(10), valuesUpTo(15, 10));
});

test('responds with local records at once while the store hangs', async (t) => {
  const tiered = await TieredCluster.start(t, { replicas: [[1], [1]] });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  await tiered.alter({ 'local.retention.bytes': '-2' });
  await tiered.produce(1, { partition: 1 });
  tiered.store.script = () => 'hang';
  // No time passes.
  const results = await tiered.startFetch({ 0: 0, 1: 0 });
  assert.deepEqual(
    results.map(({ errorCode, records }) => [errorCode, records.length > 0]),
    [
      [0, false],
      [0, true],
    ],
  );
});

test('waits for remote.fetch.max.wait.ms, and lets the download go on for the next fetches of all readers', async (t) => {
  const tiered = await TieredCluster.start(t, { properties: { 'remote.fetch.max.wait.ms': '300' } });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  tiered.store.delayMs = 1000;
  const [startMs, { read }] = [tiered.simulation.clock.monotonicMs(), { ...tiered.store.counts }];
  const fetches = await tiered.run(
    Promise.all(times(10).map((at) => tiered.startFetch({ 0: at % 2 }, { maxWaitMs: 0 }))),
  );
  assert.ok(fetches.flat().every(({ errorCode, records }) => errorCode === ErrorCode.NONE && records.length === 0));
  assert.equal(Math.round((tiered.simulation.clock.monotonicMs() - startMs) / 10), 30);
  assert.deepEqual(await tiered.consume(), valuesUpTo(5));
  // The manifest and the only chunk.
  assert.equal(tiered.store.counts.read - read, 2);
});

test('limits the reads in flight and in the queue', async (t) => {
  const properties = { 'remote.log.reader.threads': '2', 'remote.log.reader.max.pending.tasks': '3' };
  const tiered = await TieredCluster.start(t, { properties });
  await tiered.produce(2 * PER_SEGMENT);
  await tiered.untilRemote(10);
  tiered.store.delayMs = 1000;
  await tiered.run(Promise.all(times(10).map((offset) => tiered.startFetch({ 0: offset }))));
  const { counts, manager } = tiered.tiering();
  assert.deepEqual([counts.total.fetchRequests, manager.reads.queueLength], [2, 3]);
  assert.deepEqual(await tiered.consume(), valuesUpTo(10));
});

test('reads no faster than remote.log.manager.fetch.max.bytes.per.second', async (t) => {
  const properties = {
    'remote.log.manager.fetch.max.bytes.per.second': '1',
    'remote.log.manager.fetch.quota.window.num': '2',
    'remote.log.manager.fetch.quota.window.size.seconds': '2',
  };
  const tiered = await TieredCluster.start(t, { properties });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  const startMs = tiered.simulation.clock.monotonicMs();
  // This takes two reads. The first exceeds the quota until its windows have passed.
  assert.deepEqual(await tiered.consume(), valuesUpTo(5));
  assert.equal(Math.floor((tiered.simulation.clock.monotonicMs() - startMs) / 1000), 4);
});

test('ends a search after the timeout of its request, or else remote.list.offsets.request.timeout.ms', async (t) => {
  const tiered = await TieredCluster.start(t, { properties: { 'remote.list.offsets.request.timeout.ms': '700' } });
  await tiered.produce(PER_SEGMENT);
  await tiered.untilRemote(5);
  tiered.store.delayMs = 2000;
  for (const [timeoutMs, expectedMs] of [
    [0, 700],
    [200, 200],
  ] as const) {
    const startMs = tiered.simulation.clock.monotonicMs();
    assert.equal((await tiered.listOffset(0, timeoutMs)).errorCode, ErrorCode.REQUEST_TIMED_OUT);
    assert.equal(Math.round((tiered.simulation.clock.monotonicMs() - startMs) / 100) * 100, expectedMs);
  }
});

test('keeps indexes within remote.log.index.file.cache.total.size.bytes and ttl.ms', async (t) => {
  const properties = {
    'remote.log.index.file.cache.total.size.bytes': '3000',
    'remote.log.index.file.cache.ttl.ms': '10000',
  };
  const tiered = await TieredCluster.start(t, { properties, configs: { 'index.interval.bytes': '1' } });
  await tiered.produce(6 * PER_SEGMENT);
  await tiered.untilRemote(30);
  const { indexes } = tiered.tiering().store.stats.caches;

  const loadAll = async (skipped: number): Promise<void> => {
    for (const segment of times(6)) await tiered.fetch(segment * PER_SEGMENT + skipped);
  };

  const limit = async (size: number): Promise<void> => {
    await tiered.alter({ 'remote.log.index.file.cache.total.size.bytes': String(size) }, ConfigResourceType.BROKER);
    await tiered.simulation.pass(1000);
  };

  await loadAll(1);
  assert.ok(indexes.size > 0 && indexes.size <= 3000, `${indexes.size}`);
  await limit(100_000);
  await loadAll(2);
  assert.ok(indexes.size > 6000, `${indexes.size}`);

  await limit(4000);
  assert.ok(indexes.size > 0 && indexes.size <= 4000, `${indexes.size}`);
  await tiered.until(() => indexes.size === 0, 25_000);
});
