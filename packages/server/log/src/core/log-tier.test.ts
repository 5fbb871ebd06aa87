/** What a tiered log keeps safe for the time after a crash. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { appendValues, LogFixture } from '../testing/log-fixture.ts';
import { encodeEpochs } from './checkpoint-text.ts';
import { alignFuture, promisedDurable } from './future-log.ts';
import { decodeSnapshot, encodeSnapshot } from './producer-snapshot.ts';
import { completeFlush, planFlush } from './writing.ts';

const config = {
  isTiered: true,
  copiesToRemote: true,
  localRetentionBytes: 1,
  localRetentionMs: -1,
  segmentBytes: 200,
};
const CONFIRMED = Number.POSITIVE_INFINITY;
const epochs = [
  { epoch: 0, startOffset: 0 },
  { epoch: 3, startOffset: 7 },
];
const history = { logStartOffset: 0, endOffset: 10, epochs, producerSnapshot: encodeSnapshot([]) };

function tieredLog(records: number) {
  const fixture = new LogFixture({ config });
  const log = fixture.open();
  for (let i = 0; i < records; i++) appendValues(fixture, log, [`v${i}`]);
  log.updateHighWatermark(records);
  return { fixture, log };
}

test('deletes a local segment only once it is copied and the next segment is durable', async () => {
  const { fixture, log } = tieredLog(2);
  completeFlush(log.state, planFlush(log.state)!);
  appendValues(fixture, log, ['v2']);
  log.tier.highestRemoteOffset = 1;
  assert.deepEqual([log.segmentBaseOffsets, log.recoveryPoint, log.deleteOldSegments(CONFIRMED)], [[0, 2], 2, 0]);
  await new Promise((resolve) => log.flush(resolve));
  log.tier.highestRemoteOffset = 0;
  assert.equal(log.deleteOldSegments(CONFIRMED), 0);
  log.tier.highestRemoteOffset = 1;
  assert.deepEqual([log.deleteOldSegments(CONFIRMED), log.logStartOffset, log.localStartOffset], [1, 0, 2]);
});

test('deletes only the local segments that the store has confirmed, and asks for 100 at a time', async () => {
  const { log } = tieredLog(211);
  log.tier.highestRemoteOffset = 209;
  await new Promise((resolve) => log.flush(resolve));
  assert.deepEqual([log.deleteOldSegments(), log.tier.dueOffset], [0, 200]);
  assert.deepEqual([log.deleteOldSegments(5), log.localStartOffset, log.tier.dueOffset], [2, 4, 204]);
  assert.equal(log.deleteOldSegments(), 0);
});

test('syncs the producer snapshots of all segments that were rolled since the last flush', async () => {
  const { fixture, log } = tieredLog(0);
  await new Promise((resolve) => log.flush(resolve));
  // The first roll starts a flush, during which the others happen.
  for (let i = 0; i < 7; i++) appendValues(fixture, log, [`v${i}`]);
  const names = planFlush(log.state)!.smallFiles.flatMap(({ path }) => /0(\d)\.snapshot$/.exec(path)?.[1] ?? []);
  assert.deepEqual(names.sort(), ['4', '6']);
});

test('writes the epochs of the remote records before it creates the segment after them', (t) => {
  const { fixture, log } = tieredLog(0);
  const { storage } = fixture;
  const segments = log.state.segments;
  const add = segments.add.bind(segments);
  let written: Uint8Array | null = null;
  t.mock.method(segments, 'add', (segment: Parameters<typeof add>[0]) => {
    written = storage.readFile(`${log.directory}/leader-epoch-checkpoint`);
    add(segment);
  });
  log.startAfter(history);
  assert.deepEqual(Buffer.from(written ?? ''), Buffer.from(encodeEpochs(epochs)));
});

test('truncates its future log as far as itself if it starts over', () => {
  const { fixture, log } = tieredLog(0);
  log.startAfter(history);
  const future = fixture.open({}, 'u-0');
  for (let i = 0; i < 8; i++) appendValues(fixture, future, [`v${i}`]);
  log.future = future;
  log.truncateTo(5);
  assert.deepEqual([log.logEndOffset, future.logEndOffset], [0, 0]);
});

test('requires a flush of a future log that has the epochs of remote records', () => {
  const { log } = tieredLog(0);
  log.startAfter(history);
  assert.deepEqual([log.recoveryPoint, promisedDurable(log.state)], [0, 10]);
});

test('writes a missing producer snapshot again before it copies or deletes the segment before it', async () => {
  const { fixture, log } = tieredLog(0);
  for (let i = 0; i < 5; i++) appendValues(fixture, log, ['v'], { producerId: i, producerEpoch: 0, baseSequence: 0 });
  log.updateHighWatermark(5);
  const { snapshots } = log.state;
  const producersIn = (bytes: Uint8Array | null) => decodeSnapshot(bytes!, '').map(({ producerId }) => producerId);
  snapshots.delete(4);
  log.tier.highestRemoteOffset = 1;
  const files = log.tier.open(log.tier.nextToCopy()!);
  assert.deepEqual(producersIn(files.producerSnapshot), [0, 1, 2, 3]);
  await new Promise((resolve) => log.flush(resolve));
  snapshots.delete(2);
  assert.deepEqual([log.deleteOldSegments(CONFIRMED), producersIn(snapshots.readIntact(2))], [0, [0, 1]]);
  await new Promise((resolve) => log.flush(resolve));
  assert.equal(log.deleteOldSegments(CONFIRMED), 1);
});

test('syncs the producer snapshots that recovery has written', () => {
  const { fixture, log } = tieredLog(5);
  log.abandon();
  const { state } = fixture.open({ isClean: false });
  assert.ok(planFlush(state)!.smallFiles.some(({ path }) => path.endsWith('02.snapshot')));
});

test('starts an interrupted move again if it has remote records', () => {
  const { fixture, log } = tieredLog(0);
  const future = fixture.open({}, 'u-0');
  for (const one of [log, future]) {
    one.startAfter(history);
    appendValues(fixture, one, ['v'], {}, { leaderEpoch: 3 });
  }
  alignFuture(future, log);
  assert.deepEqual([future.localStartOffset, future.logEndOffset], [10, 10]);
});

test('forgets its epochs if a power loss has taken the producers of its start from remote storage', () => {
  const { fixture, log } = tieredLog(0);
  log.startAfter(history);
  const reopen = () => fixture.open({ isClean: false, mayHaveLostPower: true });
  assert.deepEqual(reopen().epochEntries, epochs);
  fixture.storage.replaceFile(log.state.snapshots.pathOf(10), new Uint8Array(3));
  assert.deepEqual(reopen().epochEntries, []);
});
