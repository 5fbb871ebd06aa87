import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareReplicas, type FetchedReplica } from './compare-replicas.ts';

const replica = (nodeId: number, highWatermark: number, ...batches: [number, number][]): FetchedReplica => ({
  nodeId,
  highWatermark,
  batches: batches.map(([lastOffset, crc]) => ({ lastOffset, crc })),
});

test('compares batches up to the lowest high watermark', () => {
  const leader = replica(1, 9, [4, 7], [8, 8], [9, 0]);
  assert.deepEqual(compareReplicas('t-0', 0, [leader, replica(2, 5, [4, 7], [8, 9])]), {
    nextOffset: 5,
    differences: [],
    isDiverged: false,
  });
});

test('reports different checksums and continues', () => {
  const { nextOffset, differences } = compareReplicas('t-0', 0, [
    replica(1, 9, [4, 7], [8, 8]),
    replica(2, 9, [4, 6], [8, 8]),
  ]);
  assert.equal(nextOffset, 9);
  assert.deepEqual(differences, [
    "partition t-0 has unmatched checksum at offset 4; replica 1's checksum 7; replica 2's checksum 6",
  ]);
});

test('stops at batches with different offsets', () => {
  const { nextOffset, differences, isDiverged } = compareReplicas('t-0', 2, [
    replica(1, 9, [4, 7]),
    replica(2, 9, [5, 7]),
  ]);
  assert.deepEqual([nextOffset, isDiverged], [2, true]);
  assert.deepEqual(differences, ["partition t-0: replica 1's offset 4 doesn't match replica 2's offset 5"]);
});
