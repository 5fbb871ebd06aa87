/**
 * Share groups start at the configured offset, but read partitions that are added to a known topic from the beginning.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newShareGroupHeartbeatRequest } from '@skarab/protocol';
import type { StatesToInitialize } from '../src/index.ts';
import { GroupHost, type TestTopic } from './group-host.ts';

const ORDERS = 'AAAAAAAAAAAAAAAAAAAAqg';

const orders = (partitionCount: number): TestTopic => ({ id: ORDERS, name: 'orders', partitionCount, racks: [] });

/** Returns the states that were requested from the share coordinator since the last call. */
function takeRequested(host: GroupHost): StatesToInitialize[] {
  return host.steps.flatMap(({ effects }) =>
    effects.splice(0).flatMap((effect) => (effect.type === 'initializeShareStates' ? [effect.states] : [])),
  );
}

/** The only member of the group. */
class Member {
  readonly #host: GroupHost;
  #epoch = 0;

  constructor(host: GroupHost) {
    this.#host = host;
  }

  /** Sends a heartbeat and returns the states that it requests from the share coordinator. */
  heartbeat(): StatesToInitialize[] {
    const response = this.#host.ask(
      'shareGroupHeartbeat',
      newShareGroupHeartbeatRequest({
        groupId: 'g',
        memberId: 'anna',
        memberEpoch: this.#epoch,
        subscribedTopicNames: ['orders'],
      }),
    );
    assert.equal(response.errorCode, 0);
    this.#epoch = response.memberEpoch;
    return takeRequested(this.#host);
  }
}

test('partitions added to a topic are read from the beginning (KAFKA-20742)', () => {
  const host = new GroupHost();
  host.setTopics([orders(2)]);
  host.elect();
  const member = new Member(host);
  takeRequested(host);
  const [first] = member.heartbeat();
  assert.deepEqual(first?.topics, [{ topicId: ORDERS, partitions: [0, 1], startOffset: -1 }]);

  host.setTopics([orders(3)]);
  const [early] = member.heartbeat();
  assert.deepEqual(
    early?.topics,
    [{ topicId: ORDERS, partitions: [2], startOffset: 0 }],
    'while the initialization of the others is pending',
  );

  for (const states of [first!, early!]) host.coordinator.onShareStatesInitialized(states, true, host.nowMs);
  host.settle();
  host.setTopics([orders(5)]);
  const [late] = member.heartbeat();
  assert.deepEqual(late?.topics, [{ topicId: ORDERS, partitions: [3, 4], startOffset: 0 }]);
});

test('a retried initialization has the same start offset', () => {
  const host = new GroupHost();
  host.setTopics([orders(1)]);
  host.elect();
  const member = new Member(host);
  takeRequested(host);
  const [first] = member.heartbeat();
  host.advance(host.config.shareInitializeRetryIntervalMs);
  const [again] = member.heartbeat();
  assert.deepEqual(again?.topics, first?.topics);
});

test('a new target assignment waits for share.assignment.interval.ms', () => {
  const host = new GroupHost({ config: { shareAssignmentIntervalMs: 4000 } });
  host.setTopics([orders(2)]);
  host.elect();
  const epochOf = (memberId: string, memberEpoch: number): number =>
    host.ask(
      'shareGroupHeartbeat',
      newShareGroupHeartbeatRequest({ groupId: 'g', memberId, memberEpoch, subscribedTopicNames: ['orders'] }),
    ).memberEpoch;
  const first = epochOf('anna', 0);
  assert.equal(epochOf('bert', 0), first, 'the assignment is that of the first member');
  host.advance(3900);
  assert.equal(epochOf('anna', first), first);
  host.advance(200);
  assert.ok(epochOf('anna', first) > first);
});

test('a member that joins an empty group does not wait for share.assignment.interval.ms', () => {
  const host = new GroupHost({ config: { shareAssignmentIntervalMs: 4000 } });
  host.setTopics([orders(2)]);
  host.elect();
  const epochOf = (memberId: string, memberEpoch: number): number =>
    host.ask(
      'shareGroupHeartbeat',
      newShareGroupHeartbeatRequest({ groupId: 'g', memberId, memberEpoch, subscribedTopicNames: ['orders'] }),
    ).memberEpoch;
  const first = epochOf('anna', 0);
  epochOf('anna', -1);
  assert.equal(epochOf('bert', 0), first + 2);
});

test('an empty share group and its states outlive the retention of offsets', () => {
  const host = new GroupHost({ config: { offsetsRetentionMinutes: 1 } });
  host.setTopics([orders(2)]);
  host.elect();
  const [states] = new Member(host).heartbeat();
  host.coordinator.onShareStatesInitialized(states!, true, host.nowMs);
  host.settle();

  host.advance(3 * host.config.offsetsRetentionCheckIntervalMs);
  assert.deepEqual(
    [...host.coordinator.groups()].map(({ groupId, stateName }) => [groupId, stateName]),
    [['g', 'Empty']],
  );
  assert.deepEqual(new Member(host).heartbeat(), [], 'a new member continues where the group was');
});
