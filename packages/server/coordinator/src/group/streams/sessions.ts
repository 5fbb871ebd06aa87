/**
 * The timers of streams group members. A member is fenced if it does not send a heartbeat or revoke tasks in time.
 *
 * Source: GroupMetadataManager (scheduleStreamsGroupSessionTimeout, scheduleStreamsGroupRebalanceTimeout).
 */
import { TIMER_RETRY_BACKOFF_MS } from '../group-coordinator-config.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { fenceOverdueStreamsMember, rebalanceKey, sessionKey } from './fence.ts';
import type { StreamsGroup } from './streams-group.ts';
import { type StreamsMember, StreamsMemberState } from './streams-member.ts';

/** The shard dependencies that the timers of members need. */
export type StreamsSessionDependencies = Pick<ShardDependencies, 'registry' | 'timers' | 'groupConfigs' | 'logger'>;

export function renewStreamsSession(
  deps: StreamsSessionDependencies,
  groupId: string,
  memberId: string,
  nowMs: number,
): void {
  const { sessionTimeoutMs } = deps.groupConfigs.streams(groupId);
  deps.timers.schedule(sessionKey(groupId, memberId), nowMs + sessionTimeoutMs, TIMER_RETRY_BACKOFF_MS, () =>
    fenceOverdueStreamsMember(deps, groupId, memberId, () => true),
  );
}

/** Starts the rebalance timeout within which a member must revoke its tasks. */
export function awaitTaskRevocation(
  deps: Pick<ShardDependencies, 'registry' | 'timers' | 'logger'>,
  groupId: string,
  member: StreamsMember,
  nowMs: number,
): void {
  const { memberId, memberEpoch, rebalanceTimeoutMs } = member;
  deps.timers.schedule(rebalanceKey(groupId, memberId), nowMs + rebalanceTimeoutMs, TIMER_RETRY_BACKOFF_MS, () =>
    fenceOverdueStreamsMember(deps, groupId, memberId, (due) => due.memberEpoch === memberEpoch),
  );
}

export function endTaskRevocation(
  { timers }: Pick<ShardDependencies, 'timers'>,
  groupId: string,
  memberId: string,
): void {
  timers.cancel(rebalanceKey(groupId, memberId));
}

/** Starts the timers of all members after the group was loaded. */
export function resumeStreamsGroup(deps: StreamsSessionDependencies, group: StreamsGroup, nowMs: number): void {
  const { groupId } = group;
  for (const member of group.orderedMembers()) {
    renewStreamsSession(deps, groupId, member.memberId, nowMs);
    if (member.state === StreamsMemberState.UNREVOKED_TASKS) awaitTaskRevocation(deps, groupId, member, nowMs);
  }
}
