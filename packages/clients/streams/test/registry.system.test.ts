/** Serdes of a schema registry that changes, or goes away. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { avro, SchemaRegistry } from '@skarab/serde';
import { RegistryStub } from '@skarab/serde/testing';
import { Topology, topic } from '@skarab/streams';
import { TestDriver } from '@skarab/streams/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { sceneOf, textTopic } from './running-scene.ts';

interface Sum {
  total: number;
  note?: string;
}

const schemaOf = (...more: object[]) =>
  JSON.stringify({ type: 'record', name: 'Sum', fields: [{ name: 'total', type: 'int' }, ...more] });
const [FIRST, SECOND] = [schemaOf(), schemaOf({ name: 'note', type: 'string', default: 'new' })];

function registryOf(latestTtlMs?: number) {
  const stub = new RegistryStub();
  const network = { isDown: false, requests: 0 };
  const fetch: typeof stub.fetch = (...args) => {
    network.requests++;
    return network.isDown ? Promise.reject(new TypeError('fetch failed')) : stub.fetch(...args);
  };
  const other = new SchemaRegistry({ url: 'http://registry', fetch: stub.fetch });
  return { network, other, registry: new SchemaRegistry({ url: 'http://registry', fetch, latestTtlMs, retries: 0 }) };
}

test('writes a store with the latest schema once that has been loaded in the background, and with the last one during an outage', async () => {
  const { network, other, registry } = registryOf(1);
  await other.register('test-sums-changelog-value', { schema: FIRST });
  const app = new Topology();

  const { store } = app
    .stream(textTopic('a'))
    .groupByKey()
    .aggregate({
      name: 'sums',
      value: avro<Sum>({ registry, useLatest: true }),
      initial: () => ({ total: 0 }),
      add: ({ total }) => ({ total: total + 1, note: 'new' }),
    });
  await using driver = new TestDriver(app);
  let total = 0;

  const next = async (): Promise<Sum> => {
    await driver.send(textTopic('a'), { key: 'k', value: 'x' });
    total++;
    return { ...driver.query(store).get('k')! };
  };
  await next();

  network.isDown = true;
  await other.register('test-sums-changelog-value', { schema: SECOND });
  const { requests } = network;
  await eventually(async () => assert.ok((await next()) && network.requests > requests + 1));
  assert.deepEqual(await next(), { total });

  network.isDown = false;
  await eventually(async () => assert.deepEqual(await next(), { total, note: 'new' }));
});

test('responds to queries while the registry is down, and then goes on without skipping a record', async (t) => {
  const { kafka, broker, start } = await sceneOf(t, { a: 1, errors: 1 });
  const { network, other, registry } = registryOf();
  const send = async (schema: string): Promise<void> => {
    await using producer = kafka.producer({ value: avro<Sum>({ registry: other, schema }) });
    await producer.send({ topic: 'a', key: 'k', value: { total: 1, note: '' } });
  };
  const app = new Topology();
  const { store } = app
    .stream(topic('a', { key: text, value: avro<Sum>({ registry, schema: FIRST }) }))
    .groupByKey()
    .reduce((sum, one) => ({ total: sum.total + one.total }), { name: 'sums' });
  const { streams, events } = await start(app, { deadLetters: 'errors' });
  const total = async () => (await streams.query(store).get('k'))?.total;
  await send(FIRST);
  await eventually(async () => assert.equal(await total(), 1));

  network.isDown = true;
  assert.equal(await total(), 1);
  await send(SECOND);
  await eventually(async () => assert.ok(events.some(({ message }) => message.includes('cannot prepare the serdes'))));

  network.isDown = false;
  await eventually(async () => assert.equal(await total(), 2));
  assert.deepEqual(await broker.messages('errors'), []);
});

test('Avro without a schema passes repartitions and stores, and each record keeps its schema', async () => {
  const { other, registry } = registryOf();
  const plus = (sum: Sum, one: Sum): Sum => ({ ...sum, total: sum.total + one.total });
  const generic = { key: avro<string>({ registry }), value: avro<Sum>({ registry }) };
  const app = new Topology();
  const { store } = app
    .stream(topic('a', generic))
    .repartition({ name: 'r' })
    .groupByKey()
    .reduce((sum, one) => (one.note === undefined ? plus(sum, one) : one), { name: 'sums' });
  app
    .stream(topic('b', generic))
    .mapValues((sum) => Object.assign(sum, { more: 1 }))
    .to(topic('out', generic));
  await using driver = new TestDriver(app);
  const send = (name: string, schema: string, value: Sum) => {
    const key = avro<string>({ registry: other, schema: '"string"' });
    return driver.send(topic(name, { key, value: avro<Sum>({ registry: other, schema }) }), { key: 'k', value });
  };

  await send('a', FIRST, { total: 1 });
  await send('a', FIRST, { total: 2 });
  assert.deepEqual(driver.query(store).get('k'), { total: 3 });
  await send('a', SECOND, { total: 5, note: 'n' });
  await driver.restart();
  await send('a', FIRST, { total: 1 });
  assert.deepEqual(driver.query(store).get('k'), { total: 6, note: 'n' });
  await eventually(async () => assert.deepEqual(await other.versions('test-sums-changelog-value'), [1, 2]));
  await assert.rejects(send('b', FIRST, { total: 1 }), /fits none of the schemas that were read/);
});

test('reads stored values whose schema their subject no longer lists', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 1, errors: 1 });
  const stub = new RegistryStub();
  const fetch: typeof stub.fetch = async (url, init) =>
    /\/versions(\?|$)/.test(url) && init.method === 'GET' ? Response.json([]) : stub.fetch(url, init);

  for (const [index, schema] of [FIRST, SECOND].entries()) {
    const app = new Topology();
    const value = avro<Sum>({ registry: new SchemaRegistry({ url: 'http://registry', fetch }), schema });
    const { store } = app
      .stream(textTopic('a'))
      .groupByKey()
      .aggregate({
        name: 'sums',
        value,
        initial: () => ({ total: 0 }),
        add: (sum) => ({ ...sum, total: sum.total + 1 }),
      });
    await broker.produce('a', [{ key: 'k', value: 'x' }]);
    const { streams } = await start(app, { deadLetters: 'errors' });
    await eventually(async () => assert.equal((await broker.messages('app-sums-changelog')).length, index + 1));
    assert.equal((await streams.query(store).get('k'))?.total, index + 1);
    await streams.close();
  }
  assert.deepEqual(await broker.messages('errors'), []);
});

for (const guarantee of ['exactly-once', 'at-least-once'] as const)
  test(`Avro without a schema writes no record with a schema that the subject rejects, with ${guarantee}`, async (t) => {
    const { kafka, broker, start } = await sceneOf(t, { a: 1, out: 1, errors: 1 });
    const stub = new RegistryStub();
    const fetch: typeof stub.fetch = async (url, init) =>
      url.includes('/out-value') && String(init.body).includes('note')
        ? Response.json({ error_code: 409, message: 'the schema is incompatible' }, { status: 409 })
        : stub.fetch(url, init);
    const registry = new SchemaRegistry({ url: 'http://registry', fetch });
    for (const [key, schema] of Object.entries({ rejected: SECOND, accepted: FIRST })) {
      await using producer = kafka.producer({ value: avro<Sum>({ registry, schema }) });
      await producer.send({ topic: 'a', key, value: { total: 1, note: '' } });
    }

    const app = new Topology();
    const generic = { key: text, value: avro({ registry }) };
    app.stream(topic('a', generic)).to(topic('out', generic));
    await start(app, { guarantee, deadLetters: 'errors' });
    const keysOf = async (name: string) => (await broker.waitForMessages(name, 1)).map(({ key }) => key);
    assert.deepEqual([await keysOf('out'), await keysOf('errors')], [['accepted'], ['rejected']]);
  });
