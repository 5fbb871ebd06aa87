/**
 * Exactly the records below the recovery point, in memory and in checkpoints, are durable.
 */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig } from '@skarab/config';
import { MemoryStorage } from '@skarab/storage';
import { LogManager } from '../src/index.ts';
import { appendValues, batchOf, LogFixture, START_MS } from '../src/testing/log-fixture.ts';
import { at, ManagerFixture } from '../src/testing/manager-fixture.ts';

test('deleting records does not advance the recovery point', () => {
  const fixture = new LogFixture();
  const log = fixture.open();
  appendValues(fixture, log, ['a', 'b']);
  log.updateHighWatermark(2);
  log.maybeIncrementLogStartOffset(1);
  assert.equal(log.recoveryPoint, 0);
});

test('a start corrects the checkpointed recovery point of a log that was truncated just before a crash', async () => {
  const storage = new MemoryStorage();
  const clock = new ManualClock(START_MS);

  const open = (): Promise<LogManager> =>
    LogManager.open({
      storage: storage.openForProcess(),
      clock,
      logDirs: ['/a'],
      tailCacheBytes: 0,
      configFor: () => defaultLogConfig,
    });

  const manager = await open();
  const log = manager.getOrCreate({ topic: 't', partition: 0 });
  for (const value of ['a', 'b', 'c']) log.appendAsLeader(batchOf([value]), { leaderEpoch: 0 });
  await manager.host.flushed(log);
  await manager.checkpoint();
  log.truncateTo(1);
  storage.detach();
  await open();
  const text = Buffer.from(storage.readFile('/a/recovery-point-offset-checkpoint')!).toString();
  assert.equal(text, '0\n1\nt 0 1\n');
});

test('a truncation below the recovery point is pending until the checkpoint is durable', async () => {
  const fixture = new ManagerFixture();
  const manager = await fixture.open();
  fixture.append(manager, 't', 0, 'a', 'b');
  const log = manager.get(at('t'))!;
  await manager.host.flushed(log);
  await manager.checkpoint();

  fixture.append(manager, 't', 0, 'c');
  log.truncateTo(2);
  assert.equal(log.isCheckpointPending, false);

  log.truncateTo(1);
  assert.equal(log.isCheckpointPending, true);
  await fixture.settle();
  assert.equal(log.isCheckpointPending, false);
  fixture.storage.crash();
  assert.equal(fixture.text('/a/recovery-point-offset-checkpoint'), '0\n1\nt 0 1\n');
});
