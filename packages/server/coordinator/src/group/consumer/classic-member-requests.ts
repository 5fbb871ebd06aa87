/**
 * Decides SyncGroup, Heartbeat and LeaveGroup for members that use the classic protocol in a consumer group.
 *
 * Source: GroupMetadataManager (classicGroupSyncToConsumerGroup, classicGroupHeartbeatToConsumerGroup,
 * classicGroupLeaveToConsumerGroup).
 */
import {
  ErrorCode,
  type HeartbeatRequest,
  type HeartbeatResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  type MemberIdentity,
  newHeartbeatResponse,
  newLeaveGroupResponse,
  newMemberResponse,
  newSyncGroupResponse,
  type SyncGroupRequest,
  type SyncGroupResponse,
} from '@skarab/protocol';
import { answered, checkpointed, type Rejection, rejected, type Verdict } from '../../runtime/decision.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { Reply } from '../reply.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { assignmentOf, topicPartitionsOf } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ClassicMemberMetadata, type ConsumerMember, MemberState } from './consumer-member.ts';
import { embeddedVersion, writeAssignment } from './embedded-protocol.ts';
import { type FencingDependencies, fenceMembers } from './fence-members.ts';
import { awaitJoin, endSync, type MemberTimerDependencies, renewConsumerSession } from './sessions.ts';

/** A member that uses the classic protocol. */
interface ClassicConsumerMember extends ConsumerMember {
  readonly classic: ClassicMemberMetadata;
}

/** Returns the classic member that a request comes from, if the request has the member's current generation. */
function findMember(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
  generationId: number,
): ClassicConsumerMember | Rejection {
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  if (member === undefined) return rejected(ErrorCode.UNKNOWN_MEMBER_ID);
  if (instanceId !== null && member.memberId !== memberId) return rejected(ErrorCode.FENCED_INSTANCE_ID);
  const { classic } = member;
  if (classic === null) return rejected(ErrorCode.UNKNOWN_MEMBER_ID);
  return member.memberEpoch === generationId ? { ...member, classic } : rejected(ErrorCode.ILLEGAL_GENERATION);
}

/** Decides a SyncGroup. The member need not wait, because its assignment is already known. */
export function syncConsumerGroup(
  deps: MemberTimerDependencies & Pick<ShardDependencies, 'topics'>,
  group: ConsumerGroup,
  request: SyncGroupRequest,
  reply: Reply<SyncGroupResponse>,
  nowMs: number,
): Verdict<null, GroupRecord> {
  const { groupId, memberId, protocolType, protocolName } = request;
  const member = findMember(group, memberId, request.groupInstanceId, request.generationId);
  if ('kind' in member) return member;

  const [protocol] = member.classic.supportedProtocols;
  if (protocolType !== null && protocolType !== CONSUMER_PROTOCOL_TYPE)
    return rejected(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (protocolName !== null && protocolName !== protocol?.name) return rejected(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  // If the target assignment is newer than the member's epoch, the member must rejoin. The exception is a member that
  // still has to revoke partitions. It first receives its current assignment, although that is outdated.
  if (group.target.epoch > member.memberEpoch && member.state !== MemberState.UNREVOKED_PARTITIONS) {
    awaitJoin(deps, groupId, member, nowMs);
    return rejected(ErrorCode.REBALANCE_IN_PROGRESS);
  }

  return checkpointed([], null, (error, endMs) => {
    if (error !== ErrorCode.NONE) return;
    endSync(deps, groupId, memberId);
    renewConsumerSession(deps, groupId, memberId, member.classic.sessionTimeoutMs, endMs);
    const version = embeddedVersion(protocol?.metadata ?? new Uint8Array());
    const assigned = assignmentOf(topicPartitionsOf(member.assignedPartitions));
    const response: Partial<SyncGroupResponse> =
      version === null
        ? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }
        : { protocolType, protocolName, assignment: writeAssignment(assigned, deps.topics.image, version) };
    reply.send(newSyncGroupResponse(response));
  });
}

/**
 * Decides a Heartbeat. The response asks the member to rejoin if it must fetch a new assignment or confirm a
 * revocation.
 */
export function heartbeatToConsumerGroup(
  deps: MemberTimerDependencies,
  group: ConsumerGroup,
  request: HeartbeatRequest,
  nowMs: number,
): Verdict<HeartbeatResponse, GroupRecord> {
  const { groupId, memberId } = request;
  const member = findMember(group, memberId, request.groupInstanceId, request.generationId);
  if ('kind' in member) return member;
  renewConsumerSession(deps, groupId, memberId, member.classic.sessionTimeoutMs, nowMs);
  if (!mustRejoin(group, member)) return answered(newHeartbeatResponse());
  awaitJoin(deps, groupId, member, nowMs);
  return answered(newHeartbeatResponse({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS }));
}

function mustRejoin(group: ConsumerGroup, member: ConsumerMember): boolean {
  if (member.memberEpoch < group.target.epoch || member.state === MemberState.UNREVOKED_PARTITIONS) return true;
  return member.state === MemberState.UNRELEASED_PARTITIONS && !isWaiting(group, member);
}

/** Whether other members still own partitions of the member's target assignment. */
function isWaiting(group: ConsumerGroup, { memberId, assignedPartitions }: ConsumerMember): boolean {
  for (const [topicId, partitions] of group.targets.get(memberId) ?? [])
    for (const partition of partitions)
      if (!assignedPartitions.get(topicId)?.has(partition) && group.partitionEpochs.get(topicId, partition) !== -1)
        return true;
  return false;
}

/** Decides a LeaveGroup. The request's list of members may include members that use the consumer protocol. */
export function leaveConsumerGroupAsClassic(
  deps: FencingDependencies,
  group: ConsumerGroup,
  request: LeaveGroupRequest,
  nowMs: number,
): Verdict<LeaveGroupResponse, GroupRecord> {
  const leaving = new Map<string, ConsumerMember>();
  const members = request.members.map((identity) => {
    const { memberId, groupInstanceId } = identity;
    const member = findLeaving(group, identity);
    if ('kind' in member) return newMemberResponse({ memberId, groupInstanceId, errorCode: member.error });
    leaving.set(member.memberId, member);
    return newMemberResponse({ memberId, groupInstanceId });
  });
  return fenceMembers(deps, group, [...leaving.values()], newLeaveGroupResponse({ members }), nowMs);
}

/** Finds a member that is leaving. Administrators identify static members by their instance ID alone. */
function findLeaving(group: ConsumerGroup, { memberId, groupInstanceId }: MemberIdentity): ConsumerMember | Rejection {
  const member = groupInstanceId === null ? group.members.get(memberId) : group.staticMember(groupInstanceId);
  if (member === undefined) return rejected(ErrorCode.UNKNOWN_MEMBER_ID);
  if (groupInstanceId !== null && memberId !== '' && member.memberId !== memberId)
    return rejected(ErrorCode.FENCED_INSTANCE_ID);
  return member;
}
