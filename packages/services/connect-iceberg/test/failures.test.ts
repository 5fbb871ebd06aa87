import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PermanentError, schemaOf } from '@skarab/connector';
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
    await assert.rejects(run.put(update), (error) => error instanceof PermanentError && error.message.includes(key));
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
