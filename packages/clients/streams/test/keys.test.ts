/** Keys and values pass through a topology unchanged, and keys that cannot match are an error. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { float64, int32, int64, json, type Serde, text } from '@skarab/client';
import { avro, SchemaRegistry } from '@skarab/serde';
import { long, nullable, TestDriver, Topology, topic } from '../src/index.ts';

const raw = (name: string) => topic(name, { key: text, value: text });

test('a table keeps 64-bit IDs apart, and writes them with all their digits', async () => {
  const app = new Topology();
  const serdes = { key: json<{ id: bigint }>(), value: json<{ id: bigint }>() };
  const table = app.table(topic('a', serdes), { name: 't' });
  table.to(topic('out', serdes));
  const { store } = table;
  await using driver = new TestDriver(app, { cacheBytes: 1000 });
  const texts = ['{"id":1212092628029698049}', '{"id":1212092628029698050}'];
  await driver.send(raw('a'), ...texts.map((key) => ({ key, value: key })));
  assert.deepEqual(
    driver.read(raw('out')).map(({ key, value }) => [key, value]),
    texts.map((one) => [one, one]),
  );
  assert.equal([...driver.query(store).entries()].length, 2);
});

test('a result that would come back as something else is an error', async () => {
  for (const [result, message] of [
    [{ least: Number.POSITIVE_INFINITY }, /Infinity in the property least/],
    [Promise.resolve(1), /await it first/],
    [undefined, /returned undefined/],
  ] as const) {
    const app = new Topology();
    app
      .stream(raw('a'))
      .mapValues((): unknown => result)
      .toTable({ name: 't', value: json() });
    await assert.rejects(new TestDriver(app).send(raw('a'), { key: 'k', value: '' }), message);
  }
});

test('topics whose key serdes write different bytes cannot be joined or grouped together', () => {
  const digits: Serde<number> = { serialize: String, deserialize: (bytes) => Number(Buffer.from(bytes).toString()) };
  const registered = avro({ registry: new SchemaRegistry({ url: 'http://registry' }), schema: '"string"' });
  type Side = ReturnType<typeof topic<string, unknown>>;
  const builds: ((app: Topology, a: Side, b: Side) => unknown)[] = [
    (app, a, b) => app.stream(a).join(app.table(b), String),
    (app, a, b) =>
      app
        .stream(a)
        .selectKey(() => 1 as unknown)
        .leftJoin(app.table(b), String, { name: 'j', key: a.key }),
    (app, a, b) => app.stream(a).join(app.stream(b), String, { name: 'j', within: 1 }),
    (app, a, b) => app.table(a).outerJoin(app.table(b), String),
    (app, a, b) => app.stream(a).merge(app.stream(b)).groupByKey({ key: a.key }).count({ name: 'n' }),
    (app, a, b) => app.stream(a).merge(app.stream(b)).toTable({ name: 't', key: a.key }),
  ];
  const run = (build: (typeof builds)[number], [a, b]: Serde<unknown>[]) =>
    build(new Topology(), topic('a', { key: a!, value: text }), topic('b', { key: b!, value: text }));

  for (const build of builds) {
    for (const serdes of [
      [long, int32],
      [nullable(float64), long],
      [text, json()],
      [digits, int32],
      [text, registered],
    ])
      assert.throws(() => run(build, serdes), /cannot match, because their serdes write different bytes/);
    for (const serdes of [
      [long, nullable(long)],
      [json(), json()],
      [digits, json()],
      [long, int64],
    ])
      run(build, serdes);
  }
});

test('an input whose keys are written otherwise cannot be joined with a repartitioned stream', async () => {
  for (const sortKeys of [true, false]) {
    const app = new Topology();
    const table = app.table(topic('b', { key: json<{ z: string; a: number }>({ sortKeys }), value: text }));
    app
      .stream(raw('a'))
      .selectKey((z) => ({ z, a: 1 }))
      .join(table, (_, found) => found, { name: 'j' })
      .selectKey(String)
      .to(raw('out'));
    await using driver = new TestDriver(app, { partitions: 4, deadLetters: 'errors' });
    const names = [...'abcdefghijklmnop'];
    const sent = driver.send(raw('b'), ...names.map((z) => ({ key: `{"z":"${z}","a":1}`, value: z })));
    if (sortKeys) await assert.rejects(sent, /the keys of b and test-j-repartition cannot match.*sortKeys: false/);
    else {
      await sent;
      await driver.send(raw('a'), ...names.map((value) => ({ key: 'k', value })));
      assert.equal(driver.read(raw('out')).length, names.length);
    }
  }
});

test('one key that is written otherwise is a dead letter, also if it is the first and comes again', async () => {
  const app = new Topology();
  app
    .stream(raw('a'))
    .selectKey((id) => ({ id }))
    .join(app.table(topic('b', { key: json<{ id: string }>(), value: text })), (_, found) => found, { name: 'j' })
    .selectKey(String)
    .to(raw('out'));
  await using driver = new TestDriver(app, { partitions: 2, deadLetters: 'errors' });
  await driver.send(raw('b'), ...Array(5).fill({ key: '{"z":1,"id":"x"}', value: 'odd', partition: 1 }));
  await driver.send(raw('b'), { key: '{"id":"x"}', value: 'good' });
  await driver.send(raw('a'), { key: 'k', value: 'x' });
  assert.deepEqual([driver.read(raw('errors')).length, driver.read(raw('out'))[0]?.value], [5, 'good']);
});

test('a store whose keys were written otherwise is not used', async () => {
  type Key = { z: string; a: number };
  let current = json<Key>({ sortKeys: false });
  const key: Serde<Key> = { serialize: (...all) => current.serialize(...all), deserialize: current.deserialize };
  const app = new Topology();
  app
    .stream(raw('a'))
    .groupBy((z) => ({ z, a: 1 }), { key })
    .count({ name: 'n' });
  await using driver = new TestDriver(app);
  await driver.send(raw('a'), { key: 'k', value: 'x' });
  await driver.restart();
  current = json();
  await assert.rejects(driver.restart(), /the keys in the store n would not be found: the key \{"z"/);
});
