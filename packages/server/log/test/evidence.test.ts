/** Nothing is deleted on the word of an index, a checkpoint or a second copy, unless the records confirm it. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { StorageError } from '@skarab/base';
import { defaultLogConfig } from '@skarab/config';
import type { Storage } from '@skarab/storage';
import { segmentFileName } from '../src/core/file-names.ts';
import type { PartitionLog } from '../src/core/partition-log.ts';
import { closePartitionLog } from '../src/host/open-log.ts';
import { appendValues, batchOf, LogFixture, namesIn, readAll, START_MS, valuesOf } from '../src/testing/log-fixture.ts';
import { at, IDS, ManagerFixture } from '../src/testing/manager-fixture.ts';

const HOUR_MS = 3_600_000;
const [OLD, FRESH] = [START_MS - 10 * HOUR_MS, START_MS];
const BATCH_BYTES = batchOf(['a']).length;

const fileOf = (suffix: string, baseOffset = 0): string => `/data/t-0/${segmentFileName(baseOffset, suffix)}`;

/** Returns a closed log with a batch for each timestamp, and a retention of one hour. */
async function closedLog(timestamps: readonly number[], segmentBytes = 1 << 20): Promise<LogFixture> {
  const fixture = new LogFixture({
    config: { retentionMs: HOUR_MS, indexIntervalBytes: 100, segmentBytes, segmentMs: 100 * HOUR_MS },
  });
  const log = fixture.open();
  for (const [i, timestamp] of timestamps.entries()) appendValues(fixture, log, [String(i % 10)], { timestamp });
  await closePartitionLog(fixture.host, log);
  return fixture;
}

/** Applies retention, also after the work that it has started in the background. */
function retain(fixture: LogFixture, log = fixture.open()): PartitionLog {
  log.updateHighWatermark(log.logEndOffset);
  for (let round = 0; round < 20; round++) {
    log.deleteOldSegments();
    fixture.clock.advance(1);
  }
  return log;
}

/** Returns the bytes of the quarantined segments in a log directory. */
function quarantinedBytes(storage: Storage, logDir = '/data'): Buffer {
  const directories = namesIn(storage, logDir).filter((name) => name.endsWith('-stray'));
  const files = directories.flatMap((name) =>
    namesIn(storage, `${logDir}/${name}`).map((file) => `${logDir}/${name}/${file}`),
  );
  return Buffer.concat(files.filter((path) => path.endsWith('.log')).map((path) => storage.readFile(path)!));
}

const rising = (from: number, length: number): number[] => Array.from({ length }, (_, i) => from + i);
const pad = (storage: Storage, path: string): void => storage.file(path).truncate(storage.status(path)!.size + 2400);

