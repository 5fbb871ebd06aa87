/**
 * The partitions that this consumer reads. Partitions that have records are served round-robin.
 *
 * Most partitions of a large assignment are idle, so code that runs for each fetch visits only the `active` ones. A
 * partition stays active for as long as it has records, a delivery or no position, so changes to these need no
 * notification. An idle partition activates itself in its setters and on a seek, so no caller can forget to do so.
 */
import { partitionName, StateError, type TopicPartition } from '@skarab/base';
import type { AssignedPartition, Delivery } from './assigned-partition.ts';

export class Assignment {
  readonly #partitions = new Map<string, AssignedPartition>();
  /** The partitions that may have records, in the order in which they will be served. */
  readonly #ready = new Set<AssignedPartition>();
  readonly #active = new Set<AssignedPartition>();
  readonly #removed: string[] = [];

  /** Includes all partitions that have records, a delivery or no position, and those that the fetcher has to visit. */
  get active(): Iterable<AssignedPartition> {
    return this.#active;
  }

  get size(): number {
    return this.#partitions.size;
  }

  /** The number of partitions that may have records to hand out. */
  get readyCount(): number {
    return this.#ready.size;
  }

  get(partition: TopicPartition): AssignedPartition | undefined {
    return this.#partitions.get(partitionName(partition));
  }

  /**
   * Returns the assigned partition.
   *
   * @throws StateError if the partition is not assigned to this consumer.
   */
  require(partition: TopicPartition): AssignedPartition {
    const found = this.get(partition);
    if (found === undefined) throw new StateError(`${partitionName(partition)} is not assigned to this consumer`);
    return found;
  }

  [Symbol.iterator](): IterableIterator<AssignedPartition> {
    return this.#partitions.values();
  }

  add(partition: AssignedPartition): void {
    const before = this.#partitions.get(partition.name);
    if (before !== undefined && before !== partition) this.remove(before);
    this.#partitions.set(partition.name, partition);
    partition.activate = () => this.#active.add(partition);
    partition.activate();
  }

  remove(partition: AssignedPartition): void {
    if (!this.has(partition)) return;
    this.#partitions.delete(partition.name);
    this.#removed.push(partition.name);
    partition.activate = undefined;
    this.#active.delete(partition);
    this.#ready.delete(partition);
    partition.delivery = undefined;
    partition.lifetime.end();
  }

  /**
   * Whether this `AssignedPartition` instance is still assigned. It is false after `remove`, because a partition that
   * is assigned again gets a new instance.
   */
  has(partition: AssignedPartition): boolean {
    return this.#partitions.get(partition.name) === partition;
  }

  /** Returns the names of the partitions that were removed since the last call. Only the fetcher calls this. */
  takeRemoved(): string[] {
    return this.#removed.splice(0);
  }

  /** The fetcher calls this when it has no reason to visit a partition again until the partition changes. */
  deactivateIfIdle(partition: AssignedPartition): void {
    if (partition.isPositioned && partition.isProcessed) this.#active.delete(partition);
  }

  /** Call this when a partition may have records that can be handed out. */
  markReady(partition: AssignedPartition): void {
    this.#ready.add(partition);
  }

  /**
   * Hands out the records of the next partition that has unread records. Partitions that the application is working on
   * are skipped.
   *
   * @throws CorruptDataError
   */
  take(max: number): Delivery | undefined {
    for (const partition of this.#ready) {
      if (partition.isPaused || partition.isSuspended || partition.delivery !== undefined) continue;
      const delivery = partition.take(max);
      this.#ready.delete(partition);
      if (partition.hasRecords) this.#ready.add(partition);
      if (delivery !== undefined) return delivery;
    }
    return undefined;
  }

  /** Ends a delivery. Its records that are not done are handed out again. */
  finish(delivery: Delivery): void {
    const { partition } = delivery;
    partition.finish(delivery);
    if (partition.hasRecords && this.has(partition)) this.#ready.add(partition);
  }
}
