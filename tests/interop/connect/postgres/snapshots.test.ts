/** First, blocking and incremental snapshots, while the tables change. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { POSTGRES_VERSIONS, type Postgres, startPostgres } from '../../../harness/postgres/postgres.ts';
import { brief, type Event, replay, sorted, TestSource } from './source-runs.ts';

const rowsOf = (count: number): string =>
  `create table t (id int primary key, n int); insert into t select generate_series(1, ${count}), 0`;
const SIGNALS = 'create table signals (id text primary key default gen_random_uuid(), type text, data text)';
const WITH_SIGNALS = {
  'signal.data.collection': 'public.signals',
  'snapshot.mode': 'no_data',
  'incremental.snapshot.chunk.size': '5',
};
const signal = (type: string, data: object | string = {}): string =>
  `insert into signals (type, data) values ('${type}', $$${typeof data === 'string' ? data : JSON.stringify(data)}$$)`;
const ofTable = (events: readonly Event[]): Event[] => events.filter(({ topic }) => topic.endsWith('.t'));

async function keepsChainsUnderWrites(postgres: Postgres): Promise<void> {
  await using source = await TestSource.create(postgres, 'chain', `${rowsOf(20)}; alter table t replica identity full`);
  const writer = await postgres.connect('chain');
  let isWriting = true;
  const writing = (async () => {
    for (let turn = 0; isWriting && turn < 20_000; turn++)
      await writer.query(`update t set n = n + 1 where id = ${(turn % 20) + 1}`);
    await writer.query('insert into t values (0, 0)');
    await writer.end();
  })();

  // The first snapshot is interrupted, and one of the rows that it has delivered is deleted before the second.
  const events = await (await source.start()).take(5);
  await source.stop();
  await source.query(`delete from t where id = ${events[0]!.key.id}`);
  await source.start();
  events.push(
    ...(await source.takeUntil(({ value }) => value?.source.snapshot === 'last')),
    ...(await source.take(30)),
  );

  isWriting = false;
  await writing;
  events.push(...(await source.takeUntil(({ key }) => key.id === 0)));

  const latest = new Map<number, unknown>();
  for (const { key, value } of events.filter((event) => event.value !== null)) {
    if (latest.has(key.id)) assert.deepEqual(value.op === 'r' ? value.after : value.before, latest.get(key.id));
    latest.set(key.id, value.after);
  }
  assert.equal(events.filter(({ value }) => value?.op === 'r').length, 5 + 19);
  assert.deepEqual(replay(events), sorted(await source.query('select * from t')));
}

async function survivesKillsInEachChunk(postgres: Postgres): Promise<void> {
  const table = `create table t (name text, id uuid, n int, large text, primary key (name, id)); alter table t alter large set storage external;
    insert into t select 'é, "' || n % 3, md5(n::text)::uuid, n, repeat(n::text, 2500) from generate_series(1, 40) n`;
  await using source = await (
    await TestSource.create(postgres, 'chunks', `${table}; ${SIGNALS}`, WITH_SIGNALS)
  ).start();
  await source.query(signal('execute-snapshot', { 'data-collections': ['public\\.t'] }));
  const events = await source.takeUntil(({ topic }) => topic.endsWith('signals'));

  for (let turn = 1; turn <= 12; turn++) {
    await source.stop();
    await source.start();
    await source.query(
      `update t set n = n + 100 where n % 7 = ${turn % 7}`,
      `delete from t where n % 100 = ${turn * 3}`,
    );
    let reads = 0;
    if (turn <= 8) events.push(...(await source.takeUntil(({ value }) => value?.op === 'r' && ++reads === 3)));
  }

  // The second table marks the end of the first.
  await source.query(signal('execute-snapshot', { 'data-collections': ['public.signals'] }));
  events.push(...(await source.takeUntil(({ topic, value }) => topic.endsWith('signals') && value.op === 'r')));
  const reads = ofTable(events).filter(({ value }) => value?.op === 'r');
  assert.equal(new Set(reads.map(brief)).size, reads.length);
  assert.equal(reads[0]!.value.source.snapshot, 'incremental');
  assert.deepEqual(replay(ofTable(events)), sorted(await source.query('select * from t')));
}

async function survivesBadSignals(postgres: Postgres): Promise<void> {
  await using source = await (
    await TestSource.create(
      postgres,
      'bad',
      `${rowsOf(12)}; create table keyless (a int); alter table keyless replica identity full; ${SIGNALS}`,
      WITH_SIGNALS,
    )
  ).start();

  const filtered = (filter: string, type = 'incremental'): string =>
    signal('execute-snapshot', {
      type,
      'data-collections': ['public.t'],
      'additional-conditions': [{ 'data-collection': 'public.t', filter }],
    });

  await source.query(
    signal('execute-snapshot', '{'),
    signal('dance'),
    signal('execute-snapshot', { 'data-collections': ['public.missing'] }),
    signal('execute-snapshot', { 'data-collections': ['public.keyless'] }),
    filtered('no_such_column'),
    filtered('true) t; commit; drop table t; select * from (select (true'),
    filtered('select nonsense', 'blocking'),
    filtered('id > 10'),
  );

  const events = await source.takeUntil((event) => brief(event) === 'r 12');
  assert.deepEqual(ofTable(events).map(brief), ['r 11', 'r 12']);
  assert.equal(source.warnings.length, 7, source.warnings.join('\n'));

  await source.query(`${filtered('true')}; ${signal('pause-snapshot')}`, 'insert into t values (13)');
  assert.deepEqual(ofTable(await source.takeUntil(({ key }) => key.id === 13)).map(brief), ['c 13']);
  await source.query(
    `${signal('stop-snapshot')}; ${signal('resume-snapshot')}; ${filtered('select * from t where id < 3', 'blocking')}`,
  );
  await source.takeUntil((event) => brief(event) === 'r 1');
  await source.stop();
  assert.deepEqual((await (await source.start()).take(2)).map(brief), ['r 1', 'r 2']);
  await source.query('insert into t values (14)');
  assert.deepEqual((await source.take(1)).map(brief), ['c 14']);
}

async function followsThePublication(postgres: Postgres): Promise<void> {
  const sql = `create table t (id int primary key, hidden text, twice int generated always as (id * 2) stored); insert into t values (1), (2);
    create table u (id int primary key, twice int generated always as (id * 2) stored); insert into u values (1);
    create publication published for table t (id) where (id > 1), u`;
  await using source = await (
    await TestSource.create(postgres, 'published', sql, { 'publication.autocreate.mode': 'filtered' })
  ).start();
  await source.query('insert into t values (0), (3); insert into u values (2)');
  const events = await source.take(4);
  assert.deepEqual(
    events.map(({ value }) => value.after),
    [{ id: 2 }, { id: 1 }, { id: 3 }, { id: 2 }],
  );
}

async function followsPartitions(postgres: Postgres): Promise<void> {
  const sql = `create table t (id int primary key, a text, b text) partition by hash (id); create table part partition of t for values with (modulus 1, remainder 0);
    insert into t values (1); ${SIGNALS}`;
  const settings = { ...WITH_SIGNALS, 'table.include.list': 'public.t', 'column.exclude.list': 'public.t.[ab]' };
  await using source = await (await TestSource.create(postgres, 'parts', sql, settings)).start();
  assert.match(source.warnings.join(), /publish_via_partition_root/);
  assert.match(source.run.stalls.get('publication')!.reason, /sends no changes of public.t/);
  await source.stop();
  source.warnings.length = 0;
  await source.query(`select pg_drop_replication_slot('parts')`);
  await source.start({ 'publication.name': 'root', 'publish.via.partition.root': 'true' });
  await source.query(`insert into t values (2); ${signal('execute-snapshot', { 'data-collections': ['public.t'] })}`);
  assert.deepEqual(ofTable(await source.take(4)).map(brief), ['c 2', 'r 1', 'r 2']);
  assert.deepEqual(source.warnings, []);
}

async function noticesRewrites(postgres: Postgres): Promise<void> {
  const others = ['dropped', 'renamed', 'staging', 'steady', 'swapped'].map(
    (name) => `create table ${name} (id int primary key, a int, b int); insert into ${name} values (1, 2, 3)`,
  );
  await using source = await (await TestSource.create(postgres, 'rewrite', [rowsOf(2), ...others].join(';'))).start();
  await source.query(
    'alter table t alter n type bigint; drop table dropped; alter table renamed rename a to c',
    'alter table swapped rename a to x; alter table swapped rename b to a; alter table swapped rename x to b',
  );

  // The staging table is truncated before each step of the task, so that no snapshot of it succeeds without a lock.
  const job = await postgres.connect('rewrite');
  await job.query('set lock_timeout = 100');
  const reads: string[] = [];
  while (reads.length < 6) {
    await job.query('truncate staging; insert into staging values (7)').catch(() => {});
    const { topic, value } = (await source.run.next()) as Event;
    if (value?.op === 'r') reads.push(`${topic.split('.')[2]} ${Object.entries(value.after).join(' ')}`);
  }
  await job.end();

  assert.deepEqual(reads.toSorted(), [
    'renamed id,1 c,2 b,3',
    'staging id,7 a, b,',
    'steady id,1 a,2 b,3',
    'swapped id,1 b,2 a,3',
    't id,1 n,0',
    't id,2 n,0',
  ]);
  assert.equal(source.run.stalls.get('snapshot'), undefined);
}

async function followsTheMode(postgres: Postgres): Promise<void> {
  await using source = await (await TestSource.create(postgres, 'modes', rowsOf(1))).start({
    'snapshot.mode': 'initial_only',
  });
  assert.deepEqual((await source.take(1)).map(brief), ['r 1']);
  await assert.rejects(source.take(1), /no more batches/);
  assert.equal(await source.slot(), undefined);

  await source.start({ 'replica.identity.autoset.values': 'public.t:FULL', 'transaction.boundary': 'connector' }, true);
  await source.take(1);
  assert.deepEqual(await source.run.next(), { transaction: 'commit' });

  await source.stop();
  await source.query('update t set n = 5');
  const events = await (await source.start({ 'snapshot.mode': 'always' })).take(2);
  assert.deepEqual(
    events.map(({ value }) => [value.op, value.before?.n, value.after.n]),
    [
      ['u', 0, 5],
      ['r', undefined, 5],
    ],
  );
}

for (const version of POSTGRES_VERSIONS)
  test(`snapshots in PostgreSQL ${version}`, async (t) => {
    const postgres = await startPostgres(t, { version });
    if (postgres === undefined) return;
    await t.test('under writes and after an interruption, each before is the after of the previous event', () =>
      keepsChainsUnderWrites(postgres),
    );

    await t.test('an incremental one with restarts within its chunks and changes in between replays to the table', () =>
      survivesKillsInEachChunk(postgres),
    );
    await t.test('bad signals are reported, and good ones pause, stop and block', () => survivesBadSignals(postgres));
    await t.test('have the rows and columns that the publication streams', () => followsThePublication(postgres));
    await t.test('a partitioned table has one topic if the publication says so, and otherwise a warning', () =>
      followsPartitions(postgres),
    );

    await t.test('end with each row read once, although tables are truncated, rewritten or renamed meanwhile', () =>
      noticesRewrites(postgres),
    );
    await t.test('initial_only needs no slot, and always first streams what the slot has', () =>
      followsTheMode(postgres),
    );
  });

test('a signal from Kafka is read again until its effect is in a stored offset, and then never', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;

  await using broker = await startBroker({ topics: ['told-signal'] });
  const settings = {
    'snapshot.mode': 'no_data',
    'signal.enabled.channels': 'source,kafka',
    'signal.kafka.bootstrap.servers': broker.bootstrapServers,
  };
  await using source = await TestSource.create(postgres, 'told', rowsOf(3), settings);

  const request = (key: string, filter: string) => {
    const data = {
      'data-collections': ['public.t'],
      'additional-conditions': [{ 'data-collection': 'public.t', filter }],
    };
    return { key, value: JSON.stringify({ type: 'execute-snapshot', data }) };
  };

  await broker.produce('told-signal', [
    request('other', 'true'),
    { key: 'told', value: '{' },
    request('told', 'id < 3'),
  ]);
  assert.deepEqual((await (await source.start()).take(1)).map(brief), ['r 1']);
  assert.deepEqual((await (await source.start()).take(1)).map(brief), ['r 1']);

  await source.commit();
  assert.deepEqual((await source.take(1)).map(brief), ['r 2']);
  await source.run.next();
  await source.stop();

  // Like Debezium, the next task only has the offset of the consumer's group.
  source.offsets = source.offsets.map((each) => ({
    ...each,
    sourceOffset: { ...each.sourceOffset, signal_offset: null },
  }));
  await broker.produce('told-signal', request('told', 'id = 3'));
  assert.deepEqual((await (await source.start()).take(1)).map(brief), ['r 3']);
  assert.equal(source.warnings.length, 2);
});
