/** Partitions as --topic names them: `orders:0,1`. */

import type { TopicPartition } from '@skarab/client';
import { UsageError } from '@skarab/command-line';

/** Errors: `UsageError`. */
export function parseTopicPartitions(text: string): TopicPartition[] {
  const [topic, ids, ...more] = text.split(':');
  if (!ids || more.some(Boolean))
    throw new UsageError(`Invalid topic arg '${text}', expected topic name and partitions`);
  return ids.split(',').map((id) => {
    if (!/^[+-]?\d+$/.test(id)) throw new UsageError(`Invalid partition '${id}' specified in topic arg '${text}''`);
    return { topic: topic!, partition: Number(id) };
  });
}
