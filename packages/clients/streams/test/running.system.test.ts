import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as api from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import type { Serde } from '@skarab/client';
import { json, Kafka, openTelemetry, text } from '@skarab/client';
import { Topology, topic } from '@skarab/streams';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, type Scene, sceneOf, textTopic, wordCount } from './running-scene.ts';

function untilNoLag({ admin }: Scene, name: string): Promise<void> {
  return eventually(async () => {
    const { offset } = await admin.listOffsets({ topic: name, partition: 0 });
    const { offsets } = await admin.listGroupOffsets('app');
    assert.equal(offsets.find((one) => one.topic === name)?.offset, offset);
  });
}

test('counts words through internal topics with the names and settings of Java, and measures that', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { lines: 3, counts: 2 });
  await broker.produce('lines', lines('a b a', 'c a', 'b'));
  const member = await start(wordCount().app);
  await untilLatest('counts', { a: '3', b: '2', c: '1' });
  const names = ['app-totals-changelog', 'app-words-repartition'];
  const configs = await admin.describeConfigs(names.map((name) => ({ type: 'TOPIC' as const, name })));

  assert.deepEqual(
    configs.map((one) =>
      one.configs
        .filter(({ source }) => /topic/i.test(source))
        .map(({ name, value }) => `${name}=${value}`)
        .sort(),
    ),
    [
      ['cleanup.policy=compact', 'message.timestamp.type=CreateTime'],
      ['cleanup.policy=delete', 'message.timestamp.type=CreateTime', 'retention.ms=-1', 'segment.bytes=52428800'],
    ],
  );

  assert.deepEqual(
    (await admin.describeTopics(names)).map(({ partitions }) => partitions.length),
    [3, 3],
  );

  await member.running(6);
  assert.deepEqual([member.metric('thread.active.tasks'), member.metric('thread.process.total')], [6, 9]);
  assert.ok(member.metric('thread.commit.total') >= 1);
});

test('commits offsets past markers, aborted records, and records that are all malformed', async (t) => {
  const scene = await sceneOf(t, { in: 1, out: 1, errors: 1 });
  const app = new Topology();
  app.stream(topic('in', { key: text, value: json<number>() })).to(topic('out', { key: text, value: json<number>() }));
  const member = await scene.start(app, { deadLetters: 'errors' });
  await using producer = scene.kafka.producer({ transactionalId: 'writer' });
  await producer.transaction((transaction) => transaction.send({ topic: 'in', key: 'a', value: '1' }));
  const aborted = await producer.beginTransaction();
  await aborted.send({ topic: 'in', key: 'b', value: '2' });
  await aborted.abort();
  await untilNoLag(scene, 'in');
  await scene.broker.produce('in', lines('{', '}'));
  await untilNoLag(scene, 'in');
  await scene.untilLatest('out', { a: '1' });
  await scene.untilLatest('errors', { 0: '{', 1: '}' });
  assert.equal(member.metric('task.dropped.records.total'), 2);
});

test('purges repartition topics up to the committed offsets, and neither by age nor after an abort', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { lines: 1, counts: 1 });
  const repartition = { topic: 'app-words-repartition', partition: 0 };
  const firstOffset = async (): Promise<number> => (await admin.listOffsets({ ...repartition, at: 'earliest' })).offset;
  const member = await start(wordCount().app, { purgeIntervalMs: 0 });
  await member.running(2);

  // Only the commits of the second task fail.
  const when = ({ topics }: { topics: { name: string }[] }) => topics.some(({ name }) => name === repartition.topic);
  broker.faults.fail('TxnOffsetCommit', 'ILLEGAL_GENERATION', {
    when: (request) =>
      when(request) && member.metric('thread.commit.total') > 0 && member.metric('thread.process.total') > 1,
    times: 1_000_000,
  });

  await broker.produce('lines', { key: 'k', value: 'a b a', timestamp: Date.now() - 365 * 86_400_000 });
  await eventually(async () => assert.ok(member.metric('thread.abort.total') >= 2));
  await broker.clock.advance('8d');
  assert.equal(await firstOffset(), 0);

  broker.faults.clear();
  await untilLatest('counts', { a: '2', b: '1' });
  await eventually(async () => assert.equal(await firstOffset(), (await admin.listOffsets(repartition)).offset));
});

