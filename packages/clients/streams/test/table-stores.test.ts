/** The stores of tables, as functions and queries read them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { long, Topology, topic, windowed } from '@skarab/streams';
import { TestDriver } from '@skarab/streams/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { sceneOf, textTopic } from './running-scene.ts';

const [a, b, c, out] = [textTopic('a'), textTopic('b'), textTopic('c'), textTopic('out')];

test('lets a function read a table and a global table, but not change them', async () => {
  const app = new Topology();
  const stores = { near: app.table(b).store, far: app.globalTable(c).store };
  app
    .stream(a)
    .processValues(stores, (value, { key, near, far }) => {
      // @ts-expect-error: only its own processor writes a table.
      assert.equal(near.set, undefined);
      return [`${near.get(key)} ${far.get(value)}`];
    })
    .to(out);
  await using driver = new TestDriver(app, { partitions: 3 });
  await driver.send(b, { key: 'k', value: 'near' });
  await driver.send(c, { key: 'tea', value: 'far' });
  await driver.send(a, { key: 'k', value: 'tea' });
  assert.equal(driver.read(out)[0]?.value, 'near far');
  assert.deepEqual(app.plan('app').subtopologies[0]!.copartitionGroups, [['a', 'b']]);
});

test('transforms each update of a table once, with its stores, and downstream processors get the old results', async () => {
  const app = new Topology();
  const updates = app.store('updates', { key: text, value: long });
  const totals = topic('totals', { key: text, value: long });

  app
    .table(a)
    .filter((value): value is 'x' => value === 'x')
    .transformValues(
      { updates },
      (value: 'x' | null, { key, updates }) => {
        updates.set(key, (updates.get(key) ?? 0) + 1);
        return value === null ? null : updates.get(key)!;
      },
      { name: 'numbered', value: long },
    )
    .groupBy((value) => ({ key: 'all', value }), { key: text, value: long })
    .reduce({ name: 'sum', add: (sum, one) => sum + one, subtract: (sum, one) => sum - one })
    .to(totals);

  await using driver = new TestDriver(app);
  for (const value of ['x', 'x', null, 'x']) {
    await driver.send(a, { key: 'k', value });
    await driver.restart();
  }

  assert.deepEqual(
    driver.read(totals).map(({ value }) => value),
    [1, 2, 0, 4],
  );
});

test('queries the windows of a table that is computed from windows, and says why it cannot after a regrouping', async () => {
  const app = new Topology();
  const counts = app.stream(a).groupByKey().windowedBy({ size: 10 }).count({ name: 'counts' });
  const doubled = counts.mapValues((count) => 2 * count, { name: 'doubled', value: long }).store;
  const regrouped = counts
    .groupBy((value, key) => ({ key, value }), { key: windowed(text, 10), value: long })
    .count({ name: 'regrouped' }).store;
  await using driver = new TestDriver(app, { partitions: 5 });
  for (const timestamp of [0, 10, 11, 20])
    await driver.send(a, { key: 'k', value: 'x', timestamp }, { key: 'kk', value: 'x', timestamp });
  assert.deepEqual(
    [...driver.query(doubled).windows('k', 10)],
    [
      { start: 10, end: 20, value: 4 },
      { start: 20, end: 30, value: 2 },
    ],
  );
  assert.throws(() => driver.query(regrouped).windows('k'), /the windows of a key are in different partitions/);
});

test('names the owners of all partitions, finds computed windows, and rejects a query without a key', async (t) => {
  const { broker, start } = await sceneOf(t, { a: 3 });
  const app = new Topology();
  const counts = app.stream(a).groupByKey().windowedBy({ size: '1d' }).count({ name: 'counts' });
  const { store } = counts.mapValues(String, { name: 'texts', value: text });
  await broker.produce('a', { key: 'k', value: 'x' });
  const query = (await start(app)).streams.query(store);
  await eventually(async () => assert.equal((await query.windows('k'))[0]?.value, '1'));
  assert.deepEqual(
    (await query.owners()).map(({ partition }) => partition),
    [0, 1, 2],
  );
  await assert.rejects(query.windows(null as never), /a query of texts needs a key/);
});
