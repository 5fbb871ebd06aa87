/**
 * The interface of assignors, which distribute partitions among the members of a classic group. The group leader calls
 * them.
 */
import type { TopicPartition } from '@skarab/base';

export interface MemberSubscription {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly topics: readonly string[];
  /** The partitions that the member owned in the generation given by `generation`. */
  readonly owned: readonly TopicPartition[];
  readonly generation: number;
}

/** Maps the name of each existing topic to its partition count. */
export type PartitionCounts = ReadonlyMap<string, number>;

/** Returns a map from each member ID to that member's partitions. */
export type PartitionAssignor = (
  counts: PartitionCounts,
  members: readonly MemberSubscription[],
) => Map<string, TopicPartition[]>;

/** A group member and its subscription, as encoded by that member's assignor. */
export interface EncodedSubscription {
  /** The ID that the coordinator has given the member. */
  readonly memberId: string;
  /** The bytes that `CustomAssignor.subscribe` has returned on that member. */
  readonly subscription: Uint8Array;
}

/**
 * The partitions that a `CustomAssignor` gives to one member, encoded as an int16 version followed by a
 * ConsumerProtocolAssignment.
 */
export interface EncodedAssignment {
  /** The `memberId` of one of the subscriptions. */
  readonly memberId: string;
  /** The bytes that the coordinator passes on to that member. */
  readonly assignment: Uint8Array;
}

/**
 * An assignor that the application supplies, for groups of the classic protocol. All members must have an assignor with
 * the same name.
 * Source: members exchange the messages ConsumerProtocolSubscription and ConsumerProtocolAssignment, each preceded by
 * its version.
 */
export interface CustomAssignor {
  /**
   * The name of the protocol in the group, such as `range`. The coordinator selects a name that all members support.
   */
  readonly name: string;
  /** Returns the encoded subscription of this member. */
  subscribe(topics: readonly string[]): Uint8Array;
  /**
   * Assigns the partitions of `topics` to the members. `topics` are all topics to which at least one member has
   * subscribed. This is called on the group leader, and must call `onDone` or `onFailed`.
   */
  assign(
    members: readonly EncodedSubscription[],
    topics: readonly string[],
    onDone: (assignments: readonly EncodedAssignment[]) => void,
    onFailed: (error: unknown) => void,
  ): void;
}

/**
 * Sorts the members. Static members come first, so that they keep their partitions.
 * Source: org.apache.kafka.clients.consumer.internals.AbstractPartitionAssignor.MemberInfo.
 */
export function inOrder(members: readonly MemberSubscription[]): MemberSubscription[] {
  const rankOf = ({ instanceId, memberId }: MemberSubscription): string =>
    instanceId === null ? `1${memberId}` : `0${instanceId}`;
  return members.toSorted((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
}

export function emptyAssignment(members: readonly MemberSubscription[]): Map<string, TopicPartition[]> {
  return new Map(members.map(({ memberId }) => [memberId, []]));
}

/** Returns all partitions of the topics that a member has subscribed to, sorted by topic. */
export function subscribedPartitions(
  counts: PartitionCounts,
  members: readonly MemberSubscription[],
): TopicPartition[] {
  const topics = [...new Set(members.flatMap((member) => member.topics))].sort();
  return topics.flatMap((topic) =>
    Array.from({ length: counts.get(topic) ?? 0 }, (_, partition) => ({ topic, partition })),
  );
}