test('processes nothing while the outcome of a commit is unknown, and counts each record once', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { lines: 1, counts: 1 });
  const member = await start(wordCount().app, { producer: { maxBlockMs: 60_000 } });
  await member.running(2);
  await broker.produce('lines', lines('a'));
  await untilLatest('counts', { a: '1' });
  let attempts = 0;
  broker.faults.dropConnection('EndTxn', { when: () => ++attempts > 0, times: 1_000_000 });
  await broker.produce('lines', lines('a'));
  await eventually(async () => assert.ok(attempts > 0));
  const [processed, before] = [member.metric('thread.process.total'), attempts];
  await broker.produce('lines', lines('a'));
  await eventually(async () => assert.ok(attempts > before + 2));
  assert.equal(member.metric('thread.process.total'), processed);
  broker.faults.clear();
  await untilLatest('counts', { a: '3' });
});

test('sends an update again that changes nothing, after a failure between changelog and output with at-least-once', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, out: 1 });
  const app = new Topology();
  app.table(textTopic('in'), { name: 'values' }).toStream().to(textTopic('out'));
  broker.faults.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { topic: 'out' });
  const { streams } = await start(app, { guarantee: 'at-least-once' });
  const failure = assert.rejects(streams.closed, { code: 'TOPIC_AUTHORIZATION_FAILED' });
  await broker.produce('in', { key: 'a', value: 'tea' });
  await failure;
  await untilLatest('app-values-changelog', { a: 'tea' });
  await start(app, { guarantee: 'at-least-once' });
  await untilLatest('out', { a: 'tea' });
});

test('waits for a table whose records are not fetched yet, so that a replay joins as the first run did', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { orders: 1, prices: 1, out: 1 });
  const app = new Topology();
  const prices = app.table(textTopic('prices'), { name: 'price-table' });
  app
    .stream(textTopic('orders'))
    .leftJoin(prices, (order, price) => `${order} for ${price}`)
    .to(textTopic('out'));
  await broker.produce(
    'prices',
    [1, 3].map((timestamp) => ({ key: 'tea', value: `${timestamp}$`, timestamp })),
  );
  await broker.produce('orders', { key: 'tea', value: 'a cup', timestamp: 2 });
  broker.faults.fail('Fetch', 'NOT_LEADER_OR_FOLLOWER', { topic: 'prices', times: 5 });
  await start(app, { consumer: { fetchMaxBytes: 1, fetchMaxWaitMs: 50 } });
  await untilLatest('out', { tea: 'a cup for 1$' });
});

test('loads all partitions of a global table before the first record, and follows it', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { orders: 1, prices: 3, out: 1 });
  const app = new Topology();
  const prices = app.globalTable(textTopic('prices'), { name: 'price-table' });
  app
    .stream(textTopic('orders'))
    .join(prices, (_order, price) => price, { foreignKey: (order) => order })
    .to(textTopic('out'));
  await broker.produce(
    'prices',
    ['tea', 'rum', 'gin'].map((key, partition) => ({ key, value: `${partition}$`, partition })),
  );
  await broker.produce('orders', lines('tea', 'rum', 'gin'));
  broker.faults.fail('Fetch', 'NOT_LEADER_OR_FOLLOWER', { topic: 'prices', partition: 2, times: 5 });
  const { streams } = await start(app);
  await untilLatest('out', { 0: '0$', 1: '1$', 2: '2$' });
  await broker.produce('prices', { key: 'tea', value: '9$', partition: 0 });
  await eventually(async () => assert.equal(await streams.query(prices.store).get('tea'), '9$'));
});

