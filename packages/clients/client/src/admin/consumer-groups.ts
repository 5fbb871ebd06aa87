/** Describes consumer groups of both protocols, and classic groups of other clients such as Kafka Connect. */
import { KafkaError, StateError, type TopicPartition } from '@skarab/base';
import { type Address, type ClusterClient, CoordinatorType } from '@skarab/connections';
import {
  ApiError,
  type ConsumerGroupDescribeResponseMember,
  consumerGroupDescribeApi,
  type DescribedGroupMember,
  type DescribeGroupsResponseDescribedGroup,
  decodeConsumerProtocolAssignment,
  describeGroupsApi,
  Reader,
} from '@skarab/protocol';
import { type AuthorizedOperation, authorizedOperations } from './acls.ts';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { partitionsOf } from './partition-lists.ts';
import { errorIn } from './response-errors.ts';
import { requestFromCoordinators } from './routes.ts';
import type { DescribeOptions } from './topics.ts';

/** A broker or controller with its address. */
export interface ClusterNode extends Address {
  /** The `node.id` from the node's configuration. */
  readonly nodeId: number;
}

/** The fields that every group description has, whatever the group type. */
export interface DescribedGroup {
  /** The name under which the members have joined. */
  readonly groupId: string;
  /**
   * The broker that manages the group. Its host is empty and its port is -1 if the client does not know its address.
   */
  readonly coordinator: ClusterNode;
  /** The state of the group, such as `Stable` or `Empty`. */
  readonly state: string;
  /** What the principal may do with the group; undefined unless requested. */
  readonly authorizedOperations: readonly AuthorizedOperation[] | undefined;
}

/** The fields that every member description has, whatever the group type. */
export interface DescribedMember {
  /** Identifies the member within its group, until it leaves. */
  readonly memberId: string;
  /** The `client.id` that the member sends with its requests. */
  readonly clientId: string;
  /** The IP address from which the member has connected. Kafka puts a slash before it. */
  readonly host: string;
}

/** A member of a consumer group, with the partitions that it owns. */
export interface ConsumerGroupMember extends DescribedMember {
  /** The `group.instance.id` of a static member, or null for a dynamic member. */
  readonly instanceId: string | null;
  /** The partitions that the member owns now. */
  readonly assignment: readonly TopicPartition[];
  /**
   * The partitions that the member will own after the rebalance. This field and all following fields are reported only
   * for groups that use the consumer protocol.
   */
  readonly targetAssignment: readonly TopicPartition[];
  /** The member's `client.rack`, or null if it has none. */
  readonly rackId?: string | null;
  /** The member epoch. During a rebalance, it is below the group's `assignmentEpoch` until the member has caught up. */
  readonly epoch?: number;
  /** Whether the member uses the consumer protocol. */
  readonly isUpgraded?: boolean;
}

/** A result of `Admin.describeConsumerGroups`. `type` says which protocol the group uses. */
export interface ConsumerGroupDescription extends DescribedGroup {
  /** `Consumer` if the broker assigns the partitions (KIP-848), `Classic` if a member does. */
  readonly type: 'Classic' | 'Consumer';
  /** The name of the strategy that assigns the partitions, such as `range` or `uniform`. */
  readonly assignor: string;
  /** The current members. The list is empty if the group only has offsets. */
  readonly members: readonly ConsumerGroupMember[];
  /** The group epoch. Like `assignmentEpoch`, it exists only in groups of the consumer protocol. */
  readonly epoch?: number;
  /** The group epoch for which the target assignment was computed. */
  readonly assignmentEpoch?: number;
}

/** A member of a classic group, with its metadata and assignment still encoded. */
export interface ClassicGroupMember extends DescribedMember {
  /** The `group.instance.id` of a static member, or null for a dynamic member. */
  readonly instanceId: string | null;
  /**
   * The metadata with which the member joined. The group's protocol type defines the format of these bytes and of
   * `assignment`.
   */
  readonly metadata: Uint8Array;
  /** What the group's leader has assigned to the member. It is empty during a rebalance. */
  readonly assignment: Uint8Array;
}

/** A result of `Admin.describeClassicGroups`. */
export interface ClassicGroupDescription extends DescribedGroup {
  /** `consumer` for consumers, `connect` for Kafka Connect workers. */
  readonly protocolType: string;
  /** The protocol that the members have agreed on, such as `range`. */
  readonly protocol: string;
  /** The current members. The list is empty if the group only has offsets. */
  readonly members: readonly ClassicGroupMember[];
}

/** The highest version of ConsumerProtocolAssignment. */
const ASSIGNMENT_VERSION = 3;
const NOT_OF_CONSUMER_PROTOCOL = ['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION'];

export function coordinatorAt({ metadata }: ClusterClient, nodeId: number): ClusterNode {
  return { nodeId, ...(metadata.addressOf(nodeId) ?? { host: '', port: -1 }) };
}

/**
 * Describes consumer groups of both protocols. The outcome of a group is a `StateError` if its members are not
 * consumers.
 */
