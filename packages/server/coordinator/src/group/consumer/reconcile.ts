/**
 * Takes a member one step towards its target assignment, and limits how long it may take to revoke partitions.
 *
 * Source: GroupMetadataManager.maybeReconcile.
 */
import type { Rejection } from '../../runtime/decision.ts';
import { SubscribedTopicIds } from '../assignor/subscribed-topic-ids.ts';
import { currentAssignmentRecord } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { TopicPartitionList } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, isReconciledTo, isSameMember, MemberState } from './consumer-member.ts';
import { nextAssignment } from './current-assignment.ts';
import { awaitRevocation, endRevocation, type MemberTimerDependencies } from './sessions.ts';
import { type MemberTarget, subscribedNames } from './target-assignment.ts';

/** The inputs for reconciling a member: the member, its target assignment, and the values from its request. */
interface Reconciling {
  readonly member: ConsumerMember;
  readonly target: MemberTarget;
  readonly hasSubscriptionChanged: boolean;
  readonly owned: readonly TopicPartitionList[] | null;
}

/** Returns the member after one reconciliation step. Adds a record to `records` if the member has changed. */
export function maybeReconcile(
  deps: MemberTimerDependencies & Pick<ShardDependencies, 'topics'>,
  group: ConsumerGroup,
  { member, target, hasSubscriptionChanged, owned }: Reconciling,
  records: GroupRecord[],
  nowMs: number,
): ConsumerMember | Rejection {
  if (!hasSubscriptionChanged && isReconciledTo(member, target.epoch)) return member;

  const next = nextAssignment({
    member,
    targetEpoch: target.epoch,
    target: target.assignment,
    hasSubscriptionChanged,
    subscribed: new SubscribedTopicIds(subscribedNames(group, member), deps.topics.image),
    owned,
    partitionEpoch: (topicId, partition) => group.partitionEpochs.get(topicId, partition),
  });
  if ('kind' in next || isSameMember(next, member)) return next;

  const { groupId } = group;
  records.push(currentAssignmentRecord(groupId, next));
  // A member of the classic protocol needs no revocation timer, because it has join and sync timers.
  if (next.classic !== null) return next;

  if (next.state === MemberState.UNREVOKED_PARTITIONS) awaitRevocation(deps, groupId, next, nowMs);
  else endRevocation(deps, groupId, next.memberId);
  return next;
}
