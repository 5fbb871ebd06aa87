/** The sink applies each record exactly once, and stores each value unchanged or not at all. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LogFields, silentLogger } from '@skarab/base';
import {
  Decimal,
  type LogPosition,
  type Properties,
  RetriableError,
  type Schema,
  SinkRun,
  schemaOf,
} from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { eventsOf, propertiesOf, sink } from './sink-runs.ts';

const APPENDS = { 'insert.mode': 'insert', 'primary.key.mode': 'none', 'delete.enabled': 'false' };
const logical = (schema: Schema, name: string): Schema => ({ ...schema, name: `io.debezium.${name}` });

test('the guarantees of the PostgreSQL sink', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  const start = (name: string, more?: Properties): Promise<SinkRun> =>
    SinkRun.start(sink, propertiesOf(postgres, { name, ...more }));
  const idsOf = async (table: string): Promise<number[]> =>
    (await postgres.query(`select id from ${table} order by id`)).map(({ id }) => id);
  const isWaiting = async (): Promise<boolean> =>
    (await postgres.query('select from pg_locks where not granted')).length > 0;

  await t.test('a batch that has timed out never takes effect, even without stored offsets', async () => {
    await postgres.query(`create table shop_slow (id int); create function wait() returns trigger language plpgsql set lock_timeout = 0 as
      'begin perform pg_advisory_xact_lock(1); return new; end'; create trigger wait before insert on shop_slow for each row execute function wait()`);
    const record = eventsOf('slow', {})('c', 1, {});
    const other = await postgres.connect();
    await using run = await start('slow', { ...APPENDS, 'exactly.once': 'disabled', 'query.timeout.ms': '700' });
    await other.query('select pg_advisory_lock(1)');
    await assert.rejects(run.put([record]), RetriableError);
    await other.end();
    await until(
      async () =>
        (await postgres.query(`select from pg_stat_activity where application_name like '%slow'`)).length === 0,
    );
    assert.deepEqual(await idsOf('shop_slow'), []);
  });

  await t.test('a zombie overwrites nothing, and the next task resumes at the position of the rows', async () => {
    const event = eventsOf('zombie', { n: schemaOf.int32() });
    const version = (n: number) => ({ ...event('u', 1, { n }), offset: n, topicId: 'id', leaderEpoch: 3 });
    await using zombie = await start('zombie');
    await zombie.put([version(0)]);
    await using owner = await start('zombie');
    const partition = { topic: 'shop.zombie', partition: 0 };
    assert.deepEqual(await owner.assign([partition]), [
      { ...partition, offset: 1, topicId: 'id', leaderEpoch: 3, sourceLsn: -1n },
    ]);
    await owner.put([version(1), version(2)]);
    await assert.rejects(zombie.put([version(1)]), /Another task has written/);
    await zombie.put([version(1)]);
    assert.deepEqual(await postgres.query('table shop_zombie'), [{ id: 1, n: 2 }]);
  });

  await t.test('a new owner ends the transaction of its predecessor, and no record is inserted twice', async () => {
    await postgres.query('create table shop_once (id int)');
    const event = eventsOf('once', {});
    await using first = await start('once', APPENDS);
    await first.put([event('c', 0, {})]);
    const other = await postgres.connect();
    await other.query('begin; lock shop_once');
    const abandoned = assert.rejects(first.put([event('c', 1, {})]), RetriableError);
    await until(isWaiting);
    await using second = await start('once', APPENDS);
    await second.assign([{ topic: 'shop.once', partition: 0 }]);
    await other.end();
    await abandoned;
    await second.put([0, 1, 2].map((id) => ({ ...event('c', id, {}), offset: id })));
    assert.deepEqual(await idsOf('shop_once'), [0, 1, 2]);
  });

  await t.test('rejects a truncate event from a topic with several partitions', async () => {
    const properties = propertiesOf(postgres, { name: 'cut', 'truncate.enabled': 'true' });
    await using run = await SinkRun.start(sink, properties, { partitionCount: 2 });
    const event = eventsOf('cut', {});
    await run.put([event('c', 1, {})]);
    await assert.rejects(run.put([event('t', 1, {})]), /could delete newer rows/);
    assert.deepEqual(await idsOf('shop_cut'), [1]);
  });

  await t.test(
    'follows its group once the connector has run in another cluster, and still repeats nothing',
    async () => {
      await postgres.query('create table shop_moved (id int)');
      const [event, partition] = [eventsOf('moved', {}), { topic: 'shop.moved', partition: 0 }];
      await using first = await start('moved', APPENDS);
      await first.put([event('c', 0, {})]);
      await postgres.query(
        `insert into skarab_sink_offsets (connector, cluster_id, topic, partition, next_offset) values ('moved', 'other', 'shop.moved', 0, 9)`,
      );

      const startAt = (committed: LogPosition): Promise<SinkRun> =>
        SinkRun.start(sink, propertiesOf(postgres, { name: 'moved', ...APPENDS }), { committed: [committed] });
      // If a task has committed the group's offset, the database has lost the rows before it.
      await using rewound = await startAt({ ...partition, offset: 5, leaderEpoch: 0 });
      assert.partialDeepStrictEqual(await rewound.assign([partition]), [{ offset: 1 }]);

      await using second = await startAt({ ...partition, offset: 5 });
      assert.deepEqual(await second.assign([partition]), []);
      await second.put([0, 5].map((id) => ({ ...event('c', id, {}), offset: id })));
      assert.deepEqual(await idsOf('shop_moved'), [0, 5]);
      await using third = await start('moved', APPENDS);
      assert.partialDeepStrictEqual(await third.assign([partition]), [{ offset: 6 }]);
    },
  );

  await t.test('warns if it returns from the offset of its group to the stored position', async () => {
    const partition = { topic: 'shop.behind', partition: 0 };
    await using first = await start('behind');
    await first.put([eventsOf('behind', {})('c', 1, {})]);

    for (const [groupOffset, expected] of [
      [1, []],
      [5, [{ ...partition, storedOffset: 1, groupOffset: 5 }]],
    ] as const) {
      const warnings: LogFields[] = [];
      const logger = { ...silentLogger, warn: (fields: LogFields) => void warnings.push(fields) };
      const committed = [{ ...partition, offset: groupOffset, leaderEpoch: 0 }];
      await using run = await SinkRun.start(sink, propertiesOf(postgres, { name: 'behind' }), { committed, logger });
      assert.partialDeepStrictEqual(await run.assign([partition]), [{ offset: 1 }]);
      assert.deepEqual(warnings, expected);
    }
  });

  await t.test('forgets its position if the table was dropped, even if a new one has its name', async () => {
    await using first = await start('again');
    await first.put([eventsOf('again', {})('c', 1, {})]);
    await postgres.query('drop table shop_again; create table shop_again (id int primary key)');
    await using second = await start('again');
    assert.deepEqual(await second.assign([{ topic: 'shop.again', partition: 0 }]), []);
  });

  await t.test(
    'is at least once with a warning if it may not create its table, unless exactly.once=required',
    async () => {
      await postgres.query('create role guest login');
      await using run = await start('guest', { 'connection.username': 'guest' });
      assert.equal(run.metrics.get('postgres_sink_exactly_once')!(), 0);
      await assert.rejects(
        start('guest', { 'connection.username': 'guest', 'exactly.once': 'required' }),
        /cannot be exactly-once/,
      );
    },
  );

  await t.test('rejects a value that PostgreSQL would round or truncate, and stores one that fits', async () => {
    const [micros, text] = [logical(schemaOf.int64(), 'time.MicroTimestamp'), schemaOf.string()];
    const decimals = (...texts: string[]) => texts.map((one) => Decimal.parse(one));
    const cases: [type: string, schema: Schema, fits: unknown, changes: unknown][] = [
      ['date', micros, 86_400_000_000n, 1_000_000n],
      ['timestamp(0)', micros, 1_000_000n, 1_500_000n],
      ['timestamp', logical(schemaOf.int64(), 'time.NanoTimestamp'), 1000n, 1001n],
      ['timestamp', text, '2026-01-01T00:00:00Z', '2026-01-01T00:00:00+02:00'],
      ['time', text, '12:00', '2026-01-01 12:00'],
      ['interval day', text, '1 day', '1 day 2 hours'],
      ['numeric(10,2)', schemaOf.decimal(3), ...(decimals('1.230', '1.234') as [Decimal, Decimal])],
      ['numeric(10,2)[]', schemaOf.array(schemaOf.decimal(3)), decimals('1.230'), decimals('1.234')],
      ['money', schemaOf.decimal(3), ...(decimals('1.230', '1.234') as [Decimal, Decimal])],
      ['real', schemaOf.float64(), 0.5, 0.123456789012],
      ['float8', schemaOf.int64(), 2n ** 40n, 2n ** 53n + 1n],
      ['varchar(2)', text, 'a ', 'ab '],
      ['name', text, 'a', 'a'.repeat(64)],
      ['cents', text, '1.5', '1.555'],
    ];
    await postgres.query('create domain cents as numeric(10,2)');
    await using run = await start('fit', { 'errors.tolerance': 'all' });

    for (const [index, [type, v, ...values]] of cases.entries()) {
      await postgres.query(`create table shop_fit${index} (id int primary key, v ${type})`);
      const event = eventsOf(`fit${index}`, { v });
      await run.put([...values, null].map((value, id) => event('c', id, { v: value })));
      assert.deepEqual(await idsOf(`shop_fit${index}`), [0, 2], type);
      assert.match(String(run.rejected.pop()!.error), /does not fit the column v/);
    }
  });

  await t.test("stores the same values whatever the database's settings are", async () => {
    await postgres.query(`create role odd login superuser; alter role odd set array_nulls = off; alter role odd set datestyle = 'German, DMY';
      alter role odd set timezone = 'Asia/Tokyo'; alter role odd set xmloption = document;
      create table shop_odd (id int primary key, tags text[], day date, at timestamptz, doc xml, raw bytea)`);
    const text = schemaOf.string({ optional: true });
    await using run = await start('odd', { 'connection.username': 'odd' });
    const event = eventsOf('odd', {
      tags: schemaOf.array(text),
      day: text,
      at: schemaOf.timestamp(),
      doc: text,
      raw: text,
    });
    await run.put([event('c', 1, { tags: [null], day: '01/02/2026', at: 0n, doc: 'a<b/>', raw: '\\x41' })]);
    assert.deepEqual(
      await postgres.query(`select tags, day::text, extract(epoch from at)::int as at, length(raw) from shop_odd`),
      [{ tags: [null], day: '2026-01-02', at: 0, length: 4 }],
    );
  });

  await t.test('writes to a table of somebody else as it is: its name, its types and its identity column', async () => {
    await postgres.query(`create table "User" (id int primary key, "Visits" smallint, seq int generated always as identity);
      create view users as table "User"`);
    const event = eventsOf('User', { Visits: schemaOf.int64(), seq: schemaOf.int32() });
    await using run = await start('user', { 'collection.name.format': `\${source.table}` });
    await run.put([event('c', 1, { Visits: 1n, seq: 7 }), event('u', 1, { Visits: 2n, seq: 7 })]);
    await assert.rejects(run.put([event('u', 1, { Visits: 3n, seq: 8 })]), /changes an identity column/);
    assert.deepEqual(await postgres.query('table users'), [{ id: 1, Visits: 2, seq: 7 }]);
  });

  await t.test('fills a new column with its default, and fails if a column may have been renamed', async () => {
    const [int, withDefault] = [schemaOf.int32(), schemaOf.boolean({ defaultValue: true })];
    await using run = await start('grow');
    await run.put([
      eventsOf('grow', { a: int })('c', 1, { a: 1 }),
      eventsOf('grow', { a: int, on: withDefault })('c', 2, { a: 2, on: false }),
    ]);
    assert.deepEqual(await postgres.query('select array_agg("on" order by id) as values from shop_grow'), [
      { values: [true, false] },
    ]);
    await assert.rejects(
      run.put([eventsOf('grow', { b: int, on: withDefault })('c', 3, { b: 3, on: true })]),
      /renamed the column/,
    );
  });

  await t.test('lets a row wait for the row that its foreign key needs', async () => {
    await postgres.query(
      'create table shop_parent (id int primary key); create table shop_child (id int primary key references shop_parent)',
    );
    await using run = await start('family');
    const child = eventsOf('child', {})('c', 1, {});
    await assert.rejects(run.put([child]), { name: 'RetriableError', message: /waiting for the other table/ });
    await run.put([eventsOf('parent', {})('c', 1, {})]);
    await run.put([child]);
    assert.deepEqual(await idsOf('shop_child'), [1]);
  });
});

test('after a failover to a standby that lacks the last rows, the sink writes them again', async (t) => {
  const primary = await startPostgres(t);
  if (primary === undefined) return;
  const standby = (await startPostgres(t, { standbyOf: primary }))!;
  const url = `jdbc:postgresql://127.0.0.1:${standby.port},127.0.0.1:${primary.port}/postgres`;
  await using run = await SinkRun.start(sink, propertiesOf(primary, { ...APPENDS, 'connection.url': url }));
  const event = eventsOf('log', {});
  const put = (...ids: number[]): Promise<void> => run.put(ids.map((id) => event('c', id, {})));

  await put(0);
  await until(async () => (await standby.query('table shop_log').catch(() => [])).length === 1);
  await standby.stop();
  await put(1);
  await primary.kill();
  await standby.start();
  await assert.rejects(put(2), RetriableError);
  await assert.rejects(put(2), { name: 'RetriableError', message: /is read-only/ });

  await standby.query('select pg_promote()');
  await assert.rejects(put(2), /lacks records that the task has written/);
  await assert.rejects(run.flush(), RetriableError);
  await run.revoke();
  assert.equal((await run.assign([{ topic: 'shop.log', partition: 0 }]))[0]!.offset, 1);
  await put(1, 2);
  assert.deepEqual(await standby.query('table shop_log'), [{ id: 0 }, { id: 1 }, { id: 2 }]);
});
