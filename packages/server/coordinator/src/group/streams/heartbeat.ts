/**
 * Decides StreamsGroupHeartbeat, with which members join a group, stay in it and leave it (KIP-1071).
 *
 * A heartbeat has three steps, and each step may add records:
 * 1. Update the member, the topology and the group epoch.
 * 2. If the group epoch is new, compute its target assignment.
 * 3. Move the member one step towards its target assignment.
 *
 * Source: GroupMetadataManager.streamsGroupHeartbeat.
 */
import {
  ErrorCode,
  newStreamsGroupHeartbeatResponse,
  newStreamsGroupHeartbeatResponseTaskIds,
  type StreamsGroupHeartbeatRequest,
} from '@skarab/protocol';
import {
  hashOrderedTaskIds,
  isSameEpochTasks,
  isSameTasks,
  StreamsStatus,
  type Tasks,
  type TopologyStatus,
  taskSetOf,
  withoutEpochs,
} from '@skarab/protocol/streams';
import { decided, type Rejection, rejected, type Verdict } from '../../runtime/decision.ts';
import type { GroupRequestContext, StreamsHeartbeatResult } from '../group-requests.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { streamsCurrentRecord, streamsMemberRecord } from '../records/streams-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { nextTasks } from './current-tasks.ts';
import { partitionsByEndpoint } from './endpoints.ts';
import { findStreamsMember, streamsGroupToJoin } from './group-to-join.ts';
import { leaveStreamsGroup } from './leave.ts';
import {
  awaitTaskRevocation,
  endTaskRevocation,
  renewStreamsSession,
  type StreamsSessionDependencies,
} from './sessions.ts';
import type { StreamsGroup } from './streams-group.ts';
import {
  hasSameAssignorInputs,
  hasSameEndpoint,
  isSameStreamsMember,
  isStreamsReconciledTo,
  type StreamsMember,
  StreamsMemberState,
} from './streams-member.ts';
import { awaitInitialMembers, maybeUpdateTargetTasks, type TasksTarget } from './target-tasks.ts';
import { updateTopology } from './update-topology.ts';

/** The shard dependencies that are needed to decide streams group heartbeats. */
type StreamsHeartbeatDependencies = StreamsSessionDependencies & Pick<ShardDependencies, 'config' | 'topics'>;
/** The largest 64-bit value. As a number, it is rounded up. */
const MAX_LAG = 2n ** 63n - 1n;

/** Decides a heartbeat whose fields have already been validated. */
export function streamsGroupHeartbeat(
  deps: StreamsHeartbeatDependencies,
  context: GroupRequestContext,
  request: StreamsGroupHeartbeatRequest,
  nowMs: number,
): Verdict<StreamsHeartbeatResult, GroupRecord> {
  return request.memberEpoch < 0 ? leaveStreamsGroup(deps, request) : stayInGroup(deps, context, request, nowMs);
}

function stayInGroup(
  deps: StreamsHeartbeatDependencies,
  context: GroupRequestContext,
  request: StreamsGroupHeartbeatRequest,
  nowMs: number,
): Verdict<StreamsHeartbeatResult, GroupRecord> {
  const { groupId, memberEpoch, memberId } = request;
  const records: GroupRecord[] = [];
  const group = streamsGroupToJoin(deps, request, records);
  if ('kind' in group) return group;
  const before = findStreamsMember(group, request, records);
  if ('kind' in before) return before;
  const after = memberAfter(before, context, request);
  const isUpdated = !isSameStreamsMember(after, before);
  if (isUpdated) records.push(streamsMemberRecord(groupId, after));
  // A static member often returns with another host or client ID, which must not cause a rebalance.
  const hasChanged =
    (request.instanceId === null ? isUpdated : !hasSameAssignorInputs(after, before)) || missesTarget(group, after);

  const status: TopologyStatus[] = [];
  const update = updateTopology(deps, { group, member: after, hasChanged, request }, records, status);
  if ('kind' in update) return update;
  const { topology, groupEpoch, standbyCount, topologyEpoch } = update;
  awaitInitialMembers(deps, group, nowMs);
  const change = { group, groupEpoch, member: after, topology, standbyCount };
  const target = maybeUpdateTargetTasks(deps, change, records, status, nowMs);
  const next = reconcile(deps, group, after, target, ownedOf(request), records, nowMs);
  if ('kind' in next) return next;
  renewStreamsSession(deps, groupId, memberId, nowMs);
  if (request.shutdownApplication) group.requestShutdown(memberId);

  const { problem, topicsToCreate } = topology;
  const haveTasksChanged = !isSameEpochTasks(before.assigned, next.assigned);
  if (!hasSameEndpoint(before, next) || (haveTasksChanged && next.userEndpoint !== null)) group.endpointEpoch++;
  const needsEndpoints = group.endpointEpoch !== request.endpointInformationEpoch;
  const endpoints = needsEndpoints ? partitionsByEndpoint(group, next, topology, deps.topics.image) : [];
  if (endpoints === null) return rejected(ErrorCode.UNKNOWN_SERVER_ERROR);

  if (problem !== null) status.push(problem);
  const config = deps.groupConfigs.streams(groupId);
  // Clients of version 0 fail on a status that they do not know.
  const isVersion1 = context.apiVersion >= 1;
  status.push(...shutdownStatus(group), ...tagsStatus(next, isVersion1 ? config.requiredTags : []));
  const wantsDescription =
    isVersion1 &&
    deps.config.streamsDescriptionPlugin !== '' &&
    next.topologyEpoch >= topologyEpoch &&
    group.epoch.get().failedDescriptionTopologyEpoch !== topologyEpoch;

  const response = newStreamsGroupHeartbeatResponse({
    memberId,
    memberEpoch: next.memberEpoch,
    heartbeatIntervalMs: config.heartbeatIntervalMs,
    taskOffsetIntervalMs: config.taskOffsetIntervalMs,
    acceptableRecoveryLag: config.acceptableRecoveryLag >= 2 ** 63 ? MAX_LAG : BigInt(config.acceptableRecoveryLag),
    topologyDescriptionRequired: wantsDescription && group.description.ask(nowMs),
    status: status.map(({ code, detail }) => ({ statusCode: code, statusDetail: detail })),
    ...(memberEpoch === 0 || haveTasksChanged ? taskFieldsOf(next) : {}),
    partitionsByUserEndpoint: needsEndpoints ? endpoints : null,
    // A new group reports endpoint epoch 0. This heartbeat has changed only a temporary group object, and replay
    // creates a fresh group whose endpoint epoch is 0.
    endpointInformationEpoch: deps.registry.get(groupId) === undefined ? 0 : group.endpointEpoch,
  });
  return decided(records, { response, topicsToCreate });
}

