import assert from 'node:assert/strict';
import { test } from 'node:test';
import { randomUuid, seededRandom } from '@skarab/base';
import { anchorsBefore, newestOf, resumedStartOffset, withEarlierEpochs } from './lost-history.ts';
import { type RemoteSegment, SegmentState } from './remote-segment.ts';
import { SegmentTable } from './segment-table.ts';

const random = seededRandom(1);
const AT = { topic: 'orders', topicId: randomUuid(random.bytes), partition: 0 };
const entries = (epochs: Readonly<Record<number, number>>) =>
  Object.entries(epochs).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }));

function segment(starts: Readonly<Record<number, number>>, nextOffset: number): RemoteSegment {
  const [epochs, id] = [entries(starts), randomUuid(random.bytes)];
  const rest = { size: 1, maxTimestamp: 0, hasAborts: false, customMetadata: null, state: SegmentState.COPY_FINISHED };
  return { ...AT, ...rest, id, epochs, startOffset: epochs[0]!.startOffset, nextOffset };
}

function tableOf(...segments: RemoteSegment[]): SegmentTable {
  const table = new SegmentTable(AT);
  for (const one of segments) table.add(one);
  return table;
}

const common = segment({ 0: 0 }, 10);
const lost = segment({ 0: 10 }, 40);
const kept = segment({ 0: 10, 2: 15 }, 30);

test('takes the history of a segment that shares an epoch with the log, or on which all segments agree', () => {
  const anchors = (epoch: number, ...segments: RemoteSegment[]) =>
    new Set(anchorsBefore(tableOf(common, ...segments), { epoch, startOffset: 30 }).map(({ id }) => id));
  assert.deepEqual(anchors(2, lost, kept), new Set([kept.id]));
  assert.deepEqual(anchors(3, kept), new Set([kept.id]));
  assert.deepEqual(anchors(3, lost, kept), new Set());
});

test('extends the epochs of a log by the index of a segment, or by its metadata if the index begins late', () => {
  const own = entries({ 2: 30, 5: 35 });
  assert.deepEqual(withEarlierEpochs(own, kept, entries({ 0: 0, 2: 15 })), entries({ 0: 0, 2: 15, 5: 35 }));
  assert.deepEqual(withEarlierEpochs(own, kept, entries({ 2: 20 })), entries({ 0: 10, 2: 15, 5: 35 }));
});

test('continues after the highest epoch, although a lost branch has higher offsets', () => {
  const unfinished = { ...segment({ 2: 30 }, 50), state: SegmentState.COPY_STARTED };
  assert.equal(newestOf([common, lost, kept, unfinished]), kept);
});

test('resumes with the log start offset of the last index, unless that passes a whole segment', () => {
  const starts = [3, 10].map((offset) => resumedStartOffset(tableOf(common, kept), entries({ 0: offset })));
  assert.deepEqual(starts, [3, 0]);
});

test('finds the first offset that no finished segment has', () => {
  const table = tableOf(
    common,
    kept,
    { ...segment({ 2: 30 }, 40), state: SegmentState.COPY_STARTED },
    segment({ 2: 40 }, 50),
  );
  assert.deepEqual([table.firstGap(5, 30), table.firstGap(5, 45), table.firstGap(41, 50)], [undefined, 30, undefined]);
});
