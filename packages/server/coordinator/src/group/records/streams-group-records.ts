/**
 * The records of streams groups, and the functions that create them.
 *
 * Source: org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers.
 */
import {
  GroupRecordType,
  newStreamsGroupCurrentMemberAssignmentValue,
  newStreamsGroupCurrentMemberAssignmentValueTaskIds,
  newStreamsGroupMemberMetadataValue,
  newStreamsGroupMemberMetadataValueEndpoint,
  newStreamsGroupMetadataValue,
  newStreamsGroupTargetAssignmentMemberValue,
  newStreamsGroupTargetAssignmentMemberValueTaskIds,
  newStreamsGroupTargetAssignmentMetadataValue,
  type StreamsGroupCurrentMemberAssignmentKey,
  type StreamsGroupCurrentMemberAssignmentValue,
  type StreamsGroupMemberMetadataKey,
  type StreamsGroupMemberMetadataValue,
  type StreamsGroupMetadataKey,
  type StreamsGroupMetadataValue,
  type StreamsGroupTargetAssignmentMemberKey,
  type StreamsGroupTargetAssignmentMemberValue,
  type StreamsGroupTargetAssignmentMetadataKey,
  type StreamsGroupTargetAssignmentMetadataValue,
  type StreamsGroupTopologyKey,
  type StreamsGroupTopologyValue,
} from '@skarab/protocol';
import { type EpochTaskSet, sortedTaskIds, type TaskSet, type Tasks } from '@skarab/protocol/streams';
import type { StreamsMember } from '../streams/streams-member.ts';
import type { KeyedRecords } from './keyed-record.ts';

/** Every record of a streams group. */
export type StreamsGroupRecord = KeyedRecords<{
  streamsGroupMetadata: [StreamsGroupMetadataKey, StreamsGroupMetadataValue];
  streamsGroupTopology: [StreamsGroupTopologyKey, StreamsGroupTopologyValue];
  streamsGroupMemberMetadata: [StreamsGroupMemberMetadataKey, StreamsGroupMemberMetadataValue];
  streamsGroupTargetAssignmentMetadata: [
    StreamsGroupTargetAssignmentMetadataKey,
    StreamsGroupTargetAssignmentMetadataValue,
  ];
  streamsGroupTargetAssignmentMember: [StreamsGroupTargetAssignmentMemberKey, StreamsGroupTargetAssignmentMemberValue];
  streamsGroupCurrentMemberAssignment: [
    StreamsGroupCurrentMemberAssignmentKey,
    StreamsGroupCurrentMemberAssignmentValue,
  ];
}>;

/** The types of streams group records, by number. */
export const streamsRecordTypes: ReadonlyMap<number, StreamsGroupRecord['type']> = new Map([
  [GroupRecordType.STREAMS_GROUP_METADATA, 'streamsGroupMetadata'],
  [GroupRecordType.STREAMS_GROUP_MEMBER_METADATA, 'streamsGroupMemberMetadata'],
  [GroupRecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_METADATA, 'streamsGroupTargetAssignmentMetadata'],
  [GroupRecordType.STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER, 'streamsGroupTargetAssignmentMember'],
  [GroupRecordType.STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT, 'streamsGroupCurrentMemberAssignment'],
  [GroupRecordType.STREAMS_GROUP_TOPOLOGY, 'streamsGroupTopology'],
]);

const streamsTypes: ReadonlySet<string> = new Set(streamsRecordTypes.values());

export function isStreamsGroupRecord<R extends { readonly type: string }>(
  record: R,
): record is Extract<R, StreamsGroupRecord> {
  return streamsTypes.has(record.type);
}

/** A group epoch, and the topic state and configuration that were current when the group moved to that epoch. */
export interface StreamsEpoch {
  readonly epoch: number;
  readonly metadataHash: bigint;
  /** The topology's epoch if all of the topology's topics exist; otherwise -1. */
  readonly validatedTopologyEpoch: number;
  readonly assignmentConfigs: ReadonlyMap<string, string>;
  /** The topology epoch whose description was stored; -1 for none, and -2 while a JVM broker changes it. */
  readonly storedDescriptionTopologyEpoch: number;
  /** The topology epoch whose description was refused for good; -1 for none. */
  readonly failedDescriptionTopologyEpoch: number;
}

export function streamsEpochRecord(groupId: string, epoch: StreamsEpoch): StreamsGroupRecord {
  const { assignmentConfigs, ...rest } = epoch;
  return {
    type: 'streamsGroupMetadata',
    key: { groupId },
    value: newStreamsGroupMetadataValue({
      ...rest,
      lastAssignmentConfigs: [...assignmentConfigs].map(([key, value]) => ({ key, value })),
    }),
  };
}

