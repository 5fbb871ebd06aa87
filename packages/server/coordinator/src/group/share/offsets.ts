/**
 * The start offsets of share groups, which administrators set and delete.
 *
 * Source: GroupMetadataManager (alterShareGroupOffsets, sharePartitionsEligibleForOffsetDeletion,
 * completeDeleteShareGroupOffsets), GroupCoordinatorShard.initiateDeleteShareGroupOffsets.
 */
import type { Uuid } from '@skarab/base';
import {
  type AlterShareGroupOffsetsRequestTopic as AlteredTopic,
  type AlterShareGroupOffsetsResponseTopic as AlteredTopicResponse,
  type AlterShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponseTopic as DeletedTopicResponse,
  type DeleteShareGroupOffsetsRequest,
  ErrorCode,
  newAlterShareGroupOffsetsResponsePartition as newAlteredPartition,
  newAlterShareGroupOffsetsResponseTopic as newAlteredTopic,
  newDeleteShareGroupOffsetsResponseTopic as newDeletedTopic,
} from '@skarab/protocol';
import { answered, type Decision, decided, rejected, type Verdict } from '../../runtime/decision.ts';
import type { TopicMetadata } from '../metadata/cluster-image.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { shareStatePartitionsRecord } from '../records/share-group-records.ts';
import { wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ShareGroup } from './share-group.ts';
import { NO_STATES, type StatePartitions, withInitializing } from './state-partitions.ts';
import type { StateList } from './states.ts';

/** Share states that the share coordinator must initialize, and the start offset of each. */
interface StatesToBegin {
  readonly groupId: string;
  readonly stateEpoch: number;
  readonly topics: readonly {
    readonly topicId: Uuid;
    readonly partitions: readonly { readonly partition: number; readonly startOffset: bigint }[];
  }[];
}

/** The response to send to the client after the share coordinator has initialized the share states. */
export interface AlteredOffsets {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly topics: readonly AlteredTopicResponse[];
  readonly states: StatesToBegin | null;
}

/** Sets the start offsets of an empty group; creates the group if it is missing. */
export function alterShareOffsets(
  { registry, timeline, topics: { image } }: Pick<ShardDependencies, 'registry' | 'timeline' | 'topics'>,
  { groupId, topics }: AlterShareGroupOffsetsRequest,
): Verdict<AlteredOffsets, GroupRecord> {
  const group = registry.get(groupId) ?? new ShareGroup(groupId, timeline);
  if (!(group instanceof ShareGroup)) return wrongGroup(group, groupId, 'share');
  if (!group.isEmpty) return rejected(ErrorCode.NON_EMPTY_GROUP);

  const begun = new Map<Uuid, StatePartitions>();
  const states = topics.flatMap((requested) => {
    const topic = image.topicByName(requested.topicName);
    if (topic === undefined) return [];
    const partitions = requested.partitions
      .filter(({ partitionIndex }) => partitionIndex < topic.partitionCount)
      .map(({ partitionIndex, startOffset }) => ({ partition: partitionIndex, startOffset }));
    begun.set(topic.id, { name: topic.name, partitions: new Set(partitions.map(({ partition }) => partition)) });
    return partitions.length === 0 ? [] : [{ topicId: topic.id, partitions }];
  });

  const response: AlteredOffsets = {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topics: topics.map((requested) => alteredTopic(requested, image.topicByName(requested.topicName))),
    states: states.length === 0 ? null : { groupId, stateEpoch: group.groupEpoch, topics: states },
  };
  if (begun.size === 0) return answered(response);

  return decided(
    [shareStatePartitionsRecord(groupId, withInitializing(group.statePartitions, begun), image)],
    response,
  );
}

function alteredTopic({ topicName, partitions }: AlteredTopic, topic: TopicMetadata | undefined): AlteredTopicResponse {
  const partitionCount = topic?.partitionCount ?? Number.NEGATIVE_INFINITY;
  const altered = partitions.map(({ partitionIndex }) => {
    const errorCode = partitionIndex < partitionCount ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return newAlteredPartition({ partitionIndex, errorCode });
  });
  return newAlteredTopic({ topicName, ...(topic && { topicId: topic.id }), partitions: altered });
}

