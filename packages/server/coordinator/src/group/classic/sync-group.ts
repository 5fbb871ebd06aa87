/**
 * Decides SyncGroup for classic groups. The responses are delayed until the leader's assignment is committed to the
 * log.
 *
 * Source: GroupMetadataManager.classicGroupSyncToClassicGroup.
 */
import {
  EMPTY_BYTES,
  ErrorCode,
  errorName,
  newSyncGroupResponse,
  type SyncGroupRequest,
  type SyncGroupResponse,
} from '@skarab/protocol';
import { checkpointed, type Decision, nothing } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { Reply } from '../reply.ts';
import { writeErrorToResponse } from '../write-error.ts';
import type { ClassicGroup } from './classic-group.ts';
import {
  maybePrepareRebalance,
  propagateAssignment,
  propagateError,
  type RebalanceDependencies,
  removePendingSync,
} from './rebalance.ts';

export function syncGroup(
  deps: RebalanceDependencies,
  request: SyncGroupRequest,
  reply: Reply<SyncGroupResponse>,
): Decision<null, GroupRecord> {
  const group = deps.registry.getClassic(request.groupId);
  const error = group === undefined || group.isEmpty ? ErrorCode.UNKNOWN_MEMBER_ID : validate(group, request);
  if (group === undefined || error !== ErrorCode.NONE) {
    reply.send(newSyncGroupResponse({ errorCode: error }));
    return nothing;
  }

  const { memberId } = request;
  removePendingSync(deps, group, memberId);
  if (group.isIn('Stable')) {
    const { protocolType, protocolName } = group;
    const { assignment } = group.member(memberId);
    reply.send(newSyncGroupResponse({ protocolType, protocolName, assignment }));
    return nothing;
  }

  group.parkSync(group.member(memberId), reply);
  return group.isLeader(memberId) ? checkpointAssignment(deps, group, request) : nothing;
}

function validate(group: ClassicGroup, request: SyncGroupRequest): ErrorCode {
  if (group.isIn('Dead')) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const error = group.validateMember(request.memberId, request.groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  if (request.generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  if (differs(request.protocolType, group.protocolType) || differs(request.protocolName, group.protocolName))
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  return group.isIn('PreparingRebalance') ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

function differs(requested: string | null, actual: string | null): boolean {
  return requested !== null && actual !== null && requested !== actual;
}

/**
 * Appends the leader's assignment. Once it is committed, the waiting members receive it; if the write fails, they must
 * rejoin.
 */
function checkpointAssignment(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  request: SyncGroupRequest,
): Decision<null, GroupRecord> {
  const { groupId, generationId } = group;
  const { memberId } = request;
  const assigned = new Map(request.assignments.map((entry) => [entry.memberId, Uint8Array.from(entry.assignment)]));
  const assignments = new Map<string, Uint8Array>();
  for (const id of group.members.keys()) assignments.set(id, assigned.get(id) ?? EMPTY_BYTES);
  deps.logger.info({ groupId, generationId, memberId }, 'assignment received from leader');

  return checkpointed([group.toRecord(assignments)], null, (error, nowMs) => {
    // Discard the assignment if another rebalance has started since it was appended.
    if (!group.isIn('CompletingRebalance') || group.generationId !== generationId) return;
    if (error === ErrorCode.NONE) {
      propagateAssignment(deps, group, assignments, nowMs);
      group.transitionTo('Stable', nowMs);
      return;
    }
    const errorCode = writeErrorToResponse(error);
    propagateError(deps, group, errorCode, nowMs);
    const reason = `Error ${errorName(errorCode)} when storing group assignment during SyncGroup (member: ${memberId}).`;
    maybePrepareRebalance(deps, group, reason, nowMs);
  });
}
