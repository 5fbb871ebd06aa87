import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReusedMemory, StorageError } from '@skarab/base';
import type { PartitionLog } from '../core/partition-log.ts';
import { appendValues, batchOf, LOG_DIR, LogFixture, readAll } from '../testing/log-fixture.ts';
import { ThrottledStorage } from '../testing/throttled-storage.ts';

interface Scene {
  readonly storage: ThrottledStorage;
  readonly fixture: LogFixture;
  readonly log: PartitionLog;
}

const large = (letter: string): string => letter.repeat(2000);

function scene(): Scene {
  const storage = new ThrottledStorage();
  const fixture = new LogFixture({ storage, allowsBackgroundWrites: true });
  return { storage, fixture, log: fixture.open() };
}

test('large batches are written in the background, and later ones of the same log after them', async () => {
  const { storage, fixture, log } = scene();
  const other = fixture.open({}, 'u-0');
  appendValues(fixture, log, [large('a')]);
  appendValues(fixture, log, ['b']);
  appendValues(fixture, other, ['c']);
  assert.deepEqual([fixture.appended, log.logEndOffset, storage.pendingWrites], [['u-0:1'], 0, 1]);
  storage.endWrites();
  await fixture.settle();
  assert.deepEqual(fixture.appended, ['u-0:1', 't-0:1', 't-0:2']);
  assert.deepEqual(readAll(log), [`0:${large('a')}`, '1:b']);
  assert.equal(log.isBeingWritten, false);
});

test('a log returns to synchronous writes once the disk is fast', async () => {
  const { storage, fixture, log } = scene();
  appendValues(fixture, log, [large('a')]);
  appendValues(fixture, log, [large('b')]);
  storage.blockingWriteBytes = Number.POSITIVE_INFINITY;
  storage.endWrites();
  await fixture.settle();
  assert.deepEqual([log.logEndOffset, storage.pendingWrites], [2, 0]);
  appendValues(fixture, log, [large('c')]);
  assert.equal(log.logEndOffset, 3);
});

test('an operation that needs the file up to date supersedes the write, whose memory is kept until it ends', async () => {
  const { storage, fixture, log } = scene();
  let isFree = false;
  const bytes = batchOf([large('a')]);
  const memory = new ReusedMemory(new ArrayBuffer(bytes.length), ({ buffer }) => {
    isFree = true;
    new Uint8Array(buffer).fill(0);
  });
  memory.hold();

  const batch = new Uint8Array(memory.buffer);
  batch.set(bytes);
  log.appendAsLeader(batch, { leaderEpoch: 0 });
  fixture.endTurn();
  memory.release();
  log.roll();
  appendValues(fixture, log, ['b']);
  assert.deepEqual([log.state.writtenEndOffset, log.segmentCount], [1, 2]);
  assert.deepEqual([isFree, log.isBeingWritten], [false, true]);
  assert.throws(() => log.truncateTo(0), /before a background write has ended/);

  storage.endWrites();
  await fixture.settle();
  assert.deepEqual([isFree, log.isBeingWritten, log.logEndOffset], [true, false, 2]);
  assert.deepEqual(readAll(log), [`0:${large('a')}`, '1:b']);
});

test('a failed write takes the log directory offline', async () => {
  const { storage, fixture, log } = scene();
  appendValues(fixture, log, [large('a')]);
  appendValues(fixture, log, ['b']);
  storage.endWrites(new StorageError(log.directory, 'EIO', 'input/output error'));
  await fixture.settle();
  assert.deepEqual(fixture.failures, [{ logDir: LOG_DIR, errno: 'EIO' }]);
  assert.deepEqual([log.logEndOffset, log.isBeingWritten, storage.pendingWrites], [0, false, 0]);
});

test('nothing tries to write a log of a failed log directory again', async () => {
  const { storage, fixture, log } = scene();
  // So many bytes would be written before the event loop continues, which could then not report the failure.
  appendValues(fixture, log, ['a'.repeat(300_000)]);
  await fixture.settle();
  storage.endWrites(new StorageError(log.directory, 'EIO', 'input/output error'));
  await fixture.settle();
  assert.deepEqual(fixture.failures, [{ logDir: LOG_DIR, errno: 'EIO' }]);
});

test('if the index of a written batch cannot be written, the log directory goes offline', async () => {
  const { storage, fixture } = scene();
  const log = fixture.open({ config: { indexIntervalBytes: 0 } }, 'u-0');
  for (let i = 0; i < 600; i++) log.appendAsLeader(batchOf(['a']), { leaderEpoch: 0 });
  fixture.endTurn();
  log.state.segments.active.offsetIndex.entries.file.write = () => {
    throw new StorageError(log.directory, 'ENOSPC', 'no space left on device');
  };
  storage.endWrites();
  await fixture.settle();
  assert.deepEqual([fixture.failures, log.logEndOffset], [[{ logDir: LOG_DIR, errno: 'ENOSPC' }], 0]);
});

test('batches become visible if another operation writes them before their turn in the background', async () => {
  const { storage, fixture, log } = scene();
  const others = [fixture.open({}, 'u-0'), fixture.open({}, 'v-0')];
  for (const each of [...others, log]) appendValues(fixture, each, [large('a')]);
  log.startLeaderEpoch(1);
  assert.equal(storage.pendingWrites, 2);
  storage.endWrites();
  await fixture.settle();
  assert.deepEqual(fixture.appended, ['u-0:1', 'v-0:1', 't-0:1']);
});

test('above the limit of waiting bytes, only the batches that exceed it are written synchronously', async () => {
  const { storage, fixture } = scene();
  const config = { maxMessageBytes: 1 << 30 };
  const [first, second] = [fixture.open({ config }, 'u-0'), fixture.open({ config }, 'v-0')];
  // Key and value make 40 MiB.
  for (const log of [first, second]) {
    appendValues(fixture, log, ['a'.repeat(20 << 20)]);
    await fixture.settle();
  }
  assert.deepEqual([first.logEndOffset, second.logEndOffset, storage.pendingWrites], [0, 1, 1]);
  appendValues(fixture, first, ['b']);
  assert.equal(first.logEndOffset, 0);
  storage.endWrites();
  await fixture.settle();
  assert.equal(first.logEndOffset, 2);
});

test('while many logs wait for the background, only very large writes join them', () => {
  const { fixture, log } = scene();
  const crowd = Array.from({ length: 16 }, (_, index) => fixture.open({}, `u-${index}`));
  for (const each of [...crowd, log]) appendValues(fixture, each, [large('a')]);
  assert.deepEqual(fixture.appended, ['t-0:1']);
  appendValues(fixture, log, ['b'.repeat(32 * 1024)]);
  assert.deepEqual(fixture.appended, ['t-0:1']);
});

test('a deleted log needs no further writes', async () => {
  const { storage, fixture, log } = scene();
  appendValues(fixture, log, [large('a')]);
  appendValues(fixture, log, [large('b')]);
  log.abandon();
  storage.endWrites();
  await fixture.settle();
  assert.deepEqual([log.isBeingWritten, storage.pendingWrites, fixture.appended], [false, 0, []]);
});
