/**
 * Replays the records of consumer groups. No other code changes the persisted state of these groups.
 *
 * Each record sets its own part of the state and assumes nothing about the rest, because compaction may have removed
 * any earlier record.
 * Source: GroupMetadataManager.replay.
 */
import { stringSetOrder } from '@skarab/base/java';
import { LEAVE_EPOCH } from '../member-epoch.ts';
import type { ConsumerGroupRecord } from '../records/consumer-group-records.ts';
import type { RecordOf } from '../records/group-record.ts';
import { type ReplayDependencies, removeGroup, replayedGroup } from '../replayed-group.ts';
import { computeTargetMetadata } from '../target-metadata.ts';
import { assignmentOf, NO_PARTITIONS } from './assignment.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { newConsumerMember, withCurrentAssignment, withMetadata } from './consumer-member.ts';

/**
 * Applies one record.
 * Code path: group-heartbeat, step 6 — applies the records to the state, with the same code that loads the log.
 */
export function replayConsumerGroupRecord(deps: ReplayDependencies, record: ConsumerGroupRecord): void {
  const group = replayedGroup(deps, ConsumerGroup, record);
  if (group === null) return;

  switch (record.type) {
    case 'consumerGroupMetadata':
      replayEpoch(deps, group, record);
      break;
    case 'consumerGroupPartitionMetadata':
      group.hasSubscriptionMetadataRecord.set(record.value !== null);
      break;
    case 'consumerGroupMemberMetadata':
      deps.topics.trackChange(group, () => replayMember(group, record));
      break;
    case 'consumerGroupTargetAssignmentMetadata':
      group.setTarget(computeTargetMetadata(record.value));
      break;
    case 'consumerGroupTargetAssignmentMember':
      replayTarget(group, record);
      break;
    case 'consumerGroupCurrentMemberAssignment':
      replayCurrentAssignment(group, record);
      break;
    case 'consumerGroupRegularExpression':
      deps.topics.trackChange(group, () => replayRegex(group, record));
      break;
  }
}

function replayEpoch(
  deps: ReplayDependencies,
  group: ConsumerGroup,
  { value }: RecordOf<'consumerGroupMetadata'>,
): void {
  if (value !== null) {
    group.setEpoch(value.epoch, value.metadataHash);
    return;
  }
  removeGroup(deps, group.groupId);
}

function replayMember(group: ConsumerGroup, { key, value }: RecordOf<'consumerGroupMemberMetadata'>): void {
  const { memberId } = key;
  const member = group.members.get(memberId);
  if (value !== null) {
    group.putMember(withMetadata(member ?? newConsumerMember(memberId), value));
    return;
  }
  if (member !== undefined) group.removeMember(memberId);
}

function replayTarget(group: ConsumerGroup, { key, value }: RecordOf<'consumerGroupTargetAssignmentMember'>): void {
  if (value === null) group.targets.delete(key.memberId);
  else group.targets.set(key.memberId, assignmentOf(value.topicPartitions));
}

function replayCurrentAssignment(
  group: ConsumerGroup,
  { key, value }: RecordOf<'consumerGroupCurrentMemberAssignment'>,
): void {
  const { memberId } = key;
  const member = group.members.get(memberId);
  if (value !== null) group.putMember(withCurrentAssignment(member ?? newConsumerMember(memberId), value));
  else if (member !== undefined)
    group.putMember({
      ...member,
      memberEpoch: LEAVE_EPOCH,
      previousMemberEpoch: LEAVE_EPOCH,
      assignedPartitions: NO_PARTITIONS,
      partitionsPendingRevocation: NO_PARTITIONS,
    });
}

function replayRegex(group: ConsumerGroup, { key, value }: RecordOf<'consumerGroupRegularExpression'>): void {
  if (value === null) group.setResolvedRegex(key.regularExpression, null);
  else
    group.setResolvedRegex(key.regularExpression, {
      topics: stringSetOrder(value.topics),
      version: Number(value.version),
      timestampMs: Number(value.timestamp),
    });
}
