import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ExponentialBackoff, seededRandom, TransportError } from '@skarab/base';
import type { Call } from '@skarab/connections';
import {
  ErrorCode,
  newStreamsGroupHeartbeatResponse,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
} from '@skarab/protocol';
import type { TaskProgress } from './offset-reports.ts';
import { StreamsMember } from './streams-member.ts';

const tasks = (...partitions: number[]) => ({
  activeTasks: [{ subtopologyId: '0', partitions }],
  standbyTasks: [],
  warmupTasks: [],
});

/** Returns a member that has got task 0 in epoch 1, and a function that responds to its next heartbeat. */
function joined(instanceId: string | null = null) {
  const warnings: string[] = [];
  const progress: TaskProgress[] = [];
  const description = {
    groupId: 'app',
    memberId: 'me',
    processId: 'here',
    rackId: null,
    instanceId,
    clientTags: [],
    rebalanceTimeoutMs: 1,
    topology: null,
    userEndpoint: null,
  };
  const backoff = new ExponentialBackoff({ initialMs: 1, maxMs: 1 }, seededRandom(1));
  const member = new StreamsMember(
    description,
    { backoff, forgetCoordinator() {}, onWaiting() {}, onOtherProtocol() {}, onWarning: (code) => warnings.push(code) },
    { isStateful: false, taskProgress: () => progress, topologyDescription: { subtopologies: [], globalStores: [] } },
  );
  let nowMs = 0;

  const next = (): Call => {
    nowMs += 1000;
    return member.step(nowMs).calls[0]!;
  };

  const heartbeat = (fields: Partial<StreamsGroupHeartbeatResponse> = {}): StreamsGroupHeartbeatRequest => {
    const call = next();
    call.onResponse(newStreamsGroupHeartbeatResponse({ memberEpoch: 1, heartbeatIntervalMs: 1000, ...fields }), nowMs);
    return call.request as StreamsGroupHeartbeatRequest;
  };
  heartbeat(tasks(0));
  return { member, next, heartbeat, warnings, progress };
}

test('reports a task as owned from its assignment until the host has given it up', () => {
  const { member, heartbeat } = joined();
  assert.deepEqual(heartbeat().activeTasks, tasks(0).activeTasks);
  member.onRunning(member.target);
  heartbeat(tasks());
  assert.deepEqual(heartbeat().activeTasks, tasks(0).activeTasks);
  member.onRunning(member.target);
  assert.deepEqual(heartbeat().activeTasks, []);
});

test('joins again only after the host has dropped the tasks of its old epoch', () => {
  const { member, next, heartbeat } = joined();
  member.onRunning(member.target);
  heartbeat({ errorCode: ErrorCode.FENCED_MEMBER_EPOCH });
  assert.equal(next(), undefined);
  member.onRunning([]);
  const { memberEpoch, activeTasks } = heartbeat();
  assert.deepEqual([memberEpoch, activeTasks], [0, []]);
});

test('looks its assignment up after a response was lost, because the coordinator does not repeat it', () => {
  const { member, next, heartbeat } = joined();
  next().onFailure(new TransportError('DISCONNECTED', 'lost', { retriable: true }), 2000);
  heartbeat({ memberEpoch: 2 });
  const lookup = next();
  assert.equal(lookup.api.name, 'StreamsGroupDescribe');
  lookup.onResponse(
    { groups: [{ errorCode: 0, members: [{ memberId: 'me', memberEpoch: 2, assignment: tasks(0, 1) }] }] },
    4000,
  );
  assert.deepEqual(
    member.target.map(({ partition }) => partition),
    [0, 1],
  );
});

test('a static member goes on as a dynamic one if its coordinator has no static members', () => {
  const { member, heartbeat, warnings } = joined('one');
  const errorMessage = 'Static membership is not yet supported.';
  assert.equal(heartbeat({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage }).instanceId, 'one');
  const { instanceId, memberEpoch } = heartbeat();
  assert.deepEqual([instanceId, memberEpoch, member.error, warnings], [null, 1, undefined, ['NO_STATIC_MEMBERS']]);
});

test('a static member that was replaced drops its tasks, and fails', () => {
  const { member, heartbeat } = joined('one');
  heartbeat({ errorCode: ErrorCode.FENCED_INSTANCE_ID });
  assert.deepEqual([member.isLost, member.target, member.error?.code], [true, [], 'FENCED_INSTANCE_ID']);
});

test('a duplicate of a static member fails once the session of a crashed owner would have ended', () => {
  const { member, heartbeat } = joined('one');
  heartbeat({ errorCode: ErrorCode.UNKNOWN_MEMBER_ID });
  member.onRunning([]);
  const epochs: number[] = [];
  while (member.error === undefined)
    epochs.push(heartbeat({ errorCode: ErrorCode.UNRELEASED_INSTANCE_ID }).memberEpoch);
  assert.deepEqual(epochs.slice(0, 4), [0, -2, 0, -2]);
  assert.ok(epochs.length > 70);
  assert.match(member.error.message, /another member has its groupInstanceId/);
});

test('a description that the coordinator refuses is only a warning', () => {
  const { member, next, heartbeat, warnings } = joined();
  heartbeat({ topologyDescriptionRequired: true });
  next().onResponse({ errorCode: ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, errorMessage: null }, 0);
  assert.deepEqual([heartbeat().memberEpoch, member.error, warnings], [1, undefined, ['DESCRIPTION_NOT_STORED']]);
});

test('reports task offsets at the interval of the coordinator, for other tasks, and to a new coordinator', () => {
  const { heartbeat, progress } = joined();
  const reported = (errorCode: ErrorCode = ErrorCode.NONE) => {
    const { taskOffsets, taskEndOffsets } = heartbeat({ errorCode, taskOffsetIntervalMs: 3000 });
    return [taskOffsets, taskEndOffsets].map((list) => list?.map(({ offset }) => offset).join()).join('/');
  };
  progress[0] = { task: '0_0', offset: 5, endOffset: undefined };
  assert.deepEqual([reported(), reported(), reported()], ['/', '5/', '/'], 'only once an interval is set');
  progress[0] = { task: '0_0', offset: 6, endOffset: 9 };
  assert.deepEqual([reported(), reported(), reported(), reported()], ['6/9', '/', '/', '6/9']);
  assert.deepEqual([reported(ErrorCode.NOT_COORDINATOR), reported()], ['/', '6/9']);
});

test('continues without task offsets if an older coordinator rejects them', () => {
  const { member, heartbeat, progress } = joined();
  progress[0] = { task: '0_0', offset: 5, endOffset: 5 };
  heartbeat({ taskOffsetIntervalMs: 1 });
  const rejection = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'TaskOffsets are not supported yet.' };
  assert.notEqual(heartbeat(rejection).taskOffsets, null);
  assert.deepEqual([heartbeat().taskOffsets, heartbeat().taskOffsets, member.error], [null, null, undefined]);
});
