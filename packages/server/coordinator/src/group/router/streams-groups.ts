/**
 * Validates the requests of streams groups, forwards them to the shard of their group, and builds the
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
  newStreamsGroupTopologyDescriptionUpdateResponse,
  type StreamsGroupHeartbeatRequest,
} from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import type { GroupResponse } from '../group-requests.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { describeStreamsGroup } from '../streams/describe.ts';
import { streamsGroupHeartbeat as decideHeartbeat } from '../streams/heartbeat.ts';
import { updateDescription } from '../streams/update-description.ts';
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

/** Rejects a feature that the protocol has a field for, but Kafka does not support. */
function validateFeatures(request: StreamsGroupHeartbeatRequest): Rejection | null {
  if (request.topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0))
    return invalidRequest('Regular expressions for source topics are not supported yet.');
  return null;
}

function validateNames({ memberId, groupId, instanceId, rackId }: StreamsGroupHeartbeatRequest): Rejection | null {
  return (
    validateNotBlank('MemberId', memberId) ??
    validateNotBlank('GroupId', groupId) ??
    validateNotBlank('InstanceId', instanceId) ??
    validateNotBlank('RackId', rackId)
  );
}

function validateEpoch(request: StreamsGroupHeartbeatRequest): Rejection | null {
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks, topology } = request;
  if (memberEpoch === -2 && request.instanceId === null) return invalidRequest("InstanceId can't be null.");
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
  const describe = (deps: ShardDependencies, groupId: string) =>
    describeStreamsGroup(deps, groupId, request.includeTopologyDescription);
  const groups = describeEach(router, request.groupIds, newDescription, describe, nowMs);
  router.descriptionCounts.read += groups.filter(({ topologyDescription }) => topologyDescription !== null).length;
  reply.send(newStreamsGroupDescribeResponse({ groups }));
}

export function streamsDescriptionUpdate(router: GroupRouter, call: Call<'streamsDescriptionUpdate'>): void {
  const { request, reply, nowMs } = call;
  const send = (response: GroupResponse<'streamsDescriptionUpdate'>): void => {
    if (response.errorCode === ErrorCode.NONE) router.descriptionCounts.stored++;
    if (response.errorCode === ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED) router.descriptionCounts.refused++;
    reply.send(response);
  };
  const reject = (errorCode: ErrorCode, errorMessage: string | null): void =>
    send(newStreamsGroupTopologyDescriptionUpdateResponse({ errorCode, errorMessage }));
  const invalid =
    router.config.streamsDescriptionPlugin === ''
      ? rejected(
          ErrorCode.UNSUPPORTED_VERSION,
          'The broker has no streams group topology description plugin configured.',
        )
      : (validateNotBlank('MemberId', request.memberId) ?? validateNotBlank('GroupId', request.groupId));
  if (invalid !== null) {
    reject(invalid.error, invalid.message);
    return;
  }
  const allGroups = Iterator.from(router.runtime.shards()).flatMap(({ deps }) => deps.registry.values());
  router.runtime.write(
    router.partitionFor(request.groupId),
    ({ deps }) => updateDescription(deps, request, allGroups),
    whenWritten({ send }, reject),
    nowMs,
  );
}
