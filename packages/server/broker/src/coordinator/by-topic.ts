/**
 * Groups partitions by topic, as requests do.
 */
import type { TopicPartition } from '@skarab/coordinator';

/** Returns the partition indexes of each topic; topics are in the order of their first occurrence. */
export function byTopic(partitions: readonly TopicPartition[]): (readonly [topic: string, partitions: number[]])[] {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of partitions) {
    const known = topics.get(topic);
    if (known === undefined) topics.set(topic, [partition]);
    else known.push(partition);
  }
  return [...topics];
}
