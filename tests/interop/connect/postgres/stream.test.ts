/** The stream: where it resumes, what it confirms, and what it does when the slot or the database fails. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { SourcePosition } from '@skarab/connector';
import { SourceRun } from '@skarab/connector';
import { simulateDelay } from '../../../harness/delays.ts';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { isFullRun } from '../../../harness/time-limits.ts';
import { brief, source as connector, type Event, TestSource } from './source-runs.ts';

const TABLE = 'create table t (id int primary key, v text)';
const insert = (...ids: number[]): string => `insert into t values ${ids.map((id) => `(${id})`)}`;
const nextOffset = async (source: TestSource) => ((await source.run.next()) as SourcePosition).sourceOffset;

function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

test('the stream', async (t) => {
  const postgres = await startPostgres(t, { parameters: { max_slot_wal_keep_size: '1GB' } });
  if (postgres === undefined) return;

  await t.test(
    'resumes after every single record of overlapping transactions and a COPY, with no loss and no duplicate',
    async () => {
      await using source = await TestSource.create(postgres, 'resume', `${TABLE}; create table u (id int)`, {
        'skipped.operations': 'none',
        'provide.transaction.metadata': 'true',
      });
      await source.start();
      await source.run.next();
      await source.stop();

      const [a, b, c] = await Promise.all([1, 2, 3].map(() => postgres.connect('resume')));
      await a!.query(`begin; ${insert(1)}`);
      await b!.query(`begin; ${insert(2)}`);
      await c!.query(`begin; copy t (id) from program 'seq 10 12'; commit`);
      await b!.query(
        `update t set id = 3 where id = 2; select pg_logical_emit_message(true, 'in', ''); delete from t where id = 10; commit`,
      );
      await c!.query(`select pg_logical_emit_message(false, 'out', '')`);
      await a!.query(`savepoint s; ${insert(4)}; release s; truncate t, u; commit; ${insert(5)}`);
      await Promise.all([a!.end(), b!.end(), c!.end()]);

      const expected =
        'BEGIN,c 10,c 11,c 12,END,BEGIN,c 2,d 2,tombstone 2,c 3,m in,d 10,tombstone 10,END,m out,BEGIN,c 1,c 4,t,t,END,BEGIN,c 5,END'.split(
          ',',
        );
      const events: Event[] = [];
      for (const _ of expected) {
        events.push(...(await (await source.start()).take(1)));
        await source.stop();
      }

      assert.deepEqual(events.map(brief), expected);
      assert.deepEqual(
        events.filter(({ value }) => value?.status === 'END').map(({ value }) => value.event_count),
        [3n, 5n, 4n, 1n],
      );
    },
  );

  await t.test('confirms only what is stored, so the second of two adjacent commits comes again', async () => {
    await using source = await (
      await TestSource.create(postgres, 'confirm', TABLE, { 'status.update.interval.ms': '20' })
    ).start();
    const before = (await source.slot())!.confirmed;
    const [a, b] = await Promise.all([1, 2].map(() => postgres.connect('confirm')));
    await a!.query(`begin; ${insert(1)}`);
    await b!.query(`begin; ${insert(2)}`);
    for (const session of [a!, b!]) await session.query('commit').then(() => session.end());
    await source.take(1);

    const firstCommit = await nextOffset(source);
    await until(async () => {
      const sql = `select from pg_stat_replication where application_name like '%confirm' and write_lsn - '0/0' > ${firstCommit['lsn']}`;
      return (await postgres.query(sql)).length === 1;
    }, 'the server has a status after both commits');
    assert.equal((await source.slot())!.confirmed, before);

    await source.stop();
    assert.equal((await source.slot())!.confirmed, firstCommit['lsn']);
    assert.deepEqual((await (await source.start()).take(1)).map(brief), ['c 2']);
  });

  await t.test('advances the slot without heartbeats while only another database changes', async () => {
    await using source = await (
      await TestSource.create(postgres, 'idle', TABLE, { 'status.update.interval.ms': '20' })
    ).start();
    const [{ end }] = await postgres.query([
      'create table other as select 1',
      `select (pg_current_wal_lsn() - '0/0')::float8 as end`,
    ]);
    while (((await nextOffset(source))['lsn'] as number) < end);
    await source.commit();
    await until(async () => (await source.slot())!.confirmed >= end, 'the slot has followed');
  });

  await t.test('runs the action query with each heartbeat, and confirms nothing in the mode manual', async () => {
    const settings = {
      'heartbeat.interval.ms': '10',
      'heartbeat.action.query': 'insert into t select count(*) from t',
      'lsn.flush.mode': 'manual',
      'xmin.fetch.interval.ms': '10',
    };
    await using source = await (await TestSource.create(postgres, 'beat', TABLE, settings)).start();
    const before = (await source.slot())!.confirmed;
    const events = await source.takeUntil((event) => brief(event) === 'c 1');
    assert.deepEqual([events[0]!.topic, events[0]!.key], ['__debezium-heartbeat.beat', { serverName: 'beat' }]);
    assert.equal(typeof events.at(-1)!.value.source.xmin, 'bigint');
    await source.stop();
    assert.equal((await source.slot())!.confirmed, before);
  });

  await t.test(
    'takes columns from the stream after they were added, renamed and dropped, and after the table was dropped',
    async () => {
      await using source = await (
        await TestSource.create(
          postgres,
          'ddl',
          `${TABLE}; create table whole (id int primary key, v text); alter table whole replica identity full`,
        )
      ).start();
      await source.run.next();
      await source.stop();

      await source.query(
        `insert into t values (1, 'a'); insert into whole values (1, null)`,
        `alter table t add n numeric(4,1); insert into t values (2, 'b', 1.5)`,
        `alter table t rename v to w; alter table t rename id to key; insert into t values (3, 'c', 2)`,
        'alter table t drop w; insert into t values (4, 3); drop table t',
        `update whole set v = 'x'; alter table whole alter v set not null; alter table whole rename id to key`,
      );

      const events = await (await source.start()).take(6);
      assert.deepEqual(
        events.map(
          ({ key, value }) =>
            `${Object.keys(key)}: ${Object.entries(value.after).map((entry) => entry.map(String).join('='))}`,
        ),
        [
          'id: id=1,v=a',
          'id: id=1,v=null',
          'id: id=2,v=b,n=1.5',
          'key: key=3,w=c,n=2.0',
          'key: key=4,n=3.0',
          'id: id=1,v=x',
        ],
      );
    },
  );

  await t.test('lists a value that was added to an enum while it runs', async () => {
    await using source = await (
      await TestSource.create(postgres, 'labels', `create type e as enum ('a'); create table t (id e primary key)`)
    ).start();
    await source.query(`insert into t values ('a')`);
    await source.take(1);
    await source.query(`alter type e add value 'b'`, `insert into t values ('b')`);
    assert.match(JSON.stringify((await source.take(1))[0]!.keySchema), /"allowed":"a,b"/);
  });

  await t.test('waits for a slot that another session still uses, and says so if that lasts', async () => {
    await using first = await (await TestSource.create(postgres, 'busy', TABLE)).start();
    await using second = new TestSource(postgres, 'busy');
    await assert.rejects(second.start({ 'slot.max.retries': '0' }), {
      name: 'RetriableError',
      message: /in use by the database's process/,
    });
    const starting = second.start();
    await until(
      async () =>
        (await postgres.query(`select from pg_stat_activity where application_name = 'Skarab catalog busy'`)).length >=
        2,
      'the second task has connected',
    );
    await first.run.close();
    await starting;
    await second.query(insert(1));
    assert.deepEqual((await second.take(1)).map(brief), ['c 1']);
  });

  await t.test('starts again if a zombie task has stored an offset while it waited for the slot', async () => {
    await using zombie = await (await TestSource.create(postgres, 'zombie', TABLE)).start();
    await zombie.run.next();
    await zombie.commit();
    const stale = [zombie.offsets[0]!.sourceOffset];
    await zombie.query(insert(1));
    await zombie.take(1);
    await nextOffset(zombie);
    await zombie.stop();

    const storedOffsets = async () => [stale.pop() ?? zombie.offsets[0]!.sourceOffset];
    const racing: typeof connector = {
      ...connector,
      start: (context) => connector.start({ ...context, storedOffsets }),
    };
    await assert.rejects(SourceRun.start(racing, zombie.config()), { name: 'RetriableError' });
  });

  await t.test('fails for good if the slot was dropped or advanced, unless the settings say how to go on', async () => {
    await using source = await (await TestSource.create(postgres, 'gap', TABLE)).start();
    await source.run.next();
    await source.stop();
    await source.query(insert(1), `select pg_replication_slot_advance('gap', pg_current_wal_lsn())`);
    await assert.rejects(source.start(), {
      name: 'PermanentError',
      message: /slot gap has advanced to .*snapshot.mode=when_needed/,
    });
    await source.query(`select pg_drop_replication_slot('gap')`);
    await assert.rejects(source.start(), { name: 'PermanentError', message: /slot gap does not exist/ });
    assert.equal(await source.slot(), undefined);
    await source.start({ 'snapshot.mode': 'when_needed', 'slot.drop.on.stop': 'true' });
    assert.deepEqual((await source.take(1)).map(brief), ['r 1']);
    await source.stop();
    assert.equal(await source.slot(), undefined);
  });

  await t.test('says what to do if the publication is newer than the changes of the slot', async () => {
    await using source = await (await TestSource.create(postgres, 'renamed', TABLE)).start();
    await source.run.next();
    await source.stop();
    await source.query(insert(1));
    await assert.rejects(async () => (await source.start({ 'publication.name': 'newer' })).take(1), {
      name: 'PermanentError',
      message: /creating it now does not help/,
    });
  });

  await t.test('fails for good if max_slot_wal_keep_size has invalidated the slot', async () => {
    await using source = await (await TestSource.create(postgres, 'lost', TABLE)).start();
    await source.run.next();
    await source.stop();
    await postgres.stop();
    await postgres.start({ max_slot_wal_keep_size: '1MB' });
    for (const id of [1, 2, 3]) await source.query(insert(id), 'select pg_switch_wal()', 'checkpoint');
    await assert.rejects(source.start(), { name: 'PermanentError', message: /slot lost was invalidated/ });
    assert.equal((await (await source.start({ 'snapshot.mode': 'when_needed' })).take(3)).length, 3);
  });
});

test('a stream that nobody reads keeps its connection and its memory, and lets the database shut down', async (t) => {
  const postgres = await startPostgres(t, { parameters: { wal_sender_timeout: '2s', max_wal_size: '2GB' } });
  if (postgres === undefined) return;

  const rows = isFullRun ? 1_000_000 : 100_000;
  await using source = await (await TestSource.create(postgres, 'pause', 'create table t (id int, v text)')).start();
  const pid = (await source.slot())!.active_pid;
  await source.query(`insert into t select generate_series(1, ${rows}), repeat('x', 200)`);
  await source.take(1);

  const before = liveBytes();
  await simulateDelay(isFullRun ? 10_000 : 4000);
  let highest = liveBytes();
  for (let count = 1; count < rows; count += 9) {
    assert.equal((await source.take(9)).at(-1)!.value.after.id, count + 9);
    if (count % 20_000 < 9) highest = Math.max(highest, liveBytes());
  }
  assert.equal((await source.slot())!.active_pid, pid);
  assert.ok(highest - before < 8e6, `the memory has grown by ${highest - before} bytes`);

  // The server now waits in the middle of a transaction that the task does not read.
  await source.start();
  await source.take(1);
  await postgres.stop();
  await assert.rejects(source.take(rows), { name: 'RetriableError' });
  await assert.rejects(source.start(), { name: 'RetriableError', message: /ECONNREFUSED/ });
});

test('continues on a promoted standby with a failover slot', async (t) => {
  const primary = await startPostgres(t, { version: 'newest' });
  if (primary === undefined) return;

  const standby = (await startPostgres(t, {
    version: 'newest',
    standbyOf: primary,
    parameters: { hot_standby_feedback: 'on', wal_receiver_status_interval: '1s' },
  }))!;
  await using source = await (
    await TestSource.create(primary, 'failover', TABLE, { 'slot.failover': 'true', 'status.update.interval.ms': '20' })
  ).start();
  await source.query(insert(1));
  await source.take(1);

  await until(async () => {
    // The standby takes the slot only when that has advanced as far as the standby itself.
    await source.query('select pg_log_standby_snapshot()');
    await source.run.next();
    await source.commit();
    await standby.query('select pg_sync_replication_slots()').catch(() => {});
    return (await standby.query('select from pg_replication_slots where synced and not temporary')).length === 1;
  }, 'the standby has the slot');

  await source.query(insert(-1));
  await until(
    async () => (await standby.query('select from t where id = -1', 'failover')).length === 1,
    'the standby has the row',
  );
  await primary.kill();
  await standby.query('select pg_promote()');
  await standby.query(insert(-2), 'failover');

  // An offset from the old timeline that lies after the promotion names changes that the standby never got.
  const [stored, promoted] = [source.offsets, { 'database.port': String(standby.port) }];
  const [{ end }] = await standby.query(`select (pg_current_wal_flush_lsn() - '0/0')::float8 as end`);
  source.offsets = stored.map((one) => ({ ...one, sourceOffset: { ...one.sourceOffset, lsn_commit: end } }));
  await assert.rejects(source.start(promoted), /timeline 2, which lacks the last changes of the timeline 1/);

  source.offsets = stored;
  await source.start(promoted);
  assert.deepEqual((await source.take(2)).map(brief), ['c -1', 'c -2']);
});
