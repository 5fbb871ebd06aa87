/**
 * Decides which offsets to delete: for an OffsetDelete request, when a group is deleted, and when topics are deleted.
 *
 * Source: OffsetMetadataManager.deleteOffsets, deleteAllOffsets, onTopicsDeleted.
 */
import { type Uuid, ZERO_UUID } from '@skarab/base';
import {
  ErrorCode,
  newOffsetDeleteResponse,
  newOffsetDeleteResponseTopic,
  type OffsetDeleteRequest,
  type OffsetDeleteResponse,
} from '@skarab/protocol';
import { decided, rejected, type Verdict } from '../../runtime/decision.ts';
import { type GroupRecord, offsetCommitTombstone } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { OffsetStore } from './offset-store.ts';

/** A deleted topic; the ID distinguishes it from a later topic with the same name. */
export interface DeletedTopic {
  readonly id: Uuid;
  readonly name: string;
}

/** Decides an OffsetDelete. Offsets of topics that the group subscribes to are not deleted. */
export function deleteOffsets(
  { registry, offsets }: Pick<ShardDependencies, 'registry' | 'offsets'>,
  request: OffsetDeleteRequest,
): Verdict<OffsetDeleteResponse, GroupRecord> {
  const { groupId } = request;
  const group = registry.get(groupId);
  const error = group?.validateOffsetDelete() ?? ErrorCode.GROUP_ID_NOT_FOUND;
  if (group === undefined || error !== ErrorCode.NONE) return rejected(error);

  const records: GroupRecord[] = [];
  const topics = request.topics.map(({ name, partitions }) => {
    const isSubscribed = group.isSubscribedToTopic(name);
    const errorCode = isSubscribed ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
    for (const { partitionIndex } of isSubscribed ? [] : partitions)
      if (hasOffset(offsets, groupId, name, partitionIndex))
        records.push(offsetCommitTombstone(groupId, name, partitionIndex));
    return newOffsetDeleteResponseTopic({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    });
  });
  return decided(records, newOffsetDeleteResponse({ topics }));
}

function hasOffset(offsets: OffsetStore, groupId: string, topic: string, partition: number): boolean {
  return (
    offsets.committed.get(groupId, topic, partition) !== undefined || offsets.hasPending(groupId, topic, partition)
  );
}

/** Returns tombstones for all offsets of a group, one per partition. */
export function allOffsetTombstones(offsets: OffsetStore, groupId: string): GroupRecord[] {
  const records: GroupRecord[] = [];
  for (const [topic, partitions] of offsets.committed.ofGroup(groupId) ?? [])
    for (const partition of partitions.keys()) records.push(offsetCommitTombstone(groupId, topic, partition));
  for (const [topic, partition] of offsets.pendingPartitions(groupId))
    if (offsets.committed.get(groupId, topic, partition) === undefined)
      records.push(offsetCommitTombstone(groupId, topic, partition));
  return records;
}

/**
 * Returns tombstones for the offsets of deleted topics. An offset that has no topic ID is matched by topic name alone.
 */
export function deletedTopicTombstones(offsets: OffsetStore, topics: readonly DeletedTopic[]): GroupRecord[] {
  const idsByName = Map.groupBy(topics, ({ name }) => name);
  const records: GroupRecord[] = [];
  for (const entries of [offsets.committed.entries(), offsets.pendingEntries()])
    for (const { groupId, topic, partition, value } of entries) {
      const isDeleted = idsByName.get(topic)?.some(({ id }) => value.topicId === ZERO_UUID || value.topicId === id);
      if (isDeleted === true) records.push(offsetCommitTombstone(groupId, topic, partition));
    }
  return records;
}
