import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Serde, text } from '@skarab/client';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { readCommitMetadata, WATERMARK } from '../src/core/formats/commit-metadata.ts';
import { UpstreamProgress } from '../src/core/runtime/upstream-progress.ts';
import { IdleRule } from '../src/core/task/idle-rule.ts';
import { long, TestDriver, type Topology, topic, type Windows } from '../src/index.ts';
import { sceneOf, textTopic } from './running-scene.ts';
import { a, b, built, Host, out } from './task-host.ts';

const finals = (source: (app: Topology) => ReturnType<Topology['stream']>, windows: Windows) =>
  built((app) =>
    source(app)
      .groupByKey({ name: 'groups', key: text as never, value: text as never })
      .windowedBy(windows as { size: number })
      .count({ name: 'n', emit: 'final' })
      .toStream()
      .map((count, { key, start }) => ({ key: `${key}@${start}`, value: `${key}@${start} ${count}` }))
      .to(out),
  );

test('assumes that an idle partition has come as far as the others had one idle period ago', () => {
  const rule = new IdleRule(100);
  const quiet = { name: 'quiet', timeMs: 5, offset: 1, isCaughtUp: true };
  const watermarkAt = (nowMs: number, timeMs: number, other = quiet) =>
    rule.apply(nowMs, [other, { name: 'busy', timeMs, offset: timeMs, isCaughtUp: true }])[0]!.watermarkMs;

  assert.deepEqual(
    [watermarkAt(0, 10), watermarkAt(99, 20), watermarkAt(100, 20), watermarkAt(500, 20)],
    [5, 5, 10, 20],
  );
  assert.equal(watermarkAt(501, 9000), 20, 'after a pause of all, the first records do not outrun the others');
  assert.equal(watermarkAt(900, 9000, { ...quiet, isCaughtUp: false }), 5, 'a partition with lag is not idle');
  assert.equal(watermarkAt(901, 9000, { ...quiet, offset: 2 }), 5, 'nor is one with a recent record');
});

test('keeps a window open for an empty input of the same task until that is idle', () => {
  const app = finals((app) => app.stream(a).merge(app.stream(b)) as never, { size: 10 });
  const host = new Host(app, { partitionIdleMs: 100 });
  const resultsAt = (nowMs: number) => [host.run(nowMs), host.commit(nowMs) && host.results()].flat();
  host.add('b');
  host.add('a', ['k', 'x', 1], ['k', 'x', 15], ['k', 'x', 25]);
  assert.deepEqual(resultsAt(0), []);
  host.add('b', ['k', 'x', 2], ['k', 'x', 12]);
  assert.deepEqual(
    [resultsAt(50), resultsAt(149), host.task.deadlineMs, resultsAt(150)],
    [['k@0 2'], [], 150, ['k@10 2']],
  );
});

test('takes a partition for idle although it gets records without a valid timestamp', () => {
  const app = finals((app) => app.stream(a).merge(app.stream(b)) as never, { size: 10 });
  const host = new Host(app, { partitionIdleMs: 100, deadLetters: 'dead' });
  host.add('b', ['k', 'x', 2]);
  host.add('a', ['k', 'x', 1], ['k', 'x', 15]);
  const results = [0, 60, 120].flatMap((nowMs) => {
    host.add('b', ['k', 'x', -1], ['k', 'x', 86_400_000 * 2]);
    return [host.run(nowMs), host.commit(nowMs) && host.results()].flat();
  });
  assert.deepEqual(results, ['k@0 2']);
});

test('passes over an upstream partition that gets only aborted or invalid records', () => {
  const app = finals((app) => app.stream(a).repartition({ name: 'r' }) as never, { size: 10 });
  const [busy, junk] = [new Host(app), new Host(app, { deadLetters: 'dead' })];
  const progress = new UpstreamProgress(app.plan('app'), 100);
  junk.add('a', ['k', 'x', 1]);
  const watermarks = [0, 60, 120].map((nowMs) => {
    busy.add('a', ['k', 'x', 10 + nowMs]);
    junk.add('a', ['k', 'x', -1]);
    const inputs = [busy, junk].map((host) => {
      host.run(nowMs);
      const [committed] = host.commit(nowMs);
      return { committed, endOffset: committed!.offset };
    });
    return progress.update(nowMs, ['app-r-repartition'], () => inputs).get('app-r-repartition')![0]!.watermarkMs;
  });
  assert.deepEqual(watermarks, [1, 1, 10]);
});

