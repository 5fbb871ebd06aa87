import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commit, events, isCommit, Lake, UPSERT } from './lake.ts';

test('rejects an unsupported or ineffective setting by its name', async (t) => {
  const invalid = {
    'iceberg.catalog.type': 'hive',
    'iceberg.catalog.catalog-impl': 'org.apache.iceberg.aws.glue.GlueCatalog',
    'iceberg.catalog.io-impl': 'org.apache.iceberg.gcp.gcs.GCSFileIO',
    'iceberg.catalog.warehouse': 'hdfs://node/warehouse',
    'iceberg.catalog.client.assume-role.arn': 'arn',
    'iceberg.catalog.s3.access-key-id': 'without a secret',
    'iceberg.hadoop.fs.s3a.endpoint': 'http://localhost',
    'iceberg.control.commit.interval.ms': '10',
    'iceberg.tables': 'orders',
    'iceberg.tables.upsert-mode': 'true',
    'iceberg.tables.default-id-columns': 'id',
    'iceberg.tables.default-partition-by': 'bucket(0, id)',
    'iceberg.tables.auto-create-props.format-version': '3',
    'iceberg.tables.write-props.write.format.default': 'orc',
    'iceberg.tables.write-props.write.parquet.bloom-filter-enabled.column.id': 'true',
    'iceberg.table.db.other.partition-by': 'id',
    'iceberg.table.db.t.route-regex': 'a',
  };
  for (const [name, value] of Object.entries(invalid))
    assert.equal((await new Lake(t).validate({ [name]: value })).split(':')[0], name);
  assert.equal(await new Lake(t).validate({ 'iceberg.control.topic': 'control', 'iceberg.kafka.client.id': 'a' }), '');
});

for (const [from, to, reason] of [
  ['"format-version":2', '"format-version":3', /format-version 3/],
  ['"format-version":2', '"format-version":1', /format-version 1/],
  ['"properties":{', '"properties":{"write.format.default":"orc",', /write.format.default/],
  ['"location":"s3://lake', '"location":"s3://original', /copied or moved/],
  ['"identity"', '"zorder"', /transform zorder/],
  ['"total-equality-deletes":"0"', '"total-equality-deletes":"1"', /equality deletes/],
] as const)
  test(`rejects a table with ${to} by its name`, async (t) => {
    const lake = new Lake(t, { ...UPSERT, 'iceberg.tables.default-partition-by': 'id' });
    await commit(await lake.start(), events(0, 1));
    const [key, { bytes }] = [...lake.store.objects].findLast(([name]) => isCommit(name))!;
    await lake.store.put(key, [Buffer.from(String(bytes).replace(from, to))], lake.context());
    assert.match(await lake.validate({}), new RegExp(`db.t is not supported: .*${reason.source}`));
    await assert.rejects((await lake.start()).put(events(1, 2)), reason);
  });

test('rejects a missing table, and a store that ignores conditional writes', async (t) => {
  const lake = new Lake(t);
  assert.match(await lake.validate({ 'iceberg.tables.auto-create-enabled': 'false' }), /db.t does not exist/);
  lake.store.onPut = () => ({ size: 0, version: '' });
  assert.match(await lake.validate({}), /ignores conditional writes/);
});
