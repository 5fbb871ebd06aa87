/** What Java lacks or gets wrong, and what needs several partitions. All else is compared with Java in java/. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { bytes, json, type Serde, text } from '@skarab/client';
import { avro, protobuf, SchemaRegistry } from '@skarab/serde';
import { RegistryStub } from '@skarab/serde/testing';
import { long, nullable, Topology, topic, windowed } from '../src/index.ts';
import { TestDriver } from '../src/testing/index.ts';

const serdes = { key: text, value: text };
const [a, b, out] = [topic('a', serdes), topic('b', serdes), topic('out', serdes)];
const numbers = topic('numbers', { key: text, value: long });
const pairsOf = (records: readonly { key: unknown; value: unknown }[]) =>
  records.map(({ key, value }) => `${key} ${value}`);

test('sends no second final result for a late record after a restart', async () => {
  for (const suppresses of [false, true]) {
    const app = new Topology();
    const windows = app.stream(a).groupByKey().windowedBy({ size: 10, grace: 5 });
    const results = topic('out', { key: windowed(text, 10), value: long });
    (suppresses
      ? windows.count({ name: 'n' }).suppress({ name: 's', until: 'window-closes' })
      : windows.count({ name: 'n', emit: 'final' })
    ).to(results);

    await using driver = new TestDriver(app);
    await driver.send(a, { key: 'k', value: 'x', timestamp: 1 }, { key: 'k', value: 'x', timestamp: 17 });
    await driver.restart();
    await driver.send(a, { key: 'k', value: 'x', timestamp: 2 }, { key: 'k', value: 'x', timestamp: 99 });
    assert.deepEqual(
      driver.read(results).map(({ key, value }) => [key?.start, value]),
      [
        [0, 1],
        [10, 1],
      ],
    );
    assert.deepEqual(
      driver.events.map(({ reason, topic, offset }) => [reason, topic, offset]),
      [['late', 'a', 2]],
    );
  }
});

test('gives each processor its own stream time, which records that it never gets do not move', async () => {
  const app = new Topology();
  const counts = app
    .stream(a)
    .filter((value) => value === 'x')
    .groupByKey()
    .windowedBy({ size: 10 })
    .count({ name: 'n' });
  await using driver = new TestDriver(app);
  await driver.send(a, { key: 'k', value: 'x', timestamp: 1 }, { key: 'k', value: 'other', timestamp: 99 });
  await driver.restart();
  await driver.send(a, { key: 'k', value: 'x', timestamp: 2 });
  assert.deepEqual([...driver.query(counts.store).windows('k')], [{ start: 0, end: 10, value: 2 }]);
});

test('aligns windows to the epoch, and reports a record from the future and those that it makes late', async () => {
  const app = new Topology();
  const counts = app.stream(a).groupByKey().windowedBy({ size: '1.6s', advance: 700 }).count({ name: 'n' });
  await using driver = new TestDriver(app);
  await driver.send(a, { key: 'j', value: 'x', timestamp: 2200 }, { key: 'k', value: 'x', timestamp: 2200 });
  assert.deepEqual(
    [...driver.query(counts.store).windows('k')].map(({ start, end }) => [start, end]),
    [
      [700, 2300],
      [1400, 3000],
      [2100, 3700],
    ],
  );

  await driver.send(
    a,
    { key: 'k', value: 'x', timestamp: 365 * 86_400_000 },
    { key: 'k', value: 'x', timestamp: 2400 },
  );
  assert.deepEqual(
    driver.events.map(({ type, reason }) => reason ?? type),
    ['future-timestamp', 'late', 'late'],
  );
});

test('sends the same final results as suppress after pauses in the input, with the least retention', async () => {
  for (const windows of [
    { size: 16, advance: 7, grace: 3 },
    { sliding: 10, grace: 0 },
  ]) {
    const app = new Topology();
    const grouped = app.stream(a).groupByKey().windowedBy(windows);
    const [first, second] = ['final', 'suppressed'].map((name) => topic(name, { key: windowed(text, 1), value: long }));
    grouped.count({ name: 'n', emit: 'final' }).to(first!);
    grouped.count({ name: 'm' }).suppress({ name: 's', until: 'window-closes' }).to(second!);

    await using driver = new TestDriver(app, { cacheBytes: 100_000 });
    const random = seededRandom(2);
    for (let timestamp = 100; timestamp < 8000; timestamp += random.int(10) === 0 ? 500 : 1 + random.int(5))
      await driver.send(a, { key: `k${random.int(3)}`, value: 'x', timestamp });
    await driver.send(a, { key: 'end', value: 'x', timestamp: 30_000 });

    const [final, suppressed] = [first!, second!].map((each) =>
      driver
        .read(each)
        .filter(({ key }) => key!.key !== 'end')
        .map(({ key, value }) => JSON.stringify([key, value]))
        .sort(),
    );
    assert.ok(final!.length > 50);
    assert.deepEqual(final, suppressed);
  }
});

test('sends a record without a partner once, when the window of its own side has closed, also after a restart', async () => {
  for (const [within, early, late] of [
    [{ before: 0, after: 20 }, 'null+r', 'l+null'],
    [{ before: 20, after: 0 }, 'l+null', 'null+r'],
  ] as const) {
    const app = new Topology();
    app
      .stream(a)
      .outerJoin(app.stream(b), (left, right) => `${left}+${right}`, { name: 'j', within, closeIdleAfter: 1 })
      .to(out);

    await using driver = new TestDriver(app);
    await driver.send(a, { key: 'j', value: 'l', timestamp: 100 });
    await driver.send(b, { key: 'k', value: 'r', timestamp: 100 });
    await driver.restart();
    const after = (ms: number) => driver.advance(ms).then(() => driver.read(out).map(({ value }) => value));
    assert.deepEqual(
      [await after(1), await after(1), await after(19), await after(1), await after(99)],
      [[], [early], [], [late], []],
    );
  }
});

test('keeps a join by foreign key equal to a join of two maps, on four partitions', async () => {
  const app = new Topology();
  const [left, right] = [app.table(a), app.table(b)];
  const foreignKey = (value: string) => (value.startsWith('-') ? null : value[0]);
  const inner = left.join(right, (x, y) => `${x}+${y}`, { name: 'inner', foreignKey, value: text }).store;
  const outer = left.leftJoin(right, (x, y) => `${x}+${y}`, { name: 'left', foreignKey, value: text }).store;
  await using driver = new TestDriver(app, { partitions: 4 });
  const [random, leftRows, rightRows] = [seededRandom(3), new Map<string, string>(), new Map<string, string>()];

  for (let count = 0; count < 400; count++) {
    const [input, map, key] =
      random.int(3) === 0 ? [b, rightRows, 'abcde'[random.int(5)]!] : [a, leftRows, `k${random.int(12)}`];
    const value = random.int(5) === 0 ? null : `${'abcde-'[random.int(6)]}${random.int(2)}`;
    await driver.send(input, { key, value });
    if (value === null) map.delete(key);
    else map.set(key, value);
    if (count % 97 === 0) await driver.restart();

    const joined = [...leftRows].map(([id, x]) => [id, `${x}+${rightRows.get(x[0]!) ?? null}`] as const);
    assert.deepEqual(new Map(driver.query(outer).entries()), new Map(joined));
    assert.deepEqual(
      new Map(driver.query(inner).entries()),
      new Map(joined.filter(([, result]) => !result.endsWith('null'))),
    );
  }
});

test('drops a response to an earlier value of a join by foreign key', async () => {
  const app = new Topology();
  const twice = app
    .stream(a)
    .flatMapValues((value) => [`${value}1`, `${value}2`])
    .toTable({ name: 't', value: text });
  twice.join(app.table(b), (x, y) => `${x}+${y}`, { name: 'fk', foreignKey: (value) => value[0] }).to(out);
  await using driver = new TestDriver(app);
  await driver.send(b, { key: 'f', value: 'y' });
  await driver.send(a, { key: 'k', value: 'f' });
  assert.deepEqual([pairsOf(driver.read(out)), driver.events], [['k f2+y'], []]);
});

test('regroups an aggregate whose function changes its array, and the count never dips', async () => {
  for (const cacheBytes of [0, 100_000]) {
    const app = new Topology();
    const add = (list: string[], value: string) => (list.push(value) > 0 ? list : null);
    const lists = app
      .stream(a)
      .groupByKey()
      .aggregate({ name: 'lists', value: json<string[]>(), initial: () => [], add });
    const lengths = lists.groupBy((list) => ({ key: 'all', value: list.length }), { key: text, value: long });
    lengths
      .reduce({ name: 'sum', add: (sum, length) => sum + length, subtract: (sum, length) => sum - length })
      .to(numbers);
    lengths.count({ name: 'keys' }).to({ ...numbers, name: 'keys' });

    await using driver = new TestDriver(app, { cacheBytes });
    for (const key of 'jjkjk') await driver.send(a, { key, value: 'x' });
    assert.deepEqual(
      driver.read(numbers).map(({ value }) => value),
      [1, 2, 3, 4, 5],
    );
    assert.deepEqual(
      driver.read({ ...numbers, name: 'keys' }).map(({ value }) => value),
      [1, 1, 2, 2, 2],
    );
  }
});

test('regroups a suppressed table by what it has sent', async () => {
  const app = new Topology();
  const sums = app
    .table(numbers)
    .suppress({ name: 's', until: 10 })
    .groupBy((value) => ({ key: 'all', value }), { key: text, value: long });
  const { store } = sums.reduce({
    name: 'sum',
    add: (sum, value) => sum + value,
    subtract: (sum, value) => sum - value,
  });
  await using driver = new TestDriver(app);

  for (const [value, timestamp] of [
    [1, 0],
    [2, 10],
    [30, 11],
    [400, 21],
  ] as const)
    await driver.send(numbers, { key: 'k', value, timestamp });
  assert.equal(driver.query(store).get('all'), 400);
});

test('writes tombstones for expired keys, which downstream processors see and a restore keeps', async () => {
  const app = new Topology();
  const counts = app.stream(a).groupByKey().count({ name: 'n', ttl: 100 });
  counts.to(numbers);
  const seen = app.store('seen', { ...serdes, ttl: 100 });
  app.stream(a).processValues({ seen }, (value, { key, seen }) => seen.set(key, value));

  await using driver = new TestDriver(app);
  for (const [key, timestamp] of [
    ['j', 0],
    ['k', 50],
    ['l', 100],
    ['k', 150],
  ] as const)
    await driver.send(a, { key, value: 'x', timestamp });

  assert.deepEqual(pairsOf(driver.read(numbers)), ['j 1', 'k 1', 'l 1', 'j null', 'k null', 'k 1']);
  await driver.restart();
  for (const store of [counts.store, seen])
    assert.deepEqual(
      [...driver.query<{ entries(): Iterable<[string, unknown]> }>(store).entries()].map(([key]) => key),
      ['k', 'l'],
    );
});

test('keeps the windows, sessions and versions of a processor over a restart', async () => {
  const app = new Topology();
  const windows = app.windowStore('w', { ...serdes, size: 10, retention: 100 });
  const sessions = app.sessionStore('s', { ...serdes, retention: 100 });
  const versions = app.versionedStore('v', { ...serdes, history: 100 });
  app.stream(a).process({ windows, sessions, versions }, (value, { key, timestamp, windows, sessions, versions }) => {
    windows.set(key, timestamp, `${windows.get(key, timestamp) ?? ''}${value}`);
    sessions.set(key, { start: timestamp, end: timestamp + 5 }, value);
    versions.set(key, value);
  });

  await using driver = new TestDriver(app, { partitions: 2 });
  for (const [value, timestamp] of [
    ['a', 0],
    ['b', 150],
    ['c', 150],
    ['d', 200],
    ['e', 1],
  ] as const)
    await driver.send(a, { key: 'k', value, timestamp });

  await driver.restart();
  assert.deepEqual([...driver.query(windows).windows('k', 0, 199)], [{ start: 150, end: 160, value: 'bc' }]);
  assert.deepEqual([...driver.query(sessions).windows('k', 203, 203)], [{ start: 200, end: 205, value: 'd' }]);
  assert.deepEqual(
    [99, 149, 199].map((time) => driver.query(versions).get('k', time)?.value),
    [undefined, 'a', 'c'],
  );
  assert.deepEqual(
    driver.events.map(({ reason }) => reason),
    ['expired', 'expired', 'expired'],
  );
});

test('reads ranges and prefixes of a store in both directions', async () => {
  const app = new Topology();
  const { store } = app.table(a);
  await using driver = new TestDriver(app);
  for (const key of ['a', 'ab', 'ac', 'b', 'é']) await driver.send(a, { key, value: 'x' });
  const keys = [{ prefix: 'a', reverse: true }, { from: 'ab', to: 'b' }, { from: 'b' }, { from: 'b', to: 'a' }].map(
    (range) => [...driver.query(store).entries(range)].map(([key]) => key).join(),
  );
  assert.deepEqual(keys, ['ac,ab,a', 'ab,ac,b', 'b,é', '']);
});

test('routes records to topics and partitions', async () => {
  const app = new Topology();
  app.stream(a).to(out, { route: (value) => value, partition: (value) => value.length });
  await using driver = new TestDriver(app, { partitions: 3 });
  await driver.send(a, { key: 'k', value: 'b' });
  assert.deepEqual(
    driver.read(b).map(({ partition }) => partition),
    [1],
  );
});

test('fails with the topic, partition and offset of a record that is null, or for which a function throws', async () => {
  const app = new Topology();
  app
    .stream(a)
    .mapValues((value) => JSON.parse(value) as number, { name: 'parse' })
    .to(numbers);
  const sent = (...values: (string | null)[]) =>
    new TestDriver(app).send(a, ...values.map((value) => ({ key: 'k', value })));
  await assert.rejects(sent('1', null), {
    code: 'DESERIALIZATION',
    message: /a-0 at offset 1: its value is null; .* nullable/,
  });
  await assert.rejects(sent('{'), {
    code: 'PROCESSING',
    message: /^parse cannot process the record of a-0 at offset 0: .* set deadLetters or onError/,
  });
  await assert.rejects(sent('1.5'), { code: 'PRODUCTION', message: /long takes safe integers/ });
});

test("sends a failed record to the DLQ with Java's headers, and the other branches go on", async () => {
  const app = new Topology();
  const input = topic('a', { key: nullable(text), value: text });
  app.stream(input).peek(() => assert.fail('no'));
  app.stream(input).to(out);
  await using driver = new TestDriver(app, { deadLetters: 'dead' });
  await driver.send(input, { value: 'x', headers: { own: '1' } });
  const [letter] = driver.read(topic('dead', { key: bytes, value: text }));
  const names = letter!.headers.map(({ key }) => key.replace('__streams.errors.', '.'));
  assert.deepEqual(
    [letter!.value, names],
    ['x', ['own', '.exception', '.message', '.stacktrace', '.topic', '.partition', '.offset']],
  );
  assert.deepEqual([pairsOf(driver.read(out)), driver.events.map(({ reason }) => reason)], [['null x'], ['error']]);
});

test('keeps values of a registry in stores, and reads those of an earlier schema after a restart', async () => {
  const stub = new RegistryStub();
  const registry = new SchemaRegistry({ url: 'http://registry', fetch: stub.fetch });
  const fields = [{ name: 'total', type: 'int' }];

  const avroOf = (more: object[]) =>
    avro<{ total: number }>({
      registry,
      schema: JSON.stringify({ type: 'record', name: 'Sum', fields: [...fields, ...more] }),
    });
  const protobufOf = (more: string) =>
    protobuf<{ total: number }>({ registry, schema: `syntax = "proto3"; message Sum { int32 total = 1; ${more} }` });

  for (const [name, versions] of [
    ['avro', [avroOf([]), avroOf([{ name: 'note', type: 'string', default: '' }])]],
    ['proto', [protobufOf(''), protobufOf('string note = 2;')]],
  ] as const) {
    let serde: Serde<{ total: number }> = versions[0];
    const value: typeof serde = {
      serialize: (...args) => serde.serialize(...args),
      deserialize: (...args) => serde.deserialize(...args),
      prepare: (...args) => serde.prepare!(...args),
      prepareTopic: (...args) => serde.prepareTopic!(...args),
    };
    const app = new Topology();
    const input = topic(name, { key: text, value });

    const sums = app
      .stream(input)
      .groupBy(() => 'all', { key: text })
      .reduce((sum, { total }) => Object.assign(sum, { total: sum.total + total }), { name });
    await using driver = new TestDriver(app);
    await driver.send(input, { key: 'k', value: { total: 1 } }, { key: 'k', value: { total: 2 } });
    serde = versions[1];
    await driver.restart();
    await driver.send(input, { key: 'k', value: { total: 4 } });
    assert.equal(driver.query(sums.store).get('all')?.total, 7);
    assert.deepEqual(await registry.versions(`test-${name}-changelog-value`), [1, 2]);
  }
});
