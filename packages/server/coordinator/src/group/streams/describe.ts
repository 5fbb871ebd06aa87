/**
 * Handles StreamsGroupDescribe for one group. The response reflects only committed records.
 *
 * Source: StreamsGroup.asDescribedGroup, StreamsGroupMember.asStreamsGroupDescribeMember, ConfiguredTopology,
 * StreamsTopology.
 */

import { inHashOrder } from '@skarab/base/java';
import {
  type StreamsGroupDescribeResponseDescribedGroup as DescribedGroup,
  type StreamsGroupDescribeResponseMember as DescribedMember,
  type StreamsGroupDescribeResponseTopology as DescribedTopology,
  ErrorCode,
  newStreamsGroupDescribeResponseAssignment as newAssignment,
  newStreamsGroupDescribeResponseDescribedGroup as newDescribedGroup,
  newStreamsGroupDescribeResponseMember as newDescribedMember,
  newStreamsGroupDescribeResponseEndpoint as newEndpoint,
  newStreamsGroupDescribeResponseKeyValue as newKeyValue,
  newStreamsGroupDescribeResponseSubtopology as newSubtopology,
  newStreamsGroupDescribeResponseTaskIds as newTaskIds,
  newStreamsGroupDescribeResponseTopology as newTopology,
} from '@skarab/protocol';
import {
  type ConfiguredSubtopology,
  DescriptionStatus,
  type Subtopology,
  sortedTaskIds,
  type TaskSet,
  type Tasks,
  type TopicInfo,
  type Topology,
  withoutEpochs,
} from '@skarab/protocol/streams';
import { wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import { NO_OFFSETS } from './task-offsets.ts';

export function describeStreamsGroup(
  { registry, groupConfigs }: Pick<ShardDependencies, 'registry' | 'groupConfigs'>,
  groupId: string,
  includesDescription: boolean,
): DescribedGroup {
  const group = registry.getCommitted(groupId);
  if (!(group instanceof StreamsGroup)) {
    const { error: errorCode, message: errorMessage } = wrongGroup(group, groupId, 'streams');
    return newDescribedGroup({ groupId, errorCode, errorMessage });
  }

  const topology = group.topology.getCommitted();
  if (topology === null) return newDescribedGroup({ groupId, errorCode: ErrorCode.UNKNOWN_SERVER_ERROR });

  const description = includesDescription ? group.description.read() : null;
  const status = description === null ? DescriptionStatus.NOT_STORED : DescriptionStatus.AVAILABLE;
  return newDescribedGroup({
    groupId,
    assignorName: groupConfigs.streams(groupId).assignorName,
    topologyDescription: description,
    topologyDescriptionStatus: includesDescription ? status : DescriptionStatus.NOT_REQUESTED,
    groupState: group.stateName,
    groupEpoch: group.epoch.getCommitted().epoch,
    assignmentEpoch: group.target.getCommitted().epoch,
    topology: describeTopology(group, topology),
    members: [...group.members.committedEntries()].map(([memberId, member]) =>
      describeMember(member, group.targets.getCommitted(memberId), group.reportedOffsets.get(memberId)),
    ),
  });
}

/**
 * Describes the topology. If the topology can run, the description includes the partition counts of its internal
 * topics.
 */
function describeTopology({ configured }: StreamsGroup, { epoch, subtopologies }: Topology): DescribedTopology {
  const sized = configured?.problem === null ? configured.subtopologies : null;
  return newTopology({
    epoch,
    subtopologies: [...subtopologies.keys()]
      .sort()
      .map((id) => describeSubtopology(subtopologies.get(id)!, sized?.get(id) ?? subtopologies.get(id)!)),
  });
}

function describeSubtopology(
  { subtopologyId, sourceTopics, repartitionSinkTopics }: Subtopology,
  internal: Pick<ConfiguredSubtopology, 'repartitionSourceTopics' | 'stateChangelogTopics'>,
) {
  return newSubtopology({
    subtopologyId,
    sourceTopics: [...new Set(sourceTopics)].sort(),
    repartitionSinkTopics: [...new Set(repartitionSinkTopics)].sort(),
    repartitionSourceTopics: describeTopics(internal.repartitionSourceTopics),
    stateChangelogTopics: describeTopics(internal.stateChangelogTopics),
  });
}

function describeTopics(topics: readonly TopicInfo[]) {
  const byName = (a: TopicInfo, b: TopicInfo): number => (a.name < b.name ? -1 : Number(a.name > b.name));
  return [...topics].sort(byName).map(({ name, partitions, replicationFactor, topicConfigs }) => ({
    name,
    partitions,
    replicationFactor,
    topicConfigs: topicConfigs.map((config) => newKeyValue(config)),
  }));
}

function describeMember(
  member: StreamsMember,
  target: Tasks | undefined,
  { offsets, endOffsets } = NO_OFFSETS,
): DescribedMember {
  const { memberId, memberEpoch, instanceId, rackId, clientId, clientHost, processId, topologyEpoch } = member;
  const { assigned, userEndpoint, clientTags } = member;
  return newDescribedMember({
    memberId,
    memberEpoch,
    instanceId,
    rackId,
    clientId,
    clientHost,
    processId,
    topologyEpoch,
    userEndpoint: userEndpoint && newEndpoint({ ...userEndpoint }),
    clientTags: inHashOrder([...clientTags.keys()]).map((key) => ({ key, value: clientTags.get(key)! })),
    taskOffsets: [...offsets],
    taskEndOffsets: [...endOffsets],
    assignment: describeTasks({ ...assigned, active: withoutEpochs(assigned.active) }),
    targetAssignment: target === undefined ? newAssignment() : describeTasks(target),
  });
}

function describeTasks({ active, standby, warmup }: Tasks) {
  const described = (tasks: TaskSet) => sortedTaskIds(tasks).map((taskIds) => newTaskIds(taskIds));
  return newAssignment({
    activeTasks: described(active),
    standbyTasks: described(standby),
    warmupTasks: described(warmup),
  });
}
