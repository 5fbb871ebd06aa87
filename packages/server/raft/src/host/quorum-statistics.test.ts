import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey } from '@skarab/protocol';
import type { RaftEffect } from '../core/raft-effect.ts';
import { QuorumStatistics } from './quorum-statistics.ts';

const committed = (offset: number): RaftEffect => ({ kind: 'advanceHighWatermark', offset });
const leader = (leaderId: number | null): RaftEffect => ({
  kind: 'changeLeader',
  leaderId,
  epoch: 2,
  epochStartOffset: 0,
});
const vote = { kind: 'send', request: { apiKey: ApiKey.VOTE } } as RaftEffect;

test('measures one commit at a time, per record', () => {
  const statistics = new QuorumStatistics();
  statistics.onAppended(10, 10, 1000);
  statistics.onAppended(11, 1, 1500);
  statistics.onExecuted(committed(9), 0, 1600);
  assert.equal(statistics.commitMs.count, 0);
  statistics.onExecuted(committed(11), 0, 1700);
  assert.deepEqual([statistics.commitMs.count, statistics.commitMs.sum], [1, 70]);
  assert.equal(statistics.recordsAppended, 11);
});

test('measures an election from the first request for votes until a leader is known', () => {
  const statistics = new QuorumStatistics();
  statistics.onExecuted(leader(1), 0, 0);
  assert.equal(statistics.electionMs.count, 0, 'this node did not take part');
  statistics.onExecuted(vote, 0, 1000);
  statistics.onExecuted(vote, 0, 1100);
  statistics.onExecuted(leader(null), 0, 1200);
  statistics.onExecuted(leader(2), 0, 1300);
  assert.deepEqual([statistics.electionMs.count, statistics.electionMs.sum], [1, 300]);
});

test('counts the records that a follower fetches', () => {
  const statistics = new QuorumStatistics();
  statistics.onExecuted({ kind: 'appendFetched', records: new Uint8Array(0), epoch: 1 }, 7, 0);
  assert.equal(statistics.recordsFetched, 7);
});
