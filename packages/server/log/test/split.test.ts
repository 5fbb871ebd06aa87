/**
 * Segments with offsets out of range for their indexes: recovery and compaction split them, even after failures in
 * between.
 */

import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { describe, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { RecordBatch } from '@skarab/records';
import { FaultyStorage, type StorageOperation } from '@skarab/storage/testing';
import { decodeEpochs } from '../src/core/checkpoint-text.ts';
import { LEADER_EPOCH_CHECKPOINT } from '../src/core/file-names.ts';
import { findOffset } from '../src/core/reading.ts';
import { closePartitionLog, openPartitionLog, type PartitionLog } from '../src/index.ts';
import { batchOf, LOG_DIR, LogFixture, namesIn, readAll, START_MS } from '../src/testing/log-fixture.ts';
import { cleanerOf } from './cleaner-fixture.ts';

const FAR = 2 ** 31;
const DIRECTORY = `${LOG_DIR}/t-0`;
const FIRST_LOG = `${DIRECTORY}/00000000000000000000.log`;
const config: Partial<LogConfig> = { indexIntervalBytes: 100, compact: true, delete: false, minCleanableDirtyRatio: 0 };

const offsets = [0, 1, 2, FAR - 1, FAR, FAR + 7, 2 * FAR + 5, 2 * FAR + 6];
const values = offsets.map((offset) => `${offset}:v${offset}`);

const batchAt = (baseOffset: number, partitionLeaderEpoch = 0): Uint8Array => {
  const bytes = batchOf([`v${baseOffset}`], { partitionLeaderEpoch });
  new RecordBatch(bytes).setLastOffset(baseOffset);
  return bytes;
};

/** Creates a durable partition directory that contains only a segment with these offsets. */
async function writeSegment(storage: FaultyStorage, of: readonly number[], tail = Buffer.alloc(0)): Promise<void> {
  storage.makeDirectory(LOG_DIR);
  storage.makeDirectory(DIRECTORY);
  const file = storage.file(FIRST_LOG);
  file.write([...of.map((offset) => batchAt(offset)), tail], 0);
  await file.sync();
  await storage.syncDirectory(DIRECTORY);
  await storage.syncDirectory(LOG_DIR);
}

function newStorage(seed = 1): FaultyStorage {
  return new FaultyStorage(seededRandom(seed), { nowMs: () => START_MS });
}

function open(fixture: LogFixture, isClean = false): Promise<PartitionLog> {
  return openPartitionLog(fixture.host, DIRECTORY, { config: { ...defaultLogConfig, ...config }, isClean });
}

function transientNames(storage: FaultyStorage): string[] {
  return namesIn(storage, DIRECTORY).filter((name) => /\.(cleaned|swap)$/.test(name));
}

describe('recovery', () => {
  test('splits a segment and keeps every byte', async () => {
    const storage = newStorage();
    await writeSegment(storage, offsets);
    const before = Buffer.from(storage.readFile(FIRST_LOG)!);
    const log = await open(new LogFixture({ storage }));
    assert.deepEqual(log.segmentBaseOffsets, [0, FAR, 2 * FAR + 5]);
    assert.deepEqual(readAll(log), values);
    assert.deepEqual(
      Buffer.concat(log.state.segments.all().map((segment) => storage.readFile(segment.log.path)!)),
      before,
    );
    assert.deepEqual(transientNames(storage), []);
    for (const offset of offsets) assert.equal(findOffset(log.state, offset).offset, offset);
  });

  test('keeps the leader epochs of all batches in the checkpoint', async () => {
    const storage = newStorage();
    await writeSegment(storage, offsets, Buffer.from(batchAt(2 * FAR + 7, 3)));
    const fixture = new LogFixture({ storage });
    const log = await open(fixture);
    const entries = [
      { epoch: 0, startOffset: 0 },
      { epoch: 3, startOffset: 2 * FAR + 7 },
    ];
    assert.deepEqual(log.state.epochs.entries, entries);
    await closePartitionLog(fixture.host, log);
    fixture.clock.advance(2000);
    await fixture.settle();
    const path = `${DIRECTORY}/${LEADER_EPOCH_CHECKPOINT}`;
    assert.deepEqual(decodeEpochs(storage.readFile(path), path), entries);
  });

  test('splits a segment without an index after a clean shutdown', async () => {
    const storage = newStorage();
    await writeSegment(storage, offsets);
    assert.deepEqual(readAll(await open(new LogFixture({ storage }), true)), values);
  });

  test('leaves an empty segment at the old base offset if all batches are out of its range', async () => {
    const storage = newStorage();
    await writeSegment(storage, [FAR + 3, FAR + 4]);
    const log = await open(new LogFixture({ storage }));
    assert.deepEqual(log.segmentBaseOffsets, [0, FAR + 3]);
    assert.deepEqual(readAll(log), [`${FAR + 3}:v${FAR + 3}`, `${FAR + 4}:v${FAR + 4}`]);
    assert.equal(log.logStartOffset, 0);
  });

  test('also truncates an incomplete batch at the end', async () => {
    for (const tail of [
      Buffer.from(batchAt(2 * FAR + 7)).subarray(0, 40),
      Buffer.alloc(300),
      Buffer.alloc(300, 0xff),
    ]) {
      const storage = newStorage();
      await writeSegment(storage, offsets, tail);
      const log = await open(new LogFixture({ storage }));
      assert.deepEqual(readAll(log), values);
      assert.equal(log.logEndOffset, 2 * FAR + 7);
    }
  });

  test('has the same result after a failure at any operation', async () => {
    let failures = 0;
    for (const operation of ['write', 'sync', 'rename', 'delete', 'truncate'] as StorageOperation[]) {
      for (let n = 0; n < 25; n++) {
        const storage = newStorage(n);
        await writeSegment(storage, offsets);
        storage.fail({ operation, errno: 'EIO', after: n });

        const hasFailed = await open(new LogFixture({ storage })).then(
          () => false,
          () => true,
        );
        storage.crash();
        const log = await open(new LogFixture({ storage }));
        assert.deepEqual(readAll(log), values, `${operation} ${n}`);
        assert.deepEqual(transientNames(storage), [], `${operation} ${n}`);
        if (hasFailed) failures++;
      }
    }
    assert.ok(failures > 20, `${failures} failures`);
  });
});

describe('cleaning', () => {
  /** Creates a cleanly closed log that has such a segment with empty indexes, followed by another segment. */
  async function overflowing(storage: FaultyStorage): Promise<{ fixture: LogFixture; log: PartitionLog }> {
    await writeSegment(storage, offsets);
    storage.file(FIRST_LOG.replace('.log', '.index')).write([], 0);
    storage.file(FIRST_LOG.replace('.log', '.timeindex')).write([], 0);
    const fixture = new LogFixture({ storage, config });
    const log = fixture.open();
    log.roll();
    await fixture.settle();
    log.updateHighWatermark(log.logEndOffset);
    return { fixture, log };
  }

  test('splits a segment and then cleans it', async () => {
    const storage = newStorage();
    const { fixture, log } = await overflowing(storage);
    assert.equal(log.segmentCount, 2);
    const cleaner = cleanerOf(fixture, [log]);
    assert.equal(await cleaner.cleanDirtiest(), true);
    assert.deepEqual(log.segmentBaseOffsets.slice(0, 3), [0, FAR, 2 * FAR + 5]);
    assert.deepEqual(readAll(log), values);
    assert.equal(await cleaner.cleanDirtiest(), true);
    assert.deepEqual([readAll(log), cleaner.uncleanableLogs(), fixture.failures], [values, [], []]);
    assert.deepEqual(transientNames(storage), []);
  });

  test('has the same result after a failure at any operation', async () => {
    let failures = 0;
    for (const operation of ['write', 'sync', 'rename', 'delete'] as StorageOperation[]) {
      for (let n = 0; n < 25; n++) {
        const storage = newStorage(n);
        const { fixture, log } = await overflowing(storage);
        await storage.syncDirectory(DIRECTORY);
        storage.fail({ operation, errno: 'EIO', after: n });
        await cleanerOf(fixture, [log]).cleanDirtiest();
        await fixture.settle();
        if (fixture.failures.length > 0) failures++;
        storage.crash();
        const loaded = await open(new LogFixture({ storage }));
        assert.deepEqual(readAll(loaded), values, `${operation} ${n}`);
        assert.deepEqual(transientNames(storage), [], `${operation} ${n}`);
      }
    }
    assert.ok(failures > 20, `${failures} failures`);
  });
});

test('a follower distributes fetched batches over segments whose indexes can hold their offsets', () => {
  const fixture = new LogFixture({ config });
  const log = fixture.open();
  const bytes = Buffer.concat(offsets.map((offset) => batchAt(offset)));
  assert.equal(log.appendAsFollower(bytes, { leaderEpoch: 0 }).errorCode, 0);
  fixture.endTurn();
  assert.deepEqual(log.segmentBaseOffsets, [0, FAR, 2 * FAR + 5]);
  assert.deepEqual(readAll(log), values);
});
