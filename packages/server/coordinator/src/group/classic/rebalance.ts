/**
 * The rebalance of a classic group. In the first phase members join again; in the second phase they fetch their
 * assignment.
 *
 * Both phases have a time limit: the `join-` timer ends the first phase, and the `sync-` timer removes members that do
 * not fetch their assignment.
 * Source: GroupMetadataManager (prepareRebalance, completeClassicGroupJoin, expirePendingSync).
 */
import { EMPTY_BYTES, ErrorCode, errorName, newSyncGroupResponse } from '@skarab/protocol';
import { checkpointed, type Decision, nothing } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { ClassicGroup } from './classic-group.ts';
import { endSession, renewSession, type SessionDependencies } from './session.ts';

/** The shard dependencies that a rebalance needs. */
export type RebalanceDependencies = SessionDependencies & Pick<ShardDependencies, 'registry' | 'config' | 'logger'>;

function joinKey(groupId: string): string {
  return `join-${groupId}`;
}

function syncKey(groupId: string): string {
  return `sync-${groupId}`;
}

/**
 * Starts a rebalance. If a rebalance is already in its join phase, ends that phase instead, provided that all members
 * have joined.
 */
export function maybePrepareRebalance(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  reason: string,
  nowMs: number,
): Decision<null, GroupRecord> {
  return group.canRebalance ? prepareRebalance(deps, group, reason, nowMs) : maybeCompleteJoin(deps, group, nowMs);
}

/** Starts a rebalance. Members that are waiting for their assignment must rejoin. */
export function prepareRebalance(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  reason: string,
  nowMs: number,
): Decision<null, GroupRecord> {
  const { groupId, state, generationId } = group;
  if (state === 'CompletingRebalance') propagateError(deps, group, ErrorCode.REBALANCE_IN_PROGRESS, nowMs);
  group.pendingSyncMembers.clear();
  deps.timers.cancel(syncKey(groupId));

  const isInitial = group.isEmpty;
  group.transitionTo('PreparingRebalance', nowMs);
  deps.logger.info({ groupId, state, generationId, reason }, 'preparing to rebalance');
  if (isInitial) {
    const { initialRebalanceDelayMs } = deps.config;
    const remainingMs = Math.max(group.rebalanceTimeoutMs - initialRebalanceDelayMs, 0);
    awaitFirstMembers(deps, groupId, initialRebalanceDelayMs, remainingMs, nowMs);
    return nothing;
  }

  if (group.hasAllMembersJoined) return completeJoinPhase(deps, group, nowMs);
  scheduleJoinPhaseEnd(deps, group, nowMs);
  return nothing;
}

/**
 * Ends the join phase if all members have joined. The initial rebalance of a new group always waits until its delay has
 * passed.
 */
export function maybeCompleteJoin(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  nowMs: number,
): Decision<null, GroupRecord> {
  const isWaitingForMembers = group.isIn('PreparingRebalance') && group.previousState !== 'Empty';
  return isWaitingForMembers && group.hasAllMembersJoined ? completeJoinPhase(deps, group, nowMs) : nothing;
}

function scheduleJoinPhaseEnd(deps: RebalanceDependencies, group: ClassicGroup, nowMs: number): void {
  const { groupId } = group;
  deps.timers.schedule(joinKey(groupId), nowMs + group.rebalanceTimeoutMs, null, (dueMs) => {
    const due = deps.registry.getClassic(groupId);
    return due === undefined ? nothing : completeJoinPhase(deps, due, dueMs);
  });
}

/**
 * Delays the first rebalance of a new group, so that more members can join. The delay is repeated as long as new
 * members keep joining, up to the rebalance timeout.
 */
function awaitFirstMembers(
  deps: RebalanceDependencies,
  groupId: string,
  delayMs: number,
  remainingMs: number,
  nowMs: number,
): void {
  deps.timers.schedule(joinKey(groupId), nowMs + delayMs, null, (dueMs) => {
    const group = deps.registry.getClassic(groupId);
    if (group === undefined) return nothing;
    if (!group.newMemberAdded || remainingMs === 0) return completeJoinPhase(deps, group, dueMs);
    group.newMemberAdded = false;
    const nextDelayMs = Math.min(deps.config.initialRebalanceDelayMs, remainingMs);
    awaitFirstMembers(deps, groupId, nextDelayMs, Math.max(remainingMs - delayMs, 0), dueMs);
    return nothing;
  });
}

/**
 * Ends the join phase. Removes the dynamic members that have not joined, and sends the new generation to the members
 * that have joined.
 *
 * - Static members that have not joined stay until their session expires.
 * - If the group still has members but no member has joined, the phase continues for another rebalance timeout.
 * - If the group is empty, its generation is checkpointed immediately.
 */