export function streamsTopologyRecord(groupId: string, value: StreamsGroupTopologyValue): StreamsGroupRecord {
  return { type: 'streamsGroupTopology', key: { groupId }, value };
}

/** The metadata of a member. */
export function streamsMemberRecord(groupId: string, member: StreamsMember): StreamsGroupRecord {
  const { memberId, userEndpoint, clientTags } = member;
  return {
    type: 'streamsGroupMemberMetadata',
    key: { groupId, memberId },
    value: newStreamsGroupMemberMetadataValue({
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      topologyEpoch: member.topologyEpoch,
      processId: member.processId,
      userEndpoint: userEndpoint && newStreamsGroupMemberMetadataValueEndpoint({ ...userEndpoint }),
      clientTags: [...clientTags.keys()].sort().map((key) => ({ key, value: clientTags.get(key)! })),
    }),
  };
}

/** The target tasks of a member. */
export function streamsTargetRecord(groupId: string, memberId: string, target: Tasks): StreamsGroupRecord {
  const stored = (tasks: TaskSet) =>
    sortedTaskIds(tasks).map((taskIds) => newStreamsGroupTargetAssignmentMemberValueTaskIds(taskIds));
  return {
    type: 'streamsGroupTargetAssignmentMember',
    key: { groupId, memberId },
    value: newStreamsGroupTargetAssignmentMemberValue({
      activeTasks: stored(target.active),
      standbyTasks: stored(target.standby),
      warmupTasks: stored(target.warmup),
    }),
  };
}

/** The record with the epoch of the target assignment. It is written after the target tasks of all members. */
export function streamsTargetEpochRecord(
  groupId: string,
  assignmentEpoch: number,
  timestampMs: number,
): StreamsGroupRecord {
  return {
    type: 'streamsGroupTargetAssignmentMetadata',
    key: { groupId },
    value: newStreamsGroupTargetAssignmentMetadataValue({
      assignmentEpoch,
      assignmentTimestamp: BigInt(timestampMs),
    }),
  };
}

/** The current tasks of a member. */
export function streamsCurrentRecord(groupId: string, member: StreamsMember): StreamsGroupRecord {
  const { memberId, memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = member;
  return {
    type: 'streamsGroupCurrentMemberAssignment',
    key: { groupId, memberId },
    value: newStreamsGroupCurrentMemberAssignmentValue({
      memberEpoch,
      previousMemberEpoch,
      state,
      activeTasks: storedWithEpochs(assigned.active),
      standbyTasks: storedTasks(assigned.standby),
      warmupTasks: storedTasks(assigned.warmup),
      activeTasksPendingRevocation: storedWithEpochs(pendingRevocation.active),
      standbyTasksPendingRevocation: storedTasks(pendingRevocation.standby),
      warmupTasksPendingRevocation: storedTasks(pendingRevocation.warmup),
    }),
  };
}

function storedTasks(tasks: TaskSet) {
  return sortedTaskIds(tasks).map((taskIds) => newStreamsGroupCurrentMemberAssignmentValueTaskIds(taskIds));
}

function storedWithEpochs(tasks: EpochTaskSet) {
  return [...tasks.keys()].sort().map((subtopologyId) => {
    const epochs = [...tasks.get(subtopologyId)!].sort(([a], [b]) => a - b);
    return newStreamsGroupCurrentMemberAssignmentValueTaskIds({
      subtopologyId,
      partitions: epochs.map(([partition]) => partition),
      assignmentEpochs: epochs.map(([, epoch]) => epoch),
    });
  });
}

/** Returns the tombstones that delete a member. */
export function streamsMemberTombstones(groupId: string, memberId: string): StreamsGroupRecord[] {
  const key = { groupId, memberId };
  return [
    { type: 'streamsGroupCurrentMemberAssignment', key, value: null },
    { type: 'streamsGroupTargetAssignmentMember', key, value: null },
    { type: 'streamsGroupMemberMetadata', key, value: null },
  ];
}

/** Returns the tombstones that delete a group that has no members. */
export function streamsGroupTombstones(groupId: string): StreamsGroupRecord[] {
  const key = { groupId };
  return [
    { type: 'streamsGroupTargetAssignmentMetadata', key, value: null },
    { type: 'streamsGroupMetadata', key, value: null },
    { type: 'streamsGroupTopology', key, value: null },
  ];
}
