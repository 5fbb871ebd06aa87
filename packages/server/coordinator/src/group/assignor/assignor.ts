/**
 * The contract between a consumer group and its partition assignors.
 *
 * Assignors are pure and deterministic. Members, topics and partitions arrive in the iteration order of a JVM
 * coordinator, so that Skarab computes the same assignment as JVM Kafka.
 * Source: org.apache.kafka.coordinator.group.api.assignor (PartitionAssignor, GroupSpec, GroupAssignment).
 */
import type { Uuid } from '@skarab/base';
import type { Assignment } from '../consumer/assignment.ts';
import type { SubscriptionType } from '../consumer/subscription-type.ts';
import type { SubscribedTopicIds } from './subscribed-topic-ids.ts';

/** A member to assign partitions to. */
export interface MemberSpec {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly topicIds: SubscribedTopicIds;
  /** The member's current target assignment. */
  readonly assignment: Assignment;
}

/** The members to assign partitions to, and the partitions of their topics. */
export interface GroupSpec {
  readonly members: readonly MemberSpec[];
  readonly subscriptionType: SubscriptionType;
  /** Whether a partition is in any member's current target assignment. */
  isPartitionAssigned(topicId: Uuid, partition: number): boolean;
  /** Returns the number of partitions of a topic, which must exist. */
  partitionCount(topicId: Uuid): number;
}

/** The assigned partitions by member ID. A member that is missing from the map gets no partitions. */
export type GroupAssignment = ReadonlyMap<string, Assignment>;

export interface Assignor {
  readonly name: string;
  /**
   * Returns the assignment, or null if some partitions are left unassigned. That happens only if a partition has two
   * owners, and replay rejects such groups.
   */
  assign(group: GroupSpec): GroupAssignment | null;
}
