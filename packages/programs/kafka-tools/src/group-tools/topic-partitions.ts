/** Parses and formats partitions in the syntax of --topic, such as `orders:0,1`. */

import type { TopicPartition } from '@skarab/client';
import { UsageError } from '@skarab/command-line';

/** @throws UsageError */
export function parseTopicPartitions(text: string): TopicPartition[] {
  const [topic, ids, ...more] = text.split(':');
  if (!ids || more.some(Boolean))
    throw new UsageError(`Invalid topic arg '${text}', expected topic name and partitions`);
  return ids.split(',').map((id) => {
    if (!/^[+-]?\d+$/.test(id)) throw new UsageError(`Invalid partition '${id}' specified in topic arg '${text}''`);
    return { topic: topic!, partition: Number(id) };
  });
}

export function idsByTopic(partitions: readonly TopicPartition[]): Map<string, number[]> {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  return new Map([...topics].map(([topic, own]) => [topic, own.map(({ partition }) => partition)]));
}

/** Formats partitions as `logs:0;orders:0,1`. */
export function assignmentText(partitions: readonly TopicPartition[]): string {
  const texts = [...idsByTopic(partitions)].map(([topic, ids]) => `${topic}:${ids.sort((a, b) => a - b).join(',')}`);
  return texts.sort().join(';');
}
