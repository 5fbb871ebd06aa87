/**
 * A member of a consumer group: its subscription, and its progress towards its target assignment.
 *
 * Immutable. The field `classic` is set only for a member that uses the classic protocol.
 * Source: org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroupMember.
 */

import { stringSetOrder } from '@skarab/base/java';
import type {
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataValue,
  ConsumerGroupCurrentMemberAssignmentValueTopicPartitions as StoredTopicPartitions,
} from '@skarab/protocol';
import { areSameProtocols, copyProtocols, type MemberProtocol } from '../classic/member-protocol.ts';
import { epochsByPartition, hasSameFields, type ReconcilingMember } from '../reconciling-member.ts';
import { type EpochAssignment, isSameEpochAssignment, NO_PARTITIONS } from './assignment.ts';

/** A member's progress towards its target assignment. The numbers are those stored in records. */
export const MemberState = {
  /** The member owns exactly the partitions of the target assignment for its member epoch. */
  STABLE: 0,
  /** The member must revoke partitions, and has not confirmed that yet. */
  UNREVOKED_PARTITIONS: 1,
  /** The member waits for partitions that other members have not revoked. */
  UNRELEASED_PARTITIONS: 2,
  /** A state that was written by a later Kafka version. */
  UNKNOWN: 127,
} as const;
export type MemberState = (typeof MemberState)[keyof typeof MemberState];

/** The fields that only members of the classic protocol have. */
export interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number;
  readonly supportedProtocols: readonly MemberProtocol[];
}

export interface ConsumerMember extends ReconcilingMember {
  readonly state: MemberState;
  readonly clientHost: string;
  /** The subscribed topic names, without duplicates, in the order of `stringSetOrder`. */
  readonly subscribedTopicNames: readonly string[];
  readonly subscribedTopicRegex: string | null;
  readonly serverAssignorName: string | null;
  readonly assignedPartitions: EpochAssignment;
  readonly partitionsPendingRevocation: EpochAssignment;
  readonly classic: ClassicMemberMetadata | null;
}

/** Creates a member that has only an ID, and default values in all other fields. */
export function newConsumerMember(memberId: string): ConsumerMember {
  return {
    memberId,
    memberEpoch: 0,
    previousMemberEpoch: -1,
    state: MemberState.STABLE,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: -1,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    subscribedTopicRegex: '',
    serverAssignorName: null,
    assignedPartitions: NO_PARTITIONS,
    partitionsPendingRevocation: NO_PARTITIONS,
    classic: null,
  };
}

/** Returns a copy of the member, updated with the fields of a member metadata record. */
export function withMetadata(member: ConsumerMember, value: ConsumerGroupMemberMetadataValue): ConsumerMember {
  return {
    ...member,
    instanceId: value.instanceId,
    rackId: value.rackId,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    clientId: value.clientId,
    clientHost: value.clientHost,
    subscribedTopicNames: stringSetOrder(value.subscribedTopicNames),
    subscribedTopicRegex: value.subscribedTopicRegex,
    serverAssignorName: value.serverAssignor,
    classic: value.classicMemberMetadata && copyClassic(value.classicMemberMetadata),
  };
}

function copyClassic({ sessionTimeoutMs, supportedProtocols }: ClassicMemberMetadata): ClassicMemberMetadata {
  return { sessionTimeoutMs, supportedProtocols: copyProtocols(supportedProtocols) };
}

/** Returns a copy of the member, updated with the fields of a current assignment record. */
export function withCurrentAssignment(
  member: ConsumerMember,
  value: ConsumerGroupCurrentMemberAssignmentValue,
): ConsumerMember {
  const { memberEpoch, previousMemberEpoch } = value;
  return {
    ...member,
    memberEpoch,
    previousMemberEpoch,
    state: memberStateOf(value.state),
    assignedPartitions: epochAssignmentOf(value.assignedPartitions, memberEpoch),
    partitionsPendingRevocation: epochAssignmentOf(value.partitionsPendingRevocation, memberEpoch),
  };
}

function memberStateOf(value: number): MemberState {
  const { STABLE, UNREVOKED_PARTITIONS, UNRELEASED_PARTITIONS, UNKNOWN } = MemberState;
  return [STABLE, UNREVOKED_PARTITIONS, UNRELEASED_PARTITIONS].find((state) => state === value) ?? UNKNOWN;
}

/**
 * An empty assignment that was loaded from a record. Reconciliation distinguishes it from `NO_PARTITIONS`, the empty
 * assignment of a member that has no such record yet.
 */
const NOTHING_STORED: EpochAssignment = new Map();

function epochAssignmentOf(topics: readonly StoredTopicPartitions[], memberEpoch: number): EpochAssignment {
  if (topics.length === 0) return NOTHING_STORED;
  return new Map(topics.map((topic) => [topic.topicId, epochsByPartition(topic, Math.max(memberEpoch, 0))]));
}

/** Returns the regular expression that the member subscribes to, or null. */
export function subscribedRegexOf(member: ConsumerMember | undefined): string | null {
  const regex = member?.subscribedTopicRegex ?? '';
  return regex === '' ? null : regex;
}

/** Whether the member is stable and has reached `targetEpoch`. */
export function isReconciledTo(member: ConsumerMember, targetEpoch: number): boolean {
  return member.state === MemberState.STABLE && member.memberEpoch === targetEpoch;
}

/** Whether two lists of distinct strings contain the same strings. */
export function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  const set = new Set(a);
  return b.every((text) => set.has(text));
}

export function isSameMember(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a === b ||
    (hasSameFields(a, b) &&
      isSameSet(a.subscribedTopicNames, b.subscribedTopicNames) &&
      a.subscribedTopicRegex === b.subscribedTopicRegex &&
      a.serverAssignorName === b.serverAssignorName &&
      isSameEpochAssignment(a.assignedPartitions, b.assignedPartitions) &&
      isSameEpochAssignment(a.partitionsPendingRevocation, b.partitionsPendingRevocation) &&
      isSameClassic(a.classic, b.classic))
  );
}

function isSameClassic(a: ClassicMemberMetadata | null, b: ClassicMemberMetadata | null): boolean {
  if (a === null || b === null) return a === b;
  return a.sessionTimeoutMs === b.sessionTimeoutMs && areSameProtocols(a.supportedProtocols, b.supportedProtocols);
}
