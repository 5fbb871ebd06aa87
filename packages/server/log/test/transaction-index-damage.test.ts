/** A damaged `.txnindex` must not let compaction replace committed records with aborted ones. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEndTransactionMarkerBatch, ControlRecordType } from '@skarab/records';
import type { Storage } from '@skarab/storage';
import { segmentFileName } from '../src/core/file-names.ts';
import { summarize } from '../src/core/log-summary.ts';
import { closePartitionLog } from '../src/host/open-log.ts';
import { appendValues, LogFixture, readAll, START_MS } from '../src/testing/log-fixture.ts';
import { cleanerOf } from './cleaner-fixture.ts';

const INDEX = `/data/t-0/${segmentFileName(0, '.txnindex')}`;

/** Compacts a log with a committed record and an aborted one of the same key, after `damage` to its files. */
async function compactedAfter(
  damage: (storage: Storage) => unknown,
  { isMarkerActive = false, isSummarized = false } = {},
) {
  const fixture = new LogFixture({ config: { compact: true, delete: false, minCleanableDirtyRatio: 0 } });
  const written = fixture.open();
  const producer = { producerId: 1, producerEpoch: 0 };
  const marker = { ...producer, coordinatorEpoch: 0, type: ControlRecordType.ABORT, timestamp: START_MS };
  const byCoordinator = { leaderEpoch: 0, origin: 'coordinator' } as const;
  appendValues(fixture, written, ['a']);
  appendValues(fixture, written, ['a'], { ...producer, isTransactional: true }, byCoordinator);
  if (isMarkerActive) written.roll();
  written.appendAsLeader(buildEndTransactionMarkerBatch(marker), byCoordinator);
  fixture.endTurn();
  if (!isMarkerActive) written.roll();
  await closePartitionLog(fixture.host, written);

  const summary = isSummarized ? summarize(written.state) : undefined;
  damage(fixture.storage);
  const log = fixture.open({ summary });
  log.updateHighWatermark(log.logEndOffset);
  const cleaner = cleanerOf(fixture, [log]);
  await cleaner.cleanDirtiest();
  return { values: readAll(log), isStopped: cleaner.uncleanableLogs().length > 0 };
}

test('rebuilds an index that has an incomplete or impossible entry', async () => {
  for (const bytes of [new Uint8Array(20), new Uint8Array(34)])
    assert.deepEqual(await compactedAfter((storage) => storage.replaceFile(INDEX, bytes)), {
      values: ['0:a', '2:marker'],
      isStopped: false,
    });
});

test('stops compaction at an abort marker that an empty or missing index lacks', async () => {
  const expected = { values: ['0:a', '1:a', '2:marker'], isStopped: true };
  assert.deepEqual(await compactedAfter((storage) => storage.file(INDEX).truncate(0)), expected);
  assert.deepEqual(await compactedAfter((storage) => storage.delete(INDEX)), expected);
});

test('stops compaction if that marker lies after the segments that it cleans', async () => {
  const index = `/data/t-0/${segmentFileName(2, '.txnindex')}`;
  assert.deepEqual(await compactedAfter((storage) => storage.delete(index), { isMarkerActive: true }), {
    values: ['0:a', '1:a', '2:marker'],
    isStopped: true,
  });
});

test('rebuilds an index that has disappeared since a clean shutdown', async () => {
  assert.deepEqual(await compactedAfter((storage) => storage.delete(INDEX), { isSummarized: true }), {
    values: ['0:a', '2:marker'],
    isStopped: false,
  });
});
