/**
 * A member of a share group: its subscription and its assignment.
 *
 * Immutable. Source: org.apache.kafka.coordinator.group.modern.share.ShareGroupMember.
 */
import { type Assignment, isSameAssignment, NO_PARTITIONS } from '../consumer/assignment.ts';

export interface ShareMember {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Distinct and sorted. */
  readonly subscribedTopicNames: readonly string[];
  readonly assignedPartitions: Assignment;
}

/** Creates a member that has only an ID, and default values in all other fields. */
export function newShareMember(memberId: string): ShareMember {
  return {
    memberId,
    memberEpoch: 0,
    previousMemberEpoch: -1,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    assignedPartitions: NO_PARTITIONS,
  };
}

/** Whether two lists of distinct, sorted names are equal. */
export function areSameNames(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((name, index) => name === b[index]);
}

/** Whether the fields that members report about themselves are equal. */
export function hasSameMetadata(a: ShareMember, b: ShareMember): boolean {
  return (
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    areSameNames(a.subscribedTopicNames, b.subscribedTopicNames)
  );
}

/** Whether epochs and assigned partitions are equal. */
export function hasSameAssignment(a: ShareMember, b: ShareMember): boolean {
  return a.memberEpoch === b.memberEpoch && isSameAssignment(a.assignedPartitions, b.assignedPartitions);
}
