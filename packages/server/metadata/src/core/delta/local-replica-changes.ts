/**
 * Derives from a delta what one broker must do: which replicas to delete, lead or follow, and which log directories
 * they are in.
 *
 * Source: org.apache.kafka.image.LocalReplicaChanges, TopicDelta#localChanges.
 */
import type { Uuid } from '@skarab/base';
import { type PartitionRegistration, replicaDirectory } from '../registration/partition-registration.ts';
import type { TopicDelta } from './topic-delta.ts';
import type { TopicsDelta } from './topics-delta.ts';

/** A partition with the name and the ID of its topic. */
export interface LocalPartition {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** A local replica with the new state of its partition. */
export interface LocalReplica extends LocalPartition {
  readonly registration: PartitionRegistration;
}

interface LocalReplicaChanges {
  /** Replicas that were removed from this broker, or whose topic was deleted. */
  readonly deletes: readonly LocalPartition[];
  /** The partitions in `leaders` whose leader epoch has changed. */
  readonly electedLeaders: readonly LocalReplica[];
  /** Changed partitions that this broker leads. */
  readonly leaders: readonly LocalReplica[];
  readonly followers: readonly LocalReplica[];
  /** Replicas that are new on this broker or were assigned to another directory. */
  readonly directoryIds: readonly (LocalPartition & { readonly directory: Uuid })[];
}

type Changes = { [K in keyof LocalReplicaChanges]: LocalReplicaChanges[K][number][] };

/** Returns the changes of `delta` for `brokerId`. */
export function localReplicaChanges(delta: TopicsDelta, brokerId: number): LocalReplicaChanges {
  const changes: Changes = { deletes: [], electedLeaders: [], leaders: [], followers: [], directoryIds: [] };
  for (const topicDelta of delta.changedTopics.values()) addTopic(changes, topicDelta, brokerId);
  for (const topicId of delta.deletedTopicIds) {
    const topic = delta.image.byId.get(topicId)!;
    for (const [partition, registration] of topic.partitions.entries()) {
      if (registration.replicas.includes(brokerId)) changes.deletes.push({ topic: topic.name, topicId, partition });
    }
  }
  return changes;
}

function addTopic(changes: Changes, delta: TopicDelta, brokerId: number): void {
  const { name, id, partitions } = delta.image;
  for (const [partition, registration] of delta.partitionChanges) {
    addPartition(changes, { topic: name, topicId: id, partition, registration }, partitions[partition], brokerId);
  }
}

function addPartition(
  changes: Changes,
  replica: LocalReplica,
  before: PartitionRegistration | undefined,
  brokerId: number,
): void {
  const { registration, ...where } = replica;
  if (!registration.replicas.includes(brokerId)) {
    if (before?.replicas.includes(brokerId)) changes.deletes.push(where);
    return;
  }

  if (before === undefined || before.partitionEpoch !== registration.partitionEpoch) {
    if (registration.leader === brokerId) {
      changes.leaders.push(replica);
      if (before?.leaderEpoch !== registration.leaderEpoch) changes.electedLeaders.push(replica);
    } else changes.followers.push(replica);
  }

  const directory = replicaDirectory(registration, brokerId)!;
  if (before === undefined || replicaDirectory(before, brokerId) !== directory) {
    changes.directoryIds.push({ ...where, directory });
  }
}
