/**
 * Decides LeaveGroup for classic groups. One request can remove several members. An admin client identifies a static
 * member by its instance ID alone.
 *
 * Source: GroupMetadataManager.classicGroupLeaveToClassicGroup.
 */
import {
  ErrorCode,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  type MemberIdentity,
  newLeaveGroupResponse,
  newMemberResponse,
} from '@skarab/protocol';
import { answered, type Decision, nothing, rejected, type Verdict } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ClassicGroup } from './classic-group.ts';
import { maybeCompleteJoin, maybePrepareRebalance, type RebalanceDependencies } from './rebalance.ts';
import { endSession } from './session.ts';

/** Decides a LeaveGroup. The request must list its members, as in version 3 and later. */
export function leaveGroup(
  deps: RebalanceDependencies,
  request: LeaveGroupRequest,
  nowMs: number,
): Verdict<LeaveGroupResponse, GroupRecord> {
  const group = deps.registry.getClassic(request.groupId);
  if (group === undefined) return rejected(ErrorCode.UNKNOWN_MEMBER_ID);
  if (group.isIn('Dead')) return answered(newLeaveGroupResponse({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE }));
  const members = request.members.map((identity) => {
    const { memberId, groupInstanceId } = identity;
    return newMemberResponse({ memberId, groupInstanceId, errorCode: leave(deps, group, identity) });
  });
  const left = members.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ memberId }) => memberId);
  const decision = left.length === 0 ? nothing : continueWithout(deps, group, left, nowMs);
  return { ...decision, response: newLeaveGroupResponse({ members }) };
}

function leave(deps: RebalanceDependencies, group: ClassicGroup, identity: MemberIdentity): ErrorCode {
  const { memberId, groupInstanceId } = identity;
  if (group.pendingJoinMembers.has(memberId)) {
    group.remove(memberId);
    endSession(deps, group, memberId);
    return ErrorCode.NONE;
  }
  const staticId = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId);
  const leavingId = memberId === '' ? (staticId ?? '') : memberId;
  const error = group.validateMember(leavingId, groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  const reason = identity.reason ?? 'not provided';
  deps.logger.info({ groupId: group.groupId, memberId: leavingId, reason }, 'member left the group');
  endSession(deps, group, leavingId);
  group.remove(leavingId);
  return ErrorCode.NONE;
}

function continueWithout(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  memberIds: readonly string[],
  nowMs: number,
): Decision<null, GroupRecord> {
  if (group.isIn('PreparingRebalance')) return maybeCompleteJoin(deps, group, nowMs);
  if (!group.isIn('Stable', 'CompletingRebalance')) return nothing;
  const reason = `explicit \`LeaveGroup\` request for (${memberIds.join(', ')}) members.`;
  return maybePrepareRebalance(deps, group, reason, nowMs);
}
