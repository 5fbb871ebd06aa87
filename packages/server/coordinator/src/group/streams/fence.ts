/**
 * Removes a member from a streams group, which bumps the group epoch.
 *
 * Source: GroupMetadataManager.streamsGroupFenceMember, streamsGroupFenceMemberOperation.
 */
import { type Decision, decided, nothing } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import {
  streamsEpochRecord,
  streamsMemberTombstones,
  streamsTargetEpochRecord,
} from '../records/streams-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';

export function sessionKey(groupId: string, memberId: string): string {
  return `streams-session-timeout-${groupId}-${memberId}`;
}

export function rebalanceKey(groupId: string, memberId: string): string {
  return `streams-rebalance-timeout-${groupId}-${memberId}`;
}

/** Removes a member, and responds with `response`. */
export function fenceStreamsMember<R>(
  { timers, logger }: Pick<ShardDependencies, 'timers' | 'logger'>,
  group: StreamsGroup,
  { memberId }: StreamsMember,
  response: R,
): Decision<R, GroupRecord> {
  const { groupId } = group;
  const before = group.epoch.get();
  const epoch = before.epoch + 1;
  logger.info({ groupId, memberId, groupEpoch: epoch }, 'removed member from the streams group');
  timers.cancel(sessionKey(groupId, memberId));
  timers.cancel(rebalanceKey(groupId, memberId));
  const records = [...streamsMemberTombstones(groupId, memberId), streamsEpochRecord(groupId, { ...before, epoch })];
  if (group.members.size === 1) records.push(streamsTargetEpochRecord(groupId, epoch, 0));
  return decided(records, response);
}

/** Fences a member whose timer has expired, if it still exists and `isStillDue` returns true. */
export function fenceOverdueStreamsMember(
  deps: Pick<ShardDependencies, 'registry' | 'timers' | 'logger'>,
  groupId: string,
  memberId: string,
  isStillDue: (member: StreamsMember) => boolean,
): Decision<null, GroupRecord> {
  const group = deps.registry.get(groupId);
  const member = group instanceof StreamsGroup ? group.members.get(memberId) : undefined;
  if (!(group instanceof StreamsGroup) || member === undefined || !isStillDue(member)) return nothing;
  return fenceStreamsMember(deps, group, member, null);
}
