/** Inputs that other clients have written: with other partitioners, other bytes for a key, or before the start. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { json, type Serde, text } from '@skarab/client';
import { avro, SchemaRegistry } from '@skarab/serde';
import { NotOwnerError, type QueryOptions, Topology, topic } from '@skarab/streams';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { CopartitionCheck } from '../src/host/copartition-check.ts';
import { type KeyPartitioner, PARTITIONERS } from '../src/host/key-placement.ts';
import { sceneOf, textTopic, warningsOf } from './running-scene.ts';

const KEYS = Array.from({ length: 100 }, (_, index) => String(index));
const byNumber = (key: Uint8Array | string, count: number): number => Number(Buffer.from(key).toString()) % count;

test('hashes with FNV-1a as Sarama does', () => {
  // The hashes are 0xe40c292c, which is negative, and 0xbf9cf968.
  const partitions = ['a', 'foobar'].map((key) => PARTITIONERS.fnv1a(Buffer.from(key), 1000));
  assert.deepEqual(partitions, [(2 ** 32 - 0xe40c292c) % 1000, (2 ** 32 - 0xbf9cf968) % 1000]);
});

test('finds keys that another partitioner has placed, or says that it cannot', async (t) => {
  const { broker, start } = await sceneOf(t, { rd: 4, own: 4 });
  await broker.produce(
    'rd',
    KEYS.map((key) => ({ key, value: key, partition: crc32(key) % 4, timestamp: 5 })),
  );
  await broker.produce(
    'own',
    KEYS.map((key) => ({ key, value: key, partition: byNumber(key, 4) })),
  );
  const app = new Topology();
  const input = app.stream(textTopic('rd'));
  const rd = input.toTable({ name: 'rd' }).store;
  const versions = app.versionedStore('versions', { key: text, value: text, history: '1h' });
  input.processValues({ versions }, (value, { key, timestamp, versions }) => void versions.set(key, value, timestamp));
  const windows = input.groupByKey().windowedBy({ size: 10 }).count({ name: 'windows' }).store;
  const own = app.table(textTopic('own'), { name: 'own' }).store;

  const first = await start(app, { applicationServer: 'one:1' });
  await eventually(async () => {
    for (const store of [rd, own])
      assert.deepEqual(await Promise.all(KEYS.map((key) => first.streams.query(store).get(key))), KEYS);
  });
  assert.equal(await first.streams.query(own).get('absent'), undefined);

  const members = { one: first, two: await start(app, { applicationServer: 'two:2' }) };
  for (const member of Object.values(members)) await member.running(4);
  type Ask = (streams: typeof first.streams, key: string) => Promise<unknown>;
  const forwarded = (ask: Ask): Promise<unknown[]> =>
    Promise.all(
      KEYS.map((key) =>
        ask(first.streams, key).catch((error: unknown) => {
          if (!(error instanceof NotOwnerError)) throw error;
          return ask(members[error.owner.active!.host as 'two'].streams, key);
        }),
      ),
    );
  const ofOwn = (options?: QueryOptions) => forwarded((streams, key) => streams.query(own, options).get(key));

  await eventually(async () => assert.deepEqual(await forwarded((streams, key) => streams.query(rd).get(key)), KEYS));
  assert.deepEqual(await forwarded(async (streams, key) => (await streams.query(versions).get(key))?.value), KEYS);
  assert.deepEqual(
    await forwarded(async (streams, key) => (await streams.query(windows).windows(key)).length),
    KEYS.map(() => 1),
  );
  assert.equal((await first.streams.query(rd).ownerOf('absent')).partition, crc32('absent') % 4);
  await assert.rejects(ofOwn(), { code: 'UNKNOWN_PARTITIONER' });
  assert.deepEqual(await ofOwn({ partitioner: byNumber }), KEYS);
});

test('finds a JSON key with spaces in a global table, and after a restore from the source topic', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1, global: 1 });
  const app = new Topology();
  const keyed = (name: string) => topic(name, { key: json<{ id: number }>(), value: text });
  const stores = [
    app.table(keyed('in'), { name: 'rows', changelog: 'source' }).store,
    app.globalTable(keyed('global')).store,
  ];
  for (const name of ['in', 'global']) await broker.produce(name, { key: '{ "id": 1 }', value: 'tea' });
  await admin.alterGroupOffsets('app', [{ topic: 'in', partition: 0, offset: 1 }]);
  const { streams } = await start(app, { engine: 'memory' });
  for (const store of stores)
    await eventually(async () => assert.equal(await streams.query(store).get({ id: 1 }), 'tea'));
});

test('starts a stream at its end with autoOffsetReset latest, but a table at its beginning', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { orders: 1, prices: 1, out: 1 });
  const app = new Topology();
  const prices = app.table(textTopic('prices'), { name: 'prices' });
  app
    .stream(textTopic('orders'))
    .leftJoin(prices, (order, price) => `${order} for ${price}`)
    .to(textTopic('out'));
  await broker.produce('prices', { key: 'tea', value: '1$' });
  await broker.produce('orders', { key: 'rum', value: 'an old order' });
  await (await start(app, { autoOffsetReset: 'latest' })).running(1);
  await broker.produce('orders', { key: 'tea', value: 'a cup' });
  await untilLatest('out', { tea: 'a cup for 1$' });
});

test('ends if joined inputs come from different partitioners, unless that is tolerated', async (t) => {
  const { broker, start } = await sceneOf(t, { orders: 4, prices: 4, out: 1 });
  const app = new Topology();
  app
    .stream(textTopic('orders'))
    .join(app.table(textTopic('prices'), { name: 'prices' }), String)
    .to(textTopic('out'));
  for (const [name, partitioner] of [
    ['prices', PARTITIONERS.murmur2],
    ['orders', PARTITIONERS.crc32],
  ] as const)
    await broker.produce(
      name,
      KEYS.map((key) => ({ key, value: key, partition: partitioner(Buffer.from(key), 4) })),
    );
  await assert.rejects(
    start(app).then(({ streams }) => streams.closed),
    { code: 'KEYS_NOT_COPARTITIONED', message: /equal keys of orders and prices .* is partitioned by/ },
  );

  const member = await start(app, { tolerate: ['KEYS_NOT_COPARTITIONED'] });
  await eventually(async () => assert.deepEqual(warningsOf(member), ['KEYS_NOT_COPARTITIONED']));
});

test('finds inputs whose equal keys cannot meet, and takes neither custom partitioners nor odd records for such', () => {
  const { murmur2, crc32: rd, fnv1a } = PARTITIONERS;
  type Writer = readonly [partitioner: KeyPartitioner, format?: (id: string) => string];
  const find = (key: Serde<unknown>, a: Writer | 'rekeyed', b: Writer, count: number): string | undefined => {
    const app = new Topology();
    const stream = app.stream(topic('a', { key, value: text }));
    const table = app.table(topic('b', { key, value: text }), { name: 'b' });
    (a === 'rekeyed' ? stream.repartition({ name: 'r' }) : stream).join(table, String);
    const check = new CopartitionCheck(app.plan('app'));
    const problems = KEYS.flatMap((id) =>
      Object.entries(a === 'rekeyed' ? { b } : { a, b }).map(([name, [partitioner, format = String]]) => {
        const keyBytes = Buffer.from(format(id));
        const record = { offset: 0, timestamp: 0, keyBytes, valueBytes: null, headers: [] };
        return check.add(name, partitioner(keyBytes, count), count, [record]);
      }),
    );
    return problems.findLast((problem) => problem !== undefined)?.text;
  };

  const registered = avro({ registry: new SchemaRegistry({ url: 'http://registry' }) });
  const withId = (id: number): Writer => [murmur2, (key) => `\0\0\0\0${String.fromCharCode(id)}${key}`];
  const asJson = (space: string): Writer => [murmur2, (id) => `{"id":${space}${id}}`];
  const withOdd: KeyPartitioner = (key, count) => (murmur2(key, count) + Number(byNumber(key, 20) === 0)) % count;
  for (const count of [2, 3, 12]) {
    assert.match(find(text, [murmur2], [fnv1a], count)!, / are in different partitions/);
    assert.match(find(text, [byNumber], [rd], count)!, /may be in .* b is partitioned by crc32, and a by another rule/);
    assert.match(find(text, 'rekeyed', [rd], count)!, /app-r-repartition is partitioned by murmur2/);
    assert.match(find(registered, withId(1), withId(2), count)!, /a has keys with the schema ID 1/);
    assert.match(find(json(), asJson(''), asJson(' '), count)!, /b has keys that their serde would write differently/);
    for (const [key, a, b] of [
      [text, [rd], [rd]],
      [text, [byNumber], [byNumber]],
      [text, 'rekeyed', [withOdd]],
      [registered, withId(1), withId(1)],
      [json(), asJson(' '), asJson(' ')],
    ] as const)
      assert.equal(find(key, a, b, count), undefined);
  }
});
