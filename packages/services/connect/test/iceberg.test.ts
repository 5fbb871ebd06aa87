/** The parts of the sink contract that only the Iceberg sink uses: rewinds, offset metadata and skipped records. */
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { statesOf, Workers } from './workers.ts';

const [broker, warehouse] = [await startBroker(), await mkdtemp(join(tmpdir(), 'warehouse-'))];
after(() => broker.close());
after(() => rm(warehouse, { recursive: true }));

async function hasRow(): Promise<void> {
  assert.match(await readFile(join(warehouse, 'db/t/metadata/v2.metadata.json'), 'utf8'), /"total-records":"1"/);
}

test('refills a dropped table after a change of offsets, and reports a record that the converter skips', async (t) => {
  const { herder } = await new Workers(t, broker, { allowedPaths: [warehouse] }).start();
  await broker.produce('rows', { value: '{"id":1}' });
  await herder.put('s', {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: 'rows',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
    'errors.tolerance': 'all',
    'iceberg.catalog.warehouse': warehouse,
    'iceberg.tables': 'db.t',
    'iceberg.tables.auto-create-enabled': 'true',
    'iceberg.tables.upsert-mode-enabled': 'true',
    'iceberg.tables.default-id-columns': 'id',
    'iceberg.control.commit.interval-ms': '1',
  });
  await eventually(hasRow);
  await until(async () => (await herder.offsets('s')).length === 1);

  await herder.setTarget('s', 'STOPPED');
  await until(() => statesOf(herder, 's') === 'STOPPED');
  await eventually(async () => herder.changeOffsets('s', await herder.offsets('s')));
  await rm(join(warehouse, 'db'), { recursive: true });
  await herder.setTarget('s', 'STARTED');
  await eventually(hasRow);

  await broker.produce('rows', { value: '{' });
  await until(() => /db.t may differ .* rejected/.test(herder.status('s').tasks[0]?.trace ?? ''));
});
