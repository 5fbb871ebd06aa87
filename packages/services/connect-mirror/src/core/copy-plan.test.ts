import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BatchOptions, buildBatch, RecordBatch } from '@skarab/records';
import { fetchBytes, groupBatches, mergeSizes } from './copy-plan.ts';

function batchOf(offsets: readonly number[], options: BatchOptions = {}): RecordBatch {
  const records = offsets.map((offset) => ({ offset, timestamp: 1, key: null, value: new Uint8Array(100) }));
  return new RecordBatch(buildBatch({ baseOffset: offsets[0]!, ...options, records }));
}

const plan = (batches: RecordBatch[], offset: number, mergeBytes: number, maxBytes = 1_000_000): string[] =>
  [...groupBatches(batches, offset, { compressedBytes: mergeBytes, uncompressedBytes: mergeBytes, maxBytes })].map(
    ({ batches: some, isWhole }) => `${isWhole ? 'whole' : 'decoded'} ${some.map(({ baseOffset }) => baseOffset)}`,
  );

test('decodes a batch that begins before the position, has holes, was compacted or has the time of the broker', () => {
  for (const odd of [
    batchOf([0, 1]),
    batchOf([1, 3]),
    batchOf([1], { lastOffset: 3 }),
    batchOf([1], { deleteHorizonMs: 5 }),
    batchOf([1], { logAppendTimeMs: 5 }),
  ])
    assert.deepEqual(plan([odd, batchOf([4, 5])], 1, 0), [`decoded ${odd.baseOffset}`, 'whole 4']);
});

test('merges small neighbours of one codec, up to the size that the target takes', () => {
  const batches = [
    ...[0, 1, 2].map((offset) => batchOf([offset])),
    batchOf([3], { compression: 'gzip' }),
    batchOf([4, 5, 6]),
  ];
  assert.deepEqual(plan(batches, 0, 200, 400), ['decoded 0,1', 'whole 2', 'whole 3', 'whole 4']);
});

test('merges compressed batches of 16 KiB only if the link is slow and few partitions share it', () => {
  const merges = (roundTripMs: number, busyPartitions: number): boolean =>
    mergeSizes({ roundTripMs, busyPartitions, maxBytes: 1 }, null).compressedBytes > 16_384;
  assert.deepEqual([merges(1, 1), merges(100, 1), merges(100, 100)], [false, true, false]);
});

test('a fetch from a source that is 100 ms away is large enough for 50 MB/s over a link of 125 MB/s', () => {
  const size = fetchBytes(100, false);
  assert.ok(size / (0.1 + size / 125e6) > 50e6);
  assert.ok(fetchBytes(1, false) < size);
});
