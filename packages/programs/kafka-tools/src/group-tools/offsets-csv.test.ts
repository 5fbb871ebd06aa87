import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOffsets, parseOffsets } from './offsets-csv.ts';

const offsets = [
  { group: 'a, "b"', topic: 'orders', partition: 0, offset: 7 },
  { group: 'a, "b"', topic: 'a-topic-with-more-than-24-characters', partition: 1, offset: 0 },
];

test('reads what it writes, with and without groups', () => {
  assert.deepEqual(parseOffsets(formatOffsets(offsets, true), undefined), offsets);
  assert.deepEqual(parseOffsets(formatOffsets(offsets, false), 'a, "b"'), offsets);
});

test('rejects lines without a group if several groups are selected', () => {
  assert.throws(() => parseOffsets('orders,0,1', undefined), /invalid line 'orders,0,1'/);
});
