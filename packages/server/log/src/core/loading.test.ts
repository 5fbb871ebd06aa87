import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { describe, test } from 'node:test';
import { CorruptDataError, seededRandom } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { FaultyStorage } from '@skarab/storage/testing';
import { closePartitionLog, openPartitionLog } from '../host/open-log.ts';
import {
  appendValues,
  batchOf,
  LOG_DIR,
  LogFixture,
  namesIn,
  readAll,
  readValues,
  START_MS,
} from '../testing/log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';

const config = { segmentBytes: 200, indexIntervalBytes: 1 };
const producer = { producerId: 5, producerEpoch: 0 };

/** A log of ten one-record batches of one producer, two per segment. */
async function tenRecords(): Promise<{ fixture: LogFixture; log: PartitionLog }> {
  const fixture = new LogFixture({ config });
  const log = fixture.open();
  for (let i = 0; i < 10; i++) {
    const options = { ...producer, baseSequence: i, timestamp: START_MS + i };
    log.appendAsLeader(batchOf([`v${i}`], options), { leaderEpoch: i < 5 ? 0 : 1 });
    fixture.endTurn();
  }
  await fixture.settle();
  return { fixture, log };
}

const allValues = Array.from({ length: 10 }, (_, i) => `${i}:v${i}`);

const file = (name: string): string => `${LOG_DIR}/t-0/${name}`;

/** Resends the ten batches from `first` on; returns the resulting error codes and offsets. */
function sendAgain(log: PartitionLog, first: number): [errorCode: number, firstOffset: number][] {
  return Array.from({ length: 10 - first }, (_, i) => {
    const options = { ...producer, baseSequence: first + i, timestamp: START_MS + first + i };
    const { errorCode, firstOffset } = log.appendAsLeader(batchOf([`v${first + i}`], options), { leaderEpoch: 1 });
    return [errorCode, firstOffset];
  });
}

const lastFive = [5, 6, 7, 8, 9].map((offset) => [0, offset]);

