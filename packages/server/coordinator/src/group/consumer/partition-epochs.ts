/**
 * Maps each owned partition of a group to the member epoch of its owner.
 *
 * A partition keeps its owner until the owner has revoked it. Source: ConsumerGroup.currentPartitionEpoch.
 */
import { getOrInsert, type Uuid } from '@skarab/base';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { Claims } from '../claims.ts';
import type { EpochAssignment } from './assignment.ts';
import type { ConsumerMember } from './consumer-member.ts';

export class PartitionEpochs {
  readonly #timeline: Timeline;
  readonly #epochs: TimelineMap<Uuid, Claims<number, number>>;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.#epochs = new TimelineMap(timeline);
  }

  /** Returns the epoch of a partition's owner, or -1 if the partition is free. */
  get(topicId: Uuid, partition: number): number {
    return this.#epochs.get(topicId)?.of(partition).at(-1) ?? -1;
  }

  /** Returns true if any of these partitions has an owner. */
  isAnyOwned(assignment: EpochAssignment): boolean {
    return assignment
      .entries()
      .some(([topicId, partitions]) => partitions.keys().some((partition) => this.get(topicId, partition) !== -1));
  }

  /** Updates the owners after a change of a member. */
  update(before: ConsumerMember | undefined, after: ConsumerMember | undefined): void {
    if (before !== undefined) {
      this.#remove(before.assignedPartitions, before.memberEpoch);
      this.#remove(before.partitionsPendingRevocation, before.memberEpoch);
    }
    if (after !== undefined) {
      this.#add(after.assignedPartitions, after.memberEpoch);
      this.#add(after.partitionsPendingRevocation, after.memberEpoch);
    }
  }

  #remove(assignment: EpochAssignment, epoch: number): void {
    for (const [topicId, partitions] of assignment) {
      const epochs = this.#epochs.get(topicId);
      if (epochs === undefined) continue;
      for (const partition of partitions.keys()) epochs.remove(partition, epoch);
      if (epochs.isEmpty) this.#epochs.delete(topicId);
    }
  }

  #add(assignment: EpochAssignment, epoch: number): void {
    for (const [topicId, partitions] of assignment) {
      const epochs = getOrInsert(this.#epochs, topicId, () => new Claims(this.#timeline));
      for (const partition of partitions.keys()) epochs.add(partition, epoch);
    }
  }
}
