/** What users of Kafka Streams, Faust, Quix and ksqlDB have reported. Each test names its reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { json, text } from '@skarab/client';
import { long, Topology, topic, windowed } from '@skarab/streams';
import { TestDriver } from '@skarab/streams/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, sceneOf, textTopic } from './running-scene.ts';

const prices = topic('prices', { key: text, value: json<number>() });
const PRICES = [
  { key: 'tea', value: '1' },
  { key: 'tea', value: '{' },
  { key: null, value: '2' },
  { key: 'milk', value: '3' },
  { key: 'milk', value: null },
];

test('keeps malformed, keyless and deleted records out of a global table and a restored source (KAFKA-8037, 5047, 8446)', async (t) => {
  const { broker, start } = await sceneOf(t, { prices: 1 });
  await broker.produce('prices', PRICES);
  const [global, local] = [new Topology(), new Topology()];
  const stores = [global.globalTable(prices).store, local.table(prices, { changelog: 'source' }).store];
  await assert.rejects(
    start(global, { applicationId: 'strict' }).then(({ streams }) => streams.closed),
    /cannot decode the record of prices-0 at offset 1/,
  );

  for (const [index, app] of [global, local, local].entries()) {
    const applicationId = app === global ? 'global' : 'local';
    const { streams, events } = await start(app, { applicationId, engine: 'memory', onError: () => 'skip' });
    const query = streams.query(stores[Math.min(index, 1)]!);
    const reasons = () => events.flatMap((event) => (event.type === 'dropped' ? event.reason : []));
    await eventually(async () => {
      assert.deepEqual(reasons(), ['error', 'null-key']);
      assert.deepEqual(await Array.fromAsync(query.entries()), [['tea', 1]]);
    });
    await streams.close();
  }
});

test('does the same for a global table in the test driver', async () => {
  const app = new Topology();
  const { store } = app.globalTable(prices);
  await using driver = new TestDriver(app, { onError: () => 'skip' });
  await driver.send(textTopic('prices'), ...PRICES);
  assert.deepEqual([...driver.query(store).entries()], [['tea', 1]]);
  assert.equal(driver.events.length, 2);
});

test('gives each member all keys of a global table, and forgets them if its topic changes (faust 475, 580, KAFKA-8671)', async (t) => {
  const { broker, start } = await sceneOf(t, { first: 3, second: 1 });
  const member = async (name: string) => {
    const app = new Topology();
    const { store } = app.globalTable(textTopic(name), { name: 'all' });
    const { streams } = await start(app);
    return { streams, count: async () => (await Array.fromAsync(streams.query(store).entries())).length };
  };
  await broker.produce('first', lines(...'abcde'));
  const members = [await member('first'), await member('first')];
  await broker.produce('first', lines(...'abcdefghij'));
  for (const { count } of members) await eventually(async () => assert.equal(await count(), 10));
  for (const { streams } of members) await streams.close();
  assert.equal(await (await member('second')).count(), 0);
});

test('runs a store without a changelog, and closes although its output was deleted (KAFKA-5986, ksql 4268)', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1, out: 1 }, { 'auto.create.topics.enable': 'false' });
  const app = new Topology();
  const seen: string[] = [];
  app
    .stream(textTopic('in'))
    .peek((value) => seen.push(value))
    .groupByKey()
    .count({ name: 'n', changelog: false })
    .to(topic('out', { key: text, value: long }));
  const { streams } = await start(app);
  await broker.produce('in', lines('a'));
  await broker.waitForMessages('out', 1);
  await admin.deleteTopics('out');
  await broker.produce('in', lines('b'));
  await eventually(async () => assert.ok(seen.includes('b')));
  await assert.rejects(streams.close({ timeoutMs: 100 }), { code: 'TIMEOUT' });
});

test('closes and expires windows that were restored and get no further record (faust 193, 385, 44)', async () => {
  const app = new Topology();
  const out = topic('out', { key: windowed(text, 10), value: long });
  const counts = app.stream(textTopic('in')).groupByKey().windowedBy({ size: 10 }).count({ name: 'n', emit: 'final' });
  const { store } = counts;
  counts.to(out);
  await using driver = new TestDriver(app);
  await driver.send(textTopic('in'), { key: 'old', value: 'x', timestamp: 1 });
  await driver.restart();
  await driver.send(textTopic('in'), { key: 'new', value: 'x', timestamp: 100 });
  assert.deepEqual(
    driver.read(out).map(({ key }) => key?.key),
    ['old'],
  );
  assert.deepEqual([...driver.query(store).windows('old')], []);
});