describe('after a clean shutdown', () => {
  test('recognizes the last five batches of a producer as duplicates, across segments', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    for (let stop = 0; stop < 2; stop++) {
      const reopened = fixture.open();
      assert.deepEqual(sendAgain(reopened, 5), lastFive);
      assert.deepEqual(sendAgain(reopened, 4)[0], [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, -1]);
      assert.equal(reopened.logEndOffset, 10);
      reopened.complete();
    }
  });

  for (const position of [-1_477_055_933, 0x7fffffff, 3]) {
    test(`recognizes them if an index has a batch at ${position}`, async () => {
      const { fixture, log } = await tenRecords();
      log.complete();
      const index = fixture.storage.file(file('00000000000000000006.index'));
      const last = Buffer.alloc(4);
      last.writeInt32BE(position);
      assert.ok(index.size() >= 8);
      index.write([last], index.size() - 4);
      assert.deepEqual(sendAgain(fixture.open(), 5), lastFive);
    });
  }

  test('reads only the end of a long segment to find them', () => {
    const fixture = new LogFixture({ config: { segmentBytes: 10_000_000 } });
    const log = fixture.open();
    const big = (baseSequence: number) => batchOf(['x'.repeat(100_000)], { ...producer, baseSequence });
    for (let i = 0; i < 30; i++) {
      log.appendAsLeader(big(i), { leaderEpoch: 0 });
      fixture.endTurn();
    }
    log.complete();
    // Damage that a read from the start would find.
    fixture.storage.file(file('00000000000000000000.log')).write([Buffer.alloc(30)], 0);
    const reopened = fixture.open();
    const again = [25, 26, 27, 28, 29].map((i) => reopened.appendAsLeader(big(i), { leaderEpoch: 0 }));
    assert.deepEqual(
      again.map(({ isDuplicate, firstOffset }) => [isDuplicate, firstOffset]),
      [25, 26, 27, 28, 29].map((offset) => [true, offset]),
    );
  });

  test('does not recognize batches of the previous epoch', async () => {
    const { fixture, log } = await tenRecords();
    appendValues(fixture, log, ['a'], { ...producer, producerEpoch: 1, baseSequence: 0 });
    log.complete();
    const reopened = fixture.open();
    assert.deepEqual(sendAgain(reopened, 9), [[ErrorCode.INVALID_PRODUCER_EPOCH, -1]]);
    const again = appendValues(fixture, reopened, ['a'], { ...producer, producerEpoch: 1, baseSequence: 0 });
    assert.deepEqual([again.isDuplicate, again.firstOffset], [true, 10]);
  });

  test('does not recognize batches from before the producer expired, since new records may reuse their sequences', async () => {
    const { fixture, log } = await tenRecords();
    log.state.producers.removeExpired(Number.MAX_SAFE_INTEGER, 1);
    log.complete();
    const forgetful = fixture.open();
    assert.deepEqual(forgetful.activeProducers(), []);
    for (const i of [6, 7]) appendValues(fixture, forgetful, [`w${i}`], { ...producer, baseSequence: i });
    forgetful.complete();
    const reopened = fixture.open();
    const { isDuplicate, firstOffset } = appendValues(fixture, reopened, ['w8'], { ...producer, baseSequence: 8 });
    assert.deepEqual([isDuplicate, firstOffset], [false, 12]);
  });

  test('recognizes the batches after a damaged segment', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    fixture.storage.file(file('00000000000000000006.log')).write([Buffer.alloc(30)], 0);
    assert.deepEqual(sendAgain(fixture.open(), 8), lastFive.slice(3));
  });

  test('restores records, producers, epochs and recovery point', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    const reopened = fixture.open();
    assert.deepEqual(readAll(reopened), allValues);
    assert.deepEqual(reopened.activeProducers(), log.activeProducers());
    assert.deepEqual(reopened.epochEntries, log.epochEntries);
    assert.deepEqual([reopened.recoveryPoint, reopened.segmentBaseOffsets], [10, log.segmentBaseOffsets]);
    assert.equal(appendValues(fixture, reopened, ['v10'], { ...producer, baseSequence: 10 }).firstOffset, 10);
  });

  test('reads only the end of the last segment', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    for (const base of log.segmentBaseOffsets.slice(0, -1)) {
      fixture.storage.file(file(`${String(base).padStart(20, '0')}.log`)).write([Buffer.alloc(30)], 0);
    }
    assert.equal(fixture.open().logEndOffset, 10);
  });

  test('rebuilds a missing index', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    const index = file('00000000000000000004.index');
    const before = Buffer.from(fixture.storage.readFile(index)!);
    fixture.storage.delete(index);
    fixture.storage.delete(file('00000000000000000004.timeindex'));
    const reopened = fixture.open();
    assert.deepEqual(Buffer.from(fixture.storage.readFile(index)!), before);
    assert.deepEqual(readAll(reopened), allValues);
    assert.equal(reopened.offsetForTimestamp(START_MS + 5)?.offset, 5);
  });

  test('deletes an index without its segment', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    fixture.storage.file(file('00000000000000000099.index')).write([Buffer.alloc(8)], 0);
    fixture.open();
    assert.ok(!namesIn(fixture.storage, log.directory).includes('00000000000000000099.index'));
  });

  test('restores the log start offset, and starts over if the log ends before it', async () => {
    const { fixture, log } = await tenRecords();
    log.updateHighWatermark(10);
    log.maybeIncrementLogStartOffset(5);
    await closePartitionLog(fixture.host, log);
    const reopened = fixture.open({ logStartOffset: 5 });
    assert.deepEqual([reopened.logStartOffset, reopened.highWatermark], [5, 5]);
    assert.deepEqual(reopened.epochEntries, [{ epoch: 1, startOffset: 5 }]);
    const emptied = fixture.open({ logStartOffset: 50, isClean: false });
    assert.deepEqual([emptied.logStartOffset, emptied.logEndOffset, emptied.segmentBaseOffsets], [50, 50, [50]]);
  });
});

/** A log replicated from a compacted leader: offsets 2 to 9 are missing between its two segments. */
async function withGap(
  offsets = [0, 1, 10, 11],
): Promise<{ storage: FaultyStorage; open: (options?: object) => PartitionLog }> {
  const storage = new FaultyStorage(seededRandom(1), { nowMs: () => START_MS });
  const fixture = new LogFixture({ storage: storage.attach(), config });
  const log = fixture.open();
  for (const baseOffset of offsets) {
    log.appendAsFollower(batchOf(['v'], { baseOffset }), { leaderEpoch: 0 });
    fixture.endTurn();
  }
  await fixture.host.flushed(log);
  assert.deepEqual(log.segmentBaseOffsets, [0, 10]);
  return {
    storage,
    open: (options = {}) => new LogFixture({ storage: storage.attach(), config }).open({ isClean: false, ...options }),
  };
}

