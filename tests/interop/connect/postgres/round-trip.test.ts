/** Copies every column type at its limits from the source to the sink, and compares the tables. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plugins } from '@skarab/connect-postgres';
import { type SinkConnector, SinkRun } from '@skarab/connector';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { CREATE_TYPED_TABLES, insertTypedRows } from './column-types.ts';
import { TestSource } from './source-runs.ts';

const sink = plugins.find(({ aliases }) => aliases?.includes('PostgresSink')) as SinkConnector;

/** Debezium's records lack these types, arrays with two dimensions, and numbers that are not finite. */
const LEFT_OUT =
  'composite composites domains int4s intervals moneys multirange numeric_fixed numeric_infinite pg_lsn points tsquery';
/** They lack trailing zeros, the zones of times, a polygon's repeated point, and the length of a `varbit`. */
const INEXACT = 'numeric numerics polygon timetz timetzs varbit';
/** The stand-in for pgvector keeps the sink's text of the same value. */
const OTHER_TEXT = 'halfvec';
const OTHER_TYPE = 'bit hstores oids';

test('the sink stores what the source has read, in an existing table and in one that it creates', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;

  const settings = {
    'table.include.list': 'public.limits',
    'column.propagate.source.type': '.*',
    'interval.handling.mode': 'string',
  };
  await using source = await TestSource.create(postgres, 'shop', CREATE_TYPED_TABLES.join(';'), settings);
  await source.query(...insertTypedRows(0), 'create table existing (like limits including all)');
  const records = await (await source.start()).take(5);

  for (const table of ['existing', 'created']) {
    await using run = await SinkRun.start(sink, {
      'connection.url': `jdbc:postgresql://127.0.0.1:${postgres.port}/shop`,
      'primary.key.mode': 'record_key',
      'schema.evolution': table === 'created' ? 'basic' : 'none',
      'collection.name.format': table,
    });
    await run.put(records);

    const [{ names }] = await source.query(`
      select array_agg(distinct substr(key, 3)) as names
      from (select id, key, value from limits, json_each_text(to_json(limits))) original
      left join (select id, key, value from ${table}, json_each_text(to_json(${table}))) copy using (id, key)
      where original.value is distinct from copy.value`);
    const expected = [LEFT_OUT, INEXACT, OTHER_TEXT, ...(table === 'created' ? [OTHER_TYPE] : [])];
    assert.deepEqual(names, expected.join(' ').split(' ').sort(), table);
  }
});

test('the copy keeps all rows when they swap or pass through the values of a deferrable key', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;

  const sql = `create table t (id int primary key deferrable initially deferred, name text); alter table t replica identity full;
    insert into t select n, 'row ' || n from generate_series(1, 300) n; create table copy (id int primary key, name text)`;
  await using source = await TestSource.create(postgres, 'swap', sql, { 'table.include.list': 'public.t' });

  await using run = await SinkRun.start(sink, {
    'connection.url': `jdbc:postgresql://127.0.0.1:${postgres.port}/swap`,
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_key',
    'delete.enabled': 'true',
    'collection.name.format': 'copy',
  });
  await run.put(await (await source.start()).take(300));

  for (const [statement, count] of [
    ['update t set id = 3 - id where id < 3', 2 * 3 + 1],
    ['update t set id = 4 where id = 3; update t set id = 0 where name = $$row 3$$', 2 * 3 + 1],
    ['update t set id = id + 1', 300 * 3 + 300],
  ] as const) {
    await source.query(statement);
    await run.put(await source.take(count));
    assert.deepEqual(await source.query('table copy order by id'), await source.query('table t order by id'));
  }
});
