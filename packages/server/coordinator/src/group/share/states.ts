/**
 * Records which partitions of a share group have a state at the share coordinator. When the group is deleted, those
 * states are deleted too.
 *
 * Source: GroupMetadataManager (initializeShareGroupState, uninitializeShareGroupState,
 * initializedShareGroupPartitions, shareGroupBuildPartitionDeleteRequest).
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { type Decision, decided } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { shareStatePartitionsRecord } from '../records/share-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ShareGroup } from './share-group.ts';
import { combined, NO_STATES, type TopicPartitions, withInitialized, withoutInitializing } from './state-partitions.ts';

/** A list of topics and their partitions, in the format that requests use. */
export type StateList = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[];

/** Handles the share coordinator's result of initializing share states. */
export function onStatesInitialized(
  {
    registry,
    topics: { image },
    initializationsSinceMs,
  }: Pick<ShardDependencies, 'registry' | 'topics' | 'initializationsSinceMs'>,
  groupId: string,
  list: StateList,
  isDone: boolean,
): Decision<null, GroupRecord> {
  initializationsSinceMs.delete(groupId);
  const group = registry.get(groupId);
  if (!(group instanceof ShareGroup)) return decided([], null);
  const ended: TopicPartitions = new Map(list.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
  const states = isDone
    ? withInitialized(group.statePartitions, ended, image)
    : withoutInitializing(group.statePartitions, ended);
  return decided([shareStatePartitionsRecord(groupId, states, image)], null);
}

/** Lists the partitions that have a share state, according to the committed records. */
export function initializedStates({ registry }: Pick<ShardDependencies, 'registry'>, groupId: string): StateList {
  const group = registry.getCommitted(groupId);
  if (!(group instanceof ShareGroup)) return [];
  const { initialized } = group.states.getCommitted() ?? NO_STATES;
  return [...initialized].map(([topicId, { partitions }]) => ({ topicId, partitions: [...partitions] }));
}

/**
 * The share states that must be deleted before the group can be deleted, or the error that prevents the group's
 * deletion.
 */
export interface StatesToDelete {
  readonly errorCode: ErrorCode;
  readonly states: StateList;
}

/** Starts to delete the share states of a share group. Groups of other types have no share states. */
export function beginStateDeletion(
  { registry, topics: { image } }: Pick<ShardDependencies, 'registry' | 'topics'>,
  groupId: string,
): Decision<StatesToDelete, GroupRecord> {
  const group = registry.get(groupId);
  if (!(group instanceof ShareGroup)) return decided([], { errorCode: ErrorCode.NONE, states: [] });
  const errorCode = group.validateDeleteGroup();
  const known = group.states.get();
  if (errorCode !== ErrorCode.NONE || known === null) return decided([], { errorCode, states: [] });
  const candidates = combined(known.initialized, known.initializing);
  const deleting = new Set([...candidates.keys(), ...known.deleting]);
  const states = [...deleting].flatMap((topicId) => {
    const topic = image.topicById(topicId);
    const partitions = candidates.get(topicId)?.partitions ?? (topic && Array(topic.partitionCount).keys());
    return partitions === undefined ? [] : [{ topicId, partitions: [...partitions] }];
  });
  const record = shareStatePartitionsRecord(groupId, { ...NO_STATES, deleting }, image);
  return decided([record], { errorCode, states });
}