describe('retention by time', () => {
  const damages: Readonly<Record<string, (storage: Storage) => void>> = {
    'is padded with zeros (KAFKA-20979)': (storage) => pad(storage, fileOf('.timeindex')),
    'and the offset index are padded': (storage) =>
      ['.timeindex', '.index'].forEach((suffix) => void pad(storage, fileOf(suffix))),
    'has lost its last entries': (storage) => storage.file(fileOf('.timeindex')).truncate(12),
    'is missing, and the segment has an old file time': (storage) => {
      storage.delete(fileOf('.timeindex'));
      storage.setModifiedMs(fileOf('.log'), OLD);
    },
    'has a plausible but old last timestamp': (storage) => {
      const timestamp = Buffer.alloc(8);
      timestamp.writeBigInt64BE(BigInt(OLD + 500));
      storage.file(fileOf('.timeindex')).write([timestamp], storage.status(fileOf('.timeindex'))!.size - 12);
    },
    'has a wrong last timestamp': (storage) =>
      storage.file(fileOf('.timeindex')).write([Buffer.alloc(4)], storage.status(fileOf('.timeindex'))!.size - 12),
  };

  const logs = {
    'at the end': [...rising(OLD, 10), ...rising(FRESH, 10)],
    'in the middle': [OLD, ...rising(OLD - 1000, 99), FRESH, ...rising(OLD - 1000, 100)],
  };

  for (const [damage, apply] of Object.entries(damages)) {
    for (const [where, timestamps] of Object.entries(logs)) {
      test(`keeps fresh records ${where} of a segment whose time index ${damage}`, async () => {
        const fixture = await closedLog(timestamps);
        apply(fixture.storage);
        const log = retain(fixture);
        assert.equal(readAll(log).length, timestamps.length);
        assert.equal(log.offsetForTimestamp(FRESH)?.offset, timestamps.indexOf(FRESH));

        fixture.clock.advance(2 * HOUR_MS);
        assert.deepEqual(readAll(retain(fixture, log)), []);
      });
    }
  }

  test('verifies a long segment in slices, and deletes it afterwards', async () => {
    const fixture = await closedLog([OLD, ...rising(OLD - 1000, 200)]);
    const log = fixture.open();
    log.updateHighWatermark(log.logEndOffset);
    assert.equal(log.deleteOldSegments(), 0);
    for (let slice = 0; slice < 10; slice++) fixture.clock.advance(1);
    assert.equal(log.deleteOldSegments(), 1);
  });

  test('goes by the file time if damage hides some timestamps', async () => {
    const fixture = await closedLog([OLD, OLD - 1, OLD - 2, FRESH, ...rising(OLD - 100, 20)]);
    fixture.storage.file(fileOf('.timeindex')).truncate(12);
    fixture.storage.file(fileOf('.log')).write([Buffer.alloc(4)], BATCH_BYTES + 8);
    assert.equal(retain(fixture).logStartOffset, 0);
  });

  test('copies no segment to remote storage with an unverified timestamp', async () => {
    const fixture = await closedLog(logs['in the middle']);
    fixture.storage.file(fileOf('.timeindex')).truncate(12);
    const log = fixture.open();
    log.roll();
    log.updateHighWatermark(log.logEndOffset);
    assert.equal(log.tier.nextToCopy(), undefined);
    for (let slice = 0; slice < 10; slice++) fixture.clock.advance(1);
    assert.equal(log.tier.nextToCopy()?.maxTimestamp, FRESH);
  });
});

