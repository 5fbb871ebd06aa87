/** Members of one group with the protocol `classic`, with a coordinator that is only what the test says. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExponentialBackoff, partitionName, seededRandom } from '@skarab/base';
import type { MemberCall } from '@skarab/connections';
import {
  ErrorCode,
  type JoinGroupRequest,
  newHeartbeatResponse,
  newJoinGroupResponse,
  newJoinGroupResponseMember,
  newMetadataResponse,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
  newSyncGroupResponse,
  type SyncGroupRequest,
} from '@skarab/protocol';
import type { Assignor } from '../../settings/consumer-settings.ts';
import { ClassicMember } from './classic-member.ts';
import { decodeSubscription } from './embedded-protocol.ts';

const PARTITIONS = 4;

class Scene {
  nowMs = 0;
  readonly member: ClassicMember;
  readonly id: string;

  constructor(id: string, assignor: Assignor) {
    const random = seededRandom(1);
    const backoff = new ExponentialBackoff({ initialMs: 100, maxMs: 1000 }, random);
    const settings = {
      groupId: 'g',
      groupInstanceId: undefined,
      partitionAssignmentStrategy: [assignor],
      clientRack: '',
      sessionTimeoutMs: 10_000,
      heartbeatIntervalMs: 3000,
      maxPollIntervalMs: 60_000,
      metadataMaxAgeMs: 300_000,
      allowAutoTopicCreation: true,
    };
    this.id = id;
    this.member = new ClassicMember(settings, ['t'], { random, backoff, forgetCoordinator: () => {}, wake: () => {} });
  }

  /** Returns the only call of the next step. Metadata requests get their response. */
  call(name: string): MemberCall {
    const { calls } = this.member.step(this.nowMs);
    assert.deepEqual(
      calls.map(({ api }) => api.name),
      [name],
    );
    return calls[0]!;
  }

  get owned(): string {
    return this.member.rebalance?.partitions.map(partitionName).join(' ') ?? 'unchanged';
  }

  finish(hasRevoked: boolean): void {
    this.member.onRebalanced(this.member.rebalance!, hasRevoked);
  }

  heartbeat(errorCode: ErrorCode): void {
    this.nowMs += 3000;
    this.call('Heartbeat').onResponse(newHeartbeatResponse({ errorCode }), this.nowMs);
  }
}

const subscriptionIn = ({ request }: MemberCall): Uint8Array => (request as JoinGroupRequest).protocols[0]!.metadata;

/** Has all members join and the first one assign the partitions. */
function rebalance(generationId: number, ...scenes: readonly [Scene, ...Scene[]]): void {
  const [leader] = scenes;
  const joins = scenes.map((scene) => scene.call('JoinGroup'));
  const members = joins.map(({ request }, i) =>
    newJoinGroupResponseMember({
      memberId: scenes[i]!.id,
      metadata: (request as JoinGroupRequest).protocols[0]!.metadata,
    }),
  );

  const protocolName = (joins[0]!.request as JoinGroupRequest).protocols[0]!.name;
  for (const [i, join] of joins.entries()) {
    const fields = { generationId, protocolName, leader: leader.id, memberId: scenes[i]!.id };
    join.onResponse(newJoinGroupResponse({ ...fields, members: i === 0 ? members : [] }), scenes[i]!.nowMs);
  }

  const partitions = Array.from({ length: PARTITIONS }, () => newMetadataResponsePartition());
  const topics = [newMetadataResponseTopic({ name: 't', partitions })];
  leader.call('Metadata').onResponse(newMetadataResponse({ topics }), leader.nowMs);
  const syncs = scenes.map((scene) => scene.call('SyncGroup'));
  const { assignments } = syncs[0]!.request as SyncGroupRequest;
  for (const [i, sync] of syncs.entries()) {
    const { assignment } = assignments.find(({ memberId }) => memberId === scenes[i]!.id)!;
    sync.onResponse(newSyncGroupResponse({ assignment }), scenes[i]!.nowMs);
  }
}

test('a cooperative member gives up only what moves, and the group then joins once more', () => {
  const [a, b] = [new Scene('a', 'cooperative-sticky'), new Scene('b', 'cooperative-sticky')];
  rebalance(1, a);
  assert.equal(a.owned, 't-0 t-1 t-2 t-3');
  a.finish(false);
  a.heartbeat(ErrorCode.REBALANCE_IN_PROGRESS);
  assert.equal(a.owned, 'unchanged');
  rebalance(2, a, b);
  assert.deepEqual([a.owned, b.owned], ['t-0 t-1', '']);
  a.finish(true);
  b.finish(false);
  b.heartbeat(ErrorCode.REBALANCE_IN_PROGRESS);
  rebalance(3, a, b);
  assert.deepEqual([a.owned, b.owned], ['t-0 t-1', 't-2 t-3']);
});

test('an eager member gives everything back before it joins, and sends heartbeats until then', () => {
  const a = new Scene('a', 'range');
  rebalance(1, a);
  a.finish(false);
  a.heartbeat(ErrorCode.REBALANCE_IN_PROGRESS);
  assert.deepEqual(a.member.step(a.nowMs).calls, []);
  assert.deepEqual(a.member.rebalance, { partitions: [], isLost: false });
  a.heartbeat(ErrorCode.REBALANCE_IN_PROGRESS);
  a.finish(true);
  rebalance(2, a);
});

