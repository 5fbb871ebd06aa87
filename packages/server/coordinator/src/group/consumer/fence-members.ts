/**
 * Removes members from a consumer group, which bumps the group epoch. If only classic members remain, the group may
 * become a classic group.
 *
 * Source: GroupMetadataManager.consumerGroupFenceMembers, consumerGroupFenceMemberOperation.
 */
import { type Decision, decided, nothing } from '../../runtime/decision.ts';
import {
  groupEpochRecord,
  memberTombstones,
  regexTombstone,
  targetEpochRecord,
} from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, subscribedRegexOf } from './consumer-member.ts';
import { canDowngradeWithout, type DowngradeDependencies, downgradeWithout } from './downgrade.ts';
import { endTimers, type MemberTimerDependencies } from './sessions.ts';
import { increment, type TopicSubscriptions } from './subscription-counts.ts';

/** The shard dependencies that the removal of members needs. */
export type FencingDependencies = DowngradeDependencies & MemberTimerDependencies;

/** Removes the members from the group, and responds with `response`. No member may be listed twice. */
export function fenceMembers<R>(
  deps: FencingDependencies,
  group: ConsumerGroup,
  members: readonly ConsumerMember[],
  response: R,
  nowMs: number,
): Decision<R, GroupRecord> {
  if (members.length === 0) return decided([], response);
  if (canDowngradeWithout(deps, group, members)) return downgradeWithout(deps, group, members, response, nowMs);

  const { groupId } = group;
  const records: GroupRecord[] = members.flatMap(({ memberId }) => memberTombstones(groupId, memberId));
  const regexes = abandonedRegexes(group, members);
  for (const regex of regexes) records.push(regexTombstone(groupId, regex));

  const metadataHash = deps.topics.hashOf(subscriptionsWithout(group, members, regexes).topics());
  const groupEpoch = group.groupEpoch + 1;
  records.push(groupEpochRecord(groupId, groupEpoch, metadataHash));
  // An empty group needs no assignor. Without a timestamp, the next member does not wait for the assignment interval.
  if (members.length === group.members.size) records.push(targetEpochRecord(groupId, groupEpoch, 0));
  deps.logger.info({ groupId, groupEpoch }, 'bumped group epoch after members were removed');
  for (const { memberId } of members) endTimers(deps, groupId, memberId);
  return decided(records, response);
}

/** Returns the regular expressions that no member other than the given ones uses. */
function abandonedRegexes(group: ConsumerGroup, members: readonly ConsumerMember[]): string[] {
  const counts = new Map<string, number>();
  for (const member of members) {
    const regex = subscribedRegexOf(member);
    if (regex !== null) increment(counts, regex);
  }
  return [...counts].filter(([regex, count]) => group.regexCounts.get(regex) === count).map(([regex]) => regex);
}

function subscriptionsWithout(
  group: ConsumerGroup,
  members: readonly ConsumerMember[],
  regexes: readonly string[],
): TopicSubscriptions {
  const subscriptions = group.subscriptions.copy();
  for (const { subscribedTopicNames } of members) subscriptions.removeNames(subscribedTopicNames);
  for (const regex of regexes) subscriptions.removeRegex(group.resolvedRegexes.get(regex)?.topics ?? []);
  return subscriptions;
}

/** Fences a member whose timer has expired, if it still exists and `isStillDue` returns true. */
export function fenceOverdueMember(
  deps: FencingDependencies,
  groupId: string,
  memberId: string,
  reason: string,
  isStillDue: (member: ConsumerMember) => boolean,
  nowMs: number,
): Decision<null, GroupRecord> {
  const group = deps.registry.get(groupId);
  const member = group instanceof ConsumerGroup ? group.members.get(memberId) : undefined;
  if (!(group instanceof ConsumerGroup) || member === undefined || !isStillDue(member)) return nothing;
  deps.logger.info({ groupId, memberId, reason }, 'fencing member of the consumer group');
  return fenceMembers(deps, group, [member], null, nowMs);
}
