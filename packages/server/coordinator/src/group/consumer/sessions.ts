/**
 * The timers of consumer group members. A member is fenced if it does not send a heartbeat, revoke partitions, join or
 * sync in time.
 *
 * A timer whose group, member or epoch no longer exists does nothing. Source: GroupMetadataManager
 * (scheduleConsumerGroupSessionTimeout, scheduleConsumerGroupRebalanceTimeout,
 * scheduleConsumerGroupJoinTimeoutIfAbsent, scheduleConsumerGroupSyncTimeout).
 */
import { TIMER_RETRY_BACKOFF_MS } from '../group-coordinator-config.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { ConsumerMember } from './consumer-member.ts';

/** The shard dependencies that the timers of members need. */
export type MemberTimerDependencies = Pick<ShardDependencies, 'timers' | 'onConsumerMemberOverdue'>;

type MemberTimer = 'session-timeout' | 'rebalance-timeout' | 'consumer-group-join' | 'consumer-group-sync';

function keyOf(timer: MemberTimer, groupId: string, memberId: string): string {
  return `${timer}-${groupId}-${memberId}`;
}

function schedule(
  deps: MemberTimerDependencies,
  timer: MemberTimer,
  groupId: string,
  memberId: string,
  timing: { readonly nowMs: number; readonly timeoutMs: number },
  reason: string,
  isStillDue: (member: ConsumerMember) => boolean = () => true,
): void {
  const deadlineMs = timing.nowMs + timing.timeoutMs;
  deps.timers.schedule(keyOf(timer, groupId, memberId), deadlineMs, TIMER_RETRY_BACKOFF_MS, (dueMs) =>
    deps.onConsumerMemberOverdue(groupId, memberId, reason, isStillDue, dueMs),
  );
}

export function renewConsumerSession(
  deps: MemberTimerDependencies,
  groupId: string,
  memberId: string,
  timeoutMs: number,
  nowMs: number,
): void {
  schedule(deps, 'session-timeout', groupId, memberId, { nowMs, timeoutMs }, 'the member session expired');
}

/** Starts the rebalance timeout within which a member must revoke its partitions. */
export function awaitRevocation(
  deps: MemberTimerDependencies,
  groupId: string,
  member: ConsumerMember,
  nowMs: number,
): void {
  const { memberId, memberEpoch, rebalanceTimeoutMs } = member;
  const reason = `it failed to transition from epoch ${memberEpoch} within ${rebalanceTimeoutMs}ms`;
  const timing = { nowMs, timeoutMs: rebalanceTimeoutMs };
  schedule(deps, 'rebalance-timeout', groupId, memberId, timing, reason, (due) => due.memberEpoch === memberEpoch);
}

export function endRevocation({ timers }: Pick<ShardDependencies, 'timers'>, groupId: string, memberId: string): void {
  timers.cancel(keyOf('rebalance-timeout', groupId, memberId));
}

/**
 * Limits how long a classic member may take to join again. Calling this function again does not extend the deadline.
 */
export function awaitJoin(deps: MemberTimerDependencies, groupId: string, member: ConsumerMember, nowMs: number): void {
  const { memberId, rebalanceTimeoutMs: timeoutMs } = member;
  if (deps.timers.isScheduled(keyOf('consumer-group-join', groupId, memberId))) return;
  const reason = 'the classic member failed to join within the rebalance timeout';
  schedule(deps, 'consumer-group-join', groupId, memberId, { nowMs, timeoutMs }, reason);
}

export function endJoin({ timers }: Pick<ShardDependencies, 'timers'>, groupId: string, memberId: string): void {
  timers.cancel(keyOf('consumer-group-join', groupId, memberId));
}

/** Limits how long a classic member may take to fetch its assignment after it has joined. */
export function awaitSync(
  deps: MemberTimerDependencies,
  groupId: string,
  memberId: string,
  timeoutMs: number,
  nowMs: number,
): void {
  const reason = 'the member failed to sync within timeout';
  schedule(deps, 'consumer-group-sync', groupId, memberId, { nowMs, timeoutMs }, reason);
}

export function endSync({ timers }: Pick<ShardDependencies, 'timers'>, groupId: string, memberId: string): void {
  timers.cancel(keyOf('consumer-group-sync', groupId, memberId));
}

/** Cancels all timers of a member. */
export function endTimers(deps: Pick<ShardDependencies, 'timers'>, groupId: string, memberId: string): void {
  deps.timers.cancel(keyOf('session-timeout', groupId, memberId));
  endRevocation(deps, groupId, memberId);
  endJoin(deps, groupId, memberId);
  endSync(deps, groupId, memberId);
}
