import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ObjectStoreError } from '@skarab/object-store';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { covers } from '../src/core/offsets.ts';
import { commit, events, isCommit, Lake, range } from './lake.ts';

const OFFSETS = 'skarab.connect.offsets.test/main';
const timeout = (): never => {
  throw new ObjectStoreError('UNAVAILABLE', 'timeout');
};

test('reports no offset before the table has its records', async (t) => {
  const run = await new Lake(t).start();
  await run.put(events(0, 3));
  assert.deepEqual(await run.flush(), []);
  assert.equal((await run.flush(true))[0]!.offset, 3);
});

test('recognizes its own commit after a lost response', async (t) => {
  const lake = new Lake(t);
  const run = await lake.start();
  await run.put(events(0, 3));
  lake.store.onPut = (key, apply) => (isCommit(key) ? apply() && timeout() : apply());
  await run.flush(true);
  assert.deepEqual([await lake.ids(), await lake.orphans()], [[0, 1, 2], []]);
});

test('keeps the files of a commit that has timed out, because it may still arrive', async (t) => {
  const lake = new Lake(t);
  const [run, late, { onPut }] = [await lake.start(), [] as (() => unknown)[], lake.store];
  await run.put(events(0, 3));
  lake.store.onPut = (key, apply) => (isCommit(key) && late.push(apply) ? timeout() : apply());
  await assert.rejects(run.flush(true), { retriable: true });
  assert.match(run.stalls.get('commit')!.reason, /timeout/);
  await run.put(events(3, 4));
  await assert.rejects(run.flush(), { retriable: true });

  lake.store.onPut = onPut;
  late[0]!();
  await run.revoke();
  await commit(run, events(0, 5));
  assert.deepEqual([await lake.ids(), run.stalls.size], [range(0, 5), 0]);
});

test('checks the offsets again after a conflict', async (t) => {
  const lake = new Lake(t);
  const [zombie, owner] = [await lake.start(), await lake.start()];
  await zombie.put(events(0, 3));
  lake.beforePut(isCommit, () => commit(owner, events(0, 5)));
  await assert.rejects(zombie.flush(true), /Another task has committed/);
  assert.deepEqual([await lake.ids(), await lake.orphans()], [range(0, 5), []]);
});

test('does not lose the commit of a task that froze while its base version was deleted', async (t) => {
  const lake = new Lake(t);
  const [frozen, other] = [await lake.start(), await lake.start()];
  await frozen.put(events(40, 41, { partition: 1 }));
  lake.beforePut(isCommit, async () => {
    for (const id of range(0, 40)) await commit(other, events(id, id + 1));
  });
  await frozen.flush(true);
  assert.deepEqual(await lake.ids(), range(0, 41));
});

test('does not skip the records of a recreated topic, or repeat those of the old one', async (t) => {
  const lake = new Lake(t);
  for (const topicId of ['old', 'new', 'old']) await commit(await lake.start(), events(0, 2, { topicId }));
  assert.deepEqual(await lake.ids(), [0, 0, 1, 1]);
});

test('does not skip new records at the offsets of a truncated or restored log', () => {
  const at = { topic: 't', partition: 0 };
  const position = { ...at, logId: 'a', firstOffset: 0, nextOffset: 9, leaderEpoch: 3, maxTimestamp: 100 };
  const origins = [{ leaderEpoch: 2 }, { leaderEpoch: 4 }, { leaderEpoch: 3, timestamp: 101 }];
  assert.deepEqual(
    origins.map((one) => covers(position, { ...at, offset: 5, timestamp: 100, ...one })),
    [true, false, false],
  );
});

for (const moment of ['before', 'during'])
  test(`a table that is recreated ${moment} a commit gets no file of the old one`, async (t) => {
    const lake = new Lake(t);
    const run = await lake.start();
    const recreate = async (): Promise<void> => {
      lake.drop();
      await commit(await lake.start({ name: 'other' }), [{ topic: 'x', value: { note: 'new' } }]);
    };
    await run.put(events(0, 2));
    if (moment === 'before') await recreate();
    else lake.beforePut(isCommit, recreate);
    await assert.rejects(run.flush(true), /has been dropped/);
    assert.deepEqual(await lake.rows(), [['new']]);
  });

