/**
 * The records of consumer groups, and the functions that create them.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers.
 */
import type { Uuid } from '@skarab/base';
import {
  type ConsumerGroupCurrentMemberAssignmentKey,
  type ConsumerGroupCurrentMemberAssignmentValue,
  type ConsumerGroupMemberMetadataKey,
  type ConsumerGroupMemberMetadataValue,
  type ConsumerGroupMetadataKey,
  type ConsumerGroupMetadataValue,
  type ConsumerGroupPartitionMetadataKey,
  type ConsumerGroupPartitionMetadataValue,
  type ConsumerGroupRegularExpressionKey,
  type ConsumerGroupRegularExpressionValue,
  type ConsumerGroupTargetAssignmentMemberKey,
  type ConsumerGroupTargetAssignmentMemberValue,
  type ConsumerGroupTargetAssignmentMetadataKey,
  type ConsumerGroupTargetAssignmentMetadataValue,
  newConsumerGroupCurrentMemberAssignmentValue,
  newConsumerGroupMemberMetadataValue,
  newConsumerGroupMetadataValue,
  newConsumerGroupRegularExpressionValue,
  newConsumerGroupTargetAssignmentMemberValue,
  newConsumerGroupTargetAssignmentMetadataValue,
} from '@skarab/protocol';
import type { Assignment, EpochAssignment } from '../consumer/assignment.ts';
import type { ConsumerMember } from '../consumer/consumer-member.ts';
import type { KeyedRecords } from './keyed-record.ts';

/** Every record of a consumer group. */
export type ConsumerGroupRecord = KeyedRecords<{
  consumerGroupMetadata: [ConsumerGroupMetadataKey, ConsumerGroupMetadataValue];
  consumerGroupPartitionMetadata: [ConsumerGroupPartitionMetadataKey, ConsumerGroupPartitionMetadataValue];
  consumerGroupMemberMetadata: [ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue];
  consumerGroupTargetAssignmentMetadata: [
    ConsumerGroupTargetAssignmentMetadataKey,
    ConsumerGroupTargetAssignmentMetadataValue,
  ];
  consumerGroupTargetAssignmentMember: [
    ConsumerGroupTargetAssignmentMemberKey,
    ConsumerGroupTargetAssignmentMemberValue,
  ];
  consumerGroupCurrentMemberAssignment: [
    ConsumerGroupCurrentMemberAssignmentKey,
    ConsumerGroupCurrentMemberAssignmentValue,
  ];
  consumerGroupRegularExpression: [ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue];
}>;

/** The group epoch, and the hash of the group's topics. */
export function groupEpochRecord(groupId: string, epoch: number, metadataHash: bigint): ConsumerGroupRecord {
  return {
    type: 'consumerGroupMetadata',
    key: { groupId },
    value: newConsumerGroupMetadataValue({ epoch, metadataHash }),
  };
}

/** The metadata and the subscription of a member. */
export function memberRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  const { classic } = member;

  return {
    type: 'consumerGroupMemberMetadata',
    key: { groupId, memberId: member.memberId },
    value: newConsumerGroupMemberMetadataValue({
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: [...member.subscribedTopicNames].sort(),
      subscribedTopicRegex: member.subscribedTopicRegex,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      serverAssignor: member.serverAssignorName,
      classicMemberMetadata: classic && {
        sessionTimeoutMs: classic.sessionTimeoutMs,
        supportedProtocols: classic.supportedProtocols.map(({ name, metadata }) => ({ name, metadata })),
      },
    }),
  };
}

/** The target assignment of a member. */
export function targetRecord(groupId: string, memberId: string, target: Assignment): ConsumerGroupRecord {
  const topicPartitions = [...target].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions] }));
  return {
    type: 'consumerGroupTargetAssignmentMember',
    key: { groupId, memberId },
    value: newConsumerGroupTargetAssignmentMemberValue({ topicPartitions }),
  };
}

