/**
 * The rebalance of a classic group. In the first phase members join again; in the second they fetch their assignment.
 *
 * Both phases have a time limit: the `join-` timer ends the first one, and the `sync-` timer removes members that do not fetch their assignment.
 * Source: GroupMetadataManager (prepareRebalance, completeClassicGroupJoin, expirePendingSync).
 */
import { EMPTY_BYTES, ErrorCode, errorName, newSyncGroupResponse } from '@skarab/protocol';
import { checkpointed, type Decision, nothing } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardParts } from '../shard-parts.ts';
import type { ClassicGroup } from './classic-group.ts';
import { endSession, renewSession, type SessionParts } from './session.ts';

/** The parts of a shard that a rebalance needs. */
export type RebalanceParts = SessionParts & Pick<ShardParts, 'registry' | 'config' | 'logger'>;

function joinKey(groupId: string): string {
  return `join-${groupId}`;
}

function syncKey(groupId: string): string {
  return `sync-${groupId}`;
}

/** Starts a rebalance, or ends the first phase of the current one if all members have joined. */
export function maybePrepareRebalance(
  parts: RebalanceParts,
  group: ClassicGroup,
  reason: string,
  nowMs: number,
): Decision<null, GroupRecord> {
  return group.canRebalance ? prepareRebalance(parts, group, reason, nowMs) : maybeCompleteJoin(parts, group, nowMs);
}

/** Starts a rebalance. Members that are waiting for their assignment must rejoin. */
export function prepareRebalance(
  parts: RebalanceParts,
  group: ClassicGroup,
  reason: string,
  nowMs: number,
): Decision<null, GroupRecord> {
  const { groupId, state, generationId } = group;
  if (state === 'CompletingRebalance') propagateError(parts, group, ErrorCode.REBALANCE_IN_PROGRESS, nowMs);
  group.pendingSyncMembers.clear();
  parts.timers.cancel(syncKey(groupId));
  const isInitial = group.isEmpty;
  group.transitionTo('PreparingRebalance', nowMs);
  parts.logger.info({ groupId, state, generationId, reason }, 'preparing to rebalance');
  if (isInitial) {
    const { initialRebalanceDelayMs } = parts.config;
    const remainingMs = Math.max(group.rebalanceTimeoutMs - initialRebalanceDelayMs, 0);
    awaitFirstMembers(parts, groupId, initialRebalanceDelayMs, remainingMs, nowMs);
    return nothing;
  }
  if (group.hasAllMembersJoined) return completeJoinPhase(parts, group, nowMs);
  scheduleJoinPhaseEnd(parts, group, nowMs);
  return nothing;
}

/** Ends the first phase if all members have joined. An initial rebalance waits for its delay in any case. */
export function maybeCompleteJoin(
  parts: RebalanceParts,
  group: ClassicGroup,
  nowMs: number,
): Decision<null, GroupRecord> {
  const isWaitingForMembers = group.isIn('PreparingRebalance') && group.previousState !== 'Empty';
  return isWaitingForMembers && group.hasAllMembersJoined ? completeJoinPhase(parts, group, nowMs) : nothing;
}

function scheduleJoinPhaseEnd(parts: RebalanceParts, group: ClassicGroup, nowMs: number): void {
  const { groupId } = group;
  parts.timers.schedule(joinKey(groupId), nowMs + group.rebalanceTimeoutMs, null, (dueMs) => {
    const due = parts.registry.getClassic(groupId);
    return due === undefined ? nothing : completeJoinPhase(parts, due, dueMs);
  });
}

/** Gives more members of a new group time to join. The delay repeats while members join, up to the rebalance timeout. */
function awaitFirstMembers(
  parts: RebalanceParts,
  groupId: string,
  delayMs: number,
  remainingMs: number,
  nowMs: number,
): void {
  parts.timers.schedule(joinKey(groupId), nowMs + delayMs, null, (dueMs) => {
    const group = parts.registry.getClassic(groupId);
    if (group === undefined) return nothing;
    if (!group.newMemberAdded || remainingMs === 0) return completeJoinPhase(parts, group, dueMs);
    group.newMemberAdded = false;
    const nextDelayMs = Math.min(parts.config.initialRebalanceDelayMs, remainingMs);
    awaitFirstMembers(parts, groupId, nextDelayMs, Math.max(remainingMs - delayMs, 0), dueMs);
    return nothing;
  });
}