test('loads the schema that a value of a global table brings, before a task can find the value', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { orders: 1, prices: 1, out: 1 });
  const loaded = new Set<string>();
  const value: Serde<string> = {
    serialize: (price) => price,
    prepare: async (bytes) => void loaded.add(await nextTurn(String(bytes))),
    deserialize: (bytes) => (loaded.has(String(bytes)) ? String(bytes) : assert.fail('it was not loaded')),
  };
  const app = new Topology();
  const prices = app.globalTable({ ...textTopic('prices'), value });
  app
    .stream(textTopic('orders'))
    .join(prices, (_order, price) => price, { foreignKey: (order) => order })
    .to(textTopic('out'));
  await broker.produce('prices', { key: 'tea', value: '1$' });
  await broker.produce('orders', lines('tea'));
  await start(app);
  await untilLatest('out', { 0: '1$' });
});

test('reports an input whose offset was deleted, and goes on at its start', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { lines: 1, counts: 1 });
  await broker.produce('lines', lines('a'));
  const first = await start(wordCount().app);
  await untilLatest('counts', { a: '1' });
  await first.streams.close();
  await broker.produce('lines', lines('lost', 'a'));
  await admin.deleteRecords({ topic: 'lines', partition: 0, before: 2 });
  await assert.rejects(
    start(wordCount().app, { autoOffsetReset: 'none' }).then(({ streams }) => streams.closed),
    { code: 'NO_OFFSET' },
  );
  const { events } = await start(wordCount().app);
  await untilLatest('counts', { a: '2' });
  assert.equal(
    events.find(({ type }) => type === 'offset-reset')?.message,
    'offset 1 of lines-0 is not in the log: going on at offset 2',
  );
});

test('continues the trace of an input record in its functions and in its output', async (t) => {
  const { broker, start } = await sceneOf(t, { in: 1, out: 1 });
  const exporter = new InMemorySpanExporter();
  api.trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  api.context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  api.propagation.setGlobalPropagator(new W3CTraceContextPropagator());

  const app = new Topology();
  app
    .stream(textTopic('in'))
    .mapValues(() => api.trace.getActiveSpan()!.spanContext().traceId)
    .to(textTopic('out'));

  const traceId = '0af7651916cd43dd8448eb211c80319c';
  await broker.produce('in', { key: 'a', value: '', headers: { traceparent: `00-${traceId}-b7ad6b7169203331-01` } });
  await start(app, {}, new Kafka({ bootstrapServers: broker.bootstrapServers, tracing: openTelemetry(api) }));

  const [output] = await broker.waitForMessages('out', 1, { timeoutMs: 60_000 });
  const [create, process] = ['create out', 'process in'].map(
    (name) => exporter.getFinishedSpans().find((span) => span.name === name)!,
  );
  assert.equal(output!.value, traceId);
  assert.equal(output!.headers['traceparent'], `00-${traceId}-${create!.spanContext().spanId}-01`);
  assert.equal(create!.parentSpanContext?.spanId, process!.spanContext().spanId);
});

test('runs a topology that has only a global table', async (t) => {
  const { broker, start } = await sceneOf(t, { prices: 1 });
  const app = new Topology();
  const { store } = app.globalTable(textTopic('prices'));
  await broker.produce('prices', { key: 'tea', value: '1$' });
  const { streams } = await start(app, { engine: 'memory' });
  assert.equal(await streams.query(store, { timeoutMs: 60_000 }).get('tea'), '1$');
});

test("counts the records behind another producer's open transaction as lag", async (t) => {
  const { broker, kafka, start } = await sceneOf(t, { in: 1, out: 1 });
  const app = new Topology();
  app.stream(textTopic('in')).to(textTopic('out'));
  const member = await start(app);
  await member.running(1);
  await using producer = kafka.producer({ transactionalId: 'slow' });
  const open = await producer.beginTransaction();
  await open.send({ topic: 'in', key: 'a', value: 'open' });
  await broker.produce('in', lines('behind', 'it'));
  await eventually(async () => assert.equal(member.metric('task.records.lag'), 3));
  await open.abort();
  await eventually(async () => assert.equal(member.metric('task.records.lag'), 0));
});