/** The record with the epoch of the target assignment. It is written after the target assignments of all members. */
export function targetEpochRecord(groupId: string, assignmentEpoch: number, timestampMs: number): ConsumerGroupRecord {
  return {
    type: 'consumerGroupTargetAssignmentMetadata',
    key: { groupId },
    value: newConsumerGroupTargetAssignmentMetadataValue({
      assignmentEpoch,
      assignmentTimestamp: BigInt(timestampMs),
    }),
  };
}

/** The current assignment of a member. */
export function currentAssignmentRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  return {
    type: 'consumerGroupCurrentMemberAssignment',
    key: { groupId, memberId: member.memberId },
    value: newConsumerGroupCurrentMemberAssignmentValue({
      memberEpoch: member.memberEpoch,
      previousMemberEpoch: member.previousMemberEpoch,
      state: member.state,
      assignedPartitions: storedPartitions(member.assignedPartitions),
      partitionsPendingRevocation: storedPartitions(member.partitionsPendingRevocation),
    }),
  };
}

function storedPartitions(assignment: EpochAssignment) {
  return [...assignment].map(([topicId, epochs]: [Uuid, ReadonlyMap<number, number>]) => ({
    topicId,
    partitions: [...epochs.keys()],
    assignmentEpochs: [...epochs.values()],
  }));
}

/** Returns the record that lists the topics that a regular expression matched in a given version of the metadata. */
export function regexRecord(
  groupId: string,
  regularExpression: string,
  topics: readonly string[],
  version: number,
  timestampMs: number,
): ConsumerGroupRecord {
  return {
    type: 'consumerGroupRegularExpression',
    key: { groupId, regularExpression },
    value: newConsumerGroupRegularExpressionValue({
      topics: [...topics].sort(),
      version: BigInt(version),
      timestamp: BigInt(timestampMs),
    }),
  };
}

/** The tombstone of a regular expression. It is written when no member uses the expression any longer. */
export function regexTombstone(groupId: string, regularExpression: string): ConsumerGroupRecord {
  return { type: 'consumerGroupRegularExpression', key: { groupId, regularExpression }, value: null };
}

/**
 * Returns the tombstone for the legacy record that listed the group's topics. Only Kafka versions before 4.1 wrote that
 * record.
 */
export function partitionMetadataTombstone(groupId: string): ConsumerGroupRecord {
  return { type: 'consumerGroupPartitionMetadata', key: { groupId }, value: null };
}

/** Returns the tombstones that delete a member. */
export function memberTombstones(groupId: string, memberId: string): ConsumerGroupRecord[] {
  const key = { groupId, memberId };
  return [
    { type: 'consumerGroupCurrentMemberAssignment', key, value: null },
    { type: 'consumerGroupTargetAssignmentMember', key, value: null },
    { type: 'consumerGroupMemberMetadata', key, value: null },
  ];
}

/** Returns the tombstones that delete a group with these members and regular expressions. */
export function consumerGroupTombstones(
  groupId: string,
  memberIds: readonly string[],
  regexes: readonly string[],
): ConsumerGroupRecord[] {
  const keys = memberIds.map((memberId) => ({ groupId, memberId }));
  return [
    ...keys.map((key): ConsumerGroupRecord => ({ type: 'consumerGroupCurrentMemberAssignment', key, value: null })),
    ...keys.map((key): ConsumerGroupRecord => ({ type: 'consumerGroupTargetAssignmentMember', key, value: null })),
    { type: 'consumerGroupTargetAssignmentMetadata', key: { groupId }, value: null },
    ...keys.map((key): ConsumerGroupRecord => ({ type: 'consumerGroupMemberMetadata', key, value: null })),
    ...regexes.map((regex) => regexTombstone(groupId, regex)),
    partitionMetadataTombstone(groupId),
    { type: 'consumerGroupMetadata', key: { groupId }, value: null },
  ];
}
