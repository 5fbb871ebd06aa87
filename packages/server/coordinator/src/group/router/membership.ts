/**
 * Validates JoinGroup, SyncGroup, Heartbeat and LeaveGroup, forwards them to the shard of their group, and builds the
 * responses.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService (joinGroup, syncGroup, heartbeat, leaveGroup).
 */
import {
  ErrorCode,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  newHeartbeatResponse,
  newJoinGroupResponse,
  newLeaveGroupResponse,
  newMemberIdentity,
  newSyncGroupResponse,
} from '@skarab/protocol';
import {
  classicHeartbeat as decideHeartbeat,
  classicJoin as decideJoinGroup,
  classicLeave as decideLeaveGroup,
  classicSync as decideSyncGroup,
} from '../classic-protocol.ts';
import { Reply } from '../reply.ts';
import { writeErrorToResponse } from '../write-error.ts';
import { type Call, either, type GroupRouter } from './call.ts';
import { forJoinVersion } from './error-response.ts';

/** From this version on, LeaveGroup names several members, and responds for each of them. */
const LEAVE_BATCH_MIN_VERSION = 3;
/** From this version on, SyncGroup must name the group's protocol. */
const SYNC_PROTOCOL_MIN_VERSION = 5;

/** Responds once the member has joined the group or has been rejected. */
export function joinGroup(router: GroupRouter, call: Call<'joinGroup'>): void {
  const { context, request, nowMs } = call;
  const { groupId, memberId, sessionTimeoutMs } = request;
  const { minSessionTimeoutMs, maxSessionTimeoutMs } = router.config;

  // JoinGroup version 0 has no rebalance timeout, so the session timeout is used instead.
  const rebalanceTimeoutMs = context.apiVersion === 0 ? sessionTimeoutMs : request.rebalanceTimeoutMs;
  const reply = new Reply<ReturnType<typeof newJoinGroupResponse>>((response) =>
    call.reply.send(forJoinVersion(response, context.apiVersion)),
  );
  const reject = (errorCode: ErrorCode): void => reply.send(newJoinGroupResponse({ memberId, errorCode }));
  if (groupId === '') {
    reject(ErrorCode.INVALID_GROUP_ID);
    return;
  }

  if (sessionTimeoutMs < minSessionTimeoutMs || sessionTimeoutMs > maxSessionTimeoutMs) {
    reject(ErrorCode.INVALID_SESSION_TIMEOUT);
    return;
  }

  const joining = { context, request: { ...request, rebalanceTimeoutMs }, reply, nowMs };
  router.runtime.write(
    router.partitionFor(groupId),
    ({ deps }) => decideJoinGroup(deps, joining),
    (error) => {
      if (error !== ErrorCode.NONE) reply.send(newJoinGroupResponse({ errorCode: writeErrorToResponse(error) }));
    },
    nowMs,
  );
}

/** Responds when the assignment is known. */
export function syncGroup(router: GroupRouter, { context, request, reply, nowMs }: Call<'syncGroup'>): void {
  const { groupId, protocolType, protocolName } = request;
  const reject = (errorCode: ErrorCode): void => reply.send(newSyncGroupResponse({ errorCode }));
  if (context.apiVersion >= SYNC_PROTOCOL_MIN_VERSION && (protocolType === null || protocolName === null)) {
    reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }

  if (groupId === '') {
    reject(ErrorCode.INVALID_GROUP_ID);
    return;
  }

  router.runtime.write(
    router.partitionFor(groupId),
    ({ deps }) => decideSyncGroup(deps, request, reply, nowMs),
    (error) => {
      if (error !== ErrorCode.NONE) reject(writeErrorToResponse(error));
    },
    nowMs,
  );
}

/**
 * Handles Heartbeat. While the shard is loading, the response has no error, so that the member keeps its assignment.
 */
export function heartbeat(router: GroupRouter, { request, reply, nowMs }: Call<'heartbeat'>): void {
  const { groupId } = request;
  const reject = (errorCode: ErrorCode): void => reply.send(newHeartbeatResponse({ errorCode }));
  if (groupId === '') {
    reject(ErrorCode.INVALID_GROUP_ID);
    return;
  }
  router.runtime.write(
    router.partitionFor(groupId),
    ({ deps }) => decideHeartbeat(deps, request, nowMs),
    either(
      (response) => reply.send(response),
      (error) =>
        reject(error === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : writeErrorToResponse(error)),
    ),
    nowMs,
  );
}

/** Handles LeaveGroup. Before version 3, the request names a single member. */
export function leaveGroup(router: GroupRouter, { context, request, reply, nowMs }: Call<'leaveGroup'>): void {
  const { groupId, memberId } = request;
  const isBatch = context.apiVersion >= LEAVE_BATCH_MIN_VERSION;
  const respond = (response: LeaveGroupResponse): void => reply.send(isBatch ? response : forOneMember(response));
  if (groupId === '') {
    respond(newLeaveGroupResponse({ errorCode: ErrorCode.INVALID_GROUP_ID }));
    return;
  }
  const members = isBatch ? request.members : [newMemberIdentity({ memberId })];
  const batch: LeaveGroupRequest = { ...request, members };
  router.runtime.write(
    router.partitionFor(groupId),
    ({ deps }) => decideLeaveGroup(deps, batch, nowMs),
    either(respond, (error) => respond(leaveError(batch, writeErrorToResponse(error)))),
    nowMs,
  );
}

/**
 * Builds the error response to a LeaveGroup. UNKNOWN_MEMBER_ID is reported for each member. Any other error is reported
 * for the whole request.
 */
function leaveError({ members }: LeaveGroupRequest, errorCode: ErrorCode): LeaveGroupResponse {
  if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) return newLeaveGroupResponse({ errorCode });
  return newLeaveGroupResponse({
    members: members.map(({ memberId, groupInstanceId }) => ({ memberId, groupInstanceId, errorCode })),
  });
}

function forOneMember({ errorCode, members }: LeaveGroupResponse): LeaveGroupResponse {
  return newLeaveGroupResponse({ errorCode: errorCode === ErrorCode.NONE ? (members[0]?.errorCode ?? 0) : errorCode });
}
