import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishNow, randomUuid, seededRandom } from '@skarab/base';
import { RemoteLog } from './remote-log.ts';
import { type RemoteSegment, SegmentState } from './remote-segment.ts';
import { findGarbage, type Leader, type RetainedLog, retainedFrom } from './retention-plan.ts';
import { SegmentTable } from './segment-table.ts';

const random = seededRandom(1);
const AT = { topic: 'orders', topicId: randomUuid(random.bytes), partition: 0 };
const entries = (epochs: Readonly<Record<number, number>>) =>
  Object.entries(epochs).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }));

/** `epochs` has the start offset of each epoch. */
function segment(epochs: Readonly<Record<number, number>>, nextOffset: number, fields: Partial<RemoteSegment> = {}) {
  const { startOffset } = entries(epochs)[0]!;
  const rest = { size: 100, maxTimestamp: 1000, hasAborts: false, customMetadata: null };
  const state = SegmentState.COPY_FINISHED;
  return {
    ...AT,
    ...rest,
    id: randomUuid(random.bytes),
    startOffset,
    nextOffset,
    epochs: entries(epochs),
    state,
    ...fields,
  };
}

/** The log has epoch 0 up to offset 15, and epoch 2 from there. */
function remoteLog(segments: readonly RemoteSegment[], localStartOffset = 30, epochs = entries({ 0: 0, 2: 15 })) {
  const table = new SegmentTable(AT);
  for (const one of segments) table.add(one);
  return new RemoteLog(() => table, { epochEntries: epochs, logStartOffset: 0, localStartOffset, logEndOffset: 40 });
}

const config = { delete: true, retentionBytes: -1, retentionMs: -1 };
const LOG: RetainedLog = {
  config,
  logStartOffset: 0,
  highWatermark: 40,
  localBytesFrom: (offset) => 5 * (40 - offset),
  nowMs: 2000,
};
const LEADER: Leader = {
  leaderEpoch: 2,
  isNew: false,
  highestRemoteOffset: 29,
  faulty: new Set(),
  failed: new Set(),
  isBeingCopied: () => false,
};
const garbage = (remote: RemoteLog, log: Partial<RetainedLog> = {}) =>
  finishNow(findGarbage(remote, { ...LOG, ...log }, LEADER)).segments.map(({ id }) => id);

const first = segment({ 0: 0 }, 10);
const partlyLost = segment({ 0: 10, 1: 18 }, 20);
const lost = segment({ 1: 20 }, 30);
const recopied = segment({ 0: 12, 2: 15 }, 30);

test('reads of each segment only the part that has the epochs of the log', () => {
  const pieces = [...remoteLog([first, partlyLost, lost, recopied]).piecesFrom(0)];
  assert.deepEqual(
    pieces.map(({ segment: { id }, startOffset, nextOffset }) => [id, startOffset, nextOffset]),
    [
      [first.id, 0, 10],
      [partlyLost.id, 10, 15],
      [recopied.id, 15, 30],
    ],
  );
});

test('counts local records as copied only up to a gap, and only in segments that are valid to their end', () => {
  assert.equal(remoteLog([first, partlyLost, lost], 5).highestOffset, 9);
  assert.equal(remoteLog([first, recopied], 5).highestOffset, 9);
  assert.equal(remoteLog([first, partlyLost, recopied], 12).highestOffset, 29);
  assert.equal(remoteLog([{ ...first, state: SegmentState.COPY_STARTED }], 0).highestOffset, -1);
});

test('neither serves, skips nor deletes remote records while their epochs are unknown', () => {
  const remote = remoteLog([first, partlyLost, lost, recopied], 30, entries({ 4: 30 }));
  assert.deepEqual([remote.firstOffset, [0, 10, 20].flatMap((offset) => remote.pieceAt(offset) ?? [])], [0, []]);
  assert.deepEqual(garbage(remote, { config: { ...config, retentionMs: 500 } }), []);
});

test('reads the records of old formats, which have no epoch, while the local log still has such records', () => {
  assert.equal(remoteLog([first], 10, entries({ 4: 30 })).pieceAt(0)?.nextOffset, 10);
});

test('keeps an unfinished copy whose records no finished segment has, although later ones are copied', () => {
  assert.deepEqual(garbage(remoteLog([{ ...first, state: SegmentState.COPY_STARTED }, recopied])), []);
});

test('counts neither lost, unfinished nor overlapping records for retention.bytes, and never passes the high watermark', () => {
  const remote = remoteLog([first, partlyLost, lost, recopied, segment({ 2: 30 }, 35, { state: 0 })]);
  const from = (retentionBytes: number, highWatermark = 40): number =>
    finishNow(retainedFrom(remote, { ...LOG, highWatermark, config: { ...config, retentionBytes } }));
  // The pieces have 100, 50 and 83 bytes, and the local records after them 50.
  assert.deepEqual([from(184), from(183), from(0), from(0, 20)], [0, 10, 30, 15]);
});

test('keeps the unfinished copy of another leader until finished segments have its records', () => {
  const [covered, beyond] = [segment({ 2: 20 }, 30, { state: 0 }), segment({ 2: 30 }, 35, { state: 0 })];
  assert.deepEqual(garbage(remoteLog([first, recopied, covered, beyond])), [covered.id]);
});

test('keeps lost segments until they expire or the log start offset passes them', () => {
  const remote = remoteLog([first, partlyLost, lost, recopied]);
  assert.deepEqual(garbage(remote), []);
  assert.deepEqual(garbage(remote, { config: { ...config, retentionMs: 500 } }), [lost.id]);
  assert.deepEqual(garbage(remote, { logStartOffset: 20 }), [first.id, partlyLost.id]);
});

test('deletes no segment of a later leader', () => {
  assert.deepEqual(garbage(remoteLog([first, segment({ 3: 0 }, 10)]), { logStartOffset: 20 }), [first.id]);
});

test('does not take a segment without a timestamp for expired', () => {
  const log = { ...LOG, config: { ...config, retentionMs: 500 } };
  const from = (maxTimestamp: number): number => finishNow(retainedFrom(remoteLog([{ ...first, maxTimestamp }]), log));
  assert.deepEqual([from(0), from(-1)], [10, 0]);
});
