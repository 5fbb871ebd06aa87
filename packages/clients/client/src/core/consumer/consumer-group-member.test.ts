/** A member of a group with the protocol `consumer` against scripted responses of its coordinator. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExponentialBackoff, partitionName, seededRandom, type Uuid } from '@skarab/base';
import type { MemberCall } from '@skarab/connections';
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  ErrorCode,
  newConsumerGroupHeartbeatResponse,
  newMetadataResponse,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { ConsumerGroupMember } from './consumer-group-member.ts';
import { expressionOf } from './group-member.ts';

const A = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid;
const B = 'AAAAAAAAAAAAAAAAAAAAAg' as Uuid;
const settings = {
  groupId: 'g',
  groupInstanceId: undefined,
  groupRemoteAssignor: undefined,
  clientRack: '',
  maxPollIntervalMs: 1000,
  sessionTimeoutMs: 45_000,
};

class Scene {
  nowMs = 0;
  readonly member: ConsumerGroupMember;
  /** The topics that metadata requests find. */
  readonly topics = new Map([[A, 'a']]);

  constructor(instanceId?: string) {
    const random = seededRandom(1);
    const backoff = new ExponentialBackoff({ initialMs: 100, maxMs: 1000 }, random);
    const ports = { random, backoff, forgetCoordinator: () => {} };
    this.member = new ConsumerGroupMember(
      { ...settings, metadataMaxAgeMs: 300_000, groupInstanceId: instanceId },
      ['a', 'b'],
      ports,
    );
  }

  /** Responds to metadata requests and returns the heartbeat of the next step, if there is one. */
  heartbeat(): MemberCall | undefined {
    for (const call of this.member.step(this.nowMs).calls) {
      if (call.to === 'coordinator') return call;
      const topics = [...this.topics].map(([topicId, name]) => newMetadataResponseTopic({ topicId, name }));
      call.onResponse(newMetadataResponse({ topics }), this.nowMs);
    }
    return undefined;
  }

  /** Exchanges a heartbeat, and returns the request. */
  exchange(response: Partial<ConsumerGroupHeartbeatResponse>): ConsumerGroupHeartbeatRequest {
    const call = this.heartbeat();
    assert.ok(call, 'no heartbeat');
    call.onResponse(
      newConsumerGroupHeartbeatResponse({ memberEpoch: 1, heartbeatIntervalMs: 5000, ...response }),
      this.nowMs,
    );
    this.heartbeat();
    return call.request as ConsumerGroupHeartbeatRequest;
  }

  /** The partitions of the rebalance that the consumer must carry out. */
  get wanted(): string[] | undefined {
    return this.member.rebalance?.partitions.map(partitionName);
  }

  finish(): void {
    this.member.onRebalanced(this.member.rebalance!);
  }
}

function assign(topicId: Uuid, ...partitions: number[]): Partial<ConsumerGroupHeartbeatResponse> {
  return { assignment: { topicPartitions: [{ topicId, partitions }] } };
}

test('acknowledges an assignment immediately, and sends only what has changed', () => {
  const scene = new Scene();
  const join = scene.exchange(assign(A, 0, 1));
  assert.deepEqual([join.memberEpoch, join.subscribedTopicNames, join.topicPartitions], [0, ['a', 'b'], []]);
  assert.deepEqual(scene.wanted, ['a-0', 'a-1']);
  assert.equal(scene.heartbeat(), undefined);
  scene.finish();
  const acknowledgement = scene.exchange({});
  assert.deepEqual(acknowledgement.topicPartitions, [{ topicId: A, partitions: [0, 1] }]);
  assert.deepEqual([acknowledgement.memberEpoch, acknowledgement.subscribedTopicNames], [1, null]);
  assert.equal(scene.member.step(scene.nowMs).wakeAtMs, 5000);
  scene.nowMs = 5000;
  assert.equal(scene.exchange({}).topicPartitions, null);
});

