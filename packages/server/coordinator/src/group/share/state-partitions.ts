/**
 * The partitions that have a state at the share coordinator, or whose state is being initialized or deleted.
 *
 * Only partitions with an initialized state are assigned to members.
 * Source: ShareGroup.ShareGroupStatePartitionMetadataInfo, GroupMetadataManager (subscribedTopicsChangeMap,
 * initializeShareGroupState, uninitializeShareGroupState, combineInitMaps).
 */
import type { Uuid } from '@skarab/base';
import type { ClusterImage } from '../metadata/cluster-image.ts';

/** The partitions of one topic. */
export interface StatePartitions {
  readonly name: string;
  readonly partitions: ReadonlySet<number>;
}

type ByTopic = ReadonlyMap<Uuid, StatePartitions>;

/** The partitions of one group, divided according to the status of their share state. Immutable. */
export interface ShareStatePartitions {
  readonly initializing: ByTopic;
  readonly initialized: ByTopic;
  readonly deleting: ReadonlySet<Uuid>;
}

export const NO_STATES: ShareStatePartitions = { initializing: new Map(), initialized: new Map(), deleting: new Set() };

/** Partitions by topic ID. */
export type TopicPartitions = ReadonlyMap<Uuid, ReadonlySet<number>>;

/** Returns the union of two sets of partitions. If a topic is in both sets, its name is taken from `b`. */
export function combined(a: ByTopic, b: ByTopic): ByTopic {
  const union = new Map(a);
  for (const [topicId, added] of b) {
    const known = union.get(topicId);
    const partitions = new Set([...(known?.partitions ?? []), ...added.partitions]);
    union.set(topicId, { ...added, partitions });
  }
  return union;
}

/**
 * Returns the subscribed partitions that have no share state. A partition also counts as missing if the initialization
 * of its state has been pending for too long.
 */
export function missingStates(
  states: ShareStatePartitions,
  topicNames: Iterable<string>,
  image: ClusterImage,
  isTakingTooLong: boolean,
): ByTopic {
  const present = isTakingTooLong ? states.initialized : combined(states.initialized, states.initializing);
  const missing = new Map<Uuid, StatePartitions>();
  for (const name of topicNames) {
    const topic = image.topicByName(name);
    if (topic === undefined) continue;
    const known = present.get(topic.id)?.partitions;
    if (known !== undefined && known.size >= topic.partitionCount) continue;
    const partitions = new Set<number>();
    for (let partition = 0; partition < topic.partitionCount; partition++)
      if (known?.has(partition) !== true) partitions.add(partition);
    missing.set(topic.id, { name, partitions });
  }

  return missing;
}

/** Returns a copy of `states` in which the partitions in `begun` are marked as initializing. */
export function withInitializing(states: ShareStatePartitions, begun: ByTopic): ShareStatePartitions {
  const deleting = new Set([...states.deleting].filter((topicId) => !begun.has(topicId)));
  return { ...states, initializing: combined(states.initializing, begun), deleting };
}

/**
 * Returns a copy of `states` in which the partitions in `ended` are no longer marked as initializing. Used whether or
 * not the initialization has succeeded.
 */
export function withoutInitializing(states: ShareStatePartitions, ended: TopicPartitions): ShareStatePartitions {
  const initializing = new Map<Uuid, StatePartitions>();
  for (const [topicId, known] of states.initializing) {
    const partitions = new Set(
      [...known.partitions].filter((partition) => ended.get(topicId)?.has(partition) !== true),
    );
    if (partitions.size > 0) initializing.set(topicId, { ...known, partitions });
  }
  return { ...states, initializing };
}

/** Returns the states after an initialization has succeeded. */
export function withInitialized(
  states: ShareStatePartitions,
  done: TopicPartitions,
  image: ClusterImage,
): ShareStatePartitions {
  const fresh = new Map<Uuid, StatePartitions>();
  for (const [topicId, partitions] of done)
    fresh.set(topicId, { name: image.topicById(topicId)?.name ?? '<UNKNOWN>', partitions });
  return { ...withoutInitializing(states, done), initialized: combined(states.initialized, fresh) };
}
