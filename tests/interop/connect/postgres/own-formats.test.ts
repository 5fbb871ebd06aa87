import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SinkRun } from '@skarab/connector';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../harness/formats.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { eventsOf, propertiesOf, sink } from './sink-runs.ts';

const TABLE = 'skarab_sink_offsets';

test("the sink's offsets have their frozen format, and a newer version is left alone", async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  const start = () => SinkRun.start(sink, propertiesOf(postgres, { name: 'frozen' }));
  const dump = async () => ({
    columns: (
      await postgres.query(
        `select attname || ' ' || atttypid::regtype as column from pg_attribute where attrelid = '${TABLE}'::regclass and attnum > 0 order by attnum`,
      )
    ).map(({ column }) => column),
    rows: (await postgres.query(`select to_json(t) as row from ${TABLE} t`)).map(({ row }) => row),
  });
  const record = { ...eventsOf('frozen', {})('c', 1, {}), offset: 41, timestamp: 1000, topicId: 'id', leaderEpoch: 3 };
  await using first = await start();
  await first.put([record]);
  assertFrozen('postgres-sink-offsets', await dump());

  const { columns, rows } = sampleOf<Awaited<ReturnType<typeof dump>>>('postgres-sink-offsets', 'v1');
  await postgres.query(`drop table ${TABLE}; create table ${TABLE} (${columns}, primary key (connector, cluster_id, topic, partition));
    insert into ${TABLE} select * from json_populate_recordset(null::${TABLE}, '${JSON.stringify(rows)}')`);
  await using second = await start();
  const partition = { topic: record.topic, partition: 0 };
  assert.partialDeepStrictEqual(await second.assign([partition]), [{ offset: 42, topicId: 'id', leaderEpoch: 3 }]);

  const { prefix, message } = newerVersionOf('postgres-sink-offsets');
  await postgres.query(`comment on table ${TABLE} is '${prefix}'`);
  await assert.rejects(async () => {
    await using third = await start();
    await third.put([{ ...record, offset: 42 }]);
  }, message);
  assert.deepEqual((await dump()).rows, rows);
});
