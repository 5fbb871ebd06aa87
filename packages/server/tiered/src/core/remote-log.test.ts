/** Which remote segments, and which of their batches, a log may rely on. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { CorruptDataError, randomUuid, seededRandom } from '@skarab/base';
import { buildBatch } from '@skarab/records';
import { scanWindow } from './batch-window.ts';
import { RemoteLog } from './remote-log.ts';
import { type RemoteSegment, SegmentState } from './remote-segment.ts';
import { SegmentTable } from './segment-table.ts';

const random = seededRandom(1);
const at = { topic: 't', topicId: randomUuid(random.bytes), partition: 0 };

/** A log whose epoch 2 starts at offset 15, and whose local part at 10. Its segments all have epoch 0. */
function remoteLog(ranges: readonly (readonly [number, number, Partial<RemoteSegment>?])[]) {
  const table = new SegmentTable(at);
  const ids = ranges.map(([startOffset, nextOffset, more]) => {
    const id = randomUuid(random.bytes);
    const rest = { size: 1, maxTimestamp: 0, hasAborts: false, customMetadata: null, state: SegmentState.COPY_STARTED };
    table.add({ ...at, ...rest, id, startOffset, nextOffset, epochs: [{ epoch: 0, startOffset }], ...more });
    return id;
  });
  const epochEntries = [
    { epoch: 0, startOffset: 0 },
    { epoch: 2, startOffset: 15 },
  ];

  const remote = new RemoteLog(() => table, {
    epochEntries,
    logStartOffset: 0,
    localStartOffset: 10,
    logEndOffset: 30,
  });
  const move = (index: number, state: SegmentState): void => table.update(ids[index]!, state, null);
  return { remote, move };
}

test('reads only the prefix of a segment that has the epochs of the log, and does not count it as copied', () => {
  const { remote, move } = remoteLog([
    [0, 10],
    [10, 20],
  ]);
  for (const index of [0, 1]) move(index, SegmentState.COPY_FINISHED);
  assert.deepEqual([remote.pieceAt(10)?.nextOffset, remote.pieceAt(15), remote.highestOffset], [15, undefined, 9]);
});

test('relies on a rebuilt segment only for offsets that neither the log nor the copy of a broker has', () => {
  const rebuilt = { isRebuilt: true, hasAborts: true };
  const ranges = [
    [0, 6, rebuilt],
    [3, 8],
    [6, 8, rebuilt],
    [7, 12, rebuilt],
    [10, 15, rebuilt],
  ] as const;

  const { remote, move } = remoteLog(ranges);
  for (const index of ranges.keys()) move(index, SegmentState.COPY_FINISHED);
  assert.deepEqual(
    [...remote.piecesFrom(0)].map(({ segment, nextOffset }) => [segment.startOffset, nextOffset]),
    [
      [0, 3],
      [3, 8],
      [7, 10],
    ],
  );

  assert.equal(remote.highestOffset, 9);
  assert.deepEqual(
    [...remote.withAbortsFrom(0)].map(({ startOffset }) => startOffset),
    [0, 7],
  );
});

test('counts a segment as copied if compaction has left the log no record of its last epoch before the next segment', () => {
  const { remote } = remoteLog([]);
  const epochs = [
    { epoch: 0, startOffset: 10 },
    { epoch: 2, startOffset: 12 },
  ];
  const rest = { size: 1, maxTimestamp: 0, hasAborts: false, customMetadata: null, state: SegmentState.COPY_FINISHED };
  remote.table.add({ ...at, ...rest, id: randomUuid(random.bytes), startOffset: 10, nextOffset: 14, epochs });
  assert.equal(remote.highestOffset, 13);
});

test('relies on a segment only between the end of its copy and the start of its deletion, despite late records', () => {
  const { remote, move } = remoteLog([[0, 12]]);
  const { COPY_STARTED, COPY_FINISHED, DELETE_STARTED } = SegmentState;
  const offsets = [COPY_STARTED, COPY_FINISHED, COPY_STARTED, DELETE_STARTED, COPY_FINISHED].map((state) => {
    move(0, state);
    return remote.highestOffset;
  });
  assert.deepEqual(offsets, [-1, 11, 11, -1, -1]);
});

const batchAt = (baseOffset: number): Uint8Array =>
  buildBatch({ baseOffset, records: [{ timestamp: 0, key: null, value: Buffer.from('value') }] });
const scan = (batches: readonly Uint8Array[], boundOffset = 3) =>
  scanWindow(Buffer.concat(batches), { position: 0, offset: 0 }, { startOffset: 1, boundOffset, segmentEnd: 3 });

test('returns the batches from the start offset up to the bound', () => {
  assert.deepEqual(Buffer.from(scan([0, 1, 2].map(batchAt), 2).records), Buffer.from(batchAt(1)));
});

test('throws CorruptDataError for a batch with a wrong checksum or offset', () => {
  const damaged = batchAt(1);
  damaged[damaged.length - 2]! ^= 1;
  for (const second of [damaged, batchAt(0), batchAt(3)])
    assert.throws(() => scan([batchAt(0), second]), CorruptDataError);
});
