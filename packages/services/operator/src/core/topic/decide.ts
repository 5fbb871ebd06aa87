/** Compares a KafkaTopic with its topic. */
import { InvalidResourceError } from '../conditions.ts';
import { labelOf, type StringMap } from '../objects.ts';
import { CLUSTER_LABEL } from '../ownership.ts';
import { isManaged, type TopicResource, topicNameOf } from './resource.ts';

/**
 * Whether a topic configuration is a replication throttle. The operator leaves those to the tool that reassigns the
 * replicas.
 */
export const isThrottle = (name: string): boolean => /^(leader|follower)\.replication\.throttled\.replicas$/.test(name);

/** Returns the other KafkaTopics that manage, or want to manage, the same topic in the same cluster. */
export function conflictingResources(resource: TopicResource, all: readonly TopicResource[]): TopicResource[] {
  const name = resource.status?.topicName ?? topicNameOf(resource);
  return all.filter(
    (other) =>
      (other.status?.topicName ?? topicNameOf(other)) === name &&
      other.metadata.name !== resource.metadata.name &&
      labelOf(other, CLUSTER_LABEL) === labelOf(resource, CLUSTER_LABEL) &&
      other.metadata.deletionTimestamp === undefined &&
      isManaged(other),
  );
}

/**
 * A sort key that decides which of several KafkaTopics manages a topic. A KafkaTopic that already manages the topic
 * comes first. Otherwise, the oldest comes first.
 */
const rankOf = ({ status, metadata }: TopicResource): string =>
  `${status?.topicId === undefined ? 1 : 0} ${metadata.creationTimestamp} ${metadata.name}`;

/**
 * @throws InvalidResourceError if the resource tries to rename its topic.
 * @throws InvalidResourceError if another KafkaTopic manages the topic.
 */
export function checkTopicOwnership(resource: TopicResource, all: readonly TopicResource[]): void {
  const name = topicNameOf(resource);
  const former = resource.status?.topicName;
  if (former !== undefined && former !== name)
    throw new InvalidResourceError(
      `Kafka cannot rename a topic. Set spec.topicName to ${former} again.`,
      'NotSupported',
    );
  const holder = conflictingResources(resource, all).find((other) => rankOf(other) < rankOf(resource));
  if (holder !== undefined)
    throw new InvalidResourceError(
      `The KafkaTopic ${holder.metadata.name} manages the topic ${name}. Change spec.topicName, or annotate one of the two with strimzi.io/managed=false.`,
      'ResourceConflict',
    );
}

/**
 * Returns the configurations to set and to delete, or undefined if nothing differs. `existing` holds only the topic's
 * own overrides.
 */
export function configChange(wanted: StringMap, existing: StringMap): { set: StringMap; delete: string[] } | undefined {
  const set = Object.entries(wanted).filter(([name, value]) => !isThrottle(name) && existing[name] !== value);
  const stale = Object.keys(existing).filter((name) => !isThrottle(name) && !Object.hasOwn(wanted, name));
  return set.length + stale.length === 0 ? undefined : { set: Object.fromEntries(set), delete: stale };
}

interface Replicas {
  readonly partition: number;
  readonly replicas: readonly number[];
}

/**
 * Returns the replication factor that each partition will have after its reassignment. During a reassignment, the
 * replica list has both the old and the new replicas.
 */
export function finalFactors(
  partitions: readonly Replicas[],
  moves: readonly (Replicas & { readonly removingReplicas: readonly number[] })[],
): number[] {
  const moved = new Map(moves.map((move) => [move.partition, move.replicas.length - move.removingReplicas.length]));
  return partitions.map(({ partition, replicas }) => moved.get(partition) ?? replicas.length);
}