export async function describeConsumerGroups(
  access: AdminCluster,
  groupIds: readonly string[],
  options: DescribeOptions = {},
): Promise<Outcomes<ConsumerGroupDescription>> {
  const outcomes = await describeByConsumerProtocol(access, groupIds, options);
  const isOther = (outcome: unknown): boolean =>
    outcome instanceof KafkaError && NOT_OF_CONSUMER_PROTOCOL.includes(outcome.code);
  const others = groupIds.filter((groupId) => isOther(outcomes.get(groupId)));
  if (others.length === 0) return outcomes;
  for (const [groupId, outcome] of await describeClassicGroups(access, others, options)) {
    const notFound = outcomes.get(groupId);
    // If DescribeGroups and ConsumerGroupDescribe report the same error, keep the error of ConsumerGroupDescribe, whose
    // message is more detailed.
    const isUnknown = outcome instanceof KafkaError && notFound instanceof ApiError && outcome.code === notFound.code;
    outcomes.set(groupId, isUnknown ? notFound : outcome instanceof KafkaError ? outcome : ofConsumers(outcome));
  }
  return outcomes;
}

function describeByConsumerProtocol(
  access: AdminCluster,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false }: DescribeOptions,
): Promise<Outcomes<ConsumerGroupDescription>> {
  return requestFromCoordinators(access, CoordinatorType.GROUP, groupIds, async (nodeId, those) => {
    const request = { groupIds: [...those], includeAuthorizedOperations };
    const { groups } = await access.sendOnce(nodeId, consumerGroupDescribeApi, request);

    return new Map(
      groups.map((group) => {
        const description: ConsumerGroupDescription = {
          groupId: group.groupId,
          type: 'Consumer',
          state: group.groupState,
          assignor: group.assignorName,
          coordinator: coordinatorAt(access.cluster, nodeId),
          epoch: group.groupEpoch,
          assignmentEpoch: group.assignmentEpoch,
          members: group.members.map(consumerMember),
          authorizedOperations: authorizedOperations(group.authorizedOperations),
        };
        return [group.groupId, errorIn(group) ?? description];
      }),
    );
  });
}

function consumerMember(member: ConsumerGroupDescribeResponseMember): ConsumerGroupMember {
  const { memberId, instanceId, rackId, clientId, clientHost: host, memberEpoch: epoch, memberType } = member;
  return {
    memberId,
    instanceId,
    rackId,
    clientId,
    host,
    epoch,
    assignment: partitionsOf(member.assignment.topicPartitions),
    targetAssignment: partitionsOf(member.targetAssignment.topicPartitions),
    ...(memberType !== -1 && { isUpgraded: memberType === 1 }),
  };
}

/** Describes groups of the classic protocol, whatever their protocol type. */
export function describeClassicGroups(
  access: AdminCluster,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false }: DescribeOptions = {},
): Promise<Outcomes<ClassicGroupDescription>> {
  return requestFromCoordinators(access, CoordinatorType.GROUP, groupIds, async (nodeId, those) => {
    const request = { groups: [...those], includeAuthorizedOperations };
    const { groups } = await access.sendOnce(nodeId, describeGroupsApi, request);
    return new Map(groups.map((group) => [group.groupId, errorIn(group) ?? classicGroup(access, nodeId, group)]));
  });
}

function classicGroup(
  { cluster }: AdminCluster,
  nodeId: number,
  group: DescribeGroupsResponseDescribedGroup,
): ClassicGroupDescription {
  const { groupId, groupState: state, protocolType, protocolData: protocol, members } = group;
  return {
    groupId,
    state,
    protocolType,
    protocol,
    coordinator: coordinatorAt(cluster, nodeId),
    members: members.map(classicMember),
    authorizedOperations: authorizedOperations(group.authorizedOperations),
  };
}

function classicMember(member: DescribedGroupMember): ClassicGroupMember {
  const { memberId, groupInstanceId: instanceId, clientId, clientHost: host } = member;
  return { memberId, instanceId, clientId, host, metadata: member.memberMetadata, assignment: member.memberAssignment };
}

function ofConsumers(group: ClassicGroupDescription): ConsumerGroupDescription | KafkaError {
  const { protocolType, protocol, members, ...common } = group;
  if (protocolType !== 'consumer' && protocolType !== '')
    return new StateError(`GroupId ${group.groupId} is not a consumer group (${protocolType}).`);
  return {
    ...common,
    type: 'Classic',
    assignor: protocol,
    members: members.map(({ memberId, instanceId, clientId, host, assignment }) => ({
      memberId,
      instanceId,
      clientId,
      host,
      assignment: readAssignment(assignment),
      targetAssignment: [],
    })),
  };
}

function readAssignment(bytes: Uint8Array): TopicPartition[] {
  if (bytes.length === 0) return [];
  const reader = new Reader(bytes);
  const version = Math.min(reader.int16(), ASSIGNMENT_VERSION);
  const { assignedPartitions } = decodeConsumerProtocolAssignment(reader, version);
  return partitionsOf(assignedPartitions.map(({ topic, partitions }) => ({ topicName: topic, partitions })));
}