/**
 * Whether the member has finished reconciling, but lacks its target tasks. A JVM coordinator can leave a member in this
 * state, between two steps towards the target. Only a new epoch makes the member move on.
 */
function missesTarget(group: StreamsGroup, member: StreamsMember): boolean {
  const { assigned, memberId } = member;
  if (!isStreamsReconciledTo(member, group.groupEpoch)) return false;
  return !isSameTasks({ ...assigned, active: withoutEpochs(assigned.active) }, group.targetOf(memberId));
}

function shutdownStatus({ shutdownRequester }: StreamsGroup): TopologyStatus[] {
  if (shutdownRequester === null) return [];
  const detail = `Streams group member ${shutdownRequester} encountered a fatal error and requested a shutdown for the entire application.`;
  return [{ code: StreamsStatus.SHUTDOWN_APPLICATION, detail }];
}

function tagsStatus({ clientTags }: StreamsMember, requiredTags: readonly string[]): TopologyStatus[] {
  const missing = requiredTags.filter((tag) => !clientTags.has(tag));
  if (missing.length === 0) return [];
  const detail = `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. Configure them via 'client.tag.<tagKey>' in your Streams config.`;
  return [{ code: StreamsStatus.MISSING_CLIENT_TAGS, detail }];
}

/**
 * Returns the member with the request's fields applied. A null field in the request means that the field is unchanged,
 * except for the endpoint of a joining member.
 */
function memberAfter(
  before: StreamsMember,
  { clientId, clientHost }: GroupRequestContext,
  request: StreamsGroupHeartbeatRequest,
): StreamsMember {
  const { rebalanceTimeoutMs, topology, userEndpoint, clientTags } = request;
  const oldEndpoint = request.memberEpoch === 0 ? null : before.userEndpoint;
  return {
    ...before,
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: topology?.epoch ?? before.topologyEpoch,
    clientId,
    clientHost,
    processId: request.processId ?? before.processId,
    clientTags: clientTags === null ? before.clientTags : new Map(clientTags.map(({ key, value }) => [key, value])),
    userEndpoint: userEndpoint === null ? oldEndpoint : { host: userEndpoint.host, port: userEndpoint.port },
  };
}

function ownedOf({ activeTasks, standbyTasks, warmupTasks }: StreamsGroupHeartbeatRequest): Tasks | null {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null;
  return { active: taskSetOf(activeTasks), standby: taskSetOf(standbyTasks), warmup: taskSetOf(warmupTasks) };
}

function reconcile(
  deps: StreamsSessionDependencies,
  group: StreamsGroup,
  member: StreamsMember,
  { epoch: targetEpoch, tasks: target }: TasksTarget,
  owned: Tasks | null,
  records: GroupRecord[],
  nowMs: number,
): StreamsMember | Rejection {
  if (isStreamsReconciledTo(member, targetEpoch)) return member;
  const next = nextTasks({ member, targetEpoch, target, owned, processes: group.processes });
  if ('kind' in next || isSameStreamsMember(next, member)) return next;
  const { groupId } = group;
  records.push(streamsCurrentRecord(groupId, next));
  if (next.state === StreamsMemberState.UNREVOKED_TASKS) awaitTaskRevocation(deps, groupId, next, nowMs);
  else endTaskRevocation(deps, groupId, next.memberId);
  return next;
}

/** Returns the fields of the response that list the member's tasks. */
function taskFieldsOf({ assigned }: StreamsMember) {
  const listed = (tasks: Tasks['active']) =>
    hashOrderedTaskIds(tasks).map((taskIds) => newStreamsGroupHeartbeatResponseTaskIds(taskIds));
  return {
    activeTasks: listed(withoutEpochs(assigned.active)),
    standbyTasks: listed(assigned.standby),
    warmupTasks: listed(assigned.warmup),
  };
}
