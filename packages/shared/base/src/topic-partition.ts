import type { Uuid } from './uuid.ts';

/** Identifies a partition by its topic and its number. */
export interface TopicPartition {
  /** The name of the topic. */
  readonly topic: string;
  /** The number of the partition within its topic, which starts at 0. */
  readonly partition: number;
}

/**
 * Returns Kafka's name of a partition, such as `orders-3`, for messages and map keys. Connectors store these names, so
 * the format must not change.
 */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Returns a map key that, unlike the name, changes when the topic is recreated. */
export function partitionKeyOf({ topicId, partition }: { readonly topicId: Uuid; readonly partition: number }): string {
  return `${topicId}:${partition}`;
}
