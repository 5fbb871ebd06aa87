import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DescribeQuorumResponse } from '@skarab/protocol';
import { quorumFindings } from './quorum-check.ts';

const NOW_MS = 1_800_000_000_000;

/** Voter 1 leads. */
function findingsFor(lastFetchesMs: readonly number[], observerIds: readonly number[] = []): string {
  const currentVoters = lastFetchesMs.map((lastFetchTimestamp, index) => ({
    replicaId: index + 1,
    lastFetchTimestamp,
  }));
  const partitions = [{ leaderId: 1, currentVoters, observers: observerIds.map((replicaId) => ({ replicaId })) }];
  return JSON.stringify(quorumFindings({ topics: [{ partitions }] } as unknown as DescribeQuorumResponse));
}

test('reports a voter that is down, and one whose metadata directory was replaced', () => {
  assert.match(findingsFor([NOW_MS, NOW_MS, NOW_MS - 60_000]), /voter 3 does not fetch.*Start it/);
  assert.match(findingsFor([NOW_MS, NOW_MS, -1], [3]), /voter 3 does not fetch.*add-controller/);
});

test('reports nothing for a healthy quorum, or if the times are not known', () => {
  assert.equal(findingsFor([NOW_MS, NOW_MS - 500, NOW_MS - 500]), '[]');
  assert.equal(findingsFor([-1, -1, -1]), '[]');
});
