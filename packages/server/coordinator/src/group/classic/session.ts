/**
 * The sessions of classic members: a member that sends no heartbeat in time is removed (see session-expiry.ts).
 *
 * A parked JoinGroup or SyncGroup stands in for heartbeats; its response renews the session.
 * Source: GroupMetadataManager.rescheduleClassicGroupMemberHeartbeat.
 */
import type { Group } from '../group.ts';
import type { ShardParts } from '../shard-parts.ts';
import { ClassicGroup } from './classic-group.ts';
import type { ClassicMember } from './classic-member.ts';

/** The parts of a shard that sessions of classic members need. */
export type SessionParts = Pick<ShardParts, 'timers' | 'onClassicSessionExpired'>;

function sessionKey(groupId: string, memberId: string): string {
  return `heartbeat-${groupId}-${memberId}`;
}

export function renewSession(parts: SessionParts, group: ClassicGroup, member: ClassicMember, nowMs: number): void {
  startSession(parts, group, member.memberId, member.sessionTimeoutMs, nowMs);
}

/** Starts or renews a session, of a member or of an assigned ID that has not joined. */
export function startSession(
  parts: SessionParts,
  { groupId }: ClassicGroup,
  memberId: string,
  timeoutMs: number,
  nowMs: number,
): void {
  parts.timers.schedule(sessionKey(groupId, memberId), nowMs + timeoutMs, null, (dueMs) =>
    parts.onClassicSessionExpired(groupId, memberId, dueMs),
  );
}

export function endSession({ timers }: SessionParts, group: ClassicGroup, memberId: string): void {
  timers.cancel(sessionKey(group.groupId, memberId));
}

/** A commit renews the session like a heartbeat, if the classic group is stable or preparing a rebalance. */
export function renewSessionOnCommit(parts: SessionParts, group: Group, memberId: string, nowMs: number): void {
  if (!(group instanceof ClassicGroup) || !group.isIn('Stable', 'PreparingRebalance')) return;
  renewSession(parts, group, group.member(memberId), nowMs);
}