describe('checkpoints', () => {
  for (const logStartOffset of [7, 700]) {
    test(`ignores the log start offset ${logStartOffset} that a cleanly closed log contradicts`, async () => {
      const fixture = await closedLog(rising(FRESH, 10), 3 * BATCH_BYTES);
      assert.equal(readAll(retain(fixture, fixture.open({ logStartOffset }))).length, 10);
    });
  }

  test('ignores a log start offset that the leader epochs do not confirm after a crash', async () => {
    const fixture = await closedLog(rising(FRESH, 10), 3 * BATCH_BYTES);
    assert.equal(fixture.open({ logStartOffset: 7, isClean: false }).logStartOffset, 0);
  });

  for (const startOffset of [1, 2]) {
    test(`keeps an acknowledged deletion up to ${startOffset} of 2 across a crash and a restart`, async () => {
      const fixture = new ManagerFixture();
      const crashing = await fixture.open();
      fixture.append(crashing, 't', 0, 'a', 'b');
      await crashing.host.flushed(crashing.get(at('t'))!);
      crashing.get(at('t'))!.updateHighWatermark(2);
      crashing.get(at('t'))!.maybeIncrementLogStartOffset(startOffset);
      await crashing.persistLogStart(at('t'));
      fixture.storage.crash();

      for (let start = 0; start < 2; start++) {
        const manager = await fixture.open();
        assert.equal(manager.get(at('t'))!.logStartOffset, startOffset);
        await manager.close();
      }
    });
  }

  test('ignores the sizes of an earlier shutdown, since JVM Kafka may have run afterwards', async () => {
    const fixture = new ManagerFixture();
    const manager = await fixture.open();
    fixture.append(manager, 't', 0, 'a');
    manager.get(at('t'))!.roll();
    fixture.append(manager, 't', 0, 'b');
    await manager.close(5);
    for (const suffix of ['.log', '.index', '.timeindex'])
      fixture.storage.delete(`/a/t-0/${segmentFileName(0, suffix)}`);
    fixture.storage.replaceFile('/a/t-0/leader-epoch-checkpoint', Buffer.from('0\n1\n0 1\n'));
    fixture.storage.replaceFile('/a/.kafka_cleanshutdown', Buffer.from('{"version":0,"brokerEpoch":6}'));
    assert.equal((await fixture.open()).get(at('t'))!.damage, null);
  });

  test('quarantines old segments that have been restored beside the one that replaced them', async () => {
    const fixture = new ManagerFixture();
    const manager = await fixture.open();
    for (const value of ['a', 'b', 'c']) fixture.append(manager, 't', 0, value);
    manager.get(at('t'))!.roll();
    fixture.append(manager, 't', 0, 'd');
    await manager.close(5);
    const pathOf = (offset: number): string => `/a/t-0/${segmentFileName(offset, '.log')}`;
    const merged = fixture.storage.readFile(pathOf(0))!;
    const old = Buffer.from(merged.subarray(merged.length / 3, (2 * merged.length) / 3));
    fixture.storage.replaceFile(pathOf(1), old);

    const log = (await fixture.open()).get(at('t'))!;
    assert.deepEqual(
      log.state.segments.all().map(({ baseOffset }) => baseOffset),
      [0, 3],
    );
    assert.deepEqual(readAll(log), ['0:a', '1:b', '2:c', '3:d']);
    assert.deepEqual(quarantinedBytes(fixture.storage, '/a'), old);
  });

  test('warns if a log has lost the start offset that its leader epochs have', async () => {
    const fixture = await closedLog(rising(FRESH, 10));
    const log = fixture.open();
    log.updateHighWatermark(10);
    log.maybeIncrementLogStartOffset(5);
    await closePartitionLog(fixture.host, log);
    await closePartitionLog(fixture.host, fixture.open({ logStartOffset: 5 }));
    assert.equal(fixture.warnings.length, 0);

    assert.equal(fixture.open().logStartOffset, 0);
    assert.match(fixture.warnings.join(), /delete them again/);
  });

  test('ignores a log start offset within the log if no leader epochs confirm it', async () => {
    const fixture = await closedLog(rising(FRESH, 10), 3 * BATCH_BYTES);
    fixture.storage.delete('/data/t-0/leader-epoch-checkpoint');
    assert.equal(fixture.open({ logStartOffset: 7 }).logStartOffset, 0);
  });

  test('finds an open transaction although a cleanly closed log has lost its snapshots', async () => {
    const fixture = new LogFixture();
    const log = fixture.open();
    const producer = { producerId: 1, producerEpoch: 0, isTransactional: true };
    appendValues(fixture, log, ['a'], producer, { origin: 'coordinator' });
    await closePartitionLog(fixture.host, log);
    fixture.storage.delete(fileOf('.snapshot', 1));
    const loaded = fixture.open();
    loaded.updateHighWatermark(1);
    assert.equal(loaded.lastStableOffset, 0);
  });

  test('does not take the epochs that it has recovered for the start of the log', async () => {
    const fixture = await closedLog(rising(FRESH, 10), 3 * BATCH_BYTES);
    for (const path of ['/data/t-0/leader-epoch-checkpoint', fileOf('.index', 3)]) fixture.storage.delete(path);
    assert.equal(fixture.open({ logStartOffset: 700 }).logStartOffset, 0);
  });

  test('quarantines a log that ends before its start offset after a crash', async () => {
    const fixture = await closedLog(rising(FRESH, 10), 3 * BATCH_BYTES);
    assert.equal(fixture.open({ logStartOffset: 700, isClean: false }).logEndOffset, 700);
    assert.equal(valuesOf(quarantinedBytes(fixture.storage)).length, 10);
  });

  for (const [what, text] of [
    ['empty', ''],
    ['outdated', '0\n1\n0 0\n'],
    ['without its beginning', '0\n1\n3 2\n'],
  ]) {
    test(`reads the leader epochs from the batches if their checkpoint is ${what}`, async () => {
      const fixture = new LogFixture();
      const log = fixture.open();
      for (const leaderEpoch of [0, 0, 3, 3]) appendValues(fixture, log, ['a'], {}, { leaderEpoch });
      await closePartitionLog(fixture.host, log);
      fixture.storage.replaceFile('/data/t-0/leader-epoch-checkpoint', Buffer.from(text!));
      assert.deepEqual(fixture.open().epochEntries, [
        { epoch: 0, startOffset: 0 },
        { epoch: 3, startOffset: 2 },
      ]);
    });
  }
});

