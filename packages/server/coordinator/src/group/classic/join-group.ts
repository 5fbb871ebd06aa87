/**
 * Decides JoinGroup for classic groups.
 *
 * The response is usually delayed until the join phase of the rebalance ends. A JoinGroup with an unknown member ID
 * never creates a group. Source: GroupMetadataManager.classicGroupJoinToClassicGroup.
 */
import { assert } from '@skarab/base';
import { ErrorCode, newJoinGroupResponse } from '@skarab/protocol';
import { checkpointed, type Decision, nothing } from '../../runtime/decision.ts';
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from '../group-coordinator-config.ts';
import { type GroupRecord, newGroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { writeErrorToResponse } from '../write-error.ts';
import type { ClassicGroup } from './classic-group.ts';
import { ClassicMember } from './classic-member.ts';
import { type Joining, joinReason, MEMBER_ID_REQUIRED_MIN_VERSION } from './joining.ts';
import { newMemberId } from './member-id.ts';
import { copyProtocols } from './member-protocol.ts';
import { maybePrepareRebalance, type RebalanceDependencies } from './rebalance.ts';
import { startSession } from './session.ts';
import { replaceStaticMember } from './static-member.ts';

/** The shard dependencies that a joining member needs. */
export type JoinDependencies = RebalanceDependencies & Pick<ShardDependencies, 'random'>;

/** Decides a JoinGroup for a classic group, for a missing group, or for an empty group of another type. */
export function joinGroup(deps: JoinDependencies, joining: Joining): Decision<null, GroupRecord> {
  const { groupId, memberId } = joining.request;
  const { registry } = deps;
  const existing = registry.getClassic(groupId);
  if (existing === undefined && memberId !== '') return reject(joining, memberId, ErrorCode.UNKNOWN_MEMBER_ID);
  // An empty group of another type is replaced.
  const tombstones = existing === undefined ? (registry.get(groupId)?.tombstones() ?? []) : [];
  const group = existing ?? registry.create(groupId, joining.nowMs);
  const decision = joinClassicGroup(deps, group, joining);
  const isNew = existing === undefined && decision === nothing;
  return isNew ? checkpointNewGroup(deps, group, joining, tombstones) : decision;
}

/** Appends a record so that the new group exists in the log. If the write fails, the group is removed again. */
function checkpointNewGroup(
  { logger }: Pick<ShardDependencies, 'logger'>,
  { groupId }: ClassicGroup,
  { reply, nowMs }: Joining,
  tombstones: readonly GroupRecord[],
): Decision<null, GroupRecord> {
  return checkpointed([...tombstones, newGroupRecord(groupId, nowMs)], null, (error) => {
    if (error === ErrorCode.NONE) return;
    logger.warn({ groupId, error }, 'failed to write empty metadata of a new group');
    reply.send(newJoinGroupResponse({ errorCode: writeErrorToResponse(error) }));
  });
}

function reject({ reply }: Joining, memberId: string, errorCode: ErrorCode): Decision<null, GroupRecord> {
  reply.send(newJoinGroupResponse({ memberId, errorCode }));
  return nothing;
}

function joinClassicGroup(deps: JoinDependencies, group: ClassicGroup, joining: Joining): Decision<null, GroupRecord> {
  const { request } = joining;
  const { memberId, protocolType } = request;
  if (!acceptsJoiningMember(group, memberId, deps.config.maxSize)) {
    group.remove(memberId);
    return reject(joining, '', ErrorCode.GROUP_MAX_SIZE_REACHED);
  }
  if (group.isIn('Dead')) return reject(joining, memberId, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  const names = request.protocols.map(({ name }) => name);
  if (!group.supportsProtocols(protocolType, names))
    return reject(joining, memberId, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  return memberId === '' ? joinNewMember(deps, group, joining) : joinExistingMember(deps, group, joining);
}

/**
 * Whether the group has room for a member. During the join phase of a rebalance, only members that have already
 * rejoined count towards the size limit. So a group that is too large loses the members that rejoin last.
 */
function acceptsJoiningMember(group: ClassicGroup, memberId: string, maxSize: number): boolean {
  const member = group.members.get(memberId);
  if (group.isIn('Empty', 'Dead')) return true;
  if (group.isIn('PreparingRebalance'))
    return (member !== undefined && member.awaitingJoin !== null) || group.awaitingJoinCount < maxSize;
  return member !== undefined || group.members.size < maxSize;
}

function joinNewMember(deps: JoinDependencies, group: ClassicGroup, joining: Joining): Decision<null, GroupRecord> {
  const { context, request, nowMs } = joining;
  const { groupInstanceId } = request;
  const memberId = newMemberId(deps.random, context.clientId, groupInstanceId);
  const { groupId, state } = group;
  if (groupInstanceId !== null) {
    const current = group.staticMembers.get(groupInstanceId);
    deps.logger.info({ groupId, state, groupInstanceId, memberId, replaces: current }, 'static member joins');
    return current === undefined
      ? addMember(deps, group, joining, memberId)
      : replaceStaticMember(deps, group, joining, current, memberId);
  }
  if (context.apiVersion < MEMBER_ID_REQUIRED_MIN_VERSION) return addMember(deps, group, joining, memberId);
  deps.logger.info({ groupId, state, memberId }, 'new dynamic member must rejoin with its assigned ID');
  group.pendingJoinMembers.add(memberId);
  startSession(deps, group, memberId, request.sessionTimeoutMs, nowMs);
  return reject(joining, memberId, ErrorCode.MEMBER_ID_REQUIRED);
}

function joinExistingMember(
  deps: JoinDependencies,
  group: ClassicGroup,
  joining: Joining,
): Decision<null, GroupRecord> {
  const { request } = joining;
  const { memberId, groupInstanceId } = request;
  if (group.pendingJoinMembers.has(memberId)) {
    // Reject a static member that uses a pending member ID. Only dynamic members receive such IDs (with
    // MEMBER_ID_REQUIRED), so the ID was assigned to another client.
    if (groupInstanceId !== null) return reject(joining, '', ErrorCode.UNKNOWN_SERVER_ERROR);
    return addMember(deps, group, joining, memberId);
  }

  const error = group.validateMember(memberId, groupInstanceId);
  if (error !== ErrorCode.NONE) return reject(joining, memberId, error);
  const member = group.member(memberId);
  const during = `during ${group.stateName}; client reason: ${joinReason(request)}`;

  switch (group.state) {
    case 'PreparingRebalance':
      return rejoin(deps, group, joining, `Member ${memberId} is joining group ${during}`);
    case 'CompletingRebalance':
    case 'Stable': {
      // A leader that rejoins always triggers a rebalance, even if its metadata is unchanged, because it may want to
      // reassign partitions.
      if (group.state === 'Stable' && group.isLeader(memberId))
        return rejoin(deps, group, joining, `Leader ${memberId} re-joining group ${during}`);
      if (!member.matches(request.protocols))
        return rejoin(deps, group, joining, `Updating metadata for member ${memberId} ${during}`);
      // The member probably missed the previous response, so it gets the current generation again.
      joining.reply.send(group.joinResponse(memberId));
      return nothing;
    }
    case 'Empty':
    case 'Dead':
      deps.logger.warn({ groupId: group.groupId, memberId, state: group.state }, 'member cannot rejoin in this state');
      return reject(joining, memberId, ErrorCode.UNKNOWN_MEMBER_ID);
  }
}

/** Updates a member that has joined again. */
function rejoin(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  joining: Joining,
  reason: string,
): Decision<null, GroupRecord> {
  const { request, reply, nowMs } = joining;
  const { memberId, protocols, rebalanceTimeoutMs, sessionTimeoutMs } = request;
  group.update(group.member(memberId), copyProtocols(protocols), rebalanceTimeoutMs, sessionTimeoutMs, reply);
  return maybePrepareRebalance(deps, group, reason, nowMs);
}

/**
 * Adds a new member, whose JoinGroup stays pending.
 *
 * The member sends no heartbeats yet, and its connection is not read while the request is pending, so the coordinator
 * would not notice if the client disappeared. The first JoinGroup therefore has a long timeout of its own.
 */
function addMember(
  deps: RebalanceDependencies,
  group: ClassicGroup,
  joining: Joining,
  memberId: string,
): Decision<null, GroupRecord> {
  const { context, request, reply, nowMs } = joining;
  const { groupInstanceId, protocolType, rebalanceTimeoutMs, sessionTimeoutMs } = request;
  assert(!group.members.has(memberId), `member ${memberId} has already joined`);
  const { clientId, clientHost } = context;
  const identity = { memberId, groupInstanceId, clientId, clientHost, protocolType };
  const member = new ClassicMember(identity, rebalanceTimeoutMs, sessionTimeoutMs, copyProtocols(request.protocols));
  member.isNew = true;
  if (group.isIn('PreparingRebalance') && group.previousState === 'Empty') group.newMemberAdded = true;
  group.add(member, reply);
  startSession(deps, group, memberId, NEW_MEMBER_JOIN_TIMEOUT_MS, nowMs);
  const reason = `Adding new member ${memberId} with group instance id ${groupInstanceId}; client reason: ${joinReason(request)}`;
  return maybePrepareRebalance(deps, group, reason, nowMs);
}
