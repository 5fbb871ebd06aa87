import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { describe, test } from 'node:test';
import { StateError, StorageError } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig } from '@skarab/config';
import type { PartitionLog } from '../core/partition-log.ts';
import { batchOf, namesIn, readAll, readValues } from '../testing/log-fixture.ts';
import { at, ManagerFixture as Fixture, IDS } from '../testing/manager-fixture.ts';
import { LogManager } from './log-manager.ts';

describe('LogManager', () => {
  test('restores logs, offsets and broker epoch after a clean shutdown', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open();
    const log = manager.getOrCreate(at('t', 1), { topicId: IDS.b });
    assert.equal(manager.getOrCreate(at('t', 1)), log);

    fixture.append(manager, 't', 1, 'x', 'y');
    fixture.append(manager, 'u', 0, 'z');
    log.updateHighWatermark(2);
    log.maybeIncrementLogStartOffset(1);
    await manager.close(17);
    assert.equal(fixture.text('/a/.kafka_cleanshutdown'), '{"version":0,"brokerEpoch":17}');
    assert.equal(fixture.text('/a/recovery-point-offset-checkpoint'), '0\n2\nt 1 2\nu 0 1\n');
    assert.equal(fixture.text('/a/log-start-offset-checkpoint'), '0\n1\nt 1 1\n');
    assert.equal(fixture.text('/a/replication-offset-checkpoint'), '0\n2\nt 1 2\nu 0 0\n');

    fixture.storage.crash();
    const again = await fixture.open();
    assert.equal(again.directories.previousBrokerEpoch, 17);
    assert.equal(fixture.storage.status('/a/.kafka_cleanshutdown'), null);

    const reopened = again.get(at('t', 1))!;
    assert.deepEqual(
      [reopened.topicId, reopened.logStartOffset, reopened.highWatermark, reopened.recoveryPoint, readValues(reopened)],
      [IDS.b, 1, 2, 2, ['1:y']],
    );
    assert.deepEqual(
      again.logs().map((found) => found.name),
      ['t-1', 'u-0'],
    );

    await again.close();
  });

  test('deletes old snapshots and writes leader epochs only after all logs are recovered', async () => {
    const fixture = new Fixture();
    const first = await fixture.open();
    for (const partition of [0, 1, 2]) fixture.append(first, 't', partition, 'a');
    await first.close();

    const second = await fixture.open();
    const log = second.get(at('t'))!;
    log.appendAsLeader(batchOf(['b']), { leaderEpoch: 1 });
    fixture.clock.runSoon();
    log.abandon();
    for (const directory of second.directories.all) directory.release();

    const look = () => [
      namesIn(fixture.storage, '/a/t-0').filter((name) => name.endsWith('.snapshot.deleted')).length,
      fixture.text('/a/t-0/leader-epoch-checkpoint'),
    ];

    const clock = new ManualClock(fixture.clock.nowMs());
    await fixture.open({ clock, onProgress: () => clock.advance(fixture.config.fileDeleteDelayMs) });
    await fixture.settle();
    assert.deepEqual(look(), [1, '0\n1\n0 0\n']);

    clock.advance(fixture.config.fileDeleteDelayMs);
    await fixture.settle();
    assert.deepEqual(look(), [0, '0\n2\n0 0\n1 1\n']);
  });

  test('recovers from the checkpointed recovery points after an unclean shutdown', async () => {
    const fixture = new Fixture();
    fixture.config = { ...defaultLogConfig, segmentBytes: 200 };
    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a', 'b', 'c', 'd', 'e');
    await manager.host.flushed(manager.get(at('t'))!);
    await manager.checkpoint();
    fixture.append(manager, 't', 0, 'f');
    fixture.storage.crash();

    const progress: [number, number, number][] = [];
    const again = await fixture.open({
      onProgress: ({ logsLoaded, logCount, segmentsLeft }) => progress.push([logsLoaded, logCount, segmentsLeft]),
    });
    assert.deepEqual(progress, [
      [0, 1, 1],
      [1, 1, 0],
    ]);

    const log = again.get(at('t'))!;
    assert.equal(log.recoveryPoint, 5);
    assert.ok(log.logEndOffset >= 5);
    assert.equal(again.directories.previousBrokerEpoch, null);
    await again.close();
  });

  test('renames the directory of a deleted log, and removes it later', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a');
    const log = manager.get(at('t'))!;
    assert.equal(manager.delete(at('t')), true);
    assert.equal(manager.delete(at('t')), false);
    assert.throws(() => readValues(log), StorageError);
    assert.match(log.directory, /^\/a\/t-0\.[0-9a-f]{32}-delete$/);

    await fixture.settle();
    assert.equal(fixture.text('/a/recovery-point-offset-checkpoint'), '0\n0\n');
    assert.equal(manager.getOrCreate(at('t')).logEndOffset, 0);

    fixture.clock.advance(60_000);
    await fixture.settle();
    assert.deepEqual(
      namesIn(fixture.storage, '/a').filter((name) => name.startsWith('t-')),
      ['t-0'],
    );

    manager.delete(at('t'));
    await manager.close();
    const again = await fixture.open();
    assert.deepEqual(again.logs(), []);

    fixture.clock.advance(60_000);
    await fixture.settle();
    assert.deepEqual(
      namesIn(fixture.storage, '/a').filter((name) => name.startsWith('t-')),
      [],
    );
  });

  test('creates a log in the requested directory, or else in the one with the fewest logs that is not cordoned', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open({ logDirs: ['/a', '/b'] });
    const where = (partition: number, directory?: string): string =>
      manager.getOrCreate(at('t', partition), directory === undefined ? {} : { directory }).logDir;
    assert.deepEqual([where(0), where(1), where(2, IDS.b), where(3), where(4, '/b')], ['/a', '/b', '/b', '/a', '/b']);
    manager.directories.cordon(['/a']);
    assert.equal(where(5), '/b');
    manager.directories.cordon(['/a', '/b']);
    assert.equal(where(6), '/a');
    assert.deepEqual(manager.directories.describe(), [
      { path: '/a', id: IDS.a, isOnline: true },
      { path: '/b', id: IDS.b, isOnline: true },
    ]);
    assert.deepEqual([manager.directories.ids('online'), manager.directoryId('/b')], [[IDS.a, IDS.b], IDS.b]);
    await manager.close();
  });

  test('moves a log to another directory', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open({ logDirs: ['/a', '/b'] });
    fixture.append(manager, 't', 0, 'a', 'b');
    const current = manager.get(at('t'))!;
    current.updateHighWatermark(2);
    assert.throws(() => manager.moves.begin(at('t'), '/a'), StateError);

    const future = manager.moves.begin(at('t'), IDS.b);
    assert.equal(future.isFuture, true);

    const { records } = current.read({ startOffset: 0, maxBytes: 10_000, minOneMessage: true, upperBound: 'logEnd' });
    future.appendAsFollower(Buffer.from(records as Uint8Array), { leaderEpoch: 0 });
    fixture.clock.runSoon();
    assert.equal(manager.moves.maybeReplace(at('t')), future);
    assert.deepEqual([future.directory, future.isFuture, future.highWatermark], ['/b/t-0', false, 2]);
    assert.equal(manager.get(at('t')), future);
    assert.deepEqual(readValues(future), ['0:a', '1:b']);

    fixture.append(manager, 't', 0, 'c');
    await manager.close();
    const again = await fixture.open({ logDirs: ['/a', '/b'] });
    assert.deepEqual(readValues(again.get(at('t'))!), ['0:a', '1:b', '2:c']);
    assert.equal(again.getFuture(at('t')), undefined);
    await again.close();
  });

  test('continues without a log directory that has failed', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open({ logDirs: ['/a', '/b'] });
    manager.getOrCreate(at('t', 0), { directory: '/a' });
    manager.getOrCreate(at('t', 1), { directory: '/b' });
    await fixture.settle();
    fixture.storage.fail({ operation: 'write', path: '/a/t-0', errno: 'EIO' });
    fixture.append(manager, 't', 0, 'x');
    fixture.append(manager, 't', 1, 'y');
    assert.deepEqual(fixture.failures, ['/a EIO']);
    assert.deepEqual([manager.get(at('t', 0)), manager.onlineDirectories()], [undefined, ['/b']]);
    assert.deepEqual([manager.directories.ids('online'), manager.directories.ids('offline')], [[IDS.b], [IDS.a]]);
    assert.deepEqual(readValues(manager.get(at('t', 1))!), ['0:y']);
    assert.throws(() => manager.getOrCreate(at('t', 0)), StorageError);
    assert.equal(manager.getOrCreate(at('t', 2), { isNew: true }).logDir, '/b');
    await manager.close();
    assert.equal(fixture.storage.status('/a/.kafka_cleanshutdown'), null);
  });

  test('starts without a log directory that cannot be loaded, but not if there is no other', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open({ logDirs: ['/a', '/b'] });
    manager.getOrCreate(at('t', 0), { directory: '/a' });
    await manager.close();
    fixture.storage.fail({ operation: 'read', path: '/a/t-0', errno: 'EIO' });
    const again = await fixture.open({ logDirs: ['/a', '/b'] });
    await fixture.settle();
    assert.deepEqual([again.onlineDirectories(), fixture.failures], [['/b'], ['/a EIO']]);
    await again.close();
    fixture.storage.fail({ operation: 'read', path: '/a', errno: 'EIO', times: 100 });
    await assert.rejects(fixture.open(), StorageError);
  });

  test('locks the log directory, ignores other directories, and sets stray logs aside', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open();
    await assert.rejects(fixture.open(), StateError);
    manager.getOrCreate(at('stray'));
    manager.getOrCreate(at('kept'));
    fixture.storage.makeDirectory('/a/lost+found');
    fixture.storage.makeDirectory('/a/__cluster_metadata-0');
    await manager.close();
    const again = await fixture.open({ isStray: (log) => log.topicPartition.topic === 'stray' });
    assert.deepEqual(
      again.logs().map((log) => log.name),
      ['kept-0'],
    );
    assert.ok(namesIn(fixture.storage, '/a').some((name) => /^stray-0\.\w+-stray$/.test(name)));
    await again.close();
  });

  test('loads the right log from one directory despite a stray log in another', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open({ logDirs: ['/a'] });
    manager.getOrCreate(at('t'), { topicId: IDS.a });
    await manager.close();
    const other = await fixture.open({ logDirs: ['/b'] });
    other.getOrCreate(at('t'), { topicId: IDS.b });
    await other.close();
    for (const [stray, right] of [
      [IDS.a, IDS.b],
      [IDS.b, undefined],
    ]) {
      const again = await fixture.open({ logDirs: ['/a', '/b'], isStray: (log) => log.topicId === stray });
      assert.equal(again.get(at('t'))?.topicId, right);
      await again.close();
    }
  });

  test('deletes and compacts nothing before start, when configurations may be stale', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a', 'b');
    manager.get(at('t'))!.updateHighWatermark(2);
    await manager.close();
    fixture.clock.advance(30 * 24 * 3_600_000);
    const again = await LogManager.open({ ...fixture.options, storage: fixture.storage.attach() });
    const log = again.get(at('t'))!;
    for (let i = 0; i < 20; i++) {
      fixture.clock.advance(60_000);
      await fixture.settle();
    }
    assert.equal(log.logStartOffset, 0);
    again.start();
    fixture.clock.advance(30_000);
    assert.equal(log.logStartOffset, 2);
    await again.close();
  });

  test('runs retention, flushes, checkpoints and expiration of producers periodically', async () => {
    const fixture = new Fixture();
    fixture.config = { ...defaultLogConfig, retentionMs: 100_000, flushMs: 2000 };
    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a', 'b');

    const log = manager.get(at('t'))!;
    log.updateHighWatermark(2);
    for (let i = 0; i < 6; i++) {
      fixture.clock.advance(1000);
      await fixture.settle();
    }

    assert.equal(log.recoveryPoint, 2);
    assert.equal(fixture.text('/a/replication-offset-checkpoint'), '0\n1\nt 0 2\n');
    for (let i = 0; i < 20; i++) {
      fixture.clock.advance(30_000);
      await fixture.settle();
    }

    assert.deepEqual([log.logStartOffset, log.size], [2, 0]);
    assert.equal(fixture.text('/a/recovery-point-offset-checkpoint'), '0\n1\nt 0 2\n');
    await manager.close();
  });

  test('runs each task at its own interval, at first after the initial delay', async () => {
    const fixture = new Fixture();
    fixture.config = { ...defaultLogConfig, retentionMs: 1 };

    const manager = await fixture.open({
      settings: { producerIdExpirationMs: 1000 },
      intervals: {
        initialDelayMs: 4000,
        retentionCheckMs: 10_000,
        logStartOffsetCheckpointMs: 20_000,
        producerExpirationCheckMs: 30_000,
      },
    });

    const [expired, producer, trimmed] = ['a', 'b', 'c'].map((topic) => manager.getOrCreate(at(topic))) as [
      PartitionLog,
      PartitionLog,
      PartitionLog,
    ];

    /** Gives each task something to do. */
    const fill = (): void => {
      const timestamp = fixture.clock.nowMs();
      expired.appendAsLeader(batchOf(['x'], { timestamp }), { leaderEpoch: 0 });
      const identity = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
      producer.appendAsLeader(batchOf(['x'], { timestamp, ...identity }), { leaderEpoch: 0 });
      trimmed.appendAsLeader(batchOf(['x', 'x'], { timestamp: timestamp + 3_000_000 }), { leaderEpoch: 0 });
      fixture.clock.runSoon();
      for (const log of [expired, trimmed]) log.updateHighWatermark(log.logEndOffset);
      trimmed.maybeIncrementLogStartOffset(trimmed.logEndOffset - 1);
    };

    const isDone = {
      retention: () => expired.size === 0,
      offsets: () => fixture.text('/a/log-start-offset-checkpoint').includes(`c 0 ${trimmed.logStartOffset}\n`),
      producers: () => producer.state.producers.producers.size === 0,
    };

    /** Returns after how many seconds each task has run. */
    const run = async (): Promise<Record<string, number>> => {
      fill();
      const tookSeconds: Record<string, number> = {};
      for (let second = 1; Object.keys(tookSeconds).length < 3 && second < 100; second++) {
        fixture.clock.advance(1000);
        await fixture.settle();
        for (const [task, check] of Object.entries(isDone)) if (check()) tookSeconds[task] ??= second;
      }
      return tookSeconds;
    };

    assert.deepEqual(await run(), { retention: 4, offsets: 4, producers: 4 });
    assert.deepEqual(await run(), { retention: 10, offsets: 20, producers: 30 });
    await manager.close();
  });

  test('writes the index entries of open logs for external readers of the files', async () => {
    const fixture = new Fixture();
    fixture.config = { ...defaultLogConfig, indexIntervalBytes: 1 };
    const manager = await fixture.open();
    for (let i = 0; i < 250; i++) fixture.append(manager, 't', i, 'a', 'b', 'c');

    const sizes = (suffix: string): number =>
      manager.logs().reduce((sum, { directory }) => {
        return sum + fixture.storage.readFile(`${directory}/00000000000000000000.${suffix}`)!.length;
      }, 0);

    const entries: number[][] = [];
    for (let i = 0; i < 3; i++) {
      entries.push([sizes('index') / 8, sizes('timeindex') / 12]);
      fixture.clock.advance(1000);
      await fixture.settle();
    }

    assert.deepEqual(entries, [
      [0, 0],
      [400, 200],
      [500, 250],
    ]);
    await manager.close();
  });

  test('writes the recovery point immediately after a truncation', async () => {
    const fixture = new Fixture();
    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a', 'b');
    const log = manager.get(at('t'))!;
    await manager.host.flushed(log);
    await manager.checkpoint();
    log.truncateTo(1);
    await fixture.settle();
    assert.equal(fixture.text('/a/recovery-point-offset-checkpoint'), '0\n1\nt 0 1\n');
    await manager.close();
  });
});

