/**
 * The replicas of this broker, by topic and partition index.
 */
import { getOrInsert } from '@skarab/base';
import type { Partition } from './partition.ts';
import { Traffic } from './traffic.ts';

export class ReplicaSet {
  /** Total traffic of the partitions that were removed. */
  readonly removedTraffic = new Traffic();
  readonly #byTopic = new Map<string, Partition[]>();

  /** Undefined if this broker has no replica of the partition. */
  get(topic: string, index: number): Partition | undefined {
    return this.#byTopic.get(topic)?.[index];
  }

  put(partition: Partition): void {
    const partitions = getOrInsert(this.#byTopic, partition.topic, () => []);
    partitions[partition.index] = partition;
  }

  remove(partition: Partition): void {
    const partitions = this.#byTopic.get(partition.topic);
    if (partitions?.[partition.index] !== partition) return;
    delete partitions[partition.index];
    this.removedTraffic.add(partition.traffic);
    if (partitions.every((other) => other === undefined)) this.#byTopic.delete(partition.topic);
  }

  /** Names of the topics with replicas on this broker. */
  topics(): string[] {
    return [...this.#byTopic.keys()];
  }

  ofTopic(topic: string): Partition[] {
    return (this.#byTopic.get(topic) ?? []).filter((partition) => partition !== undefined);
  }

  /** Yields all partitions, grouped by topic. */
  *all(): Generator<Partition> {
    for (const partitions of this.#byTopic.values())
      for (const partition of partitions) if (partition !== undefined) yield partition;
  }
}
