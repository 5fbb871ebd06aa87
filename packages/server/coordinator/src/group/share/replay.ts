/**
 * Replays the records of share groups. No other code changes the persisted state of these groups.
 *
 * Each record sets its own part of the state and assumes nothing about the rest, because compaction may have removed
 * any earlier record. Source: GroupMetadataManager.replay.
 */
import type { ShareGroupStatePartitionMetadataValue, TopicPartitionsInfo } from '@skarab/protocol';
import { assignmentOf, NO_PARTITIONS } from '../consumer/assignment.ts';
import { LEAVE_EPOCH } from '../member-epoch.ts';
import type { ShareGroupRecord } from '../records/share-group-records.ts';
import { type ReplayDependencies, removeGroup, replayedGroup } from '../replayed-group.ts';
import { computeTargetMetadata } from '../target-metadata.ts';
import { ShareGroup } from './share-group.ts';
import { newShareMember } from './share-member.ts';
import type { ShareStatePartitions, StatePartitions } from './state-partitions.ts';

/** Applies one record. */
export function replayShareGroupRecord(deps: ReplayDependencies, record: ShareGroupRecord): void {
  const { groupId } = record.key;
  const group = replayedGroup(deps, ShareGroup, record);
  if (group === null) return;

  switch (record.type) {
    case 'shareGroupMetadata':
      if (record.value === null) removeGroup(deps, groupId);
      else group.epoch.set({ groupEpoch: record.value.epoch, metadataHash: record.value.metadataHash });
      break;
    case 'shareGroupMemberMetadata':
      deps.topics.trackChange(group, () => {
        const { memberId } = record.key;
        if (record.value === null) group.removeMember(memberId);
        else {
          const { rackId, clientId, clientHost, subscribedTopicNames } = record.value;
          const before = group.members.get(memberId) ?? newShareMember(memberId);
          const names = [...new Set(subscribedTopicNames)].sort();
          group.putMember({ ...before, rackId, clientId, clientHost, subscribedTopicNames: names });
        }
      });
      break;
    case 'shareGroupTargetAssignmentMetadata':
      group.target.set(computeTargetMetadata(record.value));
      break;
    case 'shareGroupTargetAssignmentMember':
      if (record.value === null) group.targets.delete(record.key.memberId);
      else group.targets.set(record.key.memberId, assignmentOf(record.value.topicPartitions));
      break;
    case 'shareGroupCurrentMemberAssignment': {
      const { memberId } = record.key;
      const before = group.members.get(memberId);

      if (record.value !== null) {
        const { memberEpoch, previousMemberEpoch, assignedPartitions } = record.value;
        const assigned = assignmentOf(assignedPartitions);
        const known = before ?? newShareMember(memberId);
        group.putMember({ ...known, memberEpoch, previousMemberEpoch, assignedPartitions: assigned });
      } else if (before !== undefined)
        group.putMember({
          ...before,
          memberEpoch: LEAVE_EPOCH,
          previousMemberEpoch: LEAVE_EPOCH,
          assignedPartitions: NO_PARTITIONS,
        });

      break;
    }
    case 'shareGroupStatePartitionMetadata':
      group.states.set(record.value === null ? null : statesOf(record.value));
      break;
  }
}

function statesOf(value: ShareGroupStatePartitionMetadataValue): ShareStatePartitions {
  const byTopic = (topics: readonly TopicPartitionsInfo[]): Map<string, StatePartitions> =>
    new Map(
      topics.map(({ topicId, topicName, partitions }) => [
        topicId,
        { name: topicName, partitions: new Set(partitions) },
      ]),
    );
  return {
    initializing: byTopic(value.initializingTopics),
    initialized: byTopic(value.initializedTopics),
    deleting: new Set(value.deletingTopics.map(({ topicId }) => topicId)),
  };
}