describe('compaction in LogManager', () => {
  test('keeps the last value of each key, and checkpoints the progress', async () => {
    const fixture = new Fixture();
    fixture.config = {
      ...defaultLogConfig,
      compact: true,
      delete: false,
      segmentBytes: 200,
      minCleanableDirtyRatio: 0,
    };

    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a', 'b', 'a', 'a', 'b', 'c', 'd');
    const log = manager.get(at('t'))!;
    log.updateHighWatermark(7);
    fixture.clock.advance(15_000);
    await fixture.settle();
    // The last cleaned batch is kept, and the active segment is not cleaned.
    assert.deepEqual(readAll(log), ['3:a', '4:b', '5:c', '6:d']);
    await manager.close();
    assert.equal(fixture.text('/a/cleaner-offset-checkpoint'), '0\n1\nt 0 6\n');
  });

  test('leaves gaps that survive a power loss after the topic is no longer compacted', async () => {
    const fixture = new Fixture();
    const config = { ...defaultLogConfig, segmentBytes: 200, minCleanableDirtyRatio: 0 };
    fixture.config = { ...config, compact: true, delete: false };

    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'x', 'a', 'a', 'b', 'c', 'd', 'e');
    const log = manager.get(at('t'))!;
    await manager.host.flushed(log);
    log.updateHighWatermark(7);
    fixture.clock.advance(15_000);
    await fixture.settle();
    const cleaned = ['0:x', '2:a', '3:b', '4:c', '5:d', '6:e'];
    assert.deepEqual([readAll(log), log.segmentBaseOffsets], [cleaned, [0, 2, 4, 6]]);

    fixture.config = config;
    for (let i = 0; i < 2; i++) {
      fixture.storage.crash();
      const again = await fixture.open();
      assert.deepEqual(readAll(again.get(at('t'))!), cleaned);
    }
  });
});

test('deletes many expired segments in one check, but only a few at a time', async (t) => {
  const fixture = new Fixture();
  fixture.config = { ...defaultLogConfig, retentionBytes: 0 };
  const manager = await fixture.open();
  const log = manager.getOrCreate(at('t'));
  for (let count = 0; count < 20; count++) {
    fixture.append(manager, 't', 0, 'a');
    log.roll();
  }
  log.updateHighWatermark(20);

  const { mock } = t.mock.method(log, 'deleteOldSegments');
  await manager.deleteExpired();
  assert.deepEqual(
    mock.calls.map(({ result }) => result),
    [8, 8, 4],
  );
});
