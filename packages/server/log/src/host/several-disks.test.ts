/** Logs on two directories with a writer each, one of which hangs or syncs slowly. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LogFields, silentLogger } from '@skarab/base';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { WriteBehindStorage } from '@skarab/storage';
import { ManualWriter } from '@skarab/storage/testing';
import { batchOf, readAll } from '../testing/log-fixture.ts';
import { at, ManagerFixture } from '../testing/manager-fixture.ts';

/** Opens a manager with the log `healthy` in /a and `slow` in /b. */
async function twoDisks(config: Partial<LogConfig> = {}) {
  const fixture = new ManagerFixture();
  fixture.config = { ...defaultLogConfig, ...config };
  const disk = fixture.storage.attach();
  const [a, b] = [new ManualWriter(disk), new ManualWriter(disk)];
  const logDirs = ['/a', '/b'];
  const newWriter = (directory: string) => (directory === '/a' ? a : b);
  const storage = new WriteBehindStorage({ disk, directories: logDirs, newWriter, clock: fixture.clock });
  const warnings: LogFields[] = [];
  const logger = { ...silentLogger, warn: (fields: LogFields) => void warnings.push(fields) };
  const manager = await fixture.open({ storage, logDirs, logger });
  const healthy = manager.getOrCreate(at('healthy'), { directory: '/a' });
  const slow = manager.getOrCreate(at('slow'), { directory: '/b' });
  await fixture.settle();
  return { fixture, disk, manager, healthy, slow, slowDisk: b, warnings };
}

test('a hanging disk delays only its own logs, which roll, change their epoch and are created meanwhile', async () => {
  const { fixture, manager, healthy, slow, slowDisk, warnings } = await twoDisks({ segmentBytes: 100 });
  slowDisk.isHanging = true;
  fixture.append(manager, 'slow', 0, 'a', 'b', 'c');
  slow.startLeaderEpoch(1);
  manager.getOrCreate(at('new'), { directory: '/b' });
  fixture.append(manager, 'healthy', 0, 'x');
  await manager.host.flushed(healthy);
  for (let round = 0; round < 2; round++) {
    healthy.updateHighWatermark(round);
    fixture.clock.advance(5000);
    await fixture.settle();
  }

  assert.deepEqual([readAll(healthy), slow.logEndOffset], [['0:x'], 0]);
  assert.match(fixture.text('/a/replication-offset-checkpoint'), /healthy 0 1/);
  assert.deepEqual(
    warnings.map(({ logDir }) => logDir),
    ['/b', '/b'],
  );

  slowDisk.resume();
  await fixture.settle();
  assert.deepEqual([readAll(slow), slow.segmentCount], [['0:a', '1:b', '2:c'], 3]);
});

test('a hanging disk rejects appends with KAFKA_STORAGE_ERROR once it has collected too many bytes', async () => {
  const { fixture, manager, slow, slowDisk } = await twoDisks();
  const append = () => slow.appendAsLeader(batchOf(['x']), { leaderEpoch: 0 }).errorCode;
  slowDisk.isHanging = true;
  fixture.append(manager, 'slow', 0, ...Array.from({ length: 20 }, () => 'x'.repeat(500_000)));
  await fixture.settle();
  assert.equal(append(), ErrorCode.NONE);
  fixture.clock.advance(1000);
  assert.equal(append(), ErrorCode.KAFKA_STORAGE_ERROR);
  slowDisk.resume();
  await fixture.settle();
  assert.equal(append(), ErrorCode.NONE);
});

for (const flushMessages of [1, Number.POSITIVE_INFINITY]) {
  test(`a move ends although records arrive during each of its steps; flush.messages=${flushMessages}`, async () => {
    const { fixture, manager, healthy, slowDisk } = await twoDisks({ flushMessages });
    const large = 'x'.repeat(400_000);

    const underLoad = async (step: () => Promise<unknown>): Promise<void> => {
      slowDisk.isHanging = true;
      const running = step();
      fixture.append(manager, 'healthy', 0, large, large);
      await fixture.settle();
      slowDisk.resume();
      await running;
    };

    manager.moves.begin(at('healthy'), '/b');
    await underLoad(() => manager.moves.copy(at('healthy'), 1 << 20));
    await underLoad(() => manager.moves.settle(at('healthy')));
    await underLoad(() => manager.moves.catchUp(at('healthy')));
    assert.equal(healthy.logEndOffset, 4, 'the last records are not acknowledged during the pause');

    const moved = manager.moves.maybeReplace(at('healthy'));
    await fixture.settle();
    assert.deepEqual([moved?.logDir, moved?.logEndOffset], ['/b', 6]);
  });
}

test('a log is not replaced before the disk of its copy has the acknowledged records', async () => {
  const { fixture, manager, slowDisk } = await twoDisks();
  manager.moves.begin(at('healthy'), '/b');
  await manager.moves.settle(at('healthy'));
  slowDisk.isHanging = true;
  fixture.append(manager, 'healthy', 0, 'acknowledged');
  await fixture.settle();
  assert.equal(manager.moves.maybeReplace(at('healthy')), null);
});

test('a move that is cancelled during its pause lets the log go on', async () => {
  const { fixture, manager, healthy } = await twoDisks();
  manager.moves.begin(at('healthy'), '/b');
  await manager.moves.catchUp(at('healthy'));
  fixture.append(manager, 'healthy', 0, 'x');
  await fixture.settle();
  manager.moves.delete(at('healthy'));
  await fixture.settle();
  assert.deepEqual(readAll(healthy), ['0:x']);
});

test('a log whose start offset lies within its first batch moves, and keeps that offset', async () => {
  const { fixture, manager, healthy } = await twoDisks();
  healthy.appendAsLeader(batchOf(['a', 'b', 'c']), { leaderEpoch: 0 });
  await fixture.settle();
  healthy.updateHighWatermark(3);
  healthy.maybeIncrementLogStartOffset(2);
  const future = manager.moves.begin(at('healthy'), '/b');
  await manager.moves.copy(at('healthy'), 1 << 20);
  assert.deepEqual([future.logStartOffset, future.logEndOffset], [2, 3]);
});

test('deletes a log at any step of its cleaning without a failure of the directory', async () => {
  for (let steps = 0, isCleaned = false; !isCleaned; steps++) {
    assert.ok(steps < 1000, 'the cleaning does not end');
    const config = { compact: true, minCleanableDirtyRatio: 0, segmentBytes: 100 };
    const { fixture, manager, slow } = await twoDisks(config);
    fixture.append(manager, 'slow', 0, 'a', 'a', 'a');
    await fixture.settle();
    slow.updateHighWatermark(3);

    const cleaning = manager.cleaner!.cleanDirtiest().then((isComplete) => {
      isCleaned = isComplete;
    });
    for (let step = 0; step < steps; step++) await Promise.resolve(fixture.clock.runSoon());
    manager.delete(at('slow'));
    await fixture.settle();
    await cleaning;
    await manager.close();
    assert.deepEqual(fixture.failures, [], `after ${steps} steps`);
  }
});
