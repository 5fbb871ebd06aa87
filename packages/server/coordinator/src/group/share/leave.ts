/**
 * Removes a member from a share group, which bumps the group epoch.
 *
 * Source: GroupMetadataManager.shareGroupLeave, shareGroupFenceMember.
 */
import { type Decision, decided } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import {
  shareGroupEpochRecord,
  shareMemberTombstones,
  shareTargetEpochRecord,
} from '../records/share-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { ShareGroup } from './share-group.ts';
import type { ShareMember } from './share-member.ts';

export function shareSessionKey(groupId: string, memberId: string): string {
  return `session-timeout-${groupId}-${memberId}`;
}

/** Removes a member if it exists, and responds with `response`. */
export function fenceShareMember<R>(
  { topics, timers, logger }: Pick<ShardDependencies, 'topics' | 'timers' | 'logger'>,
  group: ShareGroup | null,
  member: ShareMember | undefined,
  response: R,
): Decision<R, GroupRecord> {
  if (group === null || member === undefined) return decided([], response);
  const { groupId } = group;
  const { memberId } = member;
  const subscriptions = group.subscriptions.copy();
  subscriptions.removeNames(member.subscribedTopicNames);
  const metadataHash = topics.hashOf(subscriptions.topics());
  timers.cancel(shareSessionKey(groupId, memberId));
  logger.info({ groupId, memberId }, 'removed member from the share group');
  const epoch = group.groupEpoch + 1;
  const records = [...shareMemberTombstones(groupId, memberId), shareGroupEpochRecord(groupId, epoch, metadataHash)];
  if (group.members.size === 1) records.push(shareTargetEpochRecord(groupId, epoch, 0));
  return decided(records, response);
}
