/** The PostgreSQL sink against a real database. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Properties, RetriableError, SinkRun, schemaOf, validateConnector } from '@skarab/connector';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { eventsOf, keySchema, PLACEHOLDER, pluginOf, propertiesOf, sink } from './sink-runs.ts';

test('the PostgreSQL sink', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  let sinks = 0;
  const start = async (more?: Properties): Promise<SinkRun> =>
    SinkRun.start(sink, propertiesOf(postgres, { name: `sink-${++sinks}`, ...more }));

  await t.test("writes Connect's instants in the zone of use.time.zone, where the column has none", async () => {
    await postgres.query(
      'create table shop_times (id int primary key, local timestamp, zoned timestamptz, own timestamp)',
    );
    const instant = { ...schemaOf.int64(), name: 'org.apache.kafka.connect.data.Timestamp' };
    const event = eventsOf('times', {
      local: instant,
      zoned: instant,
      own: { ...instant, name: 'io.debezium.time.Timestamp' },
    });
    await using run = await start({ 'use.time.zone': 'Europe/Berlin' });
    const times = [0, 6].map((month) => BigInt(Date.UTC(2020, month, 1)));
    await run.put(times.map((ms, id) => event('c', id, { local: ms, zoned: ms, own: ms })));
    const hours = `select concat(extract(hour from local), extract(hour from zoned at time zone 'UTC'), extract(hour from own)) as h`;
    assert.deepEqual(await postgres.query(`${hours} from shop_times order by id`), [{ h: '100' }, { h: '200' }]);
    await assert.rejects(start({ 'use.time.zone': 'Mars/Olympus' }), /use.time.zone: must be a time zone/);
  });

  await t.test('keeps the order of each key within a batch, and the old value for a placeholder', async () => {
    await postgres.query('create table shop_notes (id int primary key, n int, body jsonb not null, tags int[])');
    const tags = schemaOf.array(schemaOf.int32());
    const event = eventsOf('notes', {
      n: schemaOf.int32(),
      body: schemaOf.string({ name: 'io.debezium.data.Json' }),
      tags,
    });
    const unchanged = { body: PLACEHOLDER, tags: [...Buffer.from(PLACEHOLDER)] };
    await using strict = await start();
    await assert.rejects(strict.put([event('u', 1, { n: 2, ...unchanged })]), /there is no row that has it/);
    await using run = await start({ 'unavailable.value.handling.mode': 'warn' });

    await run.put([
      event('c', 1, { n: 1, body: '"a"', tags: [1] }),
      event('c', 2, { n: 1, body: '"b"', tags: [2] }),
      event('u', 1, { n: 2, ...unchanged }),
      event('u', 2, { n: 2, ...unchanged }),
      event('d', 1),
      { topic: 'shop.notes', keySchema, key: { id: 1 }, value: null },
      event('c', 1, { n: 3, body: '"c"', tags: [] }),
      event('u', 3, { n: 4, body: '"d"', tags: unchanged.tags }),
    ]);

    assert.deepEqual(await postgres.query('select * from shop_notes order by id'), [
      { id: 1, n: 3, body: 'c', tags: [] },
      { id: 2, n: 2, body: 'b', tags: [2] },
      { id: 3, n: 4, body: 'd', tags: null },
    ]);
    assert.equal(run.metrics.get('postgres_sink_incomplete_batches_total')!(), 1);
  });

  await t.test('lets several tasks create and widen the same table at once', async () => {
    const runs = await Promise.all(
      [0, 1, 2, 3].map(() => start({ 'collection.name.format': `public.\${source.table}` })),
    );
    const [narrow, wide] = [
      eventsOf('Shared', { n: schemaOf.int16() }),
      eventsOf('Shared', { n: schemaOf.int64(), note: schemaOf.string() }),
    ];
    await Promise.all(runs.map((run, id) => run.put([narrow('d', id), narrow('r', id, { n: id })])));
    await Promise.all(runs.map((run, id) => run.put([wide('c', 4 + id, { n: 2n ** 63n - 1n, note: "'; --" })])));
    await Promise.all(runs.map((run) => run.close()));
    const summary = await postgres.query('select count(*), max(n), max(note) as note from shared');
    assert.deepEqual(summary, [{ count: '8', max: '9223372036854775807', note: "'; --" }]);
  });

  await t.test('rejects only the records that PostgreSQL refuses, and never truncates a string', async () => {
    await postgres.query('create table shop_codes (id int primary key check (id <> 5), code varchar(3))');
    const event = eventsOf('codes', { code: schemaOf.string() });
    const records = [0, 1, 2, 3, 4, 5, 6].map((id) => event('c', id, { code: id === 2 ? 'long' : 'ok' }));
    await using strict = await start();
    await assert.rejects(strict.put(records), /value too long/);
    await using run = await start({ 'errors.tolerance': 'all' });
    await run.put([...records, { topic: 'shop.codes', value: 'no struct' }]);
    assert.deepEqual(run.rejected.map(({ record }) => record.origin.offset).sort(), [2, 5, 7]);
    assert.deepEqual(await postgres.query('select array_agg(id order by id) as ids from shop_codes'), [
      { ids: [0, 1, 3, 4, 6] },
    ]);
  });

  await t.test('updates only existing rows with insert.mode=update, and truncates only if asked', async () => {
    await postgres.query('create table shop_stock (id int primary key, n int); insert into shop_stock values (1, 0)');
    const event = eventsOf('stock', { n: schemaOf.int32() });
    await using run = await start({ 'insert.mode': 'update' });
    await run.put([event('u', 1, { n: 5 }), event('u', 2, { n: 6 }), event('t', 0)]);
    assert.deepEqual(await postgres.query('table shop_stock'), [{ id: 1, n: 5 }]);
    await using truncating = await start({ 'truncate.enabled': 'true' });
    await truncating.put([event('t', 0), event('c', 7, { n: 7 })]);
    assert.deepEqual(await postgres.query('table shop_stock'), [{ id: 7, n: 7 }]);
  });

  await t.test('takes the settings of Confluent’s sink, and says why it cannot create a table', async () => {
    const confluent = pluginOf('io.confluent.connect.jdbc.JdbcSinkConnector');
    const properties = {
      'connection.url': `jdbc:postgresql://127.0.0.1:${postgres.port}/postgres?user=postgres`,
      'pk.mode': 'kafka',
    };
    const record = { topic: 'Visits', valueSchema: schemaOf.struct({ At: schemaOf.timestamp() }), value: { At: -1n } };
    await using refused = await SinkRun.start(confluent, properties);
    await assert.rejects(refused.put([record]), /The table "Visits" does not exist/);
    await using run = await SinkRun.start(confluent, { ...properties, 'auto.create': 'true' });
    await run.put([record]);
    assert.deepEqual(await postgres.query('select v::text from "Visits" v'), [
      { v: '(Visits,0,0,"1969-12-31 23:59:59.999")' },
    ]);
  });

  await t.test('refuses a wrong database or a missing primary key at validation', async () => {
    const problemsOf = async (more: Properties) =>
      (await validateConnector(sink, propertiesOf(postgres, more))).map(({ setting }) => setting);
    assert.deepEqual(await problemsOf({}), []);
    assert.deepEqual(await problemsOf({ 'primary.key.mode': 'none' }), ['primary.key.mode']);
    assert.deepEqual(await problemsOf({ 'connection.username': 'nobody' }), ['connection.url']);
  });

  await t.test(
    'fails for a dropped table until it exists again, and goes on after a crash of the database',
    async () => {
      const event = eventsOf('again', {});
      await using run = await start();
      const putAfterRetry = async (id: number): Promise<void> => {
        await assert.rejects(run.put([event('c', id, {})]), RetriableError);
        await run.put([event('c', id, {})]);
      };
      await run.put([event('c', 1, {})]);
      await postgres.query('drop table shop_again');
      await assert.rejects(run.put([event('c', 2, {})]), RetriableError);
      await assert.rejects(run.put([event('c', 2, {})]), /was dropped, and a new one would lack the earlier records/);
      await postgres.query('create table shop_again (id int primary key)');
      await run.put([event('c', 2, {})]);
      await postgres.kill();
      await postgres.start();
      await putAfterRetry(3);
      assert.deepEqual(await postgres.query('table shop_again'), [{ id: 2 }, { id: 3 }]);
    },
  );
});
