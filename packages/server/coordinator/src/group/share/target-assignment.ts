/**
 * Computes the target assignment of a share group's new epoch. The computation is postponed if the previous target
 * assignment was computed too recently (KIP-1263).
 *
 * Source: GroupMetadataManager.maybeUpdateTargetAssignment, TargetAssignmentBuilder.ShareTargetAssignmentBuilder.
 */
import { simpleAssignor } from '../assignor/simple-assignor.ts';
import { type Assignment, isSameAssignment, NO_PARTITIONS } from '../consumer/assignment.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { shareTargetEpochRecord, shareTargetRecord } from '../records/share-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { isNextTargetDue } from '../target-metadata.ts';
import type { ShareGroup } from './share-group.ts';
import type { ShareMember } from './share-member.ts';

/** Returns the target of the changed member; adds the records of a new target assignment to `records`. */
export function maybeUpdateShareTarget(
  deps: Pick<ShardDependencies, 'groupConfigs' | 'topics' | 'logger'>,
  group: ShareGroup,
  groupEpoch: number,
  changed: ShareMember,
  records: GroupRecord[],
  nowMs: number,
): { epoch: number; assignment: Assignment } {
  const { groupId } = group;
  const last = group.target.get();
  const { assignmentIntervalMs } = deps.groupConfigs.share(groupId);
  if (last.epoch >= groupEpoch || !isNextTargetDue(last, assignmentIntervalMs, nowMs))
    return { epoch: last.epoch, assignment: group.targetOf(changed.memberId) };

  const members = new Map(group.members);
  members.set(changed.memberId, changed);
  const { image } = deps.topics;
  const specs = [...members.values()].map(({ memberId, subscribedTopicNames }) => ({
    memberId,
    topicIds: subscribedTopicNames.flatMap((name) => image.topicByName(name)?.id ?? []),
    assignment: group.targetOf(memberId),
  }));

  const { initialized } = group.statePartitions;
  const assigned = simpleAssignor(specs, (topicId) => [...(initialized.get(topicId)?.partitions ?? [])]);
  for (const { memberId } of specs) {
    const old = group.targets.get(memberId);
    const target = assigned.get(memberId) ?? NO_PARTITIONS;
    if (old === undefined || !isSameAssignment(old, target)) records.push(shareTargetRecord(groupId, memberId, target));
  }

  records.push(shareTargetEpochRecord(groupId, groupEpoch, nowMs));
  deps.logger.info({ groupId, groupEpoch }, 'computed a new target assignment');
  return { epoch: groupEpoch, assignment: assigned.get(changed.memberId) ?? NO_PARTITIONS };
}
