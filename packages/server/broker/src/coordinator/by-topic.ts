/** Groups partitions by topic, which is the layout that requests use. */
import { getOrInsert } from '@skarab/base';
import type { TopicPartition } from '@skarab/coordinator';

/** Returns the partition indexes of each topic; topics are in the order of their first occurrence. */
export function byTopic(partitions: readonly TopicPartition[]): (readonly [topic: string, partitions: number[]])[] {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of partitions) getOrInsert(topics, topic, () => []).push(partition);
  return [...topics];
}
