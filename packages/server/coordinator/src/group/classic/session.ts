/**
 * The sessions of classic members: a member that sends no heartbeat in time is removed (see session-expiry.ts).
 *
 * A member that is waiting for a JoinGroup or SyncGroup response need not send heartbeats. Sending that response renews
 * the session.
 * Source: GroupMetadataManager.rescheduleClassicGroupMemberHeartbeat.
 */
import type { Group } from '../group.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ClassicGroup } from './classic-group.ts';
import type { ClassicMember } from './classic-member.ts';

/** The shard dependencies that sessions of classic members need. */
export type SessionDependencies = Pick<ShardDependencies, 'timers' | 'onClassicSessionExpired'>;

function sessionKey(groupId: string, memberId: string): string {
  return `heartbeat-${groupId}-${memberId}`;
}

export function renewSession(
  deps: SessionDependencies,
  group: ClassicGroup,
  member: ClassicMember,
  nowMs: number,
): void {
  startSession(deps, group, member.memberId, member.sessionTimeoutMs, nowMs);
}

/**
 * Starts or renews a session. The session belongs either to a member, or to a client that has received a member ID but
 * has not yet joined with it.
 */
export function startSession(
  deps: SessionDependencies,
  { groupId }: ClassicGroup,
  memberId: string,
  timeoutMs: number,
  nowMs: number,
): void {
  deps.timers.schedule(sessionKey(groupId, memberId), nowMs + timeoutMs, null, (dueMs) =>
    deps.onClassicSessionExpired(groupId, memberId, dueMs),
  );
}

export function endSession({ timers }: SessionDependencies, group: ClassicGroup, memberId: string): void {
  timers.cancel(sessionKey(group.groupId, memberId));
}

/** Renews a member's session after an offset commit, if its classic group is stable or preparing a rebalance. */
export function renewSessionOnCommit(deps: SessionDependencies, group: Group, memberId: string, nowMs: number): void {
  if (!(group instanceof ClassicGroup) || !group.isIn('Stable', 'PreparingRebalance')) return;
  renewSession(deps, group, group.member(memberId), nowMs);
}
