/**
 * Replays the records of streams groups. No other code changes the persisted state of these groups.
 *
 * Each record sets its own part of the state and assumes nothing about the rest, because compaction may have removed
 * any earlier record.
 * Source: GroupMetadataManager.replay.
 */

import { NO_EPOCH_TASKS, type Topology, taskSetOf, topologyOf } from '@skarab/protocol/streams';
import { LEAVE_EPOCH } from '../member-epoch.ts';
import type { RecordOf } from '../records/group-record.ts';
import type { StreamsGroupRecord } from '../records/streams-group-records.ts';
import { type ReplayDependencies, removeGroup, replayedGroup } from '../replayed-group.ts';
import { computeTargetMetadata } from '../target-metadata.ts';
import { StreamsGroup } from './streams-group.ts';
import { newStreamsMember, withCurrentTasks, withStreamsMetadata } from './streams-member.ts';

/** Applies one record. */
export function replayStreamsGroupRecord(deps: ReplayDependencies, record: StreamsGroupRecord): void {
  const group = replayedGroup(deps, StreamsGroup, record);
  if (group === null) return;

  switch (record.type) {
    case 'streamsGroupMetadata':
      replayEpoch(deps, group, record);
      break;
    case 'streamsGroupTopology':
      replayTopology(deps, group, record.value === null ? null : topologyOf(record.value));
      break;
    case 'streamsGroupMemberMetadata':
      replayMember(group, record);
      break;
    case 'streamsGroupTargetAssignmentMetadata':
      group.target.set(computeTargetMetadata(record.value));
      break;
    case 'streamsGroupTargetAssignmentMember': {
      const { key, value } = record;
      if (value === null) group.targets.delete(key.memberId);
      else
        group.targets.set(key.memberId, {
          active: taskSetOf(value.activeTasks),
          standby: taskSetOf(value.standbyTasks),
          warmup: taskSetOf(value.warmupTasks),
        });
      break;
    }
    case 'streamsGroupCurrentMemberAssignment':
      replayCurrentTasks(group, record);
      break;
  }
}

function replayEpoch(deps: ReplayDependencies, group: StreamsGroup, { value }: RecordOf<'streamsGroupMetadata'>): void {
  if (value !== null) {
    const { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs } = value;
    const { storedDescriptionTopologyEpoch, failedDescriptionTopologyEpoch } = value;
    const assignmentConfigs = new Map((lastAssignmentConfigs ?? []).map((config) => [config.key, config.value]));
    group.epoch.set({
      epoch,
      metadataHash,
      validatedTopologyEpoch,
      assignmentConfigs,
      storedDescriptionTopologyEpoch,
      failedDescriptionTopologyEpoch,
    });
    return;
  }
  removeGroup(deps, group.groupId);
}

function replayTopology({ topics }: ReplayDependencies, group: StreamsGroup, topology: Topology | null): void {
  const before = new Set(group.watchedTopics());
  group.topology.set(topology);
  topics.onSubscriptionChanged(group.groupId, before, new Set(group.watchedTopics()));
}

function replayMember(group: StreamsGroup, { key, value }: RecordOf<'streamsGroupMemberMetadata'>): void {
  const { memberId } = key;
  const member = group.members.get(memberId);
  if (value !== null) {
    group.putMember(withStreamsMetadata(member ?? newStreamsMember(memberId), value));
    return;
  }
  if (member !== undefined) group.removeMember(memberId);
}

function replayCurrentTasks(
  group: StreamsGroup,
  { key, value }: RecordOf<'streamsGroupCurrentMemberAssignment'>,
): void {
  const { memberId } = key;
  const member = group.members.get(memberId);
  if (value !== null) group.putMember(withCurrentTasks(member ?? newStreamsMember(memberId), value));
  else if (member !== undefined)
    group.putMember({
      ...member,
      memberEpoch: LEAVE_EPOCH,
      previousMemberEpoch: LEAVE_EPOCH,
      assigned: NO_EPOCH_TASKS,
      pendingRevocation: NO_EPOCH_TASKS,
    });
}
