/**
 * The uniform assignment of a group whose members subscribe to the same topics.
 *
 * Each member keeps its partitions up to a quota. The remaining partitions fill up the members below their quota, one
 * after the other.
 * Source: org.apache.kafka.coordinator.group.assignor.UniformHomogeneousAssignmentBuilder.
 */
import type { Uuid } from '@skarab/base';
import { copiedSetCapacity, hashOrder, uuidHashCode } from '@skarab/base/java';
import type { Assignment } from '../consumer/assignment.ts';
import type { GroupAssignment, GroupSpec } from './assignor.ts';
import { MutableAssignment } from './mutable-assignment.ts';

interface TopicIdPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

interface UnfilledMember {
  readonly memberId: string;
  readonly remainingQuota: number;
  readonly kept: Assignment;
}

/** The partitions that a member keeps within its quota. */
interface Kept {
  readonly assignment: Assignment;
  readonly remainingQuota: number;
}

/**
 * Returns the assignment, or null if some partitions are left unassigned. The quotas rule that out, unless a partition
 * has two owners.
 */
export function assignUniformHomogeneous(group: GroupSpec): GroupAssignment | null {
  const { members } = group;
  const [first] = members;
  if (first === undefined) return new Map();
  const { ids, nameCount } = first.topicIds;
  if (ids.length === 0) return new Map();
  const topicIds = hashOrder(ids, uuidHashCode, copiedSetCapacity(nameCount));
  const unassigned: TopicIdPartition[] = [];
  const total = collectUnassigned(group, topicIds, unassigned);
  const minimumQuota = Math.floor(total / members.length);
  let extraCount = total % members.length;

  const subscribed = new Set(topicIds);
  const targets = new Map<string, Assignment>();
  const unfilled: UnfilledMember[] = [];

  for (const [index, { memberId, assignment: old }] of members.entries()) {
    let takesExtra = extraCount > 0;
    const kept = keep(old, subscribed, minimumQuota + Number(takesExtra), unassigned);
    let { remainingQuota } = kept;
    // If the partitions cannot be divided evenly, `extraCount` members get one extra partition. Give the extra
    // partitions preferably to members that already own enough partitions, so that fewer partitions move. This member
    // owns too few, so lower its quota, unless every remaining member must take an extra partition.
    if (remainingQuota > 0 && takesExtra && members.length - index > extraCount) {
      remainingQuota--;
      takesExtra = false;
    }

    if (remainingQuota > 0) unfilled.push({ memberId, remainingQuota, kept: kept.assignment });
    if (takesExtra) extraCount--;
    targets.set(memberId, kept.assignment);
  }

  return fill(targets, unfilled, unassigned) ? targets : null;
}

/**
 * Adds the partitions that are in no member's target assignment to `unassigned`. Returns the total number of partitions
 * of the topics.
 */
function collectUnassigned(group: GroupSpec, topicIds: readonly Uuid[], unassigned: TopicIdPartition[]): number {
  let total = 0;
  for (const topicId of topicIds) {
    const count = group.partitionCount(topicId);
    for (let partition = 0; partition < count; partition++)
      if (!group.isPartitionAssigned(topicId, partition)) unassigned.push({ topicId, partition });
    total += count;
  }
  return total;
}

/**
 * Lets a member keep as many partitions of its subscribed topics as its quota allows. The excess partitions are added
 * to `unassigned`.
 */
function keep(old: Assignment, subscribed: ReadonlySet<Uuid>, quota: number, unassigned: TopicIdPartition[]): Kept {
  let remainingQuota = quota;
  let changed: MutableAssignment | null = null;
  for (const [topicId, partitions] of old) {
    if (!subscribed.has(topicId)) {
      changed ??= new MutableAssignment(old);
      changed.removeTopic(topicId);
      continue;
    }
    const keptCount = Math.min(partitions.length, remainingQuota);
    remainingQuota -= keptCount;
    for (const partition of partitions.slice(keptCount)) {
      changed ??= new MutableAssignment(old);
      changed.remove(topicId, partition);
      unassigned.push({ topicId, partition });
    }
  }
  return { assignment: changed?.toAssignment() ?? old, remainingQuota };
}

/**
 * Gives unassigned partitions to members until each member reaches its quota. Returns false if partitions are left
 * over.
 */
function fill(
  targets: Map<string, Assignment>,
  unfilled: readonly UnfilledMember[],
  unassigned: readonly TopicIdPartition[],
): boolean {
  let next = 0;
  for (const { memberId, remainingQuota, kept } of unfilled) {
    const assignment = new MutableAssignment(kept);
    const end = Math.min(next + remainingQuota, unassigned.length);
    for (; next < end; next++) assignment.add(unassigned[next]!.topicId, unassigned[next]!.partition);
    targets.set(memberId, assignment.toAssignment());
  }
  return next === unassigned.length;
}
