/** Admin calls for share groups and their per-partition start offsets. */
import type { KafkaError, TopicPartition } from '@skarab/base';
import { CoordinatorType } from '@skarab/connections';
import {
  alterShareGroupOffsetsApi,
  deleteShareGroupOffsetsApi,
  describeShareGroupOffsetsApi,
  shareGroupDescribeApi,
} from '@skarab/protocol';
import { authorizedOperations } from './acls.ts';
import type { AdminCluster } from './admin-cluster.ts';
import { coordinatorAt, type DescribedGroup, type DescribedMember } from './consumer-groups.ts';
import type { GroupOffsetsQuery } from './group-offsets.ts';
import type { Outcomes } from './outcomes.ts';
import { inOrder, partitionIndex, partitionOutcomes, partitionsOf, topicsOf } from './partition-lists.ts';
import { errorIn } from './response-errors.ts';
import { requestFromCoordinators, sendToGroup } from './routes.ts';
import type { DescribeOptions } from './topics.ts';

/** A member of a share group, with the partitions that it fetches from. */
export interface ShareGroupMember extends DescribedMember {
  /** The member's `client.rack`, or null if it has none. */
  readonly rackId: string | null;
  /** The epoch of the assignment that the member has received. */
  readonly epoch: number;
  /** The names of the topics that the member wants to read. */
  readonly subscribedTopics: readonly string[];
  /** The partitions that the member fetches from. Other members may fetch from them, too. */
  readonly assignment: readonly TopicPartition[];
}

/** A result of `Admin.describeShareGroups`. */
export interface ShareGroupDescription extends DescribedGroup {
  /** The group epoch, which grows when members, subscriptions or partitions change. */
  readonly epoch: number;
  /** The group epoch for which the assignment was computed. */
  readonly assignmentEpoch: number;
  /** The name of the broker's strategy that assigns the partitions, such as `simple`. */
  readonly assignor: string;
  /** The current members. The list is empty if the group only has offsets. */
  readonly members: readonly ShareGroupMember[];
}

/**
 * The progress of a share group in one partition. `startOffset`, `leaderEpoch` and `lag` are null if the group has no
 * offset there.
 */
export interface SharePartitionOffset extends TopicPartition {
  /** The first offset that may still be delivered to the group. */
  readonly startOffset: number | null;
  /** The leader epoch that the group has stored with its start offset. */
  readonly leaderEpoch: number | null;
  /**
   * The number of records that the group still has to process. Null if the group has no offset here or the broker does
   * not report the lag.
   */
  readonly lag: number | null;
}

/** A result of `Admin.listShareGroupOffsets`. */
export interface ListedShareGroupOffsets {
  /** The share group that the offsets belong to. */
  readonly groupId: string;
  /** The group's progress, with one entry for each partition. */
  readonly offsets: readonly SharePartitionOffset[];
  /**
   * The partitions that `offsets` lacks because the broker has reported an error for them. Absent if there are none.
   */
  readonly failures?: readonly (TopicPartition & { readonly error: KafkaError })[];
}

/** Returns the state, members and assignments of each share group. */
export function describeShareGroups(
  access: AdminCluster,
  groupIds: readonly string[],
  { includeAuthorizedOperations = false }: DescribeOptions = {},
): Promise<Outcomes<ShareGroupDescription>> {
  return requestFromCoordinators(access, CoordinatorType.GROUP, groupIds, async (nodeId, those) => {
    const request = { groupIds: [...those], includeAuthorizedOperations };
    const { groups } = await access.sendOnce(nodeId, shareGroupDescribeApi, request);

    return new Map(
      groups.map((group) => {
        const { groupId, groupState: state, groupEpoch: epoch, assignmentEpoch, assignorName: assignor } = group;
        const description = {
          groupId,
          state,
          epoch,
          assignmentEpoch,
          assignor,
          coordinator: coordinatorAt(access.cluster, nodeId),
          members: group.members.map(({ memberId, rackId, clientId, clientHost: host, ...member }) => ({
            memberId,
            rackId,
            clientId,
            host,
            epoch: member.memberEpoch,
            subscribedTopics: member.subscribedTopicNames,
            assignment: partitionsOf(member.assignment.topicPartitions),
          })),
          authorizedOperations: authorizedOperations(group.authorizedOperations),
        };
        return [groupId, errorIn(group) ?? description];
      }),
    );
  });
}