test('reports a rollback until the offsets are altered, and then writes the lost records again', async (t) => {
  const lake = new Lake(t, { 'iceberg.tables': `db.\${topic}` });
  const run = await lake.start();
  for (const id of [0, 1]) await commit(run, events(id, id + 1));
  await lake.update(({ head }) => [
    { action: 'set-snapshot-ref', 'ref-name': 'main', type: 'branch', 'snapshot-id': head!['parent-snapshot-id']! },
  ]);
  await commit(run, events(1, 2));
  assert.match(run.stalls.get('incomplete')!.reason, /rolled back/);

  await lake.sink.alterOffsets!(lake.context(), [{ topic: 't', partition: 0, offset: 1 }]);
  const next = await lake.start();
  await commit(next, events(1, 3));
  assert.deepEqual([await lake.ids(), next.stalls.size], [[0, 1, 2], 0]);
});

test('commits to a branch that starts from main', async (t) => {
  const [lake, audit] = [new Lake(t), { 'iceberg.table.db.t.commit-branch': 'audit' }];
  await commit(await lake.start(), events(0, 1));
  await commit(await lake.start(audit), events(1, 2));
  assert.deepEqual([await lake.ids(), await lake.ids('db.t', audit)], [[0], [0, 1]]);
});

test('writes and reads the frozen format of the offsets, and rejects a newer one', async (t) => {
  const lake = new Lake(t);
  const store = (json: string) => lake.update(() => [{ action: 'set-properties', updates: { [OFFSETS]: json } }]);
  await commit(await lake.start(), events(0, 2, { topicId: 'id', leaderEpoch: 3 }));
  assertFrozen('iceberg-offsets', (await lake.view()).properties[OFFSETS]);

  const sample = sampleOf('iceberg-offsets', 'v1');
  await store(sample.replace('"id"', '"other"'));
  await commit(await lake.start(), events(0, 3, { topicId: 'other' }));
  assert.deepEqual(await lake.ids(), [0, 1, 2]);

  const { json, message } = newerVersionOf('iceberg-offsets');
  await assert.rejects(store(json(sample)), message);
  await assert.rejects((await lake.start()).put(events(3, 4)), message);
});

test('a table still skips its records after its offsets were altered to the same values', async (t) => {
  const lake = new Lake(t, { 'iceberg.tables': `db.\${topic}`, transforms: 'unknown' });
  await commit(await lake.start(), events(0, 2));
  for (const [offset, ids] of [
    [2, '0,1'],
    [null, '0,0,1,1'],
  ] as const) {
    await lake.sink.alterOffsets!(lake.context(), [{ topic: 't', partition: 0, offset }]);
    await commit(await lake.start(), events(0, 2));
    assert.equal(String(await lake.ids()), ids);
  }
});

test('waits for a warehouse whose volume is gone, instead of creating its tables again', async (t) => {
  const lake = new Lake(t);
  const run = await lake.start();
  await commit(run, events(0, 1));
  lake.store.objects.clear();
  await assert.rejects(run.put(events(1, 2)), { retriable: true, message: /Mount its volume/ });
});

test('reports a table that another engine has replaced, even after our snapshots have expired', async (t) => {
  const lake = new Lake(t);
  const run = await lake.start();
  await commit(run, events(0, 1));
  await lake.update(({ head }) => [
    { action: 'add-snapshot', snapshot: { ...head!, 'snapshot-id': 2n ** 63n - 1n, 'sequence-number': 2 } },
    { action: 'set-snapshot-ref', 'ref-name': 'main', type: 'branch', 'snapshot-id': 2n ** 63n - 1n },
    { action: 'remove-snapshots', 'snapshot-ids': [head!['snapshot-id']] },
  ]);
  await commit(run, events(1, 2));
  assert.match(run.stalls.get('incomplete')!.reason, /replaced/);
  assert.equal((await lake.view()).head!['parent-snapshot-id'], 2n ** 63n - 1n);
});
