import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BACKFILL, RECREATED } from '@skarab/connect-plugins/debezium';
import { pluginContext, schemaOf } from '@skarab/connector';
import { ParquetFileWriter } from '@skarab/data-files/parquet-writer';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { metricOf } from '../src/core/manifest.ts';
import { scanFiles } from '../src/table/table-scan.ts';
import { debeziumTransform } from '../src/transforms/debezium-transform.ts';
import { changesOf, commit, events, Lake, PLACEHOLDER, TOLERANT, UPSERT } from './lake.ts';

const text = schemaOf.string({ optional: true });
const change = changesOf({ v: text });

test('removes the old row after a change of partition, a delete with only its key, and a repeated insert', async (t) => {
  const lake = new Lake(t, { ...UPSERT, 'iceberg.tables.default-partition-by': 'v' });
  const run = await lake.start();
  await commit(
    run,
    [1, 2, 3, 4, 5].map((id) => change('r', { id, v: 'a' })),
  );
  const tombstone = { ...change('d', { id: 3 }), value: null };
  await commit(run, [
    change('u', { id: 1, v: 'b' }),
    change('d', { id: 2 }),
    tombstone,
    change('r', { id: 4, v: 'a' }),
  ]);
  assert.deepEqual((await lake.rows()).map(String), ['1,b', '4,a', '5,a']);
});

test('takes an unchanged TOAST value from the live row in the table or in the batch', async (t) => {
  const lake = new Lake(t, { ...UPSERT, ...TOLERANT });
  const run = await lake.start();
  const unchanged = (id: number) => change('u', { id, v: PLACEHOLDER });
  await commit(
    run,
    [1, 2, 3, 4].map((id) => change('c', { id, v: 'dead' })),
  );
  await commit(run, [change('u', { id: 1, v: 'live' }), change('d', { id: 3 })]);
  await commit(run, [
    unchanged(1),
    unchanged(1),
    change('u', { id: 2, v: 'new' }),
    unchanged(2),
    unchanged(3),
    change('d', { id: 4 }),
    unchanged(4),
  ]);
  assert.deepEqual((await lake.rows()).map(String), ['1,live', '2,new']);
  assert.deepEqual(
    run.rejected.map(({ record }) => record.key),
    [{ id: 4 }, { id: 3 }],
  );
});

test('accepts a partial update that the source repeats after the delete of its row', async (t) => {
  const lake = new Lake(t, UPSERT);
  const run = await lake.start();
  const repeated = [change('u', { id: 1, v: PLACEHOLDER }, 20n), change('d', { id: 1 }, 30n)];
  for (const record of [change('c', { id: 1, v: 'a' }, 10n), ...repeated, ...repeated]) await commit(run, [record]);
  assert.deepEqual(await lake.rows(), []);
});

test('reads only the files whose bounds can contain a key', async (t) => {
  const lake = new Lake(t, UPSERT);
  const run = await lake.start();
  for (const from of [0, 10, 20]) await commit(run, events(from, from + 10));
  const read = t.mock.method(lake.store, 'read');
  await commit(
    run,
    [0, 29].map((id) => ({ topic: 't', key: id, value: null })),
  );
  assert.deepEqual([read.mock.callCount(), (await lake.ids()).length], [2, 28]);
});

test('applies a truncate event, unless another topic writes to the table', async (t) => {
  const lake = new Lake(t, UPSERT);
  const run = await lake.start();
  await commit(run, [change('c', { id: 1 })]);
  await commit(run, [change('c', { id: 2 }), change('t', {}), change('c', { id: 3 })]);
  assert.deepEqual(await lake.ids(), [3]);
  await assert.rejects(run.put([{ ...change('t', {}), topic: 'other' }]), /could delete rows/);
});

