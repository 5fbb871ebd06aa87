/**
 * An assignment that an assignor can change and that iterates in the same order as on the JVM.
 *
 * Source: org.apache.kafka.coordinator.group.assignor.AssignorHelpers.deepCopyAssignment.
 */
import type { Uuid } from '@skarab/base';
import { copiedSetCapacity, intHashCode, JavaHashMap, tableSizeFor, uuidHashCode } from '@skarab/base/java';
import type { Assignment } from '../consumer/assignment.ts';

type PartitionSet = JavaHashMap<number, true>;

/** Maps each topic to its assigned partitions. A topic is removed when it has no partitions left. */
export class MutableAssignment {
  readonly #topics: JavaHashMap<Uuid, PartitionSet>;

  /** Copies `assignment`. */
  constructor(assignment: Assignment) {
    this.#topics = new JavaHashMap(uuidHashCode, tableSizeFor(assignment.size));
    for (const [topicId, partitions] of assignment) {
      const set = new JavaHashMap<number, true>(intHashCode, copiedSetCapacity(partitions.length));
      for (const partition of partitions) set.put(partition, true);
      this.#topics.put(topicId, set);
    }
  }

  /**
   * Adds a partition. If its topic is new, `setCapacity` is the initial capacity of the topic's partition set, which
   * affects the iteration order.
   */
  add(topicId: Uuid, partition: number, setCapacity = 16): void {
    let set = this.#topics.get(topicId);
    if (set === undefined) {
      set = new JavaHashMap(intHashCode, setCapacity);
      this.#topics.compute(topicId, set);
    }
    set.put(partition, true);
  }

  remove(topicId: Uuid, partition: number): void {
    const set = this.#topics.get(topicId);
    if (set === undefined) return;
    set.delete(partition);
    if (set.size === 0) this.#topics.delete(topicId);
  }

  removeTopic(topicId: Uuid): void {
    this.#topics.delete(topicId);
  }

  toAssignment(): Assignment {
    return new Map(this.#topics.keys().map((topicId) => [topicId, this.#topics.get(topicId)!.keys()]));
  }
}
