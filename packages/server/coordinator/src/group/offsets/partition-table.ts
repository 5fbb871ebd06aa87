/**
 * A table of values, keyed by group, topic and partition. Changes are tracked on a timeline, so they can be reverted. A
 * group or topic without values is removed.
 */

import { getOrInsert } from '@skarab/base';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';

type ByPartition<V> = TimelineMap<number, V>;
/** The values of one group. */
export type ByTopic<V> = TimelineMap<string, ByPartition<V>>;

export class PartitionTable<V> {
  readonly #timeline: Timeline;
  readonly #groups: TimelineMap<string, ByTopic<V>>;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.#groups = new TimelineMap(timeline);
  }

  get(groupId: string, topic: string, partition: number): V | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partition);
  }

  set(groupId: string, topic: string, partition: number, value: V): void {
    const topics = getOrInsert(this.#groups, groupId, () => new TimelineMap(this.#timeline));
    getOrInsert(topics, topic, () => new TimelineMap(this.#timeline)).set(partition, value);
  }

  /** Returns false if there was no value. */
  delete(groupId: string, topic: string, partition: number): boolean {
    const topics = this.#groups.get(groupId);
    const partitions = topics?.get(topic);
    if (topics === undefined || partitions === undefined || !partitions.delete(partition)) return false;
    if (partitions.size === 0) topics.delete(topic);
    if (topics.size === 0) this.#groups.delete(groupId);
    return true;
  }

  /** Returns the newest values of a group. */
  ofGroup(groupId: string): ByTopic<V> | undefined {
    return this.#groups.get(groupId);
  }

  /**
   * Returns a group's committed values. Callers must read the returned map only through its methods for committed
   * state.
   */
  ofGroupCommitted(groupId: string): ByTopic<V> | undefined {
    return this.#groups.getCommitted(groupId);
  }

  hasGroup(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  /** Yields the newest values of all groups. */
  *entries(): Generator<{ groupId: string; topic: string; partition: number; value: V }> {
    for (const [groupId, topics] of this.#groups)
      for (const [topic, partitions] of topics)
        for (const [partition, value] of partitions) yield { groupId, topic, partition, value };
  }
}