test("applies the output of DebeziumTransform with Tabular's settings", async (t) => {
  const routing = {
    'iceberg.tables': '',
    'iceberg.tables.dynamic-enabled': 'true',
    'iceberg.tables.route-field': '_cdc.target',
  };
  const lake = new Lake(t, { ...routing, 'iceberg.tables.cdc-field': '_cdc.op' });
  const transform = debeziumTransform.create(
    pluginContext(debeziumTransform, { 'cdc.target.pattern': 'copy.{table}' }),
  );
  const records = [
    change('c', { id: 9 }),
    change('t', {}),
    change('c', { id: 1 }),
    change('c', { id: 2 }),
    change('u', { id: 2, v: 'b' }),
    change('d', { id: 1 }),
  ];
  await commit(
    await lake.start(),
    records.map((record) => transform(record)!),
  );
  const cdc = { op: 'U', ts: 5000n, offset: null, source: 'db.t', target: 'copy.t', key: { id: 2 } };
  assert.deepEqual(await lake.rows('copy.t'), [[2, 'b', cdc]]);
});

test('finds old rows after another task has promoted the key', async (t) => {
  const lake = new Lake(t, UPSERT);
  const [first, second] = [await lake.start(), await lake.start()];
  await commit(first, [change('c', { id: 1, v: 'a' }), change('c', { id: 2, v: 'a' })]);
  await first.put([change('d', { id: 2 })]);
  await commit(second, [{ ...changesOf({ v: text }, schemaOf.int64())('u', { id: 1n, v: 'b' }), partition: 1 }]);
  await assert.rejects(first.flush(true), { retriable: true });
  await commit(second, [{ ...change('d', { id: 2 }), offset: 2 }]);
  assert.deepEqual(await lake.rows(), [[1n, 'b']]);
});

test('fails if the primary key of the source changes', async (t) => {
  const run = await new Lake(t, { ...UPSERT, ...TOLERANT }).start();
  await commit(run, [change('c', { id: 1, v: 'a' })]);
  const key = { id: 1, v: 'b' };
  await assert.rejects(
    run.put([{ ...change('c', key), key, keySchema: undefined }]),
    /key \(id, v\), but the table has \(id\)/,
  );
});

test('rewrites the existing rows for a new column with a default, even without maintenance', async (t) => {
  const lake = new Lake(t, { ...UPSERT, 'iceberg.tables.maintenance-enabled': 'false' });
  const run = await lake.start();
  const at = schemaOf.string({
    name: 'io.debezium.time.ZonedTimestamp',
    parameters: { [BACKFILL]: '=1970-01-01 00:00:01.5+00' },
  });
  await commit(run, [change('c', { id: 1, v: 'a' })]);
  await commit(run, [
    changesOf({ v: text, paid: schemaOf.boolean({ defaultValue: false }), at })('c', {
      id: 2,
      paid: true,
      at: '1970-01-01T00:00:00Z',
    }),
  ]);
  assert.deepEqual((await lake.rows()).map(String), ['1,a,false,1500000', '2,,true,0']);
  const { files } = await scanFiles(await lake.view(), (file) => metricOf(file.value_counts, 3) === undefined);
  assert.deepEqual([files, run.stalls.size], [[], 0]);
});

for (const [ddl, columns] of Object.entries({
  'a renamed column': { w: text },
  'a volatile default': { v: text, w: { ...text, parameters: { [BACKFILL]: 'unknown' } } },
  'a new column in Protobuf': { v: text, w: { ...text, parameters: { 'io.confluent.connect.protobuf.Tag': '3' } } },
  'a recreated column': { v: { ...text, parameters: { [RECREATED]: '3' } } },
}))
  test(`the status says that earlier rows are unknown after ${ddl}`, async (t) => {
    const run = await new Lake(t, UPSERT).start();
    await commit(run, [change('c', { id: 1, v: 'a' }), changesOf(columns)('c', { id: 2 })]);
    assert.match(run.stalls.get('incomplete')!.reason, /column \w in earlier rows are unknown/);
  });

test('a default fills a row from before its column, but not one from after the column was dropped', async (t) => {
  const [lake, property] = [new Lake(t, UPSERT), 'skarab.connect.backfill.3'];
  const run = await lake.start();
  const store = (json: string) => lake.update(() => [{ action: 'set-properties', updates: { [property]: json } }]);
  await commit(run, [changesOf({ v: text, n: schemaOf.int32({ defaultValue: 7 }) })('c', { id: 2, n: 2 }, 20n)]);
  assertFrozen('iceberg-backfill', (await lake.view()).properties[property]);

  await store(sampleOf('iceberg-backfill', 'v1'));
  await commit(run, [{ ...change('c', { id: 1 }, 10n), partition: 1 }, change('c', { id: 3 }, 30n)]);
  assert.deepEqual((await lake.rows()).map(String), ['1,,7', '2,,2', '3,,']);

  const { json, message } = newerVersionOf('iceberg-backfill');
  await store(json(sampleOf('iceberg-backfill', 'v1')));
  await assert.rejects(run.put([change('c', { id: 4 })]), message);
});

