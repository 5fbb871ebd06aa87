/**
 * Decides the JoinGroup of a static member that has restarted (KIP-345). The member replaces its old incarnation under
 * a new member ID, if possible without a rebalance.
 *
 * In a stable group whose protocol stays the same, only the new ID is checkpointed. If that write fails, the old ID is
 * restored.
 *
 * If the restarted member is the leader of a stable group, it must not assign partitions again:
 * - From JoinGroup version 9 on, the response tells it to skip the assignment (skipAssignment, KIP-814).
 * - In older versions, the response names the member's old ID as the leader, so the member does not consider itself the
 *   leader.
 *
 * Source: GroupMetadataManager.updateStaticMemberThenRebalanceOrCompleteJoin.
 */
import { assert } from '@skarab/base';
import { ErrorCode, type JoinGroupResponse } from '@skarab/protocol';
import { checkpointed, type Decision } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { writeErrorToResponse } from '../write-error.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { ClassicMember } from './classic-member.ts';
import { type Joining, joinReason } from './joining.ts';
import { copyProtocols } from './member-protocol.ts';
import { maybeCompleteJoin, maybePrepareRebalance, prepareRebalance, type RebalanceDependencies } from './rebalance.ts';
import { renewSession } from './session.ts';

/** From this version on, the response can tell a leader to skip the assignment. */
const SKIP_ASSIGNMENT_MIN_VERSION = 9;

/** Replaces `oldMemberId` by the joining static member. */
export function replaceStaticMember(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  joining: Joining,
  oldMemberId: string,
  newMemberId: string,
): Decision<null, GroupRecord> {
  const { request, reply, nowMs } = joining;
  const { groupInstanceId } = request;
  assert(groupInstanceId !== null, 'only a static member is replaced');

  const oldLeaderId = group.leaderId;
  const member = group.replaceStaticMember(groupInstanceId, oldMemberId, newMemberId);
  // The session timer of the old member ID need not be cancelled, because it will find no member when it fires.
  renewSession(deps, group, member, nowMs);
  const { protocols, rebalanceTimeoutMs, sessionTimeoutMs } = member;
  const before: MemberBefore = { oldMemberId, oldLeaderId, protocols, rebalanceTimeoutMs, sessionTimeoutMs };
  group.update(member, copyProtocols(request.protocols), request.rebalanceTimeoutMs, request.sessionTimeoutMs, reply);
  const clientReason = `client reason: ${joinReason(request)}`;

  switch (group.state) {
    case 'Stable': {
      if (group.selectProtocol() === group.protocolName) return keepGeneration(deps, group, joining, member, before);
      const reason = `Group's selectedProtocol will change because static member ${newMemberId} with instance id ${groupInstanceId} joined with change of protocol; ${clientReason}`;
      return maybePrepareRebalance(deps, group, reason, nowMs);
    }
    case 'CompletingRebalance': {
      // Rebalance again, because the leader may be assigning partitions to the old ID at this moment.
      const reason = `Updating metadata for static member ${newMemberId} with instance id ${groupInstanceId}; ${clientReason}`;
      return prepareRebalance(deps, group, reason, nowMs);
    }
    default:
      assert(group.state === 'PreparingRebalance', `static member rejoins group in state ${group.state}`);
      return maybeCompleteJoin(deps, group, nowMs);
  }
}

/** The state to restore if the new ID cannot be written. */
interface MemberBefore {
  readonly oldMemberId: string;
  readonly oldLeaderId: string | null;
  readonly protocols: ClassicMember['protocols'];
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
}

/**
 * Writes a checkpoint with the new member ID, without starting a new generation.
 * If the write fails, the old ID is restored, unless a rebalance has sent the new ID to the client in the meantime.
 */
function keepGeneration(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  { context, reply }: Joining,
  member: ClassicMember,
  before: MemberBefore,
): Decision<null, GroupRecord> {
  const { memberId } = member;
  return checkpointed([group.toRecord()], null, (error, nowMs) => {
    if (member.awaitingJoin !== reply) return;
    if (error !== ErrorCode.NONE) revert(deps, group, member, before, error, nowMs);
    else if (group.isIn('Stable')) {
      const canSkip = context.apiVersion >= SKIP_ASSIGNMENT_MIN_VERSION;
      const response = group.joinResponse(memberId);
      const answer: Partial<JoinGroupResponse> = canSkip
        ? { skipAssignment: group.isLeader(memberId) }
        : { leader: before.oldLeaderId ?? '', members: [] };
      group.completeJoin(member, { ...response, ...answer });
    }
  });
}

function revert(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  member: ClassicMember,
  before: MemberBefore,
  error: ErrorCode,
  nowMs: number,
): void {
  const { memberId, groupInstanceId } = member;
  const { oldMemberId, oldLeaderId, protocols, rebalanceTimeoutMs, sessionTimeoutMs } = before;
  const { groupId } = group;
  deps.logger.warn({ groupId, memberId, oldMemberId, error }, 'failed to write a static member; restoring its old ID');
  assert(groupInstanceId !== null, 'a static member has an instance id');
  const errorCode = writeErrorToResponse(error);
  group.completeJoin(member, { ...group.joinResponse(''), leader: oldLeaderId ?? '', errorCode });
  group.update(member, protocols, rebalanceTimeoutMs, sessionTimeoutMs, null);
  renewSession(deps, group, group.replaceStaticMember(groupInstanceId, memberId, oldMemberId), nowMs);
}
