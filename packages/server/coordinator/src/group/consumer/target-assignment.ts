/**
 * Computes the target assignment of a new group epoch. The computation is postponed if the previous target assignment
 * was computed too recently (KIP-1263).
 *
 * Source: GroupMetadataManager.maybeUpdateTargetAssignment,
 * org.apache.kafka.coordinator.group.modern.TargetAssignmentBuilder.
 */
import { getOrInsert } from '@skarab/base';
import { grownCapacity, hashOrder, javaHashCode } from '@skarab/base/java';
import { ErrorCode } from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import type { GroupSpec, MemberSpec } from '../assignor/assignor.ts';
import { SubscribedTopicIds, unionInOrder } from '../assignor/subscribed-topic-ids.ts';
import { targetEpochRecord, targetRecord } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { isNextTargetDue } from '../target-metadata.ts';
import { type Assignment, isSameAssignment, NO_PARTITIONS } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, subscribedRegexOf } from './consumer-member.ts';
import { preferredAssignor } from './preferred-assignor.ts';
import type { SubscriptionType } from './subscription-type.ts';

/** The assignment that a member should reach, and its epoch. */
export interface MemberTarget {
  readonly kind: 'target';
  readonly epoch: number;
  readonly assignment: Assignment;
}

/** The change of one member, and the group epoch that results from it. */
interface GroupChange {
  readonly group: ConsumerGroup;
  readonly groupEpoch: number;
  readonly subscriptionType: SubscriptionType;
  readonly before: ConsumerMember;
  readonly after: ConsumerMember;
}

/** The shard dependencies that target assignments need. */
export type TargetDependencies = Pick<ShardDependencies, 'groupConfigs' | 'assignors' | 'topics' | 'logger'>;
/** Returns the member's target after the change; adds the records of a new target assignment to `records`. */
export function maybeUpdateTargetAssignment(
  deps: TargetDependencies,
  change: GroupChange,
  records: GroupRecord[],
  nowMs: number,
): MemberTarget | Rejection {
  const { group, groupEpoch, before, after } = change;
  const { epoch } = group.target;
  const { assignmentIntervalMs } = deps.groupConfigs.consumer(group.groupId);
  if (epoch >= groupEpoch || !isNextTargetDue(group.target, assignmentIntervalMs, nowMs))
    return { kind: 'target', epoch, assignment: group.targetOf(after) };

  const [defaultAssignor] = deps.assignors.values();
  const assignor = deps.assignors.get(preferredAssignor(group, before, after) ?? '') ?? defaultAssignor!;
  const spec = groupSpecOf(deps, change);
  const assigned = assignor.assign(spec);
  if (assigned === null) return rejected(ErrorCode.UNKNOWN_SERVER_ERROR);

  const { groupId } = group;
  deps.logger.info({ groupId, groupEpoch, assignor: assignor.name }, 'computed a new target assignment');
  for (const { memberId } of spec.members) {
    const old = group.targets.get(memberId === after.memberId ? formerIdOf(group, after) : memberId);
    const target = assigned.get(memberId) ?? NO_PARTITIONS;
    if (old === undefined || !isSameAssignment(old, target)) records.push(targetRecord(groupId, memberId, target));
  }

  records.push(targetEpochRecord(groupId, groupEpoch, nowMs));
  return { kind: 'target', epoch: groupEpoch, assignment: assigned.get(after.memberId) ?? NO_PARTITIONS };
}

/**
 * Builds the assignor's input: the members as they are after the change, and their current target assignments. A static
 * member takes over the target assignment of the member that it replaces.
 */
function groupSpecOf({ topics }: TargetDependencies, { group, subscriptionType, after }: GroupChange): GroupSpec {
  const { image } = topics;
  const topicIds = new Map<readonly string[], SubscribedTopicIds>();
  const specOf = (member: ConsumerMember, assignment: Assignment): MemberSpec => {
    const names = subscribedNames(group, member);
    const ids = getOrInsert(topicIds, names, () => new SubscribedTopicIds(names, image));
    return { memberId: member.memberId, instanceId: member.instanceId, topicIds: ids, assignment };
  };

  const specs = new Map<string, MemberSpec>();
  for (const member of group.orderedMembers())
    specs.set(member.memberId, specOf(member, group.targets.get(member.memberId) ?? NO_PARTITIONS));
  const replacedId = formerIdOf(group, after);
  if (replacedId !== after.memberId) specs.delete(replacedId);
  specs.set(after.memberId, specOf(after, group.targets.get(replacedId) ?? NO_PARTITIONS));

  const order = hashOrder([...specs.keys()], javaHashCode, grownCapacity(specs.size));
  return {
    members: order.map((memberId) => specs.get(memberId)!),
    subscriptionType,
    isPartitionAssigned: (topicId, partition) => group.targets.isAssigned(topicId, partition),
    partitionCount: (topicId) => image.topicById(topicId)?.partitionCount ?? 0,
  };
}

/** Returns the ID of the static member that a member replaces, or else its own. */
function formerIdOf(group: ConsumerGroup, { memberId, instanceId }: ConsumerMember): string {
  return group.staticMember(instanceId)?.memberId ?? memberId;
}

/** Returns the topics that a member subscribes to by name or by regular expression. */
export function subscribedNames(group: ConsumerGroup, member: ConsumerMember): readonly string[] {
  const regex = subscribedRegexOf(member);
  const resolved = regex === null ? undefined : group.resolvedRegexes.get(regex);
  return resolved === undefined
    ? member.subscribedTopicNames
    : unionInOrder(member.subscribedTopicNames, resolved.topics);
}
