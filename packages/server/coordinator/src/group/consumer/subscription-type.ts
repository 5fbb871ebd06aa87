/**
 * Whether all members of a group subscribe to the same topics, which allows assignors to take a faster path.
 *
 * Source: ConsumerGroup.subscriptionType.
 */
import type { TopicSubscriptions } from './subscription-counts.ts';

export type SubscriptionType = 'homogeneous' | 'heterogeneous';

/**
 * Returns the subscription type of a group, given its number of members per regular expression, its topic
 * subscriptions, and its number of members.
 */
export function subscriptionTypeOf(
  regexCounts: { readonly size: number; values(): Iterable<number> },
  subscriptions: TopicSubscriptions,
  memberCount: number,
): SubscriptionType {
  const counts = [...subscriptions.counts()];
  if (regexCounts.size === 0)
    return counts.every(({ byName }) => byName === memberCount) ? 'homogeneous' : 'heterogeneous';
  const [first] = regexCounts.values();
  if (first !== memberCount) return 'heterogeneous';
  return counts.every(({ byName, byRegex }) => byRegex === 1 && byName === 0) ? 'homogeneous' : 'heterogeneous';
}
