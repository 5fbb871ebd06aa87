/**
 * Decides how a member leaves a consumer group: permanently, or temporarily if it is static.
 *
 * Source: GroupMetadataManager.consumerGroupLeave, consumerGroupStaticMemberGroupLeave.
 */
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  newConsumerGroupHeartbeatResponse,
} from '@skarab/protocol';
import { type Decision, decided, type Verdict } from '../../runtime/decision.ts';
import { STATIC_LEAVE_EPOCH } from '../member-epoch.ts';
import { currentAssignmentRecord } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { checkNotFenced, unknownInstance, unknownMember } from '../rejections.ts';
import { NO_PARTITIONS, withEpoch } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import type { ConsumerMember } from './consumer-member.ts';
import { type FencingDependencies, fenceMembers } from './fence-members.ts';
import { existingConsumerGroup } from './group-to-join.ts';

/** Decides a heartbeat with `LEAVE_EPOCH` or `STATIC_LEAVE_EPOCH`. */
export function leaveConsumerGroup(
  deps: FencingDependencies,
  request: ConsumerGroupHeartbeatRequest,
  nowMs: number,
): Verdict<ConsumerGroupHeartbeatResponse, GroupRecord> {
  const { groupId, memberId, memberEpoch, instanceId } = request;
  const group = existingConsumerGroup(deps, groupId);
  if ('kind' in group) return group;
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  if (member === undefined) return instanceId === null ? unknownMember(groupId, memberId) : unknownInstance(instanceId);
  const fenced = instanceId === null ? null : checkNotFenced(member, memberId, instanceId);
  if (fenced !== null) return fenced;
  deps.logger.info({ groupId, memberId, instanceId, memberEpoch }, 'member left the consumer group');
  if (instanceId !== null && memberEpoch === STATIC_LEAVE_EPOCH) return leaveTemporarily(group, member);
  return fenceMembers(deps, group, [member], newConsumerGroupHeartbeatResponse({ memberId, memberEpoch }), nowMs);
}

/**
 * Lets a static member leave temporarily and keep its partitions. Resets the assignment epoch of those partitions to 0,
 * so that the next member with this instance ID appears to have always owned them.
 */
function leaveTemporarily(
  { groupId }: ConsumerGroup,
  member: ConsumerMember,
): Decision<ConsumerGroupHeartbeatResponse, GroupRecord> {
  const { memberId, assignedPartitions } = member;
  const partitions = new Map([...assignedPartitions].map(([topicId, epochs]) => [topicId, [...epochs.keys()]]));
  const away: ConsumerMember = {
    ...member,
    memberEpoch: STATIC_LEAVE_EPOCH,
    assignedPartitions: withEpoch(partitions, 0),
    partitionsPendingRevocation: NO_PARTITIONS,
  };
  const response = newConsumerGroupHeartbeatResponse({ memberId, memberEpoch: STATIC_LEAVE_EPOCH });
  return decided([currentAssignmentRecord(groupId, away)], response);
}
