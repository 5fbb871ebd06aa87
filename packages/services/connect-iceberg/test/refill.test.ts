import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogPosition } from '@skarab/connector';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { Receipts } from '../src/core/receipts.ts';
import { commit, events, Lake, range, settle, UPSERT } from './lake.ts';

const PARTITION = { topic: 't', partition: 0 };

/** Commits two records, and then drops db.t or restores its first commit. */
async function writeAndLose(lake: Lake, fault = 'dropped') {
  const committed: LogPosition[] = [];
  const run = await lake.start({}, { committed });
  await commit(run, events(0, 1));
  const backup = fault === 'restored' ? [...lake.store.objects].filter(([key]) => key.startsWith('wh/db/t/')) : [];
  await commit(run, events(1, 2));
  committed.push(...(await run.flush()));
  lake.drop();
  for (const [key, object] of backup) lake.store.objects.set(key, object);
  return { run, committed };
}

/** Starts a task without records, and rewinds it if it asks for that. */
async function restart(lake: Lake, ...args: Parameters<Lake['start']>) {
  const run = await lake.start(...args);
  await run.assign([PARTITION]);
  await settle(run);
  if (!run.wantsRewind) return { run };
  await run.revoke();
  return { run, offset: (await run.assign([PARTITION]))[0]?.offset };
}

for (const [fault, offset] of Object.entries({ dropped: 0, restored: 1 })) {
  test(`refills a table that is ${fault} while the task runs, and duplicates nothing in another`, async (t) => {
    const lake = new Lake(t, { 'iceberg.tables': 'db.other,db.t' });
    const { run } = await writeAndLose(lake, fault);
    await assert.rejects(commit(run, events(2, 3)), { retriable: true });
    await run.revoke();
    assert.deepEqual(await run.assign([PARTITION]), [{ ...PARTITION, offset }]);
    await commit(run, events(offset, 3));
    assert.deepEqual([await lake.ids(), await lake.ids('db.other'), run.stalls.size], [[0, 1, 2], [0, 1, 2], 0]);
  });

  test(`an idle task refills a table that was ${fault} before its start, also after a crash`, async (t) => {
    const lake = new Lake(t);
    assertFrozen('iceberg-receipts', (await writeAndLose(lake, fault)).committed[0]!.metadata);
    const committed = [{ ...PARTITION, offset: 2, metadata: sampleOf('iceberg-receipts', 'v1') }];
    for (const expected of [...range(offset, 2), undefined]) {
      const next = await restart(lake, {}, { committed });
      assert.equal(next.offset, expected);
      if (expected !== undefined) await commit(next.run, events(expected, expected + 1));
    }
    assert.deepEqual(await lake.ids(), [0, 1]);
  });
}

test('a refill never seeks forward, because another table may need those records', async (t) => {
  const lake = new Lake(t);
  const { committed } = await writeAndLose(lake, 'restored');
  assert.equal((await restart(lake, {}, { committed: [{ ...committed[0]!, offset: 0 }] })).offset, undefined);
});

test('the status says, also after a restart, if retention has deleted records that a refill needs', async (t) => {
  const lake = new Lake(t);
  const { run, offset } = await restart(lake, {}, { ...(await writeAndLose(lake)), logStartOffset: 1 });
  await commit(run, events(offset!, 2));
  assert.match(
    (await restart(lake)).run.stalls.get('incomplete')!.reason,
    /db.t may differ .* t-0 before the offset 1/,
  );
});

for (const isTakeover of [false, true])
  test(`a refill from a later offset than 0 ${isTakeover ? 'warns after' : 'is complete without'} a takeover`, async (t) => {
    const lake = new Lake(t);
    if (isTakeover) await commit(await lake.start({ name: 'other' }), events(0, 5));
    const first = await lake.start();
    await commit(first, events(5, 6));
    lake.drop();
    const { run, offset } = await restart(lake, {}, { committed: await first.flush() });
    await commit(run, events(offset!, 6));
    assert.deepEqual([await lake.ids(), run.stalls.has('incomplete')], [[5], isTakeover]);
  });

test('warns that a refill of upserts may be out of order if the topic has gained partitions', async (t) => {
  const lake = new Lake(t, UPSERT);
  const { run } = await restart(lake, {}, { ...(await writeAndLose(lake)), partitionCount: 2 });
  await commit(run, events(0, 2));
  assert.match(run.stalls.get('incomplete')!.reason, /gained partitions/);
});

