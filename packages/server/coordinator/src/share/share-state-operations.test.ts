import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReadShareGroupStateRequest } from '@skarab/protocol';
import { shareStatePieces } from './share-state-operations.ts';

const request = (...counts: number[]): ReadShareGroupStateRequest => ({
  groupId: 'g',
  topics: counts.map((count, i) => ({
    topicId: `topic ${i}`,
    partitions: Array.from({ length: count }, (_, partition) => ({ partition, leaderEpoch: 0 })),
  })),
});

test('splits a large request into pieces that preserve its order', () => {
  const whole = request(5, 1, 2);
  const pieces = shareStatePieces('read', whole, 2);
  assert.deepEqual(
    pieces.map(({ topics }) => topics.map(({ topicId, partitions }) => [topicId, partitions.length])),
    [[['topic 0', 2]], [['topic 0', 2]], [['topic 0', 1]], [['topic 1', 1]], [['topic 2', 2]]],
  );
  assert.deepEqual(
    pieces.flatMap(({ topics }) => topics[0]!.partitions),
    whole.topics.flatMap(({ partitions }) => partitions),
  );
});

test('returns a request as it is if it is small, empty, or has a topic without partitions', () => {
  for (const whole of [request(2), request(), request(9, 0)])
    assert.deepEqual(shareStatePieces('read', whole, 2), [whole]);
});
