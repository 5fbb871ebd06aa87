import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@skarab/base/testing';
import { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import { Assignment } from '../core/consumer/assignment.ts';
import type { GroupMember, Rebalance } from '../core/consumer/group-member.ts';
import { Membership, type MembershipDependencies } from './membership.ts';
import { PartitionListeners } from './partition-listeners.ts';

/**
 * Closes a consumer, which the group removes while `slow` waits. Returns the events and what is left of the assignment.
 */
async function loseWhileClosing(slow: 'commit' | 'onRevoked'): Promise<[events: string[], assigned: number]> {
  const assignment = new Assignment();
  assignment.add(new AssignedPartition({ topic: 'orders', partition: 0 } as AssignedPartition['source']));
  const ended = Promise.withResolvers<void>();
  const events: string[] = [];

  const deps = {
    context: { clock: new ManualClock(0) },
    loop: { schedule: () => {} },
    assignment,
    coordinator: { nodeId: 1 },
    listeners: new PartitionListeners(
      {
        onRevoked: async () => {
          if (slow === 'onRevoked') await ended.promise;
          events.push('revoked');
        },
        onLost: () => void events.push('lost'),
      },
      (error) => assert.fail(String(error)),
    ),
    telemetry: { onPartitionsChanged: () => {}, onRebalanced: () => {} },
    commit: async () => (slow === 'commit' ? ended.promise : undefined),
    newPartition: () => assert.fail('nothing is assigned'),
  } as unknown as MembershipDependencies;

  let rebalance: Rebalance | undefined;
  const member = {
    identity: { memberId: 'm', epoch: 1, instanceId: null },
    step: () => ({ calls: [], wakeAtMs: 0 }),
    get rebalance() {
      return rebalance;
    },
    onRebalanced: () => {
      rebalance = undefined;
    },
    leave: () => undefined,
  } as unknown as GroupMember;

  const membership = new Membership(member, deps);
  const left = membership.leave(false);
  await nextTurn();
  rebalance = { partitions: [], isLost: true };
  membership.step(0);
  await nextTurn();
  ended.resolve();
  await left;
  return [events, assignment.size];
}

test('a closing consumer that the group removes hears of each partition once', async () => {
  assert.deepEqual(await loseWhileClosing('commit'), [['lost'], 0]);
  assert.deepEqual(await loseWhileClosing('onRevoked'), [['revoked'], 0]);
});
