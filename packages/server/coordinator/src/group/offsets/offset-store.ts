/**
 * The committed offsets of a shard, and the offsets of open transactions.
 *
 * The store changes only when records are replayed. The offsets of a transaction are kept by producer until the
 * transaction's marker is replayed. A count per partition shows whether the partition has offsets of open
 * transactions. Source: org.apache.kafka.coordinator.group.OffsetMetadataManager (the part that stores offsets).
 */

import { getOrInsert } from '@skarab/base';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import type { OffsetAndMetadata } from './offset-and-metadata.ts';
import { PartitionTable } from './partition-table.ts';

export class OffsetStore {
  readonly #timeline: Timeline;
  readonly committed: PartitionTable<OffsetAndMetadata>;
  /** Offsets of open transactions, by producer ID. */
  readonly #pending: TimelineMap<number, PartitionTable<OffsetAndMetadata>>;
  /** For each partition, the number of producers that have an offset for it in an open transaction. */
  readonly #openCounts: PartitionTable<number>;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.committed = new PartitionTable(timeline);
    this.#pending = new TimelineMap(timeline);
    this.#openCounts = new PartitionTable(timeline);
  }

  hasPending(groupId: string, topic: string, partition: number): boolean {
    return this.#openCounts.get(groupId, topic, partition) !== undefined;
  }

  hasPendingInGroup(groupId: string): boolean {
    return this.#openCounts.hasGroup(groupId);
  }

  /** Yields the partitions for which a group has offsets in an open transaction. */
  *pendingPartitions(groupId: string): Generator<[topic: string, partition: number]> {
    for (const [topic, partitions] of this.#openCounts.ofGroup(groupId) ?? [])
      for (const partition of partitions.keys()) yield [topic, partition];
  }

  /** Yields the offsets of all open transactions. */
  *pendingEntries(): Generator<{ groupId: string; topic: string; partition: number; value: OffsetAndMetadata }> {
    for (const table of this.#pending.values()) yield* table.entries();
  }

  put(groupId: string, topic: string, partition: number, offset: OffsetAndMetadata): void {
    this.committed.set(groupId, topic, partition, offset);
  }

  putPending(groupId: string, topic: string, partition: number, offset: OffsetAndMetadata, producerId: number): void {
    const table = getOrInsert(this.#pending, producerId, () => new PartitionTable(this.#timeline));
    if (table.get(groupId, topic, partition) === undefined) this.#addOpen(groupId, topic, partition, 1);
    table.set(groupId, topic, partition, offset);
  }

  /** Deletes the committed offset and all pending offsets of a partition. */
  delete(groupId: string, topic: string, partition: number): void {
    this.committed.delete(groupId, topic, partition);
    if (!this.#openCounts.delete(groupId, topic, partition)) return;
    for (const table of this.#pending.values()) table.delete(groupId, topic, partition);
  }

  /**
   * Ends a producer's transaction. If it commits, each of its offsets becomes visible, unless a later commit exists for
   * the same partition. If it aborts, its offsets are dropped.
   */
  endTransaction(producerId: number, isCommit: boolean): void {
    const table = this.#pending.get(producerId);
    if (table === undefined) return;
    this.#pending.delete(producerId);
    for (const { groupId, topic, partition, value } of table.entries()) {
      this.#addOpen(groupId, topic, partition, -1);
      const existing = this.committed.get(groupId, topic, partition);
      if (isCommit && (existing === undefined || value.recordOffset > existing.recordOffset))
        this.committed.set(groupId, topic, partition, value);
    }
  }

  #addOpen(groupId: string, topic: string, partition: number, change: 1 | -1): void {
    const count = (this.#openCounts.get(groupId, topic, partition) ?? 0) + change;
    if (count === 0) this.#openCounts.delete(groupId, topic, partition);
    else this.#openCounts.set(groupId, topic, partition, count);
  }
}
