/**
 * Compaction with a storage failure at every operation, followed by a power loss: the log must have the same content
 * afterwards.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import { FaultyStorage, type StorageOperation } from '@skarab/storage/testing';
import type { PartitionLog } from '../src/index.ts';
import { LOG_DIR, LogFixture, namesIn } from '../src/testing/log-fixture.ts';
import { cleanerOf } from './cleaner-fixture.ts';
import { RandomLog } from './cleaner-random-log.ts';
import { readCommitted, stateOf } from './cleaner-view.ts';

const config: Partial<LogConfig> = {
  compact: true,
  delete: false,
  minCleanableDirtyRatio: 0,
  segmentBytes: 6000,
  indexIntervalBytes: 500,
};

/** A log whose records are all durable. */
async function durableLog(seed: number): Promise<{ storage: FaultyStorage; fixture: LogFixture; log: PartitionLog }> {
  const storage = new FaultyStorage(seededRandom(seed), { nowMs: () => 1_700_000_000_000 });
  const fixture = new LogFixture({ storage, config });
  const log = fixture.open();
  const writer = new RandomLog(seededRandom(9), log, {
    keyCount: 10,
    nowMs: () => fixture.clock.nowMs(),
    endTurn: () => fixture.endTurn(),
  });
  writer.write(60);
  writer.endAll();
  log.roll();
  log.flush();
  await fixture.settle();
  await storage.syncDirectory(LOG_DIR);
  log.updateHighWatermark(log.logEndOffset);
  return { storage, fixture, log };
}

/**
 * Fails the cleaning at its n-th operation of a kind, cuts the power, and checks the log. Returns false if there were
 * fewer operations.
 */
async function failAt(operation: StorageOperation, n: number, seed: number): Promise<boolean> {
  const { storage, fixture, log } = await durableLog(seed);
  const expected = stateOf(readCommitted(log, 10_000));
  const { logEndOffset } = log;
  storage.fail({ operation, errno: 'EIO', after: n });
  await cleanerOf(fixture, [log]).cleanDirtiest();
  await fixture.settle();
  const hasFailed = fixture.failures.length > 0;
  storage.crash();

  const after = new LogFixture({ storage, config });
  const recoveryPoint = seed % 2 === 0 ? logEndOffset : 0;
  const loaded = after.open({ isClean: false, recoveryPoint });
  loaded.updateHighWatermark(loaded.logEndOffset);
  const context = `${operation} ${n}, seed ${seed}`;
  assert.equal(loaded.logEndOffset, logEndOffset, context);
  assert.deepEqual(stateOf(readCommitted(loaded, 10_000)), expected, context);

  const named = (pattern: RegExp) => namesIn(storage, loaded.directory).filter((name) => pattern.test(name));
  assert.deepEqual(named(/(cleaned|swap|(?<!snapshot\.)deleted)$/), [], context);

  // Recovery deletes the producer snapshots that it has replaced after the usual delay.
  after.clock.advance(loaded.state.config.fileDeleteDelayMs);
  await after.settle();
  assert.deepEqual(named(/deleted$/), [], context);

  for (const segment of loaded.state.segments.all()) assert.ok(loaded.read(readAt(segment.baseOffset)));
  const cleaner = cleanerOf(after, [loaded]);
  await cleaner.cleanDirtiest();
  assert.deepEqual(stateOf(readCommitted(loaded, 10_000)), expected, context);
  assert.deepEqual([cleaner.uncleanableLogs(), after.failures], [[], []], context);
  return hasFailed;
}

const readAt = (startOffset: number) => ({
  startOffset,
  maxBytes: 1,
  minOneMessage: true,
  upperBound: 'logEnd' as const,
});

for (const operation of ['write', 'truncate', 'sync', 'rename', 'delete', 'create', 'read'] as const) {
  test(`nothing is lost by a failed ${operation} during cleaning and a power loss`, async () => {
    let failures = 0;
    for (let n = 0; ; n++) {
      const hasFailed = await failAt(operation, n, 2 * n);
      await failAt(operation, n, 2 * n + 1);
      if (!hasFailed) break;
      failures++;
    }
    if (operation !== 'truncate') assert.ok(failures > 0, 'no such operation took place');
  });
}