/** Returns the start offsets and lags of each share group. Partitions with errors are listed apart. */
export function listShareGroupOffsets(
  access: AdminCluster,
  queries: readonly GroupOffsetsQuery[],
): Promise<Outcomes<ListedShareGroupOffsets>> {
  const partitionsOfGroup = new Map(queries.map(({ groupId, partitions }) => [groupId, partitions]));
  const keys = [...partitionsOfGroup.keys()];

  return requestFromCoordinators(access, CoordinatorType.GROUP, keys, async (nodeId, groupIds) => {
    const request = {
      groups: groupIds.map((groupId) => {
        const partitions = partitionsOfGroup.get(groupId);
        const topics = partitions && topicsOf(partitions, partitionIndex);
        return {
          groupId,
          topics:
            topics?.map(({ name: topicName, partitions: indexes }) => ({ topicName, partitions: indexes })) ?? null,
        };
      }),
    };
    const { groups } = await access.sendOnce(nodeId, describeShareGroupOffsetsApi, request);

    return new Map(
      groups.map((group) => {
        const offsets = group.topics.flatMap(({ topicName: topic, partitions }) =>
          // Leave out partitions with errors, as the Java admin client does.
          partitions
            .filter((partition) => errorIn(partition) === undefined)
            .map((fields) => shareOffset(topic, fields)),
        );
        const failures = group.topics.flatMap(({ topicName: topic, partitions }) =>
          partitions.flatMap((fields) => {
            const error = errorIn(fields);
            return error === undefined ? [] : [{ topic, partition: fields.partitionIndex, error }];
          }),
        );
        const listed = {
          groupId: group.groupId,
          offsets: offsets.sort(inOrder),
          ...(failures.length > 0 && { failures }),
        };
        return [group.groupId, errorIn(group) ?? listed];
      }),
    );
  });
}

function shareOffset(
  topic: string,
  fields: { partitionIndex: number; startOffset: bigint; leaderEpoch: number; lag: bigint },
): SharePartitionOffset {
  const isKnown = fields.startOffset >= 0n;
  return {
    topic,
    partition: fields.partitionIndex,
    startOffset: isKnown ? Number(fields.startOffset) : null,
    leaderEpoch: isKnown && fields.leaderEpoch >= 0 ? fields.leaderEpoch : null,
    lag: isKnown && fields.lag >= 0n ? Number(fields.lag) : null,
  };
}

/**
 * Sets the start offsets of a group that has no members. Returns the outcome of each partition.
 *
 * @throws KafkaError if the request fails for the whole group.
 */
export async function alterShareGroupOffsets(
  access: AdminCluster,
  groupId: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
): Promise<Outcomes<true>> {
  const topics = topicsOf(offsets, ({ partition, offset }) => {
    return { partitionIndex: partition, startOffset: BigInt(offset) };
  }).map(({ name: topicName, partitions }) => ({ topicName, partitions }));
  const request = { groupId, topics };
  const { responses } = await sendToGroup(access, groupId, alterShareGroupOffsetsApi, request);
  const results = responses.map(({ topicName: name, partitions }) => ({ name, partitions }));
  return partitionOutcomes(results, () => true as const);
}

/**
 * Deletes a group's offsets in the given topics. Returns the outcome of each topic.
 *
 * @throws KafkaError if the request fails for the whole group.
 */
export async function deleteShareGroupOffsets(
  access: AdminCluster,
  groupId: string,
  topics: readonly string[],
): Promise<Outcomes<true>> {
  const request = { groupId, topics: topics.map((topicName) => ({ topicName })) };
  const { responses } = await sendToGroup(access, groupId, deleteShareGroupOffsetsApi, request);
  return new Map(responses.map((result) => [result.topicName, errorIn(result) ?? true]));
}