test('loses its partitions when the coordinator does not know it, and joins as a new member', () => {
  const a = new Scene('a', 'range');
  rebalance(1, a);
  a.finish(false);
  a.heartbeat(ErrorCode.UNKNOWN_MEMBER_ID);
  assert.deepEqual(a.member.rebalance, { partitions: [], isLost: true });
  a.finish(true);
  assert.equal((a.call('JoinGroup').request as JoinGroupRequest).memberId, '');
});

test('ignores a heartbeat of an earlier generation', () => {
  const a = new Scene('a', 'cooperative-sticky');
  rebalance(1, a);
  a.finish(false);
  a.nowMs = 3000;
  const late = a.call('Heartbeat');
  a.member.subscribe(['t']);
  rebalance(2, a);
  a.finish(false);
  late.onResponse(newHeartbeatResponse({ errorCode: ErrorCode.ILLEGAL_GENERATION }), a.nowMs);
  assert.equal(a.owned, 'unchanged');
  assert.equal(a.member.identity.epoch, 2);
});

test('the coordinator gives a new member its ID first', () => {
  const a = new Scene('a', 'range');
  const response = newJoinGroupResponse({ errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId: 'x' });
  a.call('JoinGroup').onResponse(response, 0);
  assert.equal((a.call('JoinGroup').request as JoinGroupRequest).memberId, 'x');
});

test('reports a malformed subscription of another member as an error', () => {
  const a = new Scene('a', 'range');
  const members = [newJoinGroupResponseMember({ memberId: 'b', metadata: Buffer.of(0, 3, 0, 0, 0, 9) })];
  const response = newJoinGroupResponse({
    generationId: 1,
    protocolName: 'range',
    leader: 'a',
    memberId: 'a',
    members,
  });
  a.call('JoinGroup').onResponse(response, 0);
  assert.equal(a.member.error?.code, 'CORRUPT_DATA');
  assert.deepEqual(a.member.step(0).calls, []);
});

/** Returns a response with these topics. */
function metadataOf(partitionCount: number, ...names: string[]): object {
  const partitions = Array.from({ length: partitionCount }, () => newMetadataResponsePartition());
  return newMetadataResponse({ topics: names.map((name) => newMetadataResponseTopic({ name, partitions })) });
}

test('joins again if its subscription changes while it joins', () => {
  for (const topics of [['u'], /u/]) {
    const a = new Scene('a', 'cooperative-sticky');
    const join = a.call('JoinGroup');
    a.member.subscribe(topics);
    const members = [newJoinGroupResponseMember({ memberId: 'a', metadata: subscriptionIn(join) })];
    const fields = { generationId: 1, protocolName: 'cooperative-sticky', leader: 'a', memberId: 'a', members };
    join.onResponse(newJoinGroupResponse(fields), 0);
    a.call('Metadata').onResponse(metadataOf(1, 't'), 0);
    a.call('SyncGroup').onResponse(newSyncGroupResponse(), 0);
    a.finish(false);
    if (topics instanceof RegExp) a.call('Metadata').onResponse(metadataOf(1, 't', 'u'), 0);
    assert.deepEqual(decodeSubscription(subscriptionIn(a.call('JoinGroup'))).topics, ['u']);
  }
});

test('joins with the topics of a new pattern, not with those of the last one', () => {
  const a = new Scene('a', 'cooperative-sticky');
  for (const name of ['t', 'u']) {
    a.member.subscribe(new RegExp(name));
    a.call('Metadata').onResponse(metadataOf(1, 't', 'u'), 0);
    const join = a.call('JoinGroup');
    assert.deepEqual(decodeSubscription(subscriptionIn(join)).topics, [name]);
    join.onResponse(newJoinGroupResponse({ generationId: 1, leader: 'b', memberId: 'a' }), 0);
    a.call('SyncGroup').onResponse(newSyncGroupResponse(), 0);
    a.finish(false);
  }
});

test('a static leader that returns without assigning notices new partitions', () => {
  const a = new Scene('a', 'cooperative-sticky');
  const join = a.call('JoinGroup');
  const members = [newJoinGroupResponseMember({ memberId: 'a', metadata: subscriptionIn(join) })];
  join.onResponse(
    newJoinGroupResponse({ generationId: 1, leader: 'a', memberId: 'a', members, skipAssignment: true }),
    0,
  );
  a.call('Metadata').onResponse(metadataOf(1, 't'), 0);
  const sync = a.call('SyncGroup');
  assert.deepEqual((sync.request as SyncGroupRequest).assignments, []);
  sync.onResponse(newSyncGroupResponse(), 0);
  a.finish(false);
  a.nowMs = 300_000;
  const refresh = a.member.step(a.nowMs).calls.find(({ to }) => to === 'any');
  refresh!.onResponse(metadataOf(2, 't'), a.nowMs);
  a.call('JoinGroup');
});