test('does not take a number for milliseconds after the source has changed the type of a timestamp', async (t) => {
  const run = await new Lake(t, UPSERT).start();
  await run.put([changesOf({ at: schemaOf.timestamp() })('c', { id: 1, at: 1n })]);
  await assert.rejects(run.put([changesOf({ at: schemaOf.int64() })('c', { id: 2, at: 1n })]), /db.t: The column at/);
});

test('recognizes the placeholder of bytes in JSON without a schema', async (t) => {
  const lake = new Lake(t, UPSERT);
  const record = (bytes: string) => ({
    topic: 't',
    key: { id: 1 },
    value: { op: 'u', source: {}, after: { id: 1, bytes, list: [bytes] } },
  });
  await commit(await lake.start(), [record('QQ=='), record(btoa(PLACEHOLDER))]);
  assert.deepEqual(await lake.rows(), [[1n, 'QQ==', ['QQ==']]]);
});

test('does not skip a delete that it cannot route', async (t) => {
  const lake = new Lake(t, { ...UPSERT, 'iceberg.table.db.t.route-regex': '.*' });
  assert.match(await lake.validate({ 'iceberg.tables.route-field': 'after.v' }), /must be in every change event/);
  const run = await lake.start({ 'iceberg.tables.route-field': 'v' });
  await assert.rejects(run.put([{ topic: 't', key: 1, value: null }]), /its table is unknown/);
});

test('fills in the default of a new column for the rows of ExtractNewRecordState', async (t) => {
  const [lake, id] = [new Lake(t, UPSERT), schemaOf.int32()];
  const records = [{ id }, { id, n: { ...id, defaultValue: 9 } }].map((fields, index) => ({
    topic: 't',
    keySchema: schemaOf.struct({ id }, { name: 't.Key' }),
    key: { id: index },
    valueSchema: schemaOf.struct(fields, { name: 't.Value' }),
    value: { id: index, n: 1 },
  }));
  await commit(await lake.start(), records);
  assert.deepEqual((await lake.rows()).map(String), ['0,9', '1,1']);
});

test('the status says that a copy lacks the start of its topic, or a rejected change', async (t) => {
  const run = await new Lake(t, { ...UPSERT, ...TOLERANT }).start();
  await commit(run, [{ ...change('c', { id: 1 }), offset: 5 }, change('u', { id: 1, v: '\ud800' })]);
  assert.match(run.stalls.get('incomplete')!.reason, /was rejected.*before the offset 5/s);
});

test('reads an imported file by the name mapping, and never as nulls', async (t) => {
  const lake = new Lake(t, { ...UPSERT, 'iceberg.tables.default-partition-by': 'v' });
  await commit(await lake.start(), [change('c', { id: 1, v: 'a' })]);
  const view = await lake.view();
  const [old] = (await scanFiles(view, () => true)).files;
  const writer = new ParquetFileWriter(
    [
      { name: 'root', num_children: 1 },
      { name: 'number', type: 'INT32', repetition_type: 'REQUIRED' },
    ],
    'none',
  );
  await view.storage.put('s3://lake/imported', [writer.writeColumns([[2, 3]]), writer.finish()]);
  const imported = { ...old!, file_path: 's3://lake/imported', record_count: 2, file_size_in_bytes: writer.size };
  await lake.table().commit(view.uuid, [], async () => ({ added: [imported], removed: [] }));

  const remove = async () => commit(await lake.start(), [{ ...change('d', { id: 2 }), offset: 1 }]);
  await assert.rejects(remove(), /imported of the table db.t: .* no field ID/);
  await lake.update(() => [
    { action: 'set-properties', updates: { 'schema.name-mapping.default': '[{"field-id":1,"names":["number"]}]' } },
  ]);
  await remove();
  assert.deepEqual((await lake.rows()).map(String), ['1,a', '3,a']);
});