/** The states that the share coordinator must delete, and the requested topics that have no states. */
export interface OffsetsToDelete {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly failed: readonly DeletedTopicResponse[];
  readonly states: StateList;
}

/** Starts to delete the offsets of an empty group for some topics. */
export function beginOffsetsDeletion(
  { registry, topics: { image } }: Pick<ShardDependencies, 'registry' | 'topics'>,
  { groupId, topics }: DeleteShareGroupOffsetsRequest,
): Verdict<OffsetsToDelete, GroupRecord> {
  const group = registry.get(groupId);
  if (!(group instanceof ShareGroup)) return wrongGroup(group, groupId, 'share');
  if (!group.isEmpty) return rejected(ErrorCode.NON_EMPTY_GROUP);

  const nothing: OffsetsToDelete = { errorCode: ErrorCode.NONE, errorMessage: null, failed: [], states: [] };
  const known = group.states.get();
  if (known === null) return answered(nothing);

  const initialized = new Map(known.initialized);
  const deleting = new Set(known.deleting);
  const failed: DeletedTopicResponse[] = [];
  const states: StateList[number][] = [];

  for (const { topicName } of topics) {
    const topic = image.topicByName(topicName);
    const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (topic === undefined) {
      failed.push(newDeletedTopic({ topicName, errorCode }));
      continue;
    }

    const deleted =
      initialized.get(topic.id)?.partitions ?? (deleting.has(topic.id) && Array(topic.partitionCount).keys());
    if (deleted === false) {
      const errorMessage = 'There is no offset information to delete.';
      failed.push(newDeletedTopic({ topicName, errorCode, errorMessage }));
      continue;
    }

    states.push({ topicId: topic.id, partitions: [...deleted] });
    initialized.delete(topic.id);
    deleting.add(topic.id);
  }

  const record = shareStatePartitionsRecord(groupId, { ...known, initialized, deleting }, image);
  return decided([record], { ...nothing, failed, states });
}

/** Topics whose states the share coordinator has deleted. */
export interface ForgottenTopics {
  readonly groupId: string;
  readonly topicIds: readonly Uuid[];
}

/** Completes the deletion of offsets. */
export function endOffsetsDeletion(
  { registry, topics }: Pick<ShardDependencies, 'registry' | 'topics'>,
  { groupId, topicIds }: ForgottenTopics,
): Decision<null, GroupRecord> {
  const group = registry.get(groupId);
  const known = group instanceof ShareGroup ? group.states.get() : null;
  if (known === null) return answered(null);
  const deleting = new Set([...known.deleting].filter((topicId) => !topicIds.includes(topicId)));
  return decided([shareStatePartitionsRecord(groupId, { ...known, deleting }, topics.image)], null);
}

/** Returns records that remove deleted topics from the states of all share groups. */
export function withoutDeletedTopics(
  { registry, topics }: Pick<ShardDependencies, 'registry' | 'topics'>,
  topicIds: ReadonlySet<Uuid>,
): GroupRecord[] {
  const records: GroupRecord[] = [];
  for (const group of registry.values()) {
    const known = group instanceof ShareGroup ? (group.states.get() ?? NO_STATES) : NO_STATES;
    const { initializing, initialized, deleting } = known;
    if (![...initializing.keys(), ...initialized.keys(), ...deleting].some((topicId) => topicIds.has(topicId)))
      continue;
    const isLeft = ([topicId]: [Uuid, StatePartitions]): boolean => !topicIds.has(topicId);
    const left = {
      initializing: new Map([...initializing].filter(isLeft)),
      initialized: new Map([...initialized].filter(isLeft)),
      deleting: new Set([...deleting].filter((topicId) => !topicIds.has(topicId))),
    };
    records.push(shareStatePartitionsRecord(group.groupId, left, topics.image));
  }

  return records;
}
