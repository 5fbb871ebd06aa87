/** Assigners, which distribute the partitions of a group among its members. */

import { Buffer } from 'node:buffer';
import type { CustomAssignor, EncodedAssignment, EncodedSubscription } from '@skarab/client';
import type { Logger } from '../logger.ts';
import type { AssignerCluster } from '../partition-metadata.ts';
import { AssignerProtocol } from './assigner-protocol.ts';

/** A member of a group with its encoded subscription, as an assigner receives it. */
export interface GroupMember {
  memberId: string;
  memberMetadata: Buffer;
}

/** The encoded assignment of one member, as an assigner returns it. */
export interface GroupMemberAssignment {
  memberId: string;
  memberAssignment: Buffer;
}

/** The name of an assigner and the encoded subscription with which a member joins. */
export interface GroupState {
  name: string;
  metadata: Buffer;
}

/**
 * Distributes partitions among the members of a group. Every member calls `protocol`, and the group's leader calls
 * `assign`.
 */
export interface Assigner {
  name: string;
  version: number;
  /** Returns the encoded assignment of each member. It is called on the group's leader in each rebalance. */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
  /** Returns the assigner's name and this member's encoded subscription. It is called when the member joins. */
  protocol(subscription: { topics: string[] }): GroupState;
}

/** Creates an assigner. Pass such functions in the consumer's option `partitionAssigners`. */
export type PartitionAssigner = (config: { cluster: AssignerCluster; groupId: string; logger: Logger }) => Assigner;

const VERSION = 0;

/**
 * Has the same name and results as the assigner of kafkajs, so that members that use either library can share a group.
 */
export const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: 'RoundRobinAssigner',
  version: VERSION,
  assign: async ({ members, topics }) => {
    const sorted = members
      .map(({ memberId, memberMetadata }) => ({
        memberId,
        topics: AssignerProtocol.MemberMetadata.decode(memberMetadata).topics,
        assignment: {} as Record<string, number[]>,
      }))
      .sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
    let next = 0;

    for (const topic of topics) {
      for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
        while (!sorted[next % sorted.length]!.topics.includes(topic)) next++;
        const { assignment } = sorted[next++ % sorted.length]!;
        assignment[topic] = [...(assignment[topic] ?? []), partitionId];
      }
    }

    return sorted.map(({ memberId, assignment }) => ({
      memberId,
      memberAssignment: AssignerProtocol.MemberAssignment.encode({ version: VERSION, assignment }),
    }));
  },
  protocol: ({ topics }) => ({
    name: 'RoundRobinAssigner',
    metadata: AssignerProtocol.MemberMetadata.encode({ version: VERSION, topics }),
  }),
});

/** The assigners that @skarab/client offers in addition to the round-robin assigner of kafkajs. */
export type ClientAssigner = 'range' | 'cooperative-sticky';

/**
 * The built-in assigners. If `cooperativeSticky` is the only one, a rebalance does not interrupt the partitions that
 * stay with their member.
 */
export const PartitionAssigners = {
  roundRobin,
  range: 'range',
  cooperativeSticky: 'cooperative-sticky',
} as const;

/** Wraps a kafkajs assigner as a `CustomAssignor` for @skarab/client. */
export function createCustomAssignor(
  assigner: Assigner,
  cluster: AssignerCluster & { metadata(topics: readonly string[]): Promise<unknown> },
): CustomAssignor {
  const assign = async (
    members: readonly EncodedSubscription[],
    topics: readonly string[],
  ): Promise<EncodedAssignment[]> => {
    // Load the topics' metadata first, because assigners read the partitions from the cached metadata.
    await cluster.metadata(topics);
    const assignments = await assigner.assign({
      members: members.map(({ memberId, subscription }) => ({ memberId, memberMetadata: Buffer.from(subscription) })),
      topics: [...topics],
    });
    return assignments.map(({ memberId, memberAssignment }) => ({ memberId, assignment: memberAssignment }));
  };

  return {
    name: assigner.name,
    subscribe: (topics) => assigner.protocol({ topics: [...topics] }).metadata,
    assign: (members, topics, onDone, onFailed) => void assign(members, topics).then(onDone, onFailed),
  };
}
