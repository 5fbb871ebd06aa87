/** The partitions of topics, and their leaders. */
import { partitionName } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import { allResults, describeTopics } from '@skarab/client/admin';
import type { AdminClient } from './admin-client.ts';

export interface PartitionWithLeader extends TopicPartition {
  /** The leader's broker ID, or null if the partition has none. */
  readonly leader: number | null;
}

/**
 * Returns the partitions of the given topics, keyed by `partitionName`.
 *
 * @throws ApiError if a topic cannot be described.
 */
export async function leadersOf(
  client: AdminClient,
  topics: Iterable<string>,
): Promise<Map<string, PartitionWithLeader>> {
  const described = allResults(await describeTopics(client, [...new Set(topics)]));
  return new Map(
    described.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, leader }) => [partitionName({ topic, partition }), { topic, partition, leader }]),
    ),
  );
}

export const byPartition = (a: TopicPartition, b: TopicPartition): number =>
  a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;

export const topicsOf = (partitions: readonly TopicPartition[]): string[] => partitions.map(({ topic }) => topic);
