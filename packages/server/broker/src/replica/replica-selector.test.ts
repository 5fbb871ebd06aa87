import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createReplicaSelector, type ReplicaView, selectRackAware } from './replica-selector.ts';

const leader = { brokerId: 1, rack: 'a', logEndOffset: 100, lagMs: 0 };

function view(brokerId: number, rack: string | null, logEndOffset = 100, lagMs = 0): ReplicaView {
  return { brokerId, rack, logEndOffset, lagMs };
}

test('selects the most up-to-date follower in the rack of the consumer, else the leader', () => {
  const followers = [view(2, 'b', 90), view(3, 'b', 95, 7), view(4, 'b', 95, 3), view(5, 'c'), view(6, null)];
  assert.equal(selectRackAware('b', leader, followers)?.brokerId, 4);
  assert.equal(selectRackAware('c', leader, followers)?.brokerId, 5);
  assert.equal(selectRackAware('a', leader, [view(2, 'a')]), undefined, 'the leader is in the same rack');
  assert.equal(selectRackAware('d', leader, followers), undefined);
  assert.equal(selectRackAware('', leader, [view(2, '')]), undefined);
  assert.equal(selectRackAware('b', leader, [view(2, 'b'), view(3, 'b')])?.brokerId, 3);
});

test('returns the selector for a class name, and throws for unsupported classes', () => {
  assert.equal(createReplicaSelector(null), undefined);
  assert.equal(createReplicaSelector('org.apache.kafka.common.replica.RackAwareReplicaSelector'), selectRackAware);
  assert.throws(() => createReplicaSelector('com.example.Mine'), { code: 'CONFIG' });
});