test('closes a window while only filtered records arrive, but not ahead of the input that is left', () => {
  const host = new Host(
    finals((app) => app.stream(a).filter((level) => level === 'error') as never, { size: 1000, closeIdleAfter: 100 }),
  );
  const logAt = (nowMs: number, level: string, timestamp: number) => {
    host.add('a', ['k', level, timestamp]);
    host.task.setPosition('a', 99, 5);
    return [host.run(nowMs), host.commit(nowMs) && host.results()].flat();
  };
  assert.deepEqual([logAt(0, 'error', 10), logAt(5000, 'info', 500), logAt(5050, 'info', 1500)], [[], [], ['k@0 1']]);
});

test('keeps the records that lie exactly on the bound of a sliding window or a session', async () => {
  const resultsOf = async (windows: Windows, records: string) => {
    await using driver = new TestDriver(finals((app) => app.stream(a) as never, windows));
    for (const record of `${records} z5000`.split(' '))
      await driver.send(a, { key: record[0], value: 'x', timestamp: Number(record.slice(1)) });
    return driver.read(out).flatMap(({ value }) => (value!.startsWith('b') ? [value] : []));
  };
  assert.ok((await resultsOf({ sliding: 10, grace: 5 }, 'b993 a1009 a1007 b998')).includes('b@994 1'));
  assert.deepEqual(await resultsOf({ gap: 10 }, 'b100 a110 b110'), ['b@100 2']);
});

test('gives a tombstone the event time of its partition, so that later rows of a backfill are kept', async () => {
  const app = built(() => undefined);
  const { store } = app.table(a, { timestamp: Number, history: 100 });
  await using driver = new TestDriver(app, { now: 1e9 });
  await driver.send(a, { key: 'j', value: '10' }, { key: 'j', value: null }, { key: 'k', value: '20' });
  const { get } = driver.query(store);
  assert.deepEqual([get('j'), get('k'), driver.events], [undefined, { value: '20', timestamp: 20 }, []]);
});

test('counts each row once if two views of one table are joined', async () => {
  const app = built((app) => {
    const both = app.table(a);
    both
      .filter(() => true)
      .join(both.mapValues(String), (plan) => plan)
      .groupBy((plan) => ({ key: 'all', value: plan }), { key: text, value: text })
      .count({ name: 'users' })
      .to(topic('counts', { key: text, value: long }));
  });
  await using driver = new TestDriver(app);
  await driver.send(a, { key: 'j', value: 'pro' }, { key: 'k', value: 'pro' }, { key: 'j', value: null });
  assert.deepEqual(
    driver.read(topic('counts', { key: text, value: long })).map(({ value }) => value),
    [1, 2, 1],
  );
});

test('follows the other table in a foreign-key join after a filter, when the serde has begun to write other bytes', async () => {
  let version = 1;
  const value: Serde<string> = { serialize: (word) => version + word, deserialize: (bytes) => String(bytes).slice(1) };
  const app = built((app) =>
    app
      .table({ ...a, value })
      .filter(() => true)
      .join(app.table(b), (left, right) => `${left}+${right}`, { name: 'j', foreignKey: (left) => left })
      .to(out),
  );

  await using driver = new TestDriver(app);
  await driver.send(b, { key: 'f', value: 'old' });
  await driver.send({ ...a, value }, { key: 'k', value: 'f' });
  version = 2;
  await driver.send(b, { key: 'f', value: 'new' }, { key: 'f', value: 'newer' });
  assert.deepEqual(
    driver.read(out).map((record) => record.value),
    ['f+old', 'f+new', 'f+newer'],
  );
});