describe('recovery', () => {
  for (const [field, position] of [
    ['records', BATCH_BYTES - 3],
    ['length', 10],
  ] as const) {
    test(`quarantines everything after a batch with damaged ${field}`, async () => {
      const fixture = await closedLog(rising(FRESH, 10), 4 * BATCH_BYTES);
      fixture.storage.file(fileOf('.log')).write([Buffer.from([0x7f])], BATCH_BYTES + position);
      assert.deepEqual(readAll(fixture.open({ isClean: false })), ['0:0']);

      fixture.clock.advance(HOUR_MS);
      await fixture.settle();
      const kept = quarantinedBytes(fixture.storage).subarray(BATCH_BYTES);
      assert.deepEqual(
        valuesOf(kept),
        rising(2, 8).map((offset) => `${offset}:${offset}`),
      );
      assert.equal(fixture.host.quarantine.list('/data').length, 1);
    });
  }

  for (const [what, size] of [
    ['a torn write', 2 * BATCH_BYTES - 2],
    ['preallocated space', 100_000],
  ] as const) {
    test(`quarantines nothing for ${what}`, async () => {
      const fixture = await closedLog(rising(FRESH, 2));
      fixture.storage.file(fileOf('.log')).truncate(size);
      fixture.open({ isClean: false });
      assert.deepEqual(namesIn(fixture.storage, '/data'), ['t-0']);
    });
  }
});

describe('a truncation', () => {
  test('above the high watermark needs no preparation', async () => {
    const log = (await closedLog(rising(FRESH, 10))).open();
    log.updateHighWatermark(5);
    assert.equal(log.prepareTruncation(5), true);
  });

  test('below the high watermark waits until the records are quarantined', async () => {
    const fixture = await closedLog(rising(FRESH, 10), 4 * BATCH_BYTES);
    const log = fixture.open();
    log.updateHighWatermark(10);
    assert.deepEqual([log.prepareTruncation(2), log.prepareTruncation(2)], [false, false]);
    await fixture.settle();
    assert.equal(log.prepareTruncation(2), true);
    log.truncateTo(2);

    fixture.clock.advance(HOUR_MS);
    await fixture.settle();
    assert.deepEqual(readAll(log), ['0:0', '1:1']);
    assert.deepEqual(
      valuesOf(quarantinedBytes(fixture.storage)),
      rising(2, 8).map((offset) => `${offset}:${offset}`),
    );
  });
});

