/**
 * Describes the groups of Kafka Streams applications.
 */
import { StateError } from '@skarab/base';
import { type Address, CoordinatorType } from '@skarab/connections';
import {
  newStreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponseAssignment,
  type StreamsGroupDescribeResponseDescribedGroup,
  type StreamsGroupDescribeResponseKeyValue,
  type StreamsGroupDescribeResponseMember,
  type StreamsGroupDescribeResponseSubtopology,
  type StreamsGroupDescribeResponseTaskOffset,
  type StreamsGroupDescribeResponseTopicInfo,
  streamsGroupDescribeApi,
} from '@skarab/protocol';
import { authorizedOperations } from './acls.ts';
import type { AdminCluster } from './admin-cluster.ts';
import { coordinatorAt, type DescribedGroup, type DescribedMember } from './consumer-groups.ts';
import type { Outcomes } from './outcomes.ts';
import { errorIn } from './response-errors.ts';
import { requestFromCoordinators } from './routes.ts';
import type { DescribeOptions } from './topics.ts';

/** A topic that the application creates itself. */
export interface StreamsInternalTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** A part of a Streams topology, with the topics that it reads and writes. */
export interface StreamsSubtopology {
  readonly subtopologyId: string;
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly StreamsInternalTopic[];
  readonly stateChangelogTopics: readonly StreamsInternalTopic[];
}

/** Tasks of one subtopology. There is one task for each partition number. */
export interface StreamsTasks {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

/** The tasks that are assigned to a member, by their role. */
export interface StreamsAssignment {
  readonly activeTasks: readonly StreamsTasks[];
  readonly standbyTasks: readonly StreamsTasks[];
  readonly warmupTasks: readonly StreamsTasks[];
}

/** An offset that a member has reported for the changelogs of one task. */
export interface StreamsTaskOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: number;
}

/** A member of a streams group, which is one stream thread. */
export interface StreamsGroupMember extends DescribedMember {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly epoch: number;
  readonly topologyEpoch: number;
  /** The ID of the application instance. Members of the same instance share their state stores. */
  readonly processId: string;
  /** Where other members can query the state; null if that is not configured. */
  readonly userEndpoint: Address | null;
  readonly clientTags: Readonly<Record<string, string>>;
  readonly taskOffsets: readonly StreamsTaskOffset[];
  readonly taskEndOffsets: readonly StreamsTaskOffset[];
  readonly assignment: StreamsAssignment;
  readonly targetAssignment: StreamsAssignment;
  /** Whether the member uses the classic protocol. */
  readonly isClassic: boolean;
}

/** A result of `Admin.describeStreamsGroups`. */
export interface StreamsGroupDescription extends DescribedGroup {
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly topologyEpoch: number;
  readonly subtopologies: readonly StreamsSubtopology[];
  readonly members: readonly StreamsGroupMember[];
}

/** Returns the state, topology and members of each streams group. The outcome of a group without a topology is a `StateError`. */
export function describeStreamsGroups(
  access: AdminCluster,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false }: DescribeOptions = {},
): Promise<Outcomes<StreamsGroupDescription>> {
  return requestFromCoordinators(access, CoordinatorType.GROUP, groupIds, async (nodeId, those) => {
    const request = newStreamsGroupDescribeRequest({ groupIds: [...those], includeAuthorizedOperations });
    const { groups } = await access.sendOnce(nodeId, streamsGroupDescribeApi, request);
    return new Map(groups.map((group) => [group.groupId, errorIn(group) ?? descriptionOf(access, nodeId, group)]));
  });
}

function descriptionOf(
  { cluster }: AdminCluster,
  nodeId: number,
  group: StreamsGroupDescribeResponseDescribedGroup,
): StreamsGroupDescription | StateError {
  const { groupId, groupState: state, groupEpoch: epoch, assignmentEpoch, topology, members } = group;
  if (topology === null) return new StateError('Topology information is missing');
  return {
    groupId,
    state,
    epoch,
    assignmentEpoch,
    topologyEpoch: topology.epoch,
    coordinator: coordinatorAt(cluster, nodeId),
    subtopologies: (topology.subtopologies ?? []).map(subtopologyOf),
    members: members.map(memberOf),
    authorizedOperations: authorizedOperations(group.authorizedOperations),
  };
}

function subtopologyOf(fields: StreamsGroupDescribeResponseSubtopology): StreamsSubtopology {
  const { subtopologyId, sourceTopics, repartitionSinkTopics } = fields;
  return {
    subtopologyId,
    sourceTopics,
    repartitionSinkTopics,
    repartitionSourceTopics: fields.repartitionSourceTopics.map(internalTopic),
    stateChangelogTopics: fields.stateChangelogTopics.map(internalTopic),
  };
}

function internalTopic(fields: StreamsGroupDescribeResponseTopicInfo): StreamsInternalTopic {
  const { name, partitions, replicationFactor, topicConfigs } = fields;
  return { name, partitions, replicationFactor, configs: recordOf(topicConfigs) };
}

function memberOf(member: StreamsGroupDescribeResponseMember): StreamsGroupMember {
  const { memberId, instanceId, rackId, clientId, clientHost: host, memberEpoch: epoch, topologyEpoch } = member;
  const { processId, userEndpoint, isClassic } = member;
  return {
    memberId,
    instanceId,
    rackId,
    clientId,
    host,
    epoch,
    topologyEpoch,
    processId,
    isClassic,
    userEndpoint: userEndpoint && { host: userEndpoint.host, port: userEndpoint.port },
    clientTags: recordOf(member.clientTags),
    taskOffsets: member.taskOffsets.map(taskOffset),
    taskEndOffsets: member.taskEndOffsets.map(taskOffset),
    assignment: assignmentOf(member.assignment),
    targetAssignment: assignmentOf(member.targetAssignment),
  };
}

function assignmentOf(fields: StreamsGroupDescribeResponseAssignment): StreamsAssignment {
  const { activeTasks, standbyTasks, warmupTasks } = fields;
  return { activeTasks, standbyTasks, warmupTasks };
}

function taskOffset({ subtopologyId, partition, offset }: StreamsGroupDescribeResponseTaskOffset): StreamsTaskOffset {
  return { subtopologyId, partition, offset: Number(offset) };
}

function recordOf(entries: readonly StreamsGroupDescribeResponseKeyValue[]): Readonly<Record<string, string>> {
  return Object.fromEntries(entries.map(({ key, value }) => [key, value]));
}
