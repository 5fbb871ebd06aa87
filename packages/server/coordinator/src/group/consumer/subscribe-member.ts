/**
 * Finds or creates the member that sends a heartbeat or a JoinGroup. A joining static member replaces the previous
 * member that had the same instance ID.
 *
 * Source: GroupMetadataManager (getOrMaybeSubscribeDynamicConsumerGroupMember,
 * getOrMaybeSubscribeStaticConsumerGroupMember, replaceMember, throwIf…).
 */
import type { Rejection } from '../../runtime/decision.ts';
import { STATIC_LEAVE_EPOCH } from '../member-epoch.ts';
import {
  currentAssignmentRecord,
  memberRecord,
  memberTombstones,
  targetRecord,
} from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { checkNotFenced, fencedEpoch, unknownInstance, unknownMember, unreleasedInstance } from '../rejections.ts';
import { isSubset, NO_PARTITIONS, type TopicPartitionList } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, newConsumerMember } from './consumer-member.ts';

/** The member as its request describes it. */
interface Subscriber {
  readonly memberId: string;
  readonly instanceId: string | null;
  /** Whether to create the member if it is missing. */
  readonly isJoining: boolean;
  /**
   * The epoch and partitions that a member of the consumer protocol reports; null for a member of the classic protocol.
   */
  readonly claim: { readonly memberEpoch: number; readonly owned: readonly TopicPartitionList[] | null } | null;
}

/** Returns the member, which may be new; adds records to `records` if it replaces another static member. */
export function subscribeMember(
  group: ConsumerGroup,
  subscriber: Subscriber,
  records: GroupRecord[],
): ConsumerMember | Rejection {
  const { memberId, instanceId, isJoining, claim } = subscriber;
  if (instanceId !== null)
    return isJoining
      ? joinStatic(group, { ...subscriber, instanceId }, records)
      : stayStatic(group, { ...subscriber, instanceId });
  const member = group.members.get(memberId) ?? (isJoining ? newConsumerMember(memberId) : null);
  if (member === null) return unknownMember(group.groupId, memberId);
  return (claim && validateEpoch(member, claim.memberEpoch, claim.owned)) ?? member;
}

interface StaticSubscriber extends Subscriber {
  readonly instanceId: string;
}

/**
 * Handles a static member that joins. A member of the consumer protocol must release its instance ID before another
 * member can take the ID.
 */
function joinStatic(
  group: ConsumerGroup,
  { memberId, instanceId, claim }: StaticSubscriber,
  records: GroupRecord[],
): ConsumerMember | Rejection {
  const existing = group.staticMember(instanceId);
  if (existing === undefined) return group.members.get(memberId) ?? newConsumerMember(memberId);
  if (claim !== null && existing.classic === null && existing.memberEpoch !== STATIC_LEAVE_EPOCH)
    return unreleasedInstance(existing.memberId, memberId, instanceId);

  const replacement = { ...existing, memberId, memberEpoch: 0, previousMemberEpoch: 0 };
  const { groupId } = group;

  // Do not cancel the old member's timers, because they are still needed if the write fails. If the write succeeds,
  // they find no member when they fire, and do nothing.
  records.push(
    ...memberTombstones(groupId, existing.memberId),
    memberRecord(groupId, replacement),
    targetRecord(groupId, memberId, group.targets.get(existing.memberId) ?? NO_PARTITIONS),
    currentAssignmentRecord(groupId, replacement),
  );
  return replacement;
}

function stayStatic(
  group: ConsumerGroup,
  { memberId, instanceId, claim }: StaticSubscriber,
): ConsumerMember | Rejection {
  const existing = group.staticMember(instanceId);
  if (existing === undefined) return unknownInstance(instanceId);
  const rejection =
    checkNotFenced(existing, memberId, instanceId) ??
    (claim && validateEpoch(existing, claim.memberEpoch, claim.owned));
  return rejection ?? existing;
}

/**
 * Validates the epoch that a member reports. Three epochs are accepted:
 * - The current epoch.
 * - Epoch 0, with which a member starts again.
 * - The previous epoch, because the response with the current epoch may have been lost.
 */
function validateEpoch(
  member: ConsumerMember,
  received: number,
  owned: readonly TopicPartitionList[] | null,
): Rejection | null {
  const { memberEpoch, previousMemberEpoch, assignedPartitions } = member;
  if (received === 0 || received === memberEpoch) return null;
  const isBefore = received < memberEpoch;
  if (isBefore && received === previousMemberEpoch && isSubset(owned, assignedPartitions)) return null;
  return fencedEpoch('consumer', received, memberEpoch);
}