describe('a gap between segments of a topic that is not compacted now', () => {
  test('is kept after a process crash', async () => {
    const { open } = await withGap();
    for (let i = 0; i < 2; i++)
      assert.deepEqual(readAll(open({ mayHaveLostPower: false })), ['0:v', '1:v', '10:v', '11:v']);
  });

  test('is kept after a power loss if the log was compacted', async () => {
    const { storage, open } = await withGap();
    storage.crash();
    assert.deepEqual(readAll(open({ wasCompacted: true })), ['0:v', '1:v', '10:v', '11:v']);
  });

  test('is kept after a power loss if other offsets are missing too', async () => {
    const { storage, open } = await withGap([0, 2, 10, 11]);
    storage.crash();
    assert.deepEqual(readAll(open()), ['0:v', '2:v', '10:v', '11:v']);
  });

  test('ends the log after a power loss otherwise', async () => {
    const { storage, open } = await withGap();
    storage.crash();
    assert.deepEqual(readAll(open()), ['0:v', '1:v']);
  });
});

describe('after an unclean shutdown', () => {
  test('recognizes the last five batches of a producer as duplicates, across segments', async () => {
    const { fixture } = await tenRecords();
    assert.deepEqual(sendAgain(fixture.open({ isClean: false }), 5), lastFive);
  });

  test('recognizes the last five batches of a producer as duplicates within one segment, even after a second crash', async () => {
    const fixture = new LogFixture({ config: { segmentBytes: 1_000_000 } });
    const log = fixture.open();
    const batch = (i: number) => batchOf([`v${i}`], { ...producer, baseSequence: i, timestamp: START_MS + i });
    for (let i = 0; i < 10; i++) {
      log.appendAsLeader(batch(i), { leaderEpoch: 0 });
      fixture.endTurn();
    }
    await fixture.settle();
    for (let stop = 0; stop < 2; stop++) {
      const reopened = fixture.open({ isClean: false });
      for (let i = 5; i < 10; i++) {
        const { errorCode, firstOffset } = reopened.appendAsLeader(batch(i), { leaderEpoch: 0 });
        assert.deepEqual([errorCode, firstOffset], [0, i], `batch ${i}`);
      }
      assert.equal(reopened.logEndOffset, 10);
    }
  });

  test('truncates an incomplete batch, and restores producers and epochs of the remaining ones', async () => {
    const { fixture, log } = await tenRecords();
    const last = fixture.storage.file(file('00000000000000000008.log'));
    last.truncate(last.size() - 10);

    const progress: number[] = [];
    const reopened = await openPartitionLog(fixture.host, `${LOG_DIR}/t-0`, {
      config: log.config,
      isClean: false,
      recoveryPoint: 4,
      onProgress: (left) => progress.push(left),
    });
    assert.deepEqual(progress, [3, 2, 1]);
    assert.deepEqual(readAll(reopened), allValues.slice(0, 9));
    assert.deepEqual(
      reopened.activeProducers().map((p) => [p.producerId, p.lastSequence, p.lastDataOffset]),
      [[5, 8, 8]],
    );
    assert.deepEqual([reopened.recoveryPoint, reopened.epochEntries.length], [4, 2]);
    assert.equal(appendValues(fixture, reopened, ['again'], { ...producer, baseSequence: 9 }).firstOffset, 9);
  });

  test('syncs records again that were appended after a truncation shortly before the crash', async () => {
    const { fixture, log } = await tenRecords();
    log.truncateTo(5);
    const reopened = fixture.open({ isClean: false, recoveryPoint: 10 });
    assert.equal(reopened.recoveryPoint, 5);
    appendValues(fixture, reopened, ['new']);
    await fixture.host.flushed(reopened);
    assert.equal(reopened.recoveryPoint, 6);
  });

  test('removes everything after a corrupt batch', async () => {
    const { fixture } = await tenRecords();
    fixture.storage.file(file('00000000000000000004.log')).write([Buffer.from([0xff])], 70);
    // After a power loss, the gap alone would end the log.
    const reopened = fixture.open({ isClean: false, mayHaveLostPower: false });
    assert.deepEqual([reopened.logEndOffset, reopened.segmentBaseOffsets], [4, [0, 2, 4]]);
    assert.deepEqual(readAll(reopened), allValues.slice(0, 4));
    assert.equal(appendValues(fixture, reopened, ['again'], { ...producer, baseSequence: 4 }).firstOffset, 4);
    assert.deepEqual(readAll(reopened).at(-1), '4:again');
  });

  test('keeps the segments after a damaged one below the recovery point', async () => {
    const { fixture } = await tenRecords();
    for (const name of namesIn(fixture.storage, `${LOG_DIR}/t-0`).filter((found) => found.endsWith('.snapshot')))
      fixture.storage.delete(file(name));
    // A length that no batch can have.
    fixture.storage.file(file('00000000000000000002.log')).write([Buffer.alloc(4)], 8);
    const reopened = fixture.open({ isClean: false, recoveryPoint: 8 });
    assert.deepEqual([reopened.logEndOffset, reopened.segmentBaseOffsets], [10, [0, 2, 4, 6, 8]]);
    assert.deepEqual(
      [4, 8].map((startOffset) => readValues(reopened, { startOffset })[0]),
      ['4:v4', '8:v8'],
    );
    assert.deepEqual(sendAgain(reopened, 8), [
      [0, 8],
      [0, 9],
    ]);
    assert.equal(reopened.truncateTo(9), true);
    assert.equal(reopened.logEndOffset, 9);
  });

  test('empties a segment with decreasing offsets', async () => {
    const { fixture } = await tenRecords();
    const last = fixture.storage.file(file('00000000000000000008.log'));
    const bytes = fixture.storage.readFile(last.path)!.slice();
    last.write([bytes], bytes.length);
    const reopened = fixture.open({ isClean: false });
    assert.deepEqual([reopened.logEndOffset, readAll(reopened)], [8, allValues.slice(0, 8)]);
  });

  test('truncates at a batch whose base offset is too low', async () => {
    const { fixture } = await tenRecords();
    fixture.storage.file(file('00000000000000000008.log')).write([Buffer.from([0])], 7);
    const reopened = fixture.open({ isClean: false });
    assert.deepEqual([reopened.logEndOffset, readAll(reopened)], [8, allValues.slice(0, 8)]);
  });

  test('truncates at a batch that has become a message of the oldest format', async () => {
    const { fixture } = await tenRecords();
    fixture.storage.file(file('00000000000000000008.log')).write([Buffer.from([0])], 16);
    const reopened = fixture.open({ isClean: false });
    assert.deepEqual([reopened.logEndOffset, readAll(reopened)], [8, allValues.slice(0, 8)]);
  });

  for (const [what, rest] of [
    ['less than a header', Buffer.alloc(7, 0x5a)],
    ['an incomplete batch', Buffer.alloc(100, 0x5a)],
  ] as const) {
    test(`truncates ${what} even after a clean shutdown`, async () => {
      const { fixture } = await tenRecords();
      const last = fixture.storage.file(file('00000000000000000008.log'));
      const size = fixture.storage.status(last.path)!.size;
      last.write([rest], size);
      const reopened = fixture.open({ isClean: true });
      assert.deepEqual(readAll(reopened), allValues);
      assert.equal(fixture.storage.status(last.path)!.size, size);
      appendValues(fixture, reopened, ['again'], { ...producer, baseSequence: 10 });
      assert.deepEqual(readAll(reopened).at(-1), '10:again');
    });
  }

  test('rebuilds wrong indexes', async () => {
    const { fixture } = await tenRecords();
    const names = namesIn(fixture.storage, `${LOG_DIR}/t-0`).filter((name) => name.endsWith('index'));
    for (const name of names) fixture.storage.file(file(name)).write([Buffer.alloc(96, 0x11)], 0);
    const reopened = fixture.open({ isClean: false });
    assert.deepEqual(readAll(reopened), allValues);
    assert.deepEqual(
      [3, 4, 5].map((ms) => reopened.offsetForTimestamp(START_MS + ms)?.offset),
      [3, 4, 5],
    );
  });

  test('truncates a preallocated file after its last batch', async () => {
    const fixture = new LogFixture({ config: { segmentBytes: 5000, preallocate: true } });
    const log = fixture.open();
    appendValues(fixture, log, ['a']);
    assert.equal(fixture.storage.status(file('00000000000000000000.log'))?.size, 5000);
    const size = log.size;
    const reopened = fixture.open({ isClean: false });
    assert.deepEqual([reopened.logEndOffset, reopened.size], [1, size]);
    assert.equal(fixture.storage.status(file('00000000000000000000.log'))?.size, size);
  });

  test('reads lost leader epochs from the batches', async () => {
    const { fixture, log } = await tenRecords();
    fixture.storage.replaceFile(file('leader-epoch-checkpoint'), Buffer.from('0\n7\n'));
    assert.deepEqual(fixture.open().epochEntries, log.epochEntries);
  });

  // A replica starts an epoch as leader, truncates it as follower, and is killed before it has written the checkpoint
  // again.
  for (const [name, stale] of Object.entries({
    'in the middle of an older one': ['0 0', '1 5', '2 8'],
    'before an older one': ['0 0', '2 3'],
    'after the start of a missing one': ['0 0', '2 8'],
    'at the start of an older one': ['0 0', '2 5', '3 9'],
  })) {
    test(`forgets a truncated leader epoch that the checkpoint has ${name}`, async () => {
      const { fixture, log } = await tenRecords();
      const text = ['0', stale.length, ...stale, ''].join('\n');
      fixture.storage.replaceFile(file('leader-epoch-checkpoint'), Buffer.from(text));
      assert.deepEqual(fixture.open({ isClean: false }).epochEntries, log.epochEntries);
    });
  }

  // A follower truncates, fetches other records, and is killed before it has written either checkpoint again.
  for (const recoveryPoint of [6, 7, 8, 9, 12])
    test(`finds the start of an epoch below the stale recovery point ${recoveryPoint}`, async () => {
      const { fixture, log } = await tenRecords();
      fixture.storage.replaceFile(file('leader-epoch-checkpoint'), Buffer.from('0\n1\n0 0\n'));
      assert.deepEqual(fixture.open({ isClean: false, recoveryPoint }).epochEntries, log.epochEntries);
    });

  test('forgets a truncated leader epoch that the checkpoint has in the middle of a batch', async () => {
    const fixture = new LogFixture();
    const log = fixture.open();
    log.appendAsLeader(batchOf(['a', 'b', 'c']), { leaderEpoch: 0 });
    log.appendAsLeader(batchOf(['d']), { leaderEpoch: 2 });
    await fixture.settle();
    fixture.storage.replaceFile(file('leader-epoch-checkpoint'), Buffer.from('0\n2\n0 0\n1 2\n'));
    assert.deepEqual(fixture.open({ isClean: false }).epochEntries, log.epochEntries);
  });

  test('rejects a topic ID that differs from the one in the directory', () => {
    const fixture = new LogFixture();
    fixture.open({ topicId: '5L6g3nShT-eMCtK--X86sw' });
    assert.equal(fixture.open().topicId, '5L6g3nShT-eMCtK--X86sw');
    assert.throws(() => fixture.open({ topicId: 'JXLYZ-GOTsmMHCIfpWTMOQ' }), CorruptDataError);
  });
});