for (const start of [1, 3])
  test(`after the group's offsets have expired, a start at ${start} is compared with the table's offset`, async (t) => {
    const lake = new Lake(t);
    await commit(await lake.start(), events(0, 2));
    const run = await lake.start();
    // The offset 2 is a transaction marker, or a lost record.
    await commit(run, [...events(start, 2), ...events(3, 4)]);
    assert.equal(run.stalls.has('incomplete'), start === 3);
  });

test('remembers the loss of a table whose records have all expired', async (t) => {
  const lake = new Lake(t);
  const { run: first } = await restart(lake, {}, { ...(await writeAndLose(lake)), logStartOffset: 2 });
  const { run } = await restart(lake, {}, { committed: [{ ...(await first.flush())[0]!, offset: 2 }] });
  assert.match(run.stalls.get('incomplete')!.reason, /has been dropped/);
  await commit(run, events(2, 3));
  assert.match(run.stalls.get('incomplete')!.reason, /t-0 before the offset 2/);
});

test('warns about the start of a new table if a tool has erased the receipts', async (t) => {
  const run = await new Lake(t).start({}, { committed: [{ ...PARTITION, offset: 2 }] });
  await commit(run, events(2, 3));
  assert.match(run.stalls.get('incomplete')!.reason, /t-0 before the offset 2/);
});

test('warns that the refill of a restored table with upserts may lack tombstones', async (t) => {
  const lake = new Lake(t, UPSERT);
  const { run } = await restart(lake, {}, await writeAndLose(lake, 'restored'));
  await commit(run, events(1, 2));
  assert.match(run.stalls.get('incomplete')!.reason, /delete.retention.ms/);
});

test('only warns if the new table has rows from elsewhere, which may be a copy of the old one', async (t) => {
  const lake = new Lake(t);
  const { run } = await writeAndLose(lake);
  await commit(await lake.start({ name: 'copy' }), events(0, 2));
  await commit(await lake.start(), events(3, 4, { partition: 1 }));
  await commit(run, events(2, 3));
  assert.deepEqual(await lake.ids(), [0, 1, 2, 3]);
  assert.match(run.stalls.get('incomplete')!.reason, /t-0 before the offset 2/);
});

for (const [reason, settings] of Object.entries({
  'is no longer configured': { 'iceberg.tables': `db.new_\${topic}` },
  'it may not create': { 'iceberg.tables.auto-create-enabled': 'false' },
  'a route field names': {
    'iceberg.tables': '',
    'iceberg.tables.dynamic-enabled': 'true',
    'iceberg.tables.route-field': 'to',
  },
}))
  test(`does not refill a dropped table that ${reason}`, async (t) => {
    const lake = new Lake(t);
    assert.equal((await restart(lake, settings, await writeAndLose(lake))).offset, undefined);
  });

test('a restarted task knows a table that a transform has named', async (t) => {
  const lake = new Lake(t, { 'iceberg.tables': `db.\${topic}` });
  const receipts = new Receipts();
  receipts.set('db.renamed', 'main', { logId: 'test', beganEmpty: true, firstOffset: 0, nextOffset: 2 });
  const committed = [{ ...PARTITION, offset: 2, metadata: receipts.encode() }];
  assert.equal((await restart(lake, {}, { committed })).offset, 0);
});

test('a task that only skips records still commits their receipt', async (t) => {
  const lake = new Lake(t);
  const runs = [await lake.start(), await lake.start()];
  for (const run of runs) await commit(run, events(0, 2));
  assert.deepEqual(await runs[1]!.flush(), await runs[0]!.flush());
});

test("receipts fit into the group's metadata, and a newer format is rejected", () => {
  const receipts = new Receipts({ metadata: 'of another tool' });
  for (const id of range(0, 500))
    receipts.set(`db.table_${id}`, 'main', { logId: 'a', beganEmpty: true, firstOffset: 0, nextOffset: id });
  assert.deepEqual([receipts.encode().length < 4096, receipts.tables.at(-1)], [true, 'db.table_499']);
  const { json, message } = newerVersionOf('iceberg-receipts');
  assert.throws(() => new Receipts({ metadata: json(receipts.encode()) }), message);
});
