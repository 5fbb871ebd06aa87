/** First snapshots that are interrupted while the tables change, with exactly-once sources. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { eventsOf, sourceConfig, startWorker } from './pipeline.ts';
import { brief, replay, sorted, TestSource } from './source-runs.ts';

const ROWS = 3000;
/** The texts of `named` have another order in their collation than as bytes. Each write gives its row a new stamp. */
const CREATE = `create sequence stamps;
  create table named (name text collate "und-x-icu", id int, stamp int default nextval('stamps'), primary key (name, id));
  create table numbered (id int primary key, stamp int default nextval('stamps'), large text); alter table numbered alter large set storage external;
  insert into named select (array['a', 'B', 'é', 'Z'])[n % 4 + 1], n from generate_series(1, ${ROWS}) n;
  insert into numbered (id, large) select n, case when n % 50 = 0 then repeat('x', 2500) end from generate_series(${ROWS}, 1, -1) n`;

function statementsOf(id: number, other: number): string[] {
  return [
    `update numbered set stamp = default where id between ${id} and ${id + 20}`,
    `update named set stamp = default where id = ${other}`,
    `delete from numbered where id = ${id}; delete from named where id = ${id}`,
    `insert into numbered (id) values (${ROWS + id}), (${-other}) on conflict do nothing; insert into named values ('b', ${id}) on conflict do nothing`,
    `update numbered set id = ${id}, stamp = default, large = null where id = ${other} and not exists (select from numbered where id = ${id})`,
  ];
}

test('a worker that is killed in the first snapshot, again and again, neither loses nor doubles a row', async (t) => {
  // The build of version 15 has no ICU collations.
  const postgres = await startPostgres(t, { version: 'newest' });
  const topics = ['once.public.named', 'once.public.numbered'];
  await using broker = await startBroker({ topics, config: { 'group.min.session.timeout.ms': 1000 } });

  const properties = {
    'session.timeout.ms': '1000',
    'heartbeat.interval.ms': '200',
    'scheduled.rebalance.max.delay.ms': '0',
    'exactly.once.source.support': 'enabled',
  };
  let worker = postgres && (await startWorker(t, 'skarab', broker, properties));
  if (postgres === undefined || worker === undefined) return;

  await postgres.query(CREATE);
  const random = seededRandom(1);
  const write = () => postgres.query(statementsOf(random.int(ROWS), random.int(ROWS)));
  await worker.rest.run('once', sourceConfig(postgres, 'once', { 'max.batch.size': '20' }));

  for (const [topic, count] of [
    [topics[0]!, 500],
    [topics[1]!, 300],
    [topics[1]!, 1500],
  ] as const) {
    await until(async () => {
      await write();
      return (await broker.messages(topic)).length >= count;
    }, 'the snapshot has come far enough');
    await worker.stop('SIGKILL');
    for (let i = 0; i < 10; i++) await write();
    worker = (await startWorker(t, 'skarab', broker, properties))!;
  }

  await until(async () => {
    await write();
    return (await eventsOf(broker, topics[1]!)).some(({ value }) => value?.source.snapshot === 'last');
  }, 'the snapshot has ended');
  await postgres.query('insert into numbered (id) values (1000000)');
  await until(
    async () => (await eventsOf(broker, topics[1]!)).at(-1)!.key.id === 1_000_000,
    'the last row has arrived',
  );

  const views = new Set<number>();
  for (const topic of topics) {
    const events = await eventsOf(broker, topic);
    assert.deepEqual(replay(events), sorted(await postgres.query(`select * from ${topic.slice(5)}`)));
    const stamps = events.flatMap(({ value }) => value?.after?.stamp ?? []);
    assert.equal(stamps.length, new Set(stamps).size);
    for (const { value } of events) if (value?.op === 'r') views.add(value.source.lsn);
  }
  assert.ok(views.size > 1, 'no kill has interrupted the snapshot');
});

test('a snapshot continues in a table without a key, and keeps the events of an outbox that it has not reached', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  const sql = `create table a (n int, note text); alter table a replica identity full; insert into a select n % 10 from generate_series(0, 29) n;
    create table outbox (id int primary key)`;
  await using source = await TestSource.create(postgres, 'keyless', sql, { 'max.batch.size': '1' });
  const first = await (await source.start({}, true)).take(15);
  await source.stop();
  // Debezium reads these fields, and starts its snapshot again.
  assert.partialDeepStrictEqual(source.offsets[0]!.sourceOffset, { snapshot: 'INITIAL', snapshot_completed: false });
  await source.query('insert into a select generate_series(0, 9); insert into outbox values (7); delete from outbox');
  const rest = await (await source.start({}, true)).takeUntil(({ value }) => value?.source.snapshot === 'last');
  const ofTable = (name: string) => [...first, ...rest].filter(({ topic }) => topic.endsWith(name));
  assert.deepEqual(sorted(ofTable('.a').map(({ value }) => value.after)), sorted(await source.query('table a')));
  assert.deepEqual(ofTable('.outbox').map(brief), ['c 7', 'd 7', 'tombstone 7']);
});
