/**
 * Validates StreamsGroupHeartbeat and StreamsGroupDescribe, forwards them to the shard of their group, and builds the
 * responses.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService (streamsGroupHeartbeat, streamsGroupDescribe,
 * throwIfStreamsGroupHeartbeatRequestIsUsingUnsupportedFeatures, throwIfStreamsGroupHeartbeatRequestIsInvalid).
 */
import {
  ErrorCode,
  newStreamsGroupDescribeResponse,
  newStreamsGroupDescribeResponseDescribedGroup,
  newStreamsGroupHeartbeatResponse,
  type StreamsGroupHeartbeatRequest,
} from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import { describeStreamsGroup } from '../streams/describe.ts';
import { streamsGroupHeartbeat as decideHeartbeat } from '../streams/heartbeat.ts';
import { type Call, type GroupRouter, whenWritten } from './call.ts';
import { describeEach } from './describe.ts';
import { invalidRequest, validateNotBlank } from './invalid-request.ts';

export function streamsGroupHeartbeat(router: GroupRouter, call: Call<'streamsGroupHeartbeat'>): void {
  const { context, request, reply, nowMs } = call;
  const reject = (errorCode: ErrorCode, errorMessage: string | null): void =>
    reply.send({ response: newStreamsGroupHeartbeatResponse({ errorCode, errorMessage }), topicsToCreate: [] });
  const invalid =
    validateFeatures(request) ?? validateNames(request) ?? validateEpoch(request) ?? validateTasks(request);
  if (invalid !== null) {
    reject(invalid.error, invalid.message);
    return;
  }
  router.runtime.write(
    router.partitionFor(request.groupId),
    ({ deps }) => decideHeartbeat(deps, context, request, nowMs),
    whenWritten(reply, reject),
    nowMs,
  );
}

/** Rejects features that the protocol has fields for, but Kafka 4.3.1 does not support. */
function validateFeatures(request: StreamsGroupHeartbeatRequest): Rejection | null {
  if (request.instanceId !== null) return invalidRequest('Static membership is not yet supported.');
  if (request.taskOffsets !== null) return invalidRequest('TaskOffsets are not supported yet.');
  if (request.taskEndOffsets !== null) return invalidRequest('TaskEndOffsets are not supported yet.');
  if (isSome(request.warmupTasks)) return invalidRequest('WarmupTasks are not supported yet.');
  if (request.topology?.subtopologies.some(({ sourceTopicRegex }) => isSome(sourceTopicRegex)))
    return invalidRequest('Regular expressions for source topics are not supported yet.');
  return null;
}

function isSome(list: readonly unknown[] | null): boolean {
  return list !== null && list.length > 0;
}

function validateNames({ memberId, groupId, rackId }: StreamsGroupHeartbeatRequest): Rejection | null {
  return (
    validateNotBlank('MemberId', memberId) ?? validateNotBlank('GroupId', groupId) ?? validateNotBlank('RackId', rackId)
  );
}

function validateEpoch(request: StreamsGroupHeartbeatRequest): Rejection | null {
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks, topology } = request;
  if (memberEpoch === -2) return invalidRequest("InstanceId can't be null.");
  if (memberEpoch < -2)
    return invalidRequest(`MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`);
  if (memberEpoch !== 0) return null;
  if (request.rebalanceTimeoutMs === -1) return invalidRequest('RebalanceTimeoutMs must be provided in first request.');
  const tasks = { ActiveTasks: activeTasks, StandbyTasks: standbyTasks, WarmupTasks: warmupTasks };
  for (const [name, owned] of Object.entries(tasks))
    if (owned === null || owned.length > 0) return invalidRequest(`${name} must be empty when (re-)joining.`);
  if (topology === null) return invalidRequest('Topology must be non-null when (re-)joining.');
  const changelogs = topology.subtopologies.flatMap(({ stateChangelogTopics }) => stateChangelogTopics);
  const sized = changelogs.find(({ partitions }) => partitions !== 0);
  if (sized === undefined) return null;
  return rejected(
    ErrorCode.STREAMS_INVALID_TOPOLOGY,
    `Changelog topic ${sized.name} must have an undefined partition count, but it is set to ${sized.partitions}.`,
  );
}

function validateTasks(request: StreamsGroupHeartbeatRequest): Rejection | null {
  const tasks = [request.activeTasks, request.standbyTasks, request.warmupTasks];
  if (tasks.some((owned) => owned !== null) && tasks.includes(null))
    return invalidRequest('If one task-type is non-null, all must be non-null.');
  if (request.memberEpoch !== 0 && request.topology !== null)
    return invalidRequest('Topology can only be provided when (re-)joining.');
  return null;
}

export function streamsGroupDescribe(
  router: GroupRouter,
  { request, reply, nowMs }: Call<'streamsGroupDescribe'>,
): void {
  const newDescription = newStreamsGroupDescribeResponseDescribedGroup;
  const groups = describeEach(router, request.groupIds, newDescription, describeStreamsGroup, nowMs);
  reply.send(newStreamsGroupDescribeResponse({ groups }));
}