test('a member without partitions is assigned nothing once, and acknowledges nothing', () => {
  const scene = new Scene();
  scene.exchange({ assignment: { topicPartitions: [] } });
  assert.deepEqual(scene.wanted, []);
  scene.finish();
  assert.equal(scene.heartbeat(), undefined);
  scene.nowMs = 5000;
  scene.exchange({ assignment: { topicPartitions: [] } });
  assert.equal(scene.wanted, undefined);
  scene.nowMs = 10_000;
  scene.exchange(assign(A, 0));
  assert.deepEqual(scene.wanted, ['a-0']);
});

test('subscribes to the same topics with a pattern as regular expressions in JavaScript match', () => {
  assert.equal(expressionOf(/^a/i), '(?i).*(?:^a).*');
});

test('finishes a rebalance before it starts the next one', () => {
  const scene = new Scene();
  scene.exchange(assign(A, 0, 1));
  scene.nowMs = 5000;
  scene.exchange({ memberEpoch: 2, ...assign(A, 1, 2) });
  assert.deepEqual(scene.wanted, ['a-0', 'a-1']);
  scene.finish();
  assert.deepEqual(scene.wanted, ['a-1', 'a-2']);
});

test('takes what it knows while a topic ID is unknown, and the rest later', () => {
  const scene = new Scene();
  scene.exchange({
    assignment: {
      topicPartitions: [
        { topicId: A, partitions: [0] },
        { topicId: B, partitions: [0] },
      ],
    },
  });
  assert.deepEqual(scene.wanted, ['a-0']);
  scene.finish();
  scene.topics.set(B, 'b');
  scene.nowMs = 1000;
  scene.exchange({});
  assert.deepEqual(scene.wanted, ['a-0', 'b-0']);
});

test('repeats everything after an acknowledgement without a response', () => {
  const scene = new Scene();
  scene.exchange(assign(A, 0));
  scene.finish();
  scene.heartbeat()!.onFailure({ retriable: true } as never, 0);
  assert.equal(scene.heartbeat(), undefined);
  scene.nowMs = 200;
  const full = scene.exchange({});
  assert.deepEqual([full.topicPartitions, full.subscribedTopicNames], [[{ topicId: A, partitions: [0] }], ['a', 'b']]);
});

test('drops everything when it is fenced, and joins again with the same member ID', () => {
  const scene = new Scene();
  const { memberId } = scene.exchange(assign(A, 0));
  scene.finish();
  scene.exchange({ errorCode: ErrorCode.FENCED_MEMBER_EPOCH });
  assert.deepEqual(scene.member.rebalance, { partitions: [], isLost: true });
  assert.equal(scene.heartbeat(), undefined);
  scene.finish();
  const join = scene.exchange({});
  assert.deepEqual([join.memberId, join.memberEpoch, join.topicPartitions], [memberId, 0, []]);
});

test('leaves with the epoch that says whether it will return', () => {
  for (const [instanceId, epoch] of [
    [undefined, -1],
    ['i', -2],
  ] as const) {
    const scene = new Scene(instanceId);
    assert.equal(scene.member.leave(true), undefined);
    scene.exchange({});
    assert.equal((scene.member.leave(true)!.request as ConsumerGroupHeartbeatRequest).memberEpoch, epoch);
  }
});

test('waits for an instance ID until the session of its former owner must have ended', () => {
  const scene = new Scene('i');
  const occupied = { errorCode: ErrorCode.UNRELEASED_INSTANCE_ID, errorMessage: 'owned by another member' };
  for (scene.nowMs = 0; scene.nowMs < 50_000; scene.nowMs += 2000) {
    assert.equal(scene.exchange(occupied).memberEpoch, 0);
    assert.equal(scene.member.error, undefined);
  }
  scene.exchange(occupied);
  assert.equal(scene.member.error?.code, 'UNRELEASED_INSTANCE_ID');
});

test('reports an error that retries cannot fix', () => {
  const scene = new Scene();
  scene.exchange({ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, errorMessage: 'no' });
  assert.equal(scene.member.error?.code, 'GROUP_AUTHORIZATION_FAILED');
  assert.deepEqual(scene.member.step(9999).calls, []);
});
