/** Looks up the brokers and log directories on which the replicas of partitions currently are. */
import { KafkaError } from '@skarab/base';
import type { Replica, ReplicaLocation } from '@skarab/client';
import { allResults, describeReplicaLogDirs, describeTopics } from '@skarab/client/admin';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { type PartitionReplicas, type ReplicaDirectory, replicaName } from './reassignment-file.ts';

/**
 * Returns the partitions of the topics. Unknown topics are left out.
 *
 * @throws ApiError
 */
export async function partitionsOf(client: AdminClient, topics: readonly string[]): Promise<PartitionReplicas[]> {
  const outcomes = await describeTopics(client, [...new Set(topics)]);
  return [...outcomes].flatMap(([topic, outcome]) => {
    if (outcome instanceof KafkaError && outcome.code === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
    if (outcome instanceof KafkaError) throw outcome;
    return outcome.partitions.map(({ partition, replicas }) => ({ topic, partition, replicas }));
  });
}

/**
 * Like `partitionsOf`, but all topics must exist.
 *
 * @throws ApiError, also for an unknown topic.
 */
export async function partitionsOfExisting(
  client: AdminClient,
  topics: readonly string[],
): Promise<PartitionReplicas[]> {
  const partitions = await partitionsOf(client, topics);
  const missing = topics.find((topic) => !partitions.some((partition) => partition.topic === topic));
  if (missing === undefined) return partitions;
  throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${missing} not found.`);
}

/**
 * Returns the log directory of each replica on a live broker.
 *
 * @throws ApiError
 */
export async function directoriesOf(
  client: AdminClient,
  partitions: readonly PartitionReplicas[],
): Promise<ReplicaDirectory[]> {
  const { brokers } = await client.describeCluster();
  const live = new Set(brokers.map(({ brokerId }) => brokerId));
  const replicas = partitions.flatMap(({ topic, partition, replicas }) =>
    replicas.filter((brokerId) => live.has(brokerId)).map((brokerId) => ({ topic, partition, brokerId })),
  );
  const places = await placesOf(client, replicas);
  return replicas.flatMap((replica) => {
    const logDir = places.get(replicaName(replica))?.logDir;
    return logDir === undefined ? [] : [{ ...replica, logDir }];
  });
}

/**
 * Returns the log directories of replicas, keyed by `replicaName`.
 *
 * @throws ApiError
 */
export async function placesOf(
  client: AdminClient,
  replicas: readonly Replica[],
): Promise<ReadonlyMap<string, ReplicaLocation>> {
  const places = allResults(await describeReplicaLogDirs(client, replicas));
  return new Map(places.map((place) => [replicaName(place), place]));
}