export function completeJoinPhase(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  nowMs: number,
): Decision<null, GroupRecord> {
  const { groupId } = group;
  // The timer may be stale. It may belong to an earlier group with the same ID, which was removed when its write
  // failed.
  if (!group.isIn('PreparingRebalance')) return nothing;

  deps.timers.cancel(joinKey(groupId));
  removeAbsentDynamicMembers(deps, group);
  if (!group.maybeElectNewJoinedLeader() && group.members.size > 0) {
    deps.logger.error({ groupId }, 'rebalance could not complete because no members rejoined');
    scheduleJoinPhaseEnd(deps, group, nowMs);
    return nothing;
  }

  group.initNextGeneration(nowMs);
  const { generationId } = group;
  if (group.isEmpty) {
    deps.logger.info({ groupId, generationId }, 'group is now empty');
    return checkpointed([group.toRecord()], null, (error) => {
      // A failed write is only logged. If the record is missing after a failover, the new coordinator loads the
      // previous generation, whose members then time out.
      if (error !== ErrorCode.NONE)
        deps.logger.warn({ groupId, error: errorName(error) }, 'failed to write empty metadata of group');
    });
  }

  deps.logger.info({ groupId, generationId, memberCount: group.members.size }, 'stabilized group');
  for (const member of group.members.values()) {
    group.completeJoin(member, group.joinResponse(member.memberId));
    renewSession(deps, group, member, nowMs);
    member.isNew = false;
    group.pendingSyncMembers.add(member.memberId);
  }

  deps.timers.schedule(syncKey(groupId), nowMs + group.rebalanceTimeoutMs, null, (dueMs) =>
    expirePendingSync(deps, groupId, generationId, dueMs),
  );
  return nothing;
}

function removeAbsentDynamicMembers(deps: RebalanceDependencies, group: ClassicGroup): void {
  const absent = [...group.members.values()].filter(
    (member) => member.awaitingJoin === null && member.groupInstanceId === null,
  );
  for (const { memberId } of absent) {
    group.remove(memberId);
    endSession(deps, group, memberId);
  }
  if (absent.length === 0) return;
  const memberIds = absent.map(({ memberId }) => memberId);
  deps.logger.info({ groupId: group.groupId, memberIds }, 'removed dynamic members that have not joined');
}

/** Removes members that have joined the generation but not fetched their assignment. */
function expirePendingSync(
  deps: RebalanceDependencies,
  groupId: string,
  generationId: number,
  nowMs: number,
): Decision<null, GroupRecord> {
  const group = deps.registry.getClassic(groupId);
  if (group === undefined || group.generationId !== generationId) return nothing;
  if (!group.isIn('CompletingRebalance', 'Stable') || group.pendingSyncMembers.size === 0) return nothing;
  const memberIds = [...group.pendingSyncMembers];
  for (const memberId of memberIds) {
    group.remove(memberId);
    endSession(deps, group, memberId);
  }
  const reason = `Removing [${memberIds.join(', ')}] on pending sync request expiration`;
  return prepareRebalance(deps, group, reason, nowMs);
}

/** Notes that a member has fetched its assignment. When the last member has done so, the sync timer is cancelled. */
export function removePendingSync(
  { timers }: Pick<ShardDependencies, 'timers'>,
  group: ClassicGroup,
  memberId: string,
): void {
  group.pendingSyncMembers.delete(memberId);
  if (group.pendingSyncMembers.size === 0) timers.cancel(syncKey(group.groupId));
}

/** Clears all assignments, and fails all pending SyncGroup requests. */
export function propagateError(
  deps: SessionDependencies,
  group: ClassicGroup,
  errorCode: ErrorCode,
  nowMs: number,
): void {
  for (const member of group.members.values()) {
    member.assignment = EMPTY_BYTES;
    if (group.completeSync(member, newSyncGroupResponse({ errorCode }))) renewSession(deps, group, member, nowMs);
  }
}

/** Sets the assignments of all members, and responds to all pending SyncGroup requests. */
export function propagateAssignment(
  deps: SessionDependencies,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Uint8Array>,
  nowMs: number,
): void {
  const { protocolType, protocolName } = group;
  for (const member of group.members.values()) {
    member.assignment = assignments.get(member.memberId) ?? EMPTY_BYTES;
    const { assignment } = member;
    if (group.completeSync(member, newSyncGroupResponse({ protocolType, protocolName, assignment })))
      renewSession(deps, group, member, nowMs);
  }
}
