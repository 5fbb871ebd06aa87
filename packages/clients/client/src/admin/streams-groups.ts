/**
 * Describes the groups of Kafka Streams applications.
 */
import { StateError } from '@skarab/base';
import { type Address, CoordinatorType } from '@skarab/connections';
import {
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
import { type StreamsTopologyDescription, topologyDescriptionOf } from './streams-topology.ts';
import type { DescribeOptions } from './topics.ts';

/** The options of `Admin.describeStreamsGroups`. */
export interface DescribeStreamsOptions extends DescribeOptions {
  /**
   * Fills `topologyDescription` in the result. Brokers before Kafka 4.4 fail with UNSUPPORTED_VERSION. Default: false.
   */
  readonly includeTopologyDescription?: boolean | undefined;
}

/** Indexed by the status on the wire. */
const DESCRIPTION_STATUSES = ['NOT_REQUESTED', 'NOT_STORED', 'ERROR', 'AVAILABLE'] as const;

/** A topic that the application creates itself. */
export interface StreamsInternalTopic {
  /** The full name of the topic, which begins with the ID of the application. */
  readonly name: string;
  /** The number of partitions, or 0 if the topology does not require a particular number. */
  readonly partitions: number;
  /** The number of replicas of each partition, or 0 for the broker's default. */
  readonly replicationFactor: number;
  /** The configurations that the topic is created with, keyed by Kafka's configuration names. */
  readonly configs: Readonly<Record<string, string>>;
}

/** A part of a Streams topology, with the topics that it reads and writes. */
export interface StreamsSubtopology {
  /** Identifies the subtopology within its topology. Tasks refer to it. */
  readonly subtopologyId: string;
  /** The input topics, which the application does not create. */
  readonly sourceTopics: readonly string[];
  /** The internal topics that this subtopology writes and other subtopologies read. */
  readonly repartitionSinkTopics: readonly string[];
  /** The internal topics that this subtopology reads and other subtopologies write. */
  readonly repartitionSourceTopics: readonly StreamsInternalTopic[];
  /** The internal topics from which the state stores of this subtopology are restored. */
  readonly stateChangelogTopics: readonly StreamsInternalTopic[];
}

/** Tasks of one subtopology. There is one task for each partition number. */
export interface StreamsTasks {
  /** The subtopology that the tasks run. */
  readonly subtopologyId: string;
  /** The partition number of each task. */
  readonly partitions: readonly number[];
}

/** The tasks that are assigned to a member, grouped by role. */
export interface StreamsAssignment {
  /** The tasks whose records the member processes. */
  readonly activeTasks: readonly StreamsTasks[];
  /** The tasks whose state the member replicates, so that it can take over after a failure. */
  readonly standbyTasks: readonly StreamsTasks[];
  /** The tasks that are about to move to this member. The member restores their state in advance. */
  readonly warmupTasks: readonly StreamsTasks[];
}

/** An offset that a member has reported for the changelogs of one task. */
export interface StreamsTaskOffset {
  /** The subtopology that the task runs. */
  readonly subtopologyId: string;
  /** The partition number of the task. */
  readonly partition: number;
  /** The sum of the offsets in all changelogs of the task. */
  readonly offset: number;
}

/** A member of a streams group, which is one stream thread. */
export interface StreamsGroupMember extends DescribedMember {
  /** The `group.instance.id` of a static member, or null for a dynamic member. */
  readonly instanceId: string | null;
  /** The member's `client.rack`, or null if it has none. */
  readonly rackId: string | null;
  /** The member epoch, which is the epoch of the member's current assignment. */
  readonly epoch: number;
  /**
   * The epoch of the topology that the member runs. It is below the group's topology epoch if the member runs an
   * outdated topology.
   */
  readonly topologyEpoch: number;
  /** The ID of the application instance. Members of the same instance share their state stores. */
  readonly processId: string;
  /** Where other members can query the state; null if that is not configured. */
  readonly userEndpoint: Address | null;
  /** The member's `client.tag.*` settings, which an assignor may use to spread standby tasks over racks. */
  readonly clientTags: Readonly<Record<string, string>>;
  /** How far the member has restored or written the changelogs of each task. */
  readonly taskOffsets: readonly StreamsTaskOffset[];
  /** Where the changelogs of each task end, as far as the member knows. */
  readonly taskEndOffsets: readonly StreamsTaskOffset[];
  /** The tasks that the member owns now. */
  readonly assignment: StreamsAssignment;
  /** The tasks that the member is meant to own once the rebalance is complete. */
  readonly targetAssignment: StreamsAssignment;
  /** Whether the member uses the classic protocol. */
  readonly isClassic: boolean;
}

/** A result of `Admin.describeStreamsGroups`. */
export interface StreamsGroupDescription extends DescribedGroup {
  /** The group epoch, which grows when members, the topology or partitions change. */
  readonly epoch: number;
  /** The group epoch for which the target assignment was computed. */
  readonly assignmentEpoch: number;
  /** The version of the topology that the group runs. */
  readonly topologyEpoch: number;
  /** The parts of the topology, each with its own tasks. */
  readonly subtopologies: readonly StreamsSubtopology[];
  /** The assignor that will compute the next assignment (KIP-1357), or null if the broker is older than Kafka 4.4. */
  readonly assignor: string | null;
  /** The processors and stores of the topology, or null unless `topologyDescriptionStatus` is `AVAILABLE`. */
  readonly topologyDescription: StreamsTopologyDescription | null;
  /**
   * `NOT_STORED` means that the brokers lack `group.streams.topology.description.plugin.class`, or that no member has
   * sent a description yet. With `ERROR`, the broker's log has the reason.
   */
  readonly topologyDescriptionStatus: 'NOT_REQUESTED' | 'NOT_STORED' | 'ERROR' | 'AVAILABLE';
  /** The stream threads that are in the group now. */
  readonly members: readonly StreamsGroupMember[];
}

/**
 * Returns the state, topology and members of each streams group. The outcome of a group without a topology is a
 * `StateError`.
 */
export function describeStreamsGroups(
  access: AdminCluster,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false, includeTopologyDescription = false }: DescribeStreamsOptions = {},
): Promise<Outcomes<StreamsGroupDescription>> {
  return requestFromCoordinators(access, CoordinatorType.GROUP, groupIds, async (nodeId, those) => {
    const request = { groupIds: [...those], includeAuthorizedOperations, includeTopologyDescription };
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
    assignor: group.assignorName,
    topologyDescription: group.topologyDescription && topologyDescriptionOf(group.topologyDescription),
    topologyDescriptionStatus: DESCRIPTION_STATUSES[group.topologyDescriptionStatus] ?? 'ERROR',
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
