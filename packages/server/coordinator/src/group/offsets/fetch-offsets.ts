/**
 * Handles OffsetFetch for one group.
 *
 * With `requireStable`, the fetch reads the newest state, which may not be committed yet. So it responds only once that
 * state is committed. Partitions with an open transaction are rejected.
 *
 * Without `requireStable`, the fetch reads the committed state.
 *
 * An unknown group has no offsets, which is not an error.
 * Source: OffsetMetadataManager.fetchOffsets, fetchAllOffsets.
 */
import { type Uuid, ZERO_UUID } from '@skarab/base';
import {
  ErrorCode,
  newOffsetFetchResponseGroup,
  newOffsetFetchResponsePartitions,
  newOffsetFetchResponseTopics,
  type OffsetFetchResponseGroup,
  type OffsetFetchResponsePartitions,
  type OffsetFetchResponseTopics,
} from '@skarab/protocol';
import { answered, rejected, type Verdict } from '../../runtime/decision.ts';
import type { GroupOffsetFetch } from '../group-requests.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { OffsetAndMetadata } from './offset-and-metadata.ts';
import type { OffsetStore } from './offset-store.ts';
import type { ByTopic } from './partition-table.ts';

type GroupOffsets = ByTopic<OffsetAndMetadata> | undefined;

/** Returns the offsets. Rejects the request if its member is unknown or its member epoch is wrong. */
export function fetchOffsets(
  { registry, offsets: store }: Pick<ShardDependencies, 'registry' | 'offsets'>,
  fetch: GroupOffsetFetch,
): Verdict<OffsetFetchResponseGroup, never> {
  const { group: request, requireStable } = fetch;
  const { groupId } = request;
  const group = requireStable ? registry.get(groupId) : registry.getCommitted(groupId);
  const error =
    group?.validateOffsetFetch(request.memberId, request.memberEpoch, !requireStable) ?? ErrorCode.GROUP_ID_NOT_FOUND;
  if (error !== ErrorCode.NONE && error !== ErrorCode.GROUP_ID_NOT_FOUND) return rejected(error);

  const { committed } = store;
  const known = error === ErrorCode.NONE;
  const offsets = known
    ? requireStable
      ? committed.ofGroup(groupId)
      : committed.ofGroupCommitted(groupId)
    : undefined;
  const topics = request.topics === null ? allTopics(store, fetch, offsets) : requestedTopics(store, fetch, offsets);
  return answered(newOffsetFetchResponseGroup({ groupId, topics }));
}

function requestedTopics(
  store: OffsetStore,
  { group, requireStable }: GroupOffsetFetch,
  offsets: GroupOffsets,
): OffsetFetchResponseTopics[] {
  return (group.topics ?? []).map(({ name, topicId, partitionIndexes }) => {
    const byPartition = requireStable ? offsets?.get(name) : offsets?.getCommitted(name);
    const partitions = partitionIndexes.map((index) => {
      if (requireStable && store.hasPending(group.groupId, name, index)) return unstable(index);
      const offset = requireStable ? byPartition?.get(index) : byPartition?.getCommitted(index);
      return offset === undefined || isOfOtherTopic(offset, topicId) ? absent(index) : present(index, offset);
    });
    return newOffsetFetchResponseTopics({ topicId, name, partitions });
  });
}

function allTopics(
  store: OffsetStore,
  { group, requireStable }: GroupOffsetFetch,
  offsets: GroupOffsets,
): OffsetFetchResponseTopics[] {
  const topics: OffsetFetchResponseTopics[] = [];
  for (const [name, byPartition] of (requireStable ? offsets : offsets?.committedEntries()) ?? []) {
    const partitions: OffsetFetchResponsePartitions[] = [];
    for (const [index, offset] of requireStable ? byPartition : byPartition.committedEntries()) {
      const isUnstable = requireStable && store.hasPending(group.groupId, name, index);
      partitions.push(isUnstable ? unstable(index) : present(index, offset));
    }
    // The request handler fills in the topic ID later, for the versions that use topic IDs.
    topics.push(newOffsetFetchResponseTopics({ topicId: ZERO_UUID, name, partitions }));
  }
  return topics;
}

/** Whether the offset was committed for an earlier topic that had the same name but a different topic ID. */
function isOfOtherTopic(offset: OffsetAndMetadata, topicId: Uuid): boolean {
  return offset.topicId !== ZERO_UUID && topicId !== ZERO_UUID && offset.topicId !== topicId;
}

function present(partitionIndex: number, offset: OffsetAndMetadata): OffsetFetchResponsePartitions {
  return newOffsetFetchResponsePartitions({
    partitionIndex,
    committedOffset: offset.committedOffset,
    committedLeaderEpoch: offset.leaderEpoch ?? -1,
    metadata: offset.metadata,
  });
}

function absent(partitionIndex: number): OffsetFetchResponsePartitions {
  return newOffsetFetchResponsePartitions({
    partitionIndex,
    committedOffset: -1n,
    committedLeaderEpoch: -1,
    metadata: '',
  });
}

function unstable(partitionIndex: number): OffsetFetchResponsePartitions {
  return { ...absent(partitionIndex), errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT };
}
