/**
 * Decides whether a group needs a new epoch because a member has changed its subscription, or because subscribed topics
 * have changed.
 *
 * Source: GroupMetadataManager.updateSubscriptionMetadata, ConsumerGroup.computeSubscribedTopicNames.
 */
import { groupEpochRecord, partitionMetadataTombstone } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, subscribedRegexOf } from './consumer-member.ts';
import { decrement, increment, type TopicSubscriptions } from './subscription-counts.ts';
import { type SubscriptionType, subscriptionTypeOf } from './subscription-type.ts';

/** The epoch and the subscription type of a group. */
interface GroupUpdate {
  readonly groupEpoch: number;
  readonly subscriptionType: SubscriptionType;
}

/**
 * Returns the group's epoch and subscription type after a member's change, and adds a record to `records` if the epoch
 * is new. `isBumped` forces a new epoch.
 */
export function maybeUpdateSubscriptionMetadata(
  { topics, logger }: Pick<ShardDependencies, 'topics' | 'logger'>,
  group: ConsumerGroup,
  isBumped: boolean,
  before: ConsumerMember,
  after: ConsumerMember,
  records: GroupRecord[],
): GroupUpdate {
  const { groupId } = group;
  if (!isBumped && !group.needsMetadataRefresh)
    return { groupEpoch: group.groupEpoch, subscriptionType: group.subscriptionType };

  const subscriptions = subscriptionsAfter(group, before, after);
  const metadataHash = topics.hashOf(subscriptions.topics());
  const isKnown =
    group.members.has(after.memberId) || (after.instanceId !== null && group.staticMembers.has(after.instanceId));
  const memberCount = group.members.size + Number(!isKnown);
  const subscriptionType = subscriptionTypeOf(regexCountsAfter(group, before, after), subscriptions, memberCount);
  let { groupEpoch } = group;
  if (isBumped || metadataHash !== group.metadataHash) {
    groupEpoch++;
    records.push(groupEpochRecord(groupId, groupEpoch, metadataHash));
    logger.info({ groupId, groupEpoch, metadataHash: String(metadataHash) }, 'bumped group epoch');
  }

  group.onMetadataRefreshed(groupEpoch);
  if (group.hasSubscriptionMetadataRecord.get()) records.push(partitionMetadataTombstone(groupId));
  return { groupEpoch, subscriptionType };
}

/** Returns the group's subscriptions after a member's change. */
function subscriptionsAfter(group: ConsumerGroup, before: ConsumerMember, after: ConsumerMember): TopicSubscriptions {
  const subscriptions = group.subscriptions.copy();
  subscriptions.removeNames(before.subscribedTopicNames);
  subscriptions.addNames(after.subscribedTopicNames);
  const regex = subscribedRegexOf(before);
  if (regex !== null && regex !== subscribedRegexOf(after) && group.regexCounts.get(regex) === 1)
    subscriptions.removeRegex(group.resolvedRegexes.get(regex)?.topics ?? []);
  return subscriptions;
}

/** Returns how many members subscribe to each regular expression, after one member's change is applied. */
function regexCountsAfter(group: ConsumerGroup, before: ConsumerMember, after: ConsumerMember): Map<string, number> {
  const counts = new Map(group.regexCounts);
  const oldRegex = subscribedRegexOf(before);
  const newRegex = subscribedRegexOf(after);
  if (oldRegex === newRegex) return counts;
  if (oldRegex !== null) decrement(counts, oldRegex);
  if (newRegex !== null) increment(counts, newRegex);
  return counts;
}
