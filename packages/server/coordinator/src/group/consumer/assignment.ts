/**
 * Types and helpers for assignments. An assignment is the set of partitions that a member owns, or should own.
 *
 * Source: org.apache.kafka.coordinator.group.modern.Assignment, org.apache.kafka.coordinator.group.Utils.
 */
import type { Uuid } from '@skarab/base';
import { grownCapacity, hashOrder, intSetOrder, uuidHashCode } from '@skarab/base/java';

/**
 * Maps each topic ID to its assigned partitions. Topics and partitions are in the order in which a JVM coordinator
 * iterates over them. Topics without partitions are left out.
 */
export type Assignment = ReadonlyMap<Uuid, readonly number[]>;

/** Maps each topic ID to its assigned partitions, and each partition to the member epoch in which it was assigned. */
export type EpochAssignment = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

/** A topic and its partitions, in the format that requests and records use. */
export interface TopicPartitionList {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export const NO_PARTITIONS: ReadonlyMap<Uuid, never> = new Map<Uuid, never>();

/** Converts a record's list of topic partitions to an `Assignment`. */
export function assignmentOf(topics: readonly TopicPartitionList[]): Assignment {
  const byTopic = new Map(topics.map(({ topicId, partitions }) => [topicId, partitions]));
  const order = hashOrder([...byTopic.keys()], uuidHashCode, grownCapacity(byTopic.size));
  return new Map(order.map((topicId) => [topicId, intSetOrder(byTopic.get(topicId)!)]));
}

/** Whether two assignments have the same partitions. */
export function isSameAssignment(a: Assignment, b: Assignment): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.length !== partitions.length) return false;
    const set = new Set(others);
    if (!partitions.every((partition) => set.has(partition))) return false;
  }
  return true;
}

/** Whether two assignments have the same partitions with the same epochs. */
export function isSameEpochAssignment(a: EpochAssignment, b: EpochAssignment): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== partitions.size) return false;
    for (const [partition, epoch] of partitions) if (others.get(partition) !== epoch) return false;
  }
  return true;
}

/** Gives all partitions of an assignment the same epoch. */
export function withEpoch(assignment: Assignment, epoch: number): EpochAssignment {
  const entries = [...assignment].map(([topicId, partitions]): [Uuid, Map<number, number>] => [
    topicId,
    new Map(partitions.map((partition) => [partition, epoch])),
  ]);
  return new Map(entries);
}

/** Lists the partitions without their epochs. */
export function topicPartitionsOf(assignment: EpochAssignment): { topicId: Uuid; partitions: number[] }[] {
  return [...assignment].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions.keys()] }));
}

/** Whether the assignment contains every partition of `list`. Returns false if `list` is null. */
export function isSubset(list: readonly TopicPartitionList[] | null, assignment: EpochAssignment): boolean {
  if (list === null) return false;
  return list.every(({ topicId, partitions }) => {
    const assigned = assignment.get(topicId);
    return assigned !== undefined && partitions.every((partition) => assigned.has(partition));
  });
}