/**
 * Ends the first phase: removes dynamic members that have not joined, and sends the new generation to the others.
 *
 * Static members that have not joined stay until their session expires. If no member has joined at all, the phase continues for another rebalance
 * timeout. The generation of an empty group is checkpointed immediately.
 */
export function completeJoinPhase(
  parts: RebalanceParts,
  group: ClassicGroup,
  nowMs: number,
): Decision<null, GroupRecord> {
  const { groupId } = group;
  // The timer may belong to an earlier group with this ID, which a failed write has removed.
  if (!group.isIn('PreparingRebalance')) return nothing;
  parts.timers.cancel(joinKey(groupId));
  removeAbsentDynamicMembers(parts, group);
  if (!group.maybeElectNewJoinedLeader() && group.members.size > 0) {
    parts.logger.error({ groupId }, 'rebalance could not complete because no members rejoined');
    scheduleJoinPhaseEnd(parts, group, nowMs);
    return nothing;
  }
  group.initNextGeneration(nowMs);
  const { generationId } = group;
  if (group.isEmpty) {
    parts.logger.info({ groupId, generationId }, 'group is now empty');
    return checkpointed([group.toRecord()], null, (error) => {
      // Without the record, the previous generation would return after a failover, and time out.
      if (error !== ErrorCode.NONE)
        parts.logger.warn({ groupId, error: errorName(error) }, 'failed to write empty metadata of group');
    });
  }
  parts.logger.info({ groupId, generationId, memberCount: group.members.size }, 'stabilized group');
  for (const member of group.members.values()) {
    group.completeJoin(member, group.joinResponse(member.memberId));
    renewSession(parts, group, member, nowMs);
    member.isNew = false;
    group.pendingSyncMembers.add(member.memberId);
  }
  parts.timers.schedule(syncKey(groupId), nowMs + group.rebalanceTimeoutMs, null, (dueMs) =>
    expirePendingSync(parts, groupId, generationId, dueMs),
  );
  return nothing;
}

function removeAbsentDynamicMembers(parts: RebalanceParts, group: ClassicGroup): void {
  const absent = [...group.members.values()].filter(
    (member) => member.awaitingJoin === null && member.groupInstanceId === null,
  );
  for (const { memberId } of absent) {
    group.remove(memberId);
    endSession(parts, group, memberId);
  }
  if (absent.length === 0) return;
  const memberIds = absent.map(({ memberId }) => memberId);
  parts.logger.info({ groupId: group.groupId, memberIds }, 'removed dynamic members that have not joined');
}

/** Removes members that have joined the generation but not fetched their assignment. */
function expirePendingSync(
  parts: RebalanceParts,
  groupId: string,
  generationId: number,
  nowMs: number,
): Decision<null, GroupRecord> {
  const group = parts.registry.getClassic(groupId);
  if (group === undefined || group.generationId !== generationId) return nothing;
  if (!group.isIn('CompletingRebalance', 'Stable') || group.pendingSyncMembers.size === 0) return nothing;
  const memberIds = [...group.pendingSyncMembers];
  for (const memberId of memberIds) {
    group.remove(memberId);
    endSession(parts, group, memberId);
  }
  const reason = `Removing [${memberIds.join(', ')}] on pending sync request expiration`;
  return prepareRebalance(parts, group, reason, nowMs);
}

/** Notes that a member has fetched its assignment; the last one stops the timer. */
export function removePendingSync({ timers }: Pick<ShardParts, 'timers'>, group: ClassicGroup, memberId: string): void {
  group.pendingSyncMembers.delete(memberId);
  if (group.pendingSyncMembers.size === 0) timers.cancel(syncKey(group.groupId));
}

/** Clears all assignments, and fails all parked SyncGroup requests. */
export function propagateError(parts: SessionParts, group: ClassicGroup, errorCode: ErrorCode, nowMs: number): void {
  for (const member of group.members.values()) {
    member.assignment = EMPTY_BYTES;
    if (group.completeSync(member, newSyncGroupResponse({ errorCode }))) renewSession(parts, group, member, nowMs);
  }
}

/** Sets the assignments of all members, and completes all parked SyncGroup requests. */
export function propagateAssignment(
  parts: SessionParts,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Uint8Array>,
  nowMs: number,
): void {
  const { protocolType, protocolName } = group;
  for (const member of group.members.values()) {
    member.assignment = assignments.get(member.memberId) ?? EMPTY_BYTES;
    const { assignment } = member;
    if (group.completeSync(member, newSyncGroupResponse({ protocolType, protocolName, assignment })))
      renewSession(parts, group, member, nowMs);
  }
}
