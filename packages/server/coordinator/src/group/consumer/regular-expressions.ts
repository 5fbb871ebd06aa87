/**
 * Decides when to resolve the regular expressions of a group. All expressions are resolved together, so that a topic
 * that matches several of them causes only one rebalance.
 *
 * Source: GroupMetadataManager.maybeUpdateRegularExpressions.
 */
import { ErrorCode } from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import { regexTombstone } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { DeferredTopicPermission } from '../request/topics-view.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, subscribedRegexOf } from './consumer-member.ts';
import { isResolving, type ResolutionDependencies, startResolving } from './regex-resolution.ts';
import { decrement, increment } from './subscription-counts.ts';
import { compileTopicRegex } from './topic-regex.ts';

/** The minimum time between two resolutions of a group. */
const MIN_REFRESH_INTERVAL_MS = 10_000;

/**
 * How a member's regular expression has changed. 'resolved' means that it has changed to an expression whose matching
 * topics are already known.
 */
type RegexChange = 'none' | 'changed' | 'resolved';

/**
 * Handles a change of a member's regular expression, and starts matching the group's expressions against the topics if
 * that is due. Rejects an invalid expression.
 */
export function maybeUpdateRegexes(
  deps: ResolutionDependencies & Pick<ShardDependencies, 'config'>,
  group: ConsumerGroup,
  before: ConsumerMember,
  after: ConsumerMember,
  mayDescribe: DeferredTopicPermission,
  records: GroupRecord[],
  nowMs: number,
): RegexChange | Rejection {
  const oldRegex = subscribedRegexOf(before);
  const newRegex = subscribedRegexOf(after);
  const isChanged = before.subscribedTopicRegex !== after.subscribedTopicRegex;
  let isNew = false;

  if (isChanged) {
    if (oldRegex !== null && group.regexCounts.get(oldRegex) === 1)
      records.push(regexTombstone(group.groupId, oldRegex));
    isNew = newRegex !== null && !group.regexCounts.has(newRegex);
    const rejection = isNew && newRegex !== null ? validateRegex(newRegex) : null;
    if (rejection !== null) return rejection;
  }

  const isKnown = newRegex === null ? oldRegex !== null : !isNew && group.resolvedRegexes.has(newRegex);
  maybeResolve(deps, group, before, after, isNew, mayDescribe, nowMs);
  if (!isChanged) return 'none';
  return isKnown ? 'resolved' : 'changed';
}

function validateRegex(regex: string): Rejection | null {
  const compiled = compileTopicRegex(regex);
  if (typeof compiled !== 'string') return null;
  return rejected(
    ErrorCode.INVALID_REGULAR_EXPRESSION,
    `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${compiled}.`,
  );
}

function maybeResolve(
  deps: ResolutionDependencies & Pick<ShardDependencies, 'config'>,
  group: ConsumerGroup,
  before: ConsumerMember,
  after: ConsumerMember,
  isNew: boolean,
  mayDescribe: DeferredTopicPermission,
  nowMs: number,
): void {
  if (!isNew && group.regexCounts.size === 0) return;
  if (isResolving(deps, group.groupId)) return;

  const [last] = group.resolvedRegexes.values();
  const lastRefreshMs = last?.timestampMs ?? Number.NEGATIVE_INFINITY;
  if (nowMs <= lastRefreshMs + MIN_REFRESH_INTERVAL_MS) return;

  // Count the members per expression as they will be after this member's change. As in JVM Kafka, an unchanged
  // expression is removed and added again, which can move it to the end of the map.
  const counts = new Map(group.regexCounts);
  const oldRegex = subscribedRegexOf(before);
  const newRegex = subscribedRegexOf(after);
  if (oldRegex !== null) decrement(counts, oldRegex);
  if (newRegex !== null) increment(counts, newRegex);

  const isDue =
    isNew ||
    counts.size !== group.resolvedRegexes.size ||
    (last?.version ?? 0) < deps.topics.lastVersionWithNewTopics ||
    nowMs > lastRefreshMs + deps.config.consumerRegexRefreshIntervalMs;
  if (isDue && counts.size > 0) startResolving(deps, group.groupId, [...counts.keys()], mayDescribe, nowMs);
}
