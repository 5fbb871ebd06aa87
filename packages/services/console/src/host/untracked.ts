/**
 * Finds the partitions that a group may have overlooked. For example, a Flink job assigns partitions to itself, and
 * never learns of one that is added to its topic. Its lag stays 0, because it has no offset there.
 */
import { getOrInsert, mapSliced, partitionName } from '@skarab/base';
import type { TopicDescription, TopicPartition } from '@skarab/client';
import type { UntrackedPartition } from '../core/history/group-track.ts';
import { ifKnown, type Readings } from '../core/reading.ts';
import type { ClusterView } from './cluster-view.ts';
import { readOffsets } from './readings.ts';

/** This bounds the memory if many groups each read a few partitions of a large topic. */
const MAX_PER_GROUP = 100;

type Written = Omit<UntrackedPartition, 'length'>;

/** `tracked` has the partitions of each group. The result has the same order. */
export async function readUntracked(
  view: ClusterView,
  tracked: readonly (readonly TopicPartition[])[],
  topics: Readings<TopicDescription>,
  ends: Readings<number>,
): Promise<UntrackedPartition[][]> {
  const written = new Map<string, Written[]>();
  const writtenIn = (topic: string, { partitions }: TopicDescription): Written[] =>
    partitions
      .map(({ partition }) => ({
        topic,
        partition,
        endOffset: ifKnown(ends(partitionName({ topic, partition }))) ?? 0,
      }))
      .filter(({ endOffset }) => endOffset > 0);

  function* missingFrom(places: readonly TopicPartition[]): Generator<Written> {
    for (const [topic, own] of Map.groupBy(places, (place) => place.topic)) {
      const description = ifKnown(topics(topic));
      if (description === undefined || description.partitions.length === own.length) continue;
      const known = new Set(own.map(({ partition }) => partition));
      for (const one of getOrInsert(written, topic, () => writtenIn(topic, description)))
        if (!known.has(one.partition)) yield one;
    }
  }

  const missing = await mapSliced(view.clock, tracked, (places) => missingFrom(places).take(MAX_PER_GROUP).toArray());
  const distinct = [...new Set(missing.flat())];
  const starts = await readOffsets(view, distinct, 'earliest');
  const measured = new Map(
    distinct.map((one) => [one, { ...one, length: one.endOffset - (ifKnown(starts(partitionName(one))) ?? 0) }]),
  );
  return missing.map((own) => own.map((one) => measured.get(one)!).filter(({ length }) => length > 0));
}
