/**
 * Moves a member from its current assignment to its target assignment, in these steps:
 *
 * 1. If the member must give up partitions, it enters UNREVOKED_PARTITIONS. It keeps its epoch until it no longer owns
 *    those partitions.
 * 2. The member advances to the epoch of the target assignment.
 * 3. If other members still own some of its target partitions, it waits in UNRELEASED_PARTITIONS until they have
 *    released them.
 * 4. The member becomes STABLE.
 *
 * Source: org.apache.kafka.coordinator.group.modern.consumer.CurrentAssignmentBuilder.
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import type { SubscribedTopicIds } from '../assignor/subscribed-topic-ids.ts';
import { type Assignment, type EpochAssignment, NO_PARTITIONS, type TopicPartitionList } from './assignment.ts';
import { type ConsumerMember, MemberState } from './consumer-member.ts';

/** The inputs for computing a member's next reconciliation step. */
interface Reconciliation {
  readonly member: ConsumerMember;
  readonly targetEpoch: number;
  readonly target: Assignment;
  readonly hasSubscriptionChanged: boolean;
  readonly subscribed: Pick<SubscribedTopicIds, 'has' | 'ids' | 'nameCount'>;
  /** The partitions that the member says it owns; null if its request does not list them. */
  readonly owned: readonly TopicPartitionList[] | null;
  /** Returns the epoch of a partition's owner, or -1 if the partition is free. */
  partitionEpoch(topicId: Uuid, partition: number): number;
}

/**
 * Returns the member after its next reconciliation step, or the same member if no step is possible. Returns a
 * `Rejection` if the member must rejoin.
 */
export function nextAssignment(reconciliation: Reconciliation): ConsumerMember | Rejection {
  const { member, targetEpoch, hasSubscriptionChanged, owned } = reconciliation;

  switch (member.state) {
    case MemberState.STABLE:
      if (member.memberEpoch !== targetEpoch) return computeNext(reconciliation, member.memberEpoch);
      return hasSubscriptionChanged ? dropUnsubscribed(reconciliation) : member;
    case MemberState.UNREVOKED_PARTITIONS:
      if (!ownsAny(owned, member.partitionsPendingRevocation)) return computeNext(reconciliation, member.memberEpoch);
      return hasSubscriptionChanged ? dropUnsubscribed(reconciliation) : member;
    case MemberState.UNRELEASED_PARTITIONS:
      return computeNext(reconciliation, member.memberEpoch);
    case MemberState.UNKNOWN:
      if (owned === null || owned.length > 0)
        return rejected(
          ErrorCode.FENCED_MEMBER_EPOCH,
          'The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.',
        );
      return computeNext(reconciliation, targetEpoch);
  }
}

/**
 * Whether the member still owns any of the partitions that are pending revocation. Also true if the member has not
 * reported which partitions it owns.
 */
function ownsAny(owned: readonly TopicPartitionList[] | null, pending: EpochAssignment): boolean {
  if (owned === null) return true;
  return owned.some(({ topicId, partitions }) => {
    const epochs = pending.get(topicId);
    return epochs !== undefined && partitions.some((partition) => epochs.has(partition));
  });
}

/** Revokes the partitions of topics that the member no longer subscribes to. The member epoch does not change. */
function dropUnsubscribed({ member, subscribed, owned }: Reconciliation): ConsumerMember {
  const { assignedPartitions, partitionsPendingRevocation, memberEpoch } = member;
  const unsubscribed = [...assignedPartitions].filter(([topicId]) => !subscribed.has(topicId));
  const isAllPending = subscribed.nameCount === 0 && partitionsPendingRevocation.size === 0;
  if (unsubscribed.length === 0 && !(isAllPending && assignedPartitions !== NO_PARTITIONS)) return member;
  const assigned = new Map(assignedPartitions);
  const pending = new Map(partitionsPendingRevocation);
  for (const [topicId, epochs] of unsubscribed) {
    assigned.delete(topicId);
    pending.set(topicId, new Map([...(pending.get(topicId) ?? []), ...epochs]));
  }
  const advanced = { ...member, previousMemberEpoch: memberEpoch, assignedPartitions: assigned };
  if (pending.size === 0 || !ownsAny(owned, pending)) return advanced;
  return { ...advanced, state: MemberState.UNREVOKED_PARTITIONS, partitionsPendingRevocation: pending };
}

/** How the partitions of one topic change. */
interface TopicStep {
  readonly kept: Map<number, number>;
  readonly revoked: Map<number, number>;
  readonly added: readonly number[];
  readonly isWaiting: boolean;
}

function topicStep({ member, target, subscribed, partitionEpoch }: Reconciliation, topicId: Uuid): TopicStep {
  const wanted = subscribed.has(topicId) ? (target.get(topicId) ?? []) : [];
  const wantedSet = new Set(wanted);
  const kept = new Map<number, number>();
  const revoked = new Map<number, number>();
  for (const [partition, epoch] of member.assignedPartitions.get(topicId) ?? [])
    (wantedSet.has(partition) ? kept : revoked).set(partition, epoch);
  const missing = wanted.filter((partition) => !kept.has(partition));
  // Partitions that the member itself is revoking count as free, because no other member can get them in the meantime.
  const own = member.partitionsPendingRevocation.get(topicId);
  const isTaken = (partition: number): boolean => partitionEpoch(topicId, partition) !== -1 && !own?.has(partition);
  const added = missing.filter((partition) => !isTaken(partition));
  return { kept, revoked, added, isWaiting: added.length < missing.length };
}

function computeNext(reconciliation: Reconciliation, memberEpoch: number): ConsumerMember {
  const { member, target, targetEpoch, owned } = reconciliation;
  const assigned = new Map<Uuid, Map<number, number>>();
  const revoked = new Map<Uuid, Map<number, number>>();
  const added = new Map<Uuid, readonly number[]>();
  let isWaiting = false;

  for (const topicId of new Set([...target.keys(), ...member.assignedPartitions.keys()])) {
    const step = topicStep(reconciliation, topicId);
    if (step.kept.size > 0) assigned.set(topicId, step.kept);
    if (step.revoked.size > 0) revoked.set(topicId, step.revoked);
    if (step.added.length > 0) added.set(topicId, step.added);
    isWaiting ||= step.isWaiting;
  }

  const previousMemberEpoch = member.memberEpoch;
  if (revoked.size > 0 && ownsAny(owned, revoked))
    return {
      ...member,
      state: MemberState.UNREVOKED_PARTITIONS,
      memberEpoch,
      previousMemberEpoch,
      assignedPartitions: assigned,
      partitionsPendingRevocation: revoked,
    };

  for (const [topicId, partitions] of added) {
    const epochs = assigned.get(topicId) ?? new Map<number, number>();
    for (const partition of partitions) epochs.set(partition, targetEpoch);
    assigned.set(topicId, epochs);
  }

  return {
    ...member,
    state: isWaiting ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
    memberEpoch: targetEpoch,
    previousMemberEpoch,
    assignedPartitions: assigned,
    partitionsPendingRevocation: NO_PARTITIONS,
  };
}
