import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readManifestList } from '../src/files/manifest-files.ts';
import { compact } from '../src/maintenance/compaction.ts';
import { expireSnapshots } from '../src/maintenance/expiry.ts';
import { scanFiles } from '../src/table/table-scan.ts';
import { commit, events, isCommit, Lake, range, UPSERT } from './lake.ts';

const MANUAL = { 'iceberg.tables.maintenance-enabled': 'false' };
const WEEK_MS = 7 * 86_400_000;
const deletes = (...ids: number[]) => ids.map((id) => ({ topic: 't', key: { id }, value: null }));

async function compactAll(lake: Lake): Promise<void> {
  const view = await lake.view();
  await compact(lake.table(), view, [(await scanFiles(view, () => true)).files]);
}

test('the numbers of files, manifests and snapshots do not grow with the commits', async (t) => {
  const lake = new Lake(t);
  const run = await lake.start();
  for (const id of range(0, 150)) {
    lake.clock.timeMs += 3_600_000;
    await commit(run, events(id, id + 1));
  }
  const view = await lake.view();
  assert.deepEqual([await lake.ids(), await lake.orphans()], [range(0, 150), []]);
  assert.ok(Number(view.head!.summary!['total-data-files']) < 10);
  assert.ok(view.metadata.snapshots.length < 15 && lake.store.objects.size < 100);
});

test('merges manifests, but neither compacts nor expires a table that it has not created', async (t) => {
  const lake = new Lake(t, { 'iceberg.tables.write-props.commit.manifest.min-count-to-merge': '4' });
  await commit(await lake.start(MANUAL), events(0, 1));
  const run = await lake.start();
  for (const id of range(1, 12)) {
    lake.clock.timeMs += WEEK_MS;
    await commit(run, events(id, id + 1));
  }
  const view = await lake.view();
  assert.deepEqual([view.metadata.snapshots.length, view.head!.summary!['total-data-files']], [12, '12']);
  assert.ok((await readManifestList(view, view.head)).length <= 4);
});

test('rows that are deleted during a compaction stay deleted', async (t) => {
  const lake = new Lake(t, { ...UPSERT, ...MANUAL });
  const run = await lake.start();
  for (const records of [events(0, 4), events(4, 6), events(6, 9), deletes(0)]) await commit(run, records);
  lake.beforePut(isCommit, () => commit(run, deletes(2, 4, 5, 8)));
  await compactAll(lake);
  assert.deepEqual([await lake.ids(), await lake.orphans()], [[1, 3, 6, 7], []]);
});

test('a delete finds its row in the file of a concurrent compaction', async (t) => {
  const lake = new Lake(t, { ...UPSERT, ...MANUAL });
  const run = await lake.start();
  await commit(run, events(0, 3));
  lake.beforePut(isCommit, () => compactAll(lake));
  await commit(run, deletes(1));
  assert.deepEqual([await lake.ids(), await lake.orphans()], [[0, 2], []]);
});

test('two compactions at once do not duplicate rows', async (t) => {
  const lake = new Lake(t, MANUAL);
  await commit(await lake.start(), events(0, 3));
  lake.beforePut(isCommit, () => compactAll(lake));
  await assert.rejects(compactAll(lake), /Another writer/);
  assert.deepEqual([await lake.ids(), await lake.orphans()], [[0, 1, 2], []]);
});

test('expiry keeps the files of a tag, files that it does not know, and everything without gc.enabled', async (t) => {
  const lake = new Lake(t, MANUAL);
  const run = await lake.start();
  await commit(run, events(0, 1));
  await lake.update(({ head }) => [
    { action: 'set-snapshot-ref', 'ref-name': 'v1', type: 'tag', 'snapshot-id': head!['snapshot-id'] },
  ]);
  await commit(
    await lake.start({ 'iceberg.tables.write-props.commit.manifest.min-count-to-merge': '1' }),
    events(1, 2),
  );
  await commit(
    await lake.start({ 'iceberg.tables.write-props.commit.manifest.min-count-to-merge': '1' }),
    events(2, 3),
  );
  await compactAll(lake);
  await lake.store.put('wh/db/t/data/in-flight.parquet', [], lake.context());
  lake.clock.timeMs += WEEK_MS;

  assert.equal(
    await expireSnapshots(lake.table(), await lake.view('db.t', { 'iceberg.tables.write-props.gc.enabled': 'false' })),
    0,
  );
  assert.equal(await expireSnapshots(lake.table(), await lake.view()), 2);
  assert.deepEqual(await lake.orphans(), ['wh/db/t/data/in-flight.parquet']);
});

test('expiry deletes nothing if a remaining snapshot cannot be read', async (t) => {
  const lake = new Lake(t, MANUAL);
  for (const id of [0, 1]) await commit(await lake.start(), events(id, id + 1));
  lake.clock.timeMs += WEEK_MS;
  lake.store.objects.delete((await lake.view()).head!['manifest-list'].slice('s3://lake/'.length));
  const remove = t.mock.method(lake.store, 'delete');
  await assert.rejects(expireSnapshots(lake.table(), await lake.view()), /missing/);
  assert.equal(remove.mock.callCount(), 0);
});
