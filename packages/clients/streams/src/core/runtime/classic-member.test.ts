import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExponentialBackoff, seededRandom } from '@skarab/base';
import {
  ErrorCode,
  type JoinGroupRequest,
  newJoinGroupResponse,
  newMetadataResponse,
  newSyncGroupResponse,
} from '@skarab/protocol';
import { newerVersionOf } from '../../../../../../tests/harness/formats.ts';
import { ClassicMember } from './classic-member.ts';
import { decodeTaskSubscription, encodeTaskAssignment, type TaskAssignment } from './classic-protocol.ts';

/** Returns a member that has got task 0_0 in generation 1, and functions that respond to its requests. */
function joined() {
  const description = {
    groupId: 'app',
    memberId: '',
    processId: 'here',
    rackId: null,
    instanceId: null,
    clientTags: [],
    rebalanceTimeoutMs: 1,
    topology: { epoch: 0, subtopologies: [] },
    userEndpoint: null,
  };
  const times = { sessionTimeoutMs: 3000, heartbeatIntervalMs: 10 };
  const member = new ClassicMember(
    description,
    { ...times, standbyReplicas: 0, acceptableRecoveryLag: 0, incarnation: 'now', statefulSubtopologies: [] },
    {
      backoff: new ExponentialBackoff({ initialMs: 1, maxMs: 1 }, seededRandom(1)),
      localStates: () => [],
      forgetCoordinator() {},
      onWaiting() {},
      onWarning() {},
      onOtherProtocol() {},
    },
  );
  let nowMs = 0;

  const respond = (api: string, response: object): object | undefined => {
    nowMs += 10;
    const { calls } = member.step(nowMs);
    for (const call of calls) call.onResponse(call.api.name === api ? response : { errorCode: 0 }, nowMs);
    return calls.find((call) => call.api.name === api)?.request;
  };

  /** Completes a rebalance, and returns the tasks that the member has reported, or undefined if it did not join. */
  const join = (generationId: number, fields: Partial<TaskAssignment>): readonly string[] | undefined => {
    const request = respond('JoinGroup', newJoinGroupResponse({ generationId, memberId: 'me', leader: 'other' }));
    if (request === undefined) return undefined;
    const { topology, active } = decodeTaskSubscription((request as JoinGroupRequest).protocols[0]!.metadata);
    const none = { active: [], standby: [], warmup: [], endpoints: [], isOutvoted: false };
    const assignment = encodeTaskAssignment({ ...none, incarnation: 'now', topology, ...fields }, []);
    respond('SyncGroup', newSyncGroupResponse({ assignment }));
    return active;
  };

  respond('Metadata', newMetadataResponse({ brokers: [{ nodeId: 1, host: 'one', port: 1, rack: null }] }));
  join(1, { active: ['0_0'] });
  return { member, join, rebalance: () => respond('Heartbeat', { errorCode: ErrorCode.REBALANCE_IN_PROGRESS }) };
}

test('reports a task as owned from its assignment until the host has given it up, and then joins again', () => {
  const { member, join, rebalance } = joined();
  rebalance();
  assert.deepEqual(join(2, { active: ['0_0'] }), ['0_0']);
  member.onRunning(member.target);
  rebalance();
  assert.deepEqual(join(3, {}), ['0_0']);
  assert.equal(join(4, {}), undefined);
  member.onRunning(member.target);
  assert.deepEqual(join(4, {}), []);
});

test('drops its tasks if it has missed a generation, and joins only afterwards', () => {
  const { member, join, rebalance } = joined();
  member.onRunning(member.target);
  rebalance();
  join(3, {});
  assert.equal(member.isLost, true);
  rebalance();
  assert.equal(join(4, {}), undefined);
  member.onRunning([]);
  assert.deepEqual(join(4, {}), []);
});

test('does not run the tasks that its predecessor had in another topology, and joins again', () => {
  const { member, join, rebalance } = joined();
  rebalance();
  join(2, { incarnation: 'before', topology: 'other', active: ['0_0', '0_1'] });
  assert.equal(member.target.length, 1);
  assert.notEqual(join(3, {}), undefined);
});

test('fails at an assignment of a newer version', () => {
  const { member, join, rebalance } = joined();
  const { version, message } = newerVersionOf('streams-assignment');
  rebalance();
  join(2, { version } as Partial<TaskAssignment>);
  member.step(1000);
  assert.match(String(member.error), message);
});
