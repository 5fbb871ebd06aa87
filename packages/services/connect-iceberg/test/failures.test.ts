import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PermanentError, schemaOf } from '@skarab/connector';
import { until } from '../../../../tests/harness/eventually.ts';
import { RestCatalog } from '../src/catalog/rest-catalog.ts';
import type { RestClient } from '../src/catalog/rest-client.ts';
import { Stores } from '../src/files/storage.ts';
import { changesOf, commit, events, Lake, PLACEHOLDER, TOLERANT, UPSERT } from './lake.ts';

for (const damage of ['corrupt', 'missing'])
  test(`a table with a ${damage} file does not stop the other tables`, async (t) => {
    const lake = new Lake(t, { ...UPSERT, 'iceberg.tables': `db.\${topic}` });
    const run = await lake.start();
    await commit(run, events(0, 1));
    const [key, { size }] = [...lake.store.objects].find(([name]) => name.endsWith('.parquet'))!;
    if (damage === 'missing') lake.store.objects.delete(key);
    else await lake.store.put(key, [Buffer.alloc(size)], lake.context());

    const [update, other] = [events(0, 1, { offset: 1 }), events(0, 2, { topic: 'other' })];
    for (let attempts = damage === 'missing' ? 2 : 1; attempts > 0; attempts--) {
      await assert.rejects(commit(run, [...update, ...other]), { retriable: true });
      await run.revoke();
    }
    await assert.rejects(
      run.put(update),
      (error) => error instanceof PermanentError && String(error.cause).includes(key),
    );
    await commit(run, other);
    assert.deepEqual(await lake.ids('db.other'), [0, 1]);
  });

for (const [moment, note] of Object.entries({ 'on arrival': '\ud800', 'during the commit': PLACEHOLDER }))
  test(`the table has a warning before the offset passes a change that is rejected ${moment}`, async (t) => {
    const [lake, change] = [new Lake(t, { ...UPSERT, ...TOLERANT }), changesOf({ note: schemaOf.string() })];
    const run = await lake.start();
    await commit(run, [change('c', { id: 1, note: 'a' })]);
    await run.put([change('u', { id: 2, note })]);
    assert.equal((await run.flush(note === PLACEHOLDER))[0]!.offset, 2);
    assert.match((await lake.view()).properties['skarab.connect.warning.rejected']!, /rejected/);
    assert.match(run.stalls.get('incomplete')!.reason, /rejected/);
  });

test("a change of offsets writes nothing to another connector's table", async (t) => {
  const lake = new Lake(t, { 'iceberg.tables': `db.\${topic}` });
  await commit(await lake.start({ name: 'other' }), events(0, 1));
  await lake.store.put('wh/db/t/metadata/version-hint.text', [Buffer.from('1')], lake.context());
  lake.store.onPut = (key) => assert.fail(key);
  await lake.sink.alterOffsets!(lake.context(), []);
});

test('corrupt metadata fails only its table, and the error names the file', async (t) => {
  const lake = new Lake(t);
  await lake.store.put('wh/db/t/metadata/v1.metadata.json', [Buffer.from('{')], lake.context());
  await assert.rejects(
    (await lake.start()).put(events(0, 1)),
    (error) => error instanceof PermanentError && /v1.metadata.json is corrupt/.test(error.message),
  );
});

test('warns if the source adds a column with a default that the table already has', async (t) => {
  const lake = new Lake(t, UPSERT);
  await (await lake.start()).put([changesOf({ paid: schemaOf.int32() })('c', { id: 1, paid: 1 })]);
  const [run, after] = [await lake.start(), changesOf({ paid: schemaOf.int32({ defaultValue: 7 }) })];
  await commit(run, [changesOf({})('c', { id: 1 }), after('c', { id: 2, paid: 7 })]);
  assert.match(run.stalls.get('incomplete')!.reason, /column paid in earlier rows are unknown/);
});

test('asks for a commit again, because a worker without any position ignores the request', async (t) => {
  const run = await new Lake(t, { 'iceberg.control.commit.interval-ms': '1' }).start();
  await assert.rejects(run.put([{ topic: 'broken', value: 'no row' }]));
  await until(() => run.wantsCommit);
  run.wantsCommit = false;
  await run.put(events(0, 1));
  assert.equal(run.wantsCommit, true);
});

for (const endless of ['pages', 'namespaces'])
  test(`gives up listing a catalog with endless ${endless}`, async (t) => {
    const context = new Lake(t).context({ 'iceberg.catalog.uri': 'http://catalog' });
    let count = 0;
    const request = async () => {
      assert.ok(++count < 2000, 'the listing has not stopped');
      return endless === 'pages' ? { 'next-page-token': 'next' } : { namespaces: [new Array(count).fill('a')] };
    };
    const catalog = new RestCatalog(context, { request } as unknown as RestClient, new Stores(context));
    await assert.rejects(Array.fromAsync(catalog.list([])), /more than 1000 pages/);
  });