describe('after a crash during compaction', () => {
  const rename = (fixture: LogFixture, from: string, to: string): void => {
    for (const suffix of ['.log', '.index', '.timeindex']) {
      fixture.storage.rename(file(from.replace('*', suffix)), file(to.replace('*', suffix)));
    }
  };

  test('deletes .deleted and .cleaned files', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    rename(fixture, '00000000000000000000*', '00000000000000000000*.deleted');
    rename(fixture, '00000000000000000008*', '00000000000000000008*.cleaned');
    const reopened = fixture.open();
    assert.deepEqual(reopened.segmentBaseOffsets, [2, 4, 6]);
    assert.deepEqual(
      namesIn(fixture.storage, log.directory).filter((name) => /(deleted|cleaned)$/.test(name)),
      [],
    );
  });

  test('replaces the old segments with complete .swap files', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    rename(fixture, '00000000000000000002*', '00000000000000000002*.swap');
    const name = file('00000000000000000002.log.swap');
    const merged = [2, 4].map((base) =>
      Buffer.from(fixture.storage.readFile(base === 2 ? name : file('00000000000000000004.log'))!),
    );
    fixture.storage.replaceFile(name, Buffer.concat(merged));
    const reopened = fixture.open();
    assert.deepEqual(reopened.segmentBaseOffsets, [0, 2, 6, 8]);
    assert.deepEqual(readAll(reopened), allValues);
  });

  test('deletes the .swap files of an incomplete swap', async () => {
    const { fixture, log } = await tenRecords();
    log.complete();
    for (const suffix of ['.log.swap', '.index.swap']) {
      fixture.storage.replaceFile(file(`00000000000000000004${suffix}`), Buffer.alloc(0));
    }
    fixture.storage.replaceFile(file('00000000000000000002.log.cleaned'), Buffer.alloc(0));
    const reopened = fixture.open();
    assert.deepEqual(readAll(reopened), allValues);
  });
});

test('treats a topic ID that a power loss has truncated as unknown, and rejects a newer version', () => {
  const fixture = new LogFixture();
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ';
  fixture.open({ topicId }).abandon();
  const path = `${LOG_DIR}/t-0/partition.metadata`;
  const whole = Buffer.from(fixture.storage.readFile(path)!);
  for (const length of [0, 1, 10, 25, whole.length - 1]) {
    fixture.storage.replaceFile(path, whole.subarray(0, length));
    const log = fixture.open();
    assert.equal(log.topicId, null, `${length} bytes`);
    assert.equal(log.assignTopicId(topicId), true);
    log.abandon();
  }
  fixture.storage.replaceFile(path, Buffer.from('version: 7\n'));
  assert.throws(() => fixture.open(), CorruptDataError);
});
