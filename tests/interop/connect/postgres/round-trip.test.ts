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
/** The stand-ins for PostGIS and pgvector keep the sink's text of the same value. */
const OTHER_TEXT = 'geography geometries geometry halfvec';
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
