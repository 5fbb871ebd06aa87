/**
 * The contract between a consumer group and its partition assignors.
 *
 * Assignors are pure and deterministic. Members, topics and partitions arrive in the iteration order of a JVM coordinator, so that both
 * coordinators compute the same assignment. Source: org.apache.kafka.coordinator.group.api.assignor (PartitionAssignor, GroupSpec, GroupAssignment).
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
  /** The topic must exist. */
  partitionCount(topicId: Uuid): number;
}

/** Partitions by member ID; a missing member gets none. */
export type GroupAssignment = ReadonlyMap<string, Assignment>;

export interface Assignor {
  readonly name: string;
  /** Returns the assignment. Null if partitions are left over, which happens only if a partition has two owners; replay rejects such groups. */
  assign(group: GroupSpec): GroupAssignment | null;
}
