/**
 * The offsets that consumer groups and streams groups have committed.
 */
import { KafkaError, type TopicPartition, TransportError, ZERO_UUID } from '@skarab/base';
import { CoordinatorType } from '@skarab/connections';
import {
  ErrorCode,
  newOffsetCommitRequest,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  offsetCommitApi,
  offsetDeleteApi,
  offsetFetchApi,
  withVersions,
} from '@skarab/protocol';
import type { OffsetToCommit } from '../producer/transaction.ts';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { inOrder, partitionIndex, partitionOutcomes, topicsOf } from './partition-lists.ts';
import { checkResponse, errorIn } from './response-errors.ts';
import { isCoordinatorError, requestFromCoordinators, requestFromGroup, sendToGroup } from './routes.ts';

/** The offset that a group has committed for a partition. It is the offset of the next record to read. */
export interface CommittedOffset extends TopicPartition {
  /** The offset of the next record that the group reads. */
  readonly offset: number;
  /** The leader epoch that was committed with the offset, or -1 if there is none. */
  readonly leaderEpoch: number;
  /** The string that was committed with the offset. It is empty if there was none. */
  readonly metadata: string;
}

/** A group whose offsets are to be listed, optionally for some partitions only. */
export interface GroupOffsetsQuery {
  /** The group whose offsets are listed. */
  readonly groupId: string;
  /** Default: all partitions with offsets. */
  readonly partitions?: readonly TopicPartition[] | undefined;
}

/** A result of `Admin.listGroupOffsets`. */
export interface ListedGroupOffsets {
  /** The group that has committed the offsets. */
  readonly groupId: string;
  /** The committed offsets, sorted by topic and partition. Partitions without an offset are left out. */
  readonly offsets: readonly CommittedOffset[];
}

/** The versions of OffsetCommit that identify topics by name. Later versions have topic IDs instead. */
const commitByName = withVersions(offsetCommitApi, { max: 9 });
const fetchByName = withVersions(offsetFetchApi, { min: 8, max: 9 });

/**
 * Returns the committed offsets of each group. With `requireStable`, waits until open transactions that include offsets
 * have ended.
 */
export function listGroupOffsets(
  access: AdminCluster,
  queries: readonly GroupOffsetsQuery[],
  { requireStable = false }: { readonly requireStable?: boolean | undefined } = {},
): Promise<Outcomes<ListedGroupOffsets>> {
  const partitionsOf = new Map(queries.map(({ groupId, partitions }) => [groupId, partitions]));

  return requestFromCoordinators(access, CoordinatorType.GROUP, [...partitionsOf.keys()], async (nodeId, groupIds) => {
    const groups = groupIds.map((groupId) => {
      const partitions = partitionsOf.get(groupId);
      const topics = partitions && topicsOf(partitions, partitionIndex);
      return newOffsetFetchRequestGroup({
        groupId,
        topics:
          topics?.map(({ name, partitions: partitionIndexes }) => ({ name, topicId: ZERO_UUID, partitionIndexes })) ??
          null,
      });
    });
    const response = await access.sendOnce(nodeId, fetchByName, newOffsetFetchRequest({ groups, requireStable }));

    return new Map(
      response.groups.map((group) => {
        const outcomes = partitionOutcomes(group.topics, (fields, partition) => ({
          ...partition,
          offset: Number(fields.committedOffset),
          leaderEpoch: fields.committedLeaderEpoch,
          metadata: fields.metadata ?? '',
        }));
        const results = [...outcomes.values()];
        const error = errorIn(group) ?? results.find((outcome) => outcome instanceof KafkaError);
        const offsets = results.filter((outcome) => !(outcome instanceof KafkaError) && outcome.offset >= 0);
        return [
          group.groupId,
          error ?? { groupId: group.groupId, offsets: (offsets as CommittedOffset[]).sort(inOrder) },
        ];
      }),
    );
  });
}

/**
 * Commits offsets for a group that has no members. Returns the outcome of each partition.
 *
 * @throws KafkaError if the request fails for the whole group.
 */
export async function alterGroupOffsets(
  access: AdminCluster,
  groupId: string,
  offsets: readonly OffsetToCommit[],
): Promise<Outcomes<true>> {
  if (offsets.length === 0) return new Map();

  const topics = topicsOf(offsets, ({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
    partitionIndex: partition,
    committedOffset: BigInt(offset),
    committedLeaderEpoch: leaderEpoch,
    committedMetadata: metadata,
  }));
  const request = newOffsetCommitRequest({
    groupId,
    topics: topics.map((topic) => ({ ...topic, topicId: ZERO_UUID })),
  });

  return requestFromGroup<Outcomes<true>>(access, groupId, async (nodeId) => {
    const response = await access.sendOnce(nodeId, commitByName, request);
    for (const { errorCode } of response.topics.flatMap(({ partitions }) => partitions)) {
      // The response has no top-level error code, so an error that affects the whole group appears in every partition.
      if (isCoordinatorError(errorCode)) checkResponse(errorCode);
      if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS)
        throw new TransportError('REBALANCE_IN_PROGRESS', 'the group is rebalancing', { retriable: true });
    }
    return partitionOutcomes(response.topics, () => true as const);
  });
}

/**
 * Deletes committed offsets. Returns the outcome of each partition.
 *
 * @throws KafkaError if the request fails for the whole group.
 */
export async function deleteGroupOffsets(
  access: AdminCluster,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<Outcomes<true>> {
  const topics = topicsOf(partitions, ({ partition }) => ({ partitionIndex: partition }));
  const request = { groupId, topics };
  const response = await sendToGroup(access, groupId, offsetDeleteApi, request);
  return partitionOutcomes(response.topics, () => true as const);
}
