/** The source while the database changes around it: publications, policies, identities and the tables themselves. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SinkRun } from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { POSTGRES_VERSIONS, type Postgres, startPostgres } from '../../../harness/postgres/postgres.ts';
import { isFullRun } from '../../../harness/time-limits.ts';
import { PLACEHOLDER, propertiesOf, sink } from './sink-runs.ts';
import { brief, TestSource } from './source-runs.ts';

const TABLES =
  'create table t (id int primary key, v text); create table u (id int primary key); insert into t values (1)';
const FILTERED = { 'publication.autocreate.mode': 'filtered' };
const LARGE = `(select string_agg(md5(i::text), '') from generate_series(1, 300) i)`;
const TRUNCATES = { 'skipped.operations': 'none' };
const LOADED = 'create table p2 (like p including all); insert into p2 values (50)';
const ATTACH = 'alter table p attach partition p2 for values from (50) to (60)';
const hidden = (table: string): string[] => [
  `alter table ${table} set unlogged`,
  `update ${table} set n = 2`,
  `alter table ${table} set logged`,
];
const stallOf = (source: TestSource, cause: string): string => source.run.stalls.get(cause)?.reason ?? '';

async function checkEnvironment(t: TestContext, postgres: Postgres): Promise<void> {
  let count = 0;
  const create = (sql: string, settings: Record<string, string> = {}): Promise<TestSource> =>
    TestSource.create(postgres, `db${++count}`, sql, { 'slot.guard.interval.ms': '50', ...settings });

  await t.test('a table that row-level security hides stops no other, and is read once it is visible', async () => {
    await using source = await create(
      `${TABLES}; insert into u values (2); alter table t enable row level security;
      create role app login replication; grant select on t, u to app; create publication db1 for table t, u`,
      { 'database.user': 'app', 'status.update.interval.ms': '100' },
    );
    assert.deepEqual((await (await source.start()).take(1)).map(brief), ['r 2']);
    await source.query('insert into u values (3)');
    await source.take(1);
    await source.stop();
    await source.start();
    assert.equal(source.run.stalls.get('gap')?.state, 'FAILED');
    assert.match(stallOf(source, 'row_security'), /Row-level security hides rows of public.t /);

    await source.query('alter role app bypassrls');
    assert.deepEqual((await source.take(1)).map(brief), ['r 1']);
    await until(() => source.run.stalls.size === 0);
  });

  await t.test('a snapshot fails if its query joins a table that row-level security hides', async () => {
    await using source = await TestSource.create(
      postgres,
      'joined',
      `${TABLES}; insert into u values (1), (2); alter table t enable row level security;
      create role joiner login replication; grant select on t, u to joiner; create publication joined for table u`,
      {
        'database.user': 'joiner',
        'table.include.list': 'public.u',
        'snapshot.select.statement.overrides': 'public.u',
        'snapshot.select.statement.overrides.public.u': 'select * from u where id = 2 or id in (select id from t)',
      },
    );
    await assert.rejects(async () => (await source.start()).take(1), /row-level security/i);
  });

  await t.test('a second source and a new table leave the rest of the publication as it is', async () => {
    await using first = await create(`${TABLES}; create publication db2 for table t (id) where (id < 100)`, FILTERED);
    await (await first.start({ 'table.include.list': 'public.t' })).take(1);
    await using second = new TestSource(postgres, first.name, { ...FILTERED, 'slot.name': 'second' });
    await second.start({ 'table.include.list': 'public.u' });
    await first.query(`insert into t values (101, 'secret'), (2, 'secret'); insert into u values (3)`);
    assert.deepEqual((await first.take(1))[0]!.value.after, { id: 2 });
    assert.deepEqual((await second.take(1)).map(brief), ['c 3']);

    await first.stop();
    await first.query('alter publication db2 drop table t');
    await assert.rejects(
      first.start({ 'table.include.list': 'public.t' }),
      /would publish rows or columns that it has left out/,
    );
  });

  await t.test("the application's writes keep working on tables without a key, now and later", async () => {
    const keyless = (name: string): string => `create table ${name} (a int); insert into ${name} values (1)`;
    await using source = await create(`${TABLES}; ${keyless('captured')}; ${keyless('other')}`);
    await (await source.start({ 'table.exclude.list': 'public.other' })).take(2);
    await source.query('delete from other; delete from captured');
    assert.deepEqual((await source.take(1))[0]!.value.before, { a: 1 });
    await source.query(`alter publication ${source.name} add table other`);
    await until(() => /rejects UPDATE and DELETE on public.other/.test(stallOf(source, 'replica_identity')));

    await using named = await (await create(TABLES, { 'table.include.list': 'public.t' })).start();
    await named.query(keyless('later'), 'delete from later');
  });

  for (const [sql, reason, state] of [
    [
      'alter publication P drop table t; insert into t values (2); alter publication P add table t',
      /missing from the publication/,
      'FAILED',
    ],
    [
      'alter table t rename to old; create table t (id int primary key); alter publication P add table t',
      /replaced by another table/,
      'FAILED',
    ],
    ['alter publication P set table t where (id > 5), u', /another row filter/, 'FAILED'],
    [
      `alter publication P set (publish = 'insert'); alter publication P set (publish = 'insert, update, delete')`,
      /options were changed/,
      'FAILED',
    ],
    ['alter table t rename to w', /public.w is incomplete/, 'RUNNING'],
  ] as const)
    await t.test(`after a stop and "${sql}", the status reports a gap until it is accepted`, async () => {
      await using source = await create(TABLES, FILTERED);
      await (await source.start()).take(1);
      assert.deepEqual([...source.run.stalls], []);
      await source.stop();
      await source.query(sql.replaceAll(' P ', ` ${source.name} `), 'insert into u values (9)');

      await (await source.start()).takeUntil((event) => brief(event) === 'c 9');
      await source.stop();
      await source.start();
      assert.match(stallOf(source, 'gap'), reason);
      assert.equal(source.run.stalls.get('gap')!.state, state);
      await source.start({ 'capture.gap.handling.mode': 'warn' });
      assert.equal(stallOf(source, 'gap'), '');
    });

  await t.test('a table that leaves the publication is reported at once, and a snapshot closes the gap', async () => {
    const signals = 'create table signals (id serial primary key, type text, data text)';
    await using source = await create(`${TABLES}; ${signals}`, {
      ...FILTERED,
      'signal.data.collection': 'public.signals',
    });
    await (await source.start()).take(1);
    await source.query(`alter publication ${source.name} drop table t`, 'insert into t values (2)');
    await until(() => /public.t is incomplete/.test(stallOf(source, 'gap')) && stallOf(source, 'publication') !== '');
    await source.query(`alter publication ${source.name} add table t`);
    await until(() => stallOf(source, 'publication') === '');
    await source.query(
      `insert into signals (type, data) values ('execute-snapshot', '{"data-collections": ["public.t"]}')`,
    );
    await source.takeUntil((event) => brief(event) === 'r 2');
    assert.deepEqual([...source.run.stalls], []);
  });

  for (const [statements, gap, settings] of [
    [['alter table t alter v type varchar(9), add w int default 1', 'vacuum full t', 'vacuum full p'], undefined],
    [[`alter type e add value 'z' before 'a'`, 'truncate t, p; insert into t values (2)'], undefined, TRUNCATES],
    [
      ['truncate t; insert into t values (2); create index on t (n); alter table t add check (n > 0)'],
      undefined,
      TRUNCATES,
    ],
    [['alter table t add g int generated always as (n) stored'], undefined],
    [['truncate t', 'drop table p1'], undefined, { 'skipped.operations': 't' }],
    [['truncate t'], /public.t is incomplete, because the table was truncated/],
    [['truncate p1'], /public.p .* was truncated/, TRUNCATES],
    [['alter table p detach partition p1'], /public.p .* has lost a partition/, TRUNCATES],
    [['drop table p1'], /has lost a partition/],
    [['truncate t; insert into t values (2)', ...hidden('t')], /was rewritten/, TRUNCATES],
    [[...hidden('t'), 'alter table t add w int'], /was rewritten/],
    [hidden('p1'), /public.p .* was rewritten/],
    [['alter table t drop n, drop v', 'alter table t add w int'], undefined],
    [['alter table t drop n, drop v', 'alter table t add n int'], /a new column with the name of a former one/],
    [['alter table t alter n type int using n * 100'], /public.t is incomplete, because the table was rewritten/],
    [['alter table p alter n type bigint using n * 1000'], /public.p is incomplete/],
    [hidden('t'), /was rewritten/],
    [[`alter type e rename value 'a' to 'b'`], /label was renamed/],
    [['create table p2 partition of p for values from (50) to (60); insert into p values (50)'], undefined],
    [[LOADED, ATTACH], /public.p is incomplete, because the table got a partition/],
    [[`${LOADED}; ${ATTACH}`], /got a partition/],
    [['alter table t rename to x', 'update x set n = 2', 'alter table x rename to t'], /public.t is .* another name/],
    [['alter table t alter id set default 0'], /another definition of its key/],
  ] as const)
    await t.test(
      `${statements.join('; ')} is ${gap === undefined ? 'no gap' : 'a gap'}, also during a stop`,
      async () => {
        await using source = await create(
          `create type e as enum ('a'); create table t (id int primary key, n int, v varchar(5), es e[]);
        create table p (id int primary key, n int) partition by range (id); create table p1 partition of p default;
        create table p3 partition of p for values from (10) to (20); create table p4 partition of p for values from (20) to (30);
        insert into t values (1, 1); insert into p values (1, 1)`,
          { 'table.exclude.list': 'public.p[1-4]', 'publish.via.partition.root': 'true', ...settings },
        );
        await (await source.start()).take(2);
        await source.stop();
        await source.query(...statements);
        await source.start();
        await source.query('insert into p values (10)');
        await source.takeUntil((event) => brief(event) === 'c 10');
        assert.match(stallOf(source, 'gap'), gap ?? /^$/);
        await source.stop();
        await source.query(`select pg_drop_replication_slot('${source.name}')`);
      },
    );

  for (const [change, gap] of [
    [{ topicId: 'second' }, /in a topic that was deleted/],
    [{ partitionCount: 2 }, /a topic that got more partitions/],
    [{ clusterId: 'other', topicId: 'second' }, /^$/],
  ] as const)
    await t.test(`after a stop, a topic with ${JSON.stringify(change)} is reported as ${gap}`, async () => {
      await using source = await create(TABLES);
      await (await source.start()).take(1);
      await source.stop();
      Object.assign(source.topic, change);
      assert.match(stallOf(await source.start(), 'gap'), gap);
    });

  await t.test(
    'the sink fails for a column that was dropped and added again, until it is dropped there too',
    async () => {
      await using source = await create(`${TABLES}; update t set v = 'old'`, { 'table.include.list': 'public.t' });
      const url = `jdbc:postgresql://127.0.0.1:${postgres.port}/${source.name}`;
      await using run = await SinkRun.start(
        sink,
        propertiesOf(postgres, { 'connection.url': url, 'collection.name.format': 'copy' }),
      );
      await run.put(await (await source.start()).take(1));
      await source.query('alter table t drop v; alter table t add v text; insert into t values (2)');
      const records = await source.take(1);
      await assert.rejects(run.put(records), /added another with that name/);
      await source.query('alter table copy drop v');
      await run.put(records);
      assert.deepEqual(await source.query('table copy order by id'), await source.query('table t order by id'));
    },
  );

  await t.test('an offset from another database system is not used', async () => {
    await using source = await create(TABLES);
    await (await source.start()).take(1);
    await source.stop();
    source.offsets = source.offsets.map((one) => ({ ...one, sourceOffset: { ...one.sourceOffset, system_id: '1' } }));
    await assert.rejects(source.start(), {
      name: 'PermanentError',
      message: /in the database system \d+ instead of 1,/,
    });
  });

  await t.test('children, partial indexes, unknown key types and new labels do not mix up rows', async () => {
    await using source = await create(`create type e as enum ('a'); create domain d as e;
      create table a (id int primary key, es e[], de d); create table b () inherits (a); insert into b values (1);
      create table c (id int not null, live bool); create unique index on c (id) where live; insert into c values (1, false);
      create table k (id int, lsn pg_lsn, primary key (id, lsn)); insert into k values (1, '0/1')`);
    const events = await (await source.start()).take(3);
    assert.deepEqual(
      events.map(({ topic, key }) => [topic.at(-1), key]),
      [
        ['b', null],
        ['c', null],
        ['k', { id: 1, lsn: '0/1' }],
      ],
    );
    await source.query('insert into a values (1)');
    await source.take(1);
    for (const [label, values] of [
      ['x', `2, '{x}'`],
      ['y', `3, null, 'y'`],
    ]) {
      await source.query(`alter type e add value '${label}'`, `insert into a values (${values})`);
      assert.match(JSON.stringify((await source.take(1))[0]!.valueSchema), new RegExp(`"allowed":"a,[x,]*${label}"`));
    }
  });

  await t.test(
    'unchanged TOAST values are reselected on request, for a new key, and for a type without a placeholder',
    async () => {
      await using source =
        await create(`create table t (id int primary key, n int, v text, flags bool[]); alter table t alter flags set storage external;
      insert into t values (1, 0, ${LARGE}, array_fill(true, '{3000}'))`);
      const sizesAfter = async (sql: string, records = 1): Promise<unknown[]> => {
        await source.query(sql);
        const { v, flags } = (await source.take(records)).at(-1)!.value.after;
        return [v.length, flags.length];
      };
      await (await source.start()).take(1);
      assert.deepEqual(await sizesAfter('update t set n = 1'), [PLACEHOLDER.length, 3000]);
      assert.deepEqual(await sizesAfter('update t set id = 2', 3), [9600, 3000]);
      await source.stop();
      await source.start({
        'post.processors': 'r',
        'r.type': 'io.debezium.processors.reselect.ReselectColumnsPostProcessor',
      });
      assert.deepEqual(await sizesAfter('update t set n = 2'), [9600, 3000]);
    },
  );

  await t.test('the sink stores structured times, and keeps unchanged arrays of decimals', async () => {
    const columns =
      'id int primary key, d date, t time, tz timetz, ts timestamp, z timestamptz, i interval, a numeric[], b numeric(10,2)[]';
    const numbers = '(select array_agg(round(sqrt(i::numeric), 2) + 0.001) from generate_series(1, 2000) i)';
    await using source = await create(
      `create table t (${columns}); create table copy (like t including all); insert into t values
      (1, '0044-03-15 BC', '24:00', '12:00:00.5-03:30', '2026-01-02 03:04:05.678901', 'infinity', '1 mon -2 days 03:00:00.25', ${numbers}, ${numbers})`,
      { 'time.precision.mode': 'structured', 'table.include.list': 'public.t' },
    );
    const url = `jdbc:postgresql://127.0.0.1:${postgres.port}/${source.name}`;
    await using run = await SinkRun.start(
      sink,
      propertiesOf(postgres, { 'connection.url': url, 'collection.name.format': 'copy' }),
    );
    await run.put(await (await source.start()).take(1));
    await source.query(`update t set z = '0001-01-01 BC'`);
    await run.put(await source.take(1));
    assert.deepEqual(
      await source.query('select copy::text as row from copy'),
      await source.query('select r::text as row from t r'),
    );
  });
}

for (const version of POSTGRES_VERSIONS)
  test(`the environment of the source in PostgreSQL ${version}`, async (t) => {
    const postgres = await startPostgres(t, { version });
    if (postgres !== undefined) await checkEnvironment(t, postgres);
  });

test('a value that is too long for a string matters only if it is captured', {
  skip: !isFullRun && 'only in a full run',
}, async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  const sql = `${TABLES}; create table files (id int primary key, content bytea); create table signals (id text primary key, type text, data text)`;
  await using source = await TestSource.create(postgres, 'large', sql, { 'signal.data.collection': 'public.signals' });
  await (await source.start({ 'column.exclude.list': '.*content' })).take(1);
  await source.query(`insert into files values (5, convert_to(repeat(repeat('x', 1000), 270000), 'SQL_ASCII'))`);
  assert.deepEqual((await source.take(1)).map(brief), ['c 5']);

  // Take the end of the transaction, so that the next task does not read the row again.
  await source.run.next();
  await source.stop();
  await source.start();
  await source.query(
    `insert into signals values ('1', 'execute-snapshot', '{"data-collections": ["public.files", "public.t"]}')`,
  );
  await source.takeUntil((event) => brief(event) === 'r 1');
  assert.match(stallOf(source, 'signal'), /public.files was abandoned: A value is too large/);
});

test('a database that was restored from a disk snapshot is noticed, and one that was only restarted is not', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  await using source = await TestSource.create(postgres, 'restored', TABLES);
  await (await source.start()).take(1);
  await source.stop();
  const restore = await postgres.takeDiskSnapshot();

  for (const id of [2, 3]) {
    await source.start();
    await source.query(`insert into t values (${id})`);
    await source.take(1);
    await source.run.next();
    await source.stop();
    // The slot returns to its position at the last checkpoint.
    await postgres.kill();
    await postgres.start();
  }

  await restore();
  await source.query('insert into u values (1), (2), (3)', 'insert into t select generate_series(10, 20000)');
  await assert.rejects(source.start(), /has other transactions than before, as after a restore/);
});
