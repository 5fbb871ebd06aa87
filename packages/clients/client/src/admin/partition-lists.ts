/** Converts between flat lists of partitions and the per-topic lists in requests and responses. */
import { type KafkaError, partitionName, type TopicPartition } from '@skarab/base';
import { errorIn, type PossibleFailure } from './response-errors.ts';

/** Groups partitions by topic for a request. `fieldsOf` returns the request's entry for one partition. */
export function topicsOf<Partition extends TopicPartition, Fields>(
  partitions: readonly Partition[],
  fieldsOf: (partition: Partition) => Fields,
): { name: string; partitions: Fields[] }[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, those]) => ({
    name,
    partitions: those.map(fieldsOf),
  }));
}

export const partitionIndex = ({ partition }: TopicPartition): number => partition;

/** Flattens a response's topics, each with a list of partition numbers, into topic partitions. */
export function partitionsOf(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): TopicPartition[] {
  return topics.flatMap(({ topicName: topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}

/** Returns the result or the error of each partition in a response, keyed by names such as `orders-0`. */
export function partitionOutcomes<Fields extends PossibleFailure & { readonly partitionIndex: number }, Result>(
  topics: readonly { readonly name: string; readonly partitions: readonly Fields[] }[],
  resultOf: (fields: Fields, partition: TopicPartition) => Result,
): Map<string, Result | KafkaError> {
  return new Map(
    topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((fields) => {
        const partition = { topic, partition: fields.partitionIndex };
        return [partitionName(partition), errorIn(fields) ?? resultOf(fields, partition)] as const;
      }),
    ),
  );
}

/** Compares two partitions for sorting, first by topic and then by partition number. */
export function inOrder(a: TopicPartition, b: TopicPartition): number {
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
}
