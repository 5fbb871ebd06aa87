/**
 * The target assignments of a group, indexed both by member and by partition.
 *
 * Source: org.apache.kafka.coordinator.group.modern.ModernGroup (targetAssignment, invertedTargetAssignment).
 */
import { getOrInsert, type Uuid } from '@skarab/base';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { type Assignment, NO_PARTITIONS } from './assignment.ts';

export class TargetAssignments {
  readonly #timeline: Timeline;
  readonly #byMember: TimelineMap<string, Assignment>;
  readonly #owners: TimelineMap<Uuid, TimelineMap<number, string>>;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.#byMember = new TimelineMap(timeline);
    this.#owners = new TimelineMap(timeline);
  }

  get(memberId: string): Assignment | undefined {
    return this.#byMember.get(memberId);
  }

  /** Returns the member's committed target assignment. */
  getCommitted(memberId: string): Assignment {
    return this.#byMember.getCommitted(memberId) ?? NO_PARTITIONS;
  }

  /** Whether a partition is in the target assignment of any member. */
  isAssigned(topicId: Uuid, partition: number): boolean {
    return this.#owners.get(topicId)?.has(partition) ?? false;
  }

  set(memberId: string, assignment: Assignment): void {
    this.#updateOwners(memberId, this.#byMember.get(memberId) ?? NO_PARTITIONS, assignment);
    this.#byMember.set(memberId, assignment);
  }

  delete(memberId: string): void {
    this.#updateOwners(memberId, this.#byMember.get(memberId) ?? NO_PARTITIONS, NO_PARTITIONS);
    this.#byMember.delete(memberId);
  }

  /**
   * Updates the owners of partitions after a member's target has changed. If another member's target has taken over a
   * partition in the meantime, the partition stays with that other member.
   */
  #updateOwners(memberId: string, before: Assignment, after: Assignment): void {
    for (const topicId of new Set([...before.keys(), ...after.keys()])) {
      const owners = this.#ownersOf(topicId);
      const old = new Set(before.get(topicId));
      const fresh = new Set(after.get(topicId));
      for (const partition of old)
        if (!fresh.has(partition) && owners.get(partition) === memberId) owners.delete(partition);
      // A load that runs beside compaction can miss the record in which the member gave a partition up. So a partition
      // of its old target may have had another owner since. JVM Kafka assumes that it has not.
      for (const partition of fresh) if (owners.get(partition) !== memberId) owners.set(partition, memberId);
      if (owners.size === 0) this.#owners.delete(topicId);
    }
  }

  #ownersOf(topicId: Uuid): TimelineMap<number, string> {
    return getOrInsert(this.#owners, topicId, () => new TimelineMap(this.#timeline));
  }
}