describe('log directories', () => {
  const logDirs = ['/a', '/b'];

  /** Writes `t-0` with a batch for each epoch, in a process that sees only this directory. */
  async function write(fixture: ManagerFixture, logDir: string, epochs: readonly number[]): Promise<void> {
    const manager = await fixture.open({ logDirs: [logDir] });
    const log = manager.getOrCreate(at('t'));
    for (const leaderEpoch of epochs) log.appendAsLeader(batchOf(['a']), { leaderEpoch });
    await manager.close();
  }

  test('quarantines a second log that the more recent one does not contain, and reports it at each start', async () => {
    const fixture = new ManagerFixture();
    await write(fixture, '/a', [2]);
    await write(fixture, '/b', [0, 0, 0]);
    for (let start = 0; start < 2; start++) {
      const manager = await fixture.open({ logDirs });
      fixture.clock.advance(HOUR_MS);
      await fixture.settle();
      assert.deepEqual([manager.get(at('t'))!.logDir, manager.quarantined().length], ['/a', 1]);
      assert.equal(valuesOf(quarantinedBytes(fixture.storage, '/b')).length, 3);
      await manager.close();
    }
  });

  test('deletes a second log that is a prefix of the other', async () => {
    const fixture = new ManagerFixture();
    await write(fixture, '/a', [0, 0, 2]);
    await write(fixture, '/b', [0, 0]);
    const manager = await fixture.open({ logDirs });
    assert.deepEqual([manager.get(at('t'))!.logDir, manager.quarantined()], ['/a', []]);
  });

  test('does not expect the records of a quarantined log from a new topic of its name', async () => {
    const committedAfter = async (isStray: boolean): Promise<number> => {
      const fixture = new ManagerFixture();
      const writer = await fixture.open();
      fixture.append(writer, 't', 0, 'a', 'b');
      writer.get(at('t'))!.updateHighWatermark(2);
      await writer.close();
      return (await fixture.open({ isStray: () => isStray })).directories.takeCommittedOffsets()(at('t'));
    };
    assert.deepEqual([await committedAfter(false), await committedAfter(true)], [2, 0]);
  });

  test('keeps a deletion that only the older of two logs has', async () => {
    const fixture = new ManagerFixture();
    await write(fixture, '/a', [0, 0, 0]);
    await write(fixture, '/b', [0, 0]);
    const deleting = await fixture.open({ logDirs: ['/b'] });
    deleting.get(at('t'))!.updateHighWatermark(2);
    deleting.get(at('t'))!.maybeIncrementLogStartOffset(1);
    await deleting.close();

    const { logDir, logStartOffset } = (await fixture.open({ logDirs })).get(at('t'))!;
    assert.deepEqual([logDir, logStartOffset], ['/a', 1]);
  });

  for (const cut of logDirs) {
    test(`keeps the complete one of two logs with the same end if that in ${cut} lacks a segment`, async () => {
      const fixture = new ManagerFixture();
      for (const logDir of logDirs) {
        const writer = await fixture.open({ logDirs: [logDir] });
        const log = writer.getOrCreate(at('t'));
        for (const value of ['a', 'b']) {
          log.roll();
          log.appendAsLeader(batchOf([value]), { leaderEpoch: 0 });
        }
        await writer.close();
      }
      fixture.storage.delete(`${cut}/t-0/${segmentFileName(0, '.log')}`);
      assert.deepEqual(readAll((await fixture.open({ logDirs })).get(at('t'))!), ['0:a', '1:b']);
    });
  }

  test('does not serve an incomplete copy when the disk of the log is gone', async () => {
    const fixture = new ManagerFixture();
    await write(fixture, '/a', [0, 0, 0]);
    const moving = await fixture.open({ logDirs });
    moving.moves.begin(at('t'), '/b');
    await moving.moves.copy(at('t'), 1);
    await moving.close();

    const manager = await fixture.open({ logDirs: ['/b'], isAssigned: (_, id) => id === IDS.a });
    assert.deepEqual([manager.logs(), manager.quarantined().length], [[], 1]);
  });

  test('creates no log in the mount point of a disk that was unmounted', async () => {
    const fixture = new ManagerFixture();
    const manager = await fixture.open({ logDirs, configFor: () => defaultLogConfig });
    fixture.storage.rename('/b', '/unmounted');
    fixture.storage.makeDirectory('/b');
    assert.throws(() => manager.getOrCreate(at('t'), { directory: '/b' }), StorageError);
    assert.deepEqual([namesIn(fixture.storage, '/b'), manager.onlineDirectories()], [[], ['/a']]);
  });
});