test('drops no ordered record after a repartition while two members catch up, and passes over an idle partition', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 4, out: 1 });
  const beginMs = Math.floor(Date.now() / 60_000) * 60_000 - 3_600_000;
  const orders = Array.from({ length: 1800 }, (_, index) => ({
    key: String(index),
    value: `product-${index % 5}`,
    partition: index % 3,
    timestamp: beginMs + index * 1000,
  }));
  const last = orders.slice(0, 5).map((order) => ({ ...order, timestamp: beginMs + 1_800_000 }));
  await broker.produce('a', [...orders, ...last]);

  // The task of partition 1 gets nowhere until the others have committed all their input.
  const gate = Promise.withResolvers<void>();
  const wait = (product: string, { key }: { key: string }) =>
    (Number(key) % 3 === 1 ? gate.promise : Promise.resolve()).then(() => product);
  const app = finals((app) => app.stream(textTopic('a')).mapAsync(wait, { timeout: '1h' }).selectKey(String) as never, {
    size: '1m',
  });
  const members = await Promise.all([1, 2].map(() => start(app, { partitionIdleMs: 200, engine: 'memory' })));
  await eventually(async () => assert.ok((await broker.messages('app-groups-repartition')).length >= 1203));
  gate.resolve();

  const results = await broker.waitForMessages('out', 150, { timeoutMs: 60_000 });
  assert.deepEqual(new Set(results.map(({ value }) => String(value).split(' ')[1])), new Set(['12']));
  assert.deepEqual(
    members.flatMap(({ events }) => events.filter(({ type }) => type === 'dropped')),
    [],
  );
});

test('commits other partitions during a call that outlasts the transaction timeout, and finishes it when closed', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { a: 2, out: 1 });
  const [slow, started] = [Promise.withResolvers<string>(), Promise.withResolvers<void>()];
  const call = (value: string) => {
    if (value !== 'slow') return Promise.resolve(value);
    started.resolve();
    return slow.promise;
  };
  const { streams, events } = await start(built((app) => app.stream(a).mapAsync(call, { timeout: '1h' }).to(out)));
  await broker.produce(
    'a',
    ['before', 'slow', 'after'].map((key) => ({ key, value: key, partition: 0 })),
  );
  await started.promise;
  await broker.produce('a', { key: 'other', value: 'other', partition: 1 });
  await untilLatest('out', { before: 'before', other: 'other' });

  await broker.clock.advance('10m');
  const closed = streams.close();
  slow.resolve('slow');
  await closed;
  await untilLatest('out', { before: 'before', other: 'other', slow: 'slow', after: 'after' });
  assert.ok(!events.some(({ type }) => type === 'aborted'));
});

test('fetches for other tasks while a table with a backlog waits for them, and joins each record with its own time', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { a: 1, b: 1, out: 1 });
  const app = built((app) =>
    app
      .stream(a)
      .selectKey(() => 'tea')
      .join(app.table(b), (order, price) => ({ order, price }), { name: 'j', key: text })
      .map(({ order, price }) => ({ key: order, value: price }))
      .to(out),
  );
  const times = Array.from({ length: 600 }, (_, index) => 10 * index);
  await broker.produce(
    'b',
    times.map((timestamp) => ({ key: 'tea', value: String(timestamp), timestamp })),
  );
  for (const timestamp of [55, 105, 155]) await broker.produce('a', { key: 'o', value: String(timestamp), timestamp });

  await start(app, { maxQueuedRecords: 1, consumer: { fetchMaxBytes: 1, fetchMaxWaitMs: 50 } });
  await untilLatest('out', { 55: '50', 105: '100', 155: '150' });
});

test('closes an application that is between two polls of the upstream progress', async (t) => {
  const { start } = await sceneOf(t, { a: 1, out: 1 });
  const app = finals((app) => app.stream(a).selectKey(String) as never, { size: '1m' });
  const { streams } = await start(app, { commitIntervalMs: 1000 });
  await streams.close();
  assert.deepEqual(streams.tasks(), []);
});

