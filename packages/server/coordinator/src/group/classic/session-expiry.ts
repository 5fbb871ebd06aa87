/**
 * Removes a classic member when its session expires; the group continues without it.
 *
 * Source: GroupMetadataManager.expireClassicGroupMemberHeartbeat.
 */
import { type Decision, nothing } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ClassicGroup } from './classic-group.ts';
import { completeJoinPhase, maybePrepareRebalance, type RebalanceDependencies } from './rebalance.ts';

/**
 * Ends an expired session. The session belongs either to a member, or to a client that has received a member ID but has
 * not yet joined with it.
 */
export function expireSession(
  deps: RebalanceDependencies,
  groupId: string,
  memberId: string,
  nowMs: number,
): Decision<null, GroupRecord> {
  const group = deps.registry.getClassic(groupId);
  if (group === undefined || group.isIn('Dead')) return nothing;
  if (group.pendingJoinMembers.has(memberId)) {
    deps.logger.info({ groupId, memberId }, 'removing member ID that was not used to join in time');
    group.remove(memberId);
    return completeIfAllJoined(deps, group, nowMs);
  }

  const member = group.members.get(memberId);
  if (member === undefined || member.hasSatisfiedHeartbeat) return nothing;
  deps.logger.info({ groupId, memberId }, 'removing member whose session expired');
  group.remove(memberId);
  return group.isIn('Stable', 'CompletingRebalance')
    ? maybePrepareRebalance(deps, group, `removing member ${memberId} on heartbeat expiration.`, nowMs)
    : completeIfAllJoined(deps, group, nowMs);
}

/**
 * Completes the join phase if all remaining members have joined. Unlike a LeaveGroup, an expired session can end an
 * initial rebalance before the initial rebalance delay has passed.
 */
function completeIfAllJoined(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  nowMs: number,
): Decision<null, GroupRecord> {
  const isComplete = group.isIn('PreparingRebalance') && group.hasAllMembersJoined;
  return isComplete ? completeJoinPhase(deps, group, nowMs) : nothing;
}