test('holds the watermark for a partition that is added to a running input, until its task has caught up', async (t) => {
  const { admin, broker, start, untilLatest } = await sceneOf(t, { a: 1, out: 1 });
  const app = finals(
    (app) => app.stream(a).selectKey(String).repartition({ name: 'r', key: text, partitions: 1 }) as never,
    { size: 10 },
  );
  const write = (partition: number, ...timestamps: number[]) =>
    broker.produce(
      'a',
      timestamps.map((timestamp) => ({ key: 'k', value: 'x', partition, timestamp })),
    );
  const { events } = await start(app, { groupProtocol: 'classic' });
  await write(0, 1, 11);
  await untilLatest('out', { 'x@0': 'x@0 1' });

  await admin.createPartitions({ topic: 'a', total: 2 });
  await write(1, 12, 21);
  await write(0, 22);
  await untilLatest('out', { 'x@0': 'x@0 1', 'x@10': 'x@10 2' });
  assert.ok(!events.some(({ type }) => type === 'dropped'));
});

test('lets a watermark pass the clock only after many records in a row, and reports that', () => {
  const host = new Host(
    finals((app) => app.stream(a).selectKey(String) as never, { size: 10 }),
    { partitionIdleMs: 100 },
  );
  const watermarkAt = (nowMs: number, ...timestamps: number[]) => {
    host.add('a', ...timestamps.map((timestamp) => ['k', 'x', timestamp] as const));
    host.run(nowMs);
    return new Map(readCommitMetadata(host.commit(nowMs)[0]!.metadata).times).get(WATERMARK);
  };

  assert.equal(watermarkAt(1000, 500, 900_000, 900_001, 600), 600);
  assert.equal(host.events.length, 1);
  assert.equal(watermarkAt(1000, 900_002), 900, 'the newest record counts only up to the clock');
  assert.deepEqual([host.task.deadlineMs, watermarkAt(2000)], [2000, 1900]);
  assert.equal(watermarkAt(2000, ...Array.from({ length: 99 }, () => 900_003)), 900_003);
  assert.deepEqual(
    host.events.map(({ type }) => type),
    ['future-timestamp', 'future-timestamp'],
  );
});

test('shows the watermark and the stream times in the metrics', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 2, out: 1 });
  const { streams } = await start(finals((app) => app.stream(a) as never, { size: 10 }));
  const times = () =>
    ['watermark.min', 'stream.time.min', 'stream.time.max'].map(
      (suffix) => streams.metrics().find(({ name }) => name.endsWith(`.task.${suffix}`))?.value,
    );
  assert.ok(!times().some(Number.isFinite));
  await broker.produce(
    'a',
    [0, 1].map((partition) => ({ key: 'k', value: 'x', partition, timestamp: 10 + partition })),
  );
  await eventually(() => assert.deepEqual(times(), [10, 10, 11]));
});

test('joins with a foreign-key join as of each record, and names a lookup that depends on timing', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { a: 2, b: 2, c: 2, d: 1, out: 1 });
  const app = built((app) => {
    const options = { name: 'j', foreignKey: String, value: text };
    const prices = app.table(b).join(app.table(textTopic('c')), (_, price) => price, options);
    app
      .stream(a)
      .join(prices, (order, price) => ({ key: order, value: price }))
      .map((pair) => pair)
      .to(out);
    const other = app.stream(textTopic('d'));
    other.join(other.groupBy(String, { key: text }).count({ name: 'own' }), String);
  });
  const write = (name: string, key: string, ...rows: [string, number][]) =>
    broker.produce(
      name,
      rows.map(([value, timestamp]) => ({ key, value, timestamp })),
    );
  await write('c', 'tea', ['1', 0], ['2', 20]);
  await write('c', 'rum', ['9', 0]);
  await write('b', 'k', ['tea', 10], ['rum', 30]);
  await write('a', 'k', ['first', 10], ['second', 25], ['third', 35]);

  const { events } = await start(app);
  await untilLatest('out', { first: '1', second: '2', third: '9' });
  const warnings = events.filter(({ type }) => type === 'warning');
  assert.deepEqual([warnings.length, warnings[0]!.message.includes('finds in own')], [1, true]);
});
