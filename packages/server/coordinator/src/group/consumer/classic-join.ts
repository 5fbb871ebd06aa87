/**
 * Decides JoinGroup for a member that uses the classic protocol in a consumer group. The member joins without waiting
 * for the other members, and fetches its assignment with SyncGroup.
 *
 * Source: GroupMetadataManager.classicGroupJoinToConsumerGroup.
 */
import { randomUuid } from '@skarab/base';
import { stringSetOrder } from '@skarab/base/java';
import {
  type ConsumerProtocolSubscription,
  ErrorCode,
  type JoinGroupResponse,
  newJoinGroupResponse,
} from '@skarab/protocol';
import {
  checkpointed,
  decidedWith,
  nothing,
  rejected,
  type Verdict,
  type WriteListener,
} from '../../runtime/decision.ts';
import { type Joining, MEMBER_ID_REQUIRED_MIN_VERSION } from '../classic/joining.ts';
import { copyProtocols } from '../classic/member-protocol.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts';
import { memberRecord } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, isSameMember, isSameSet } from './consumer-member.ts';
import { canDowngradeReplacing, downgradeReplacing } from './downgrade.ts';
import { readSubscription, withTopicIds } from './embedded-protocol.ts';
import { checkGroupSize } from './group-to-join.ts';
import type { HeartbeatDependencies } from './heartbeat.ts';
import { isMigrationDisabled } from './migration-policy.ts';
import { maybeReconcile } from './reconcile.ts';
import { maybeUpdateRegexes } from './regular-expressions.ts';
import { awaitSync, endJoin, type MemberTimerDependencies, renewConsumerSession } from './sessions.ts';
import { subscribeMember } from './subscribe-member.ts';
import { maybeUpdateSubscriptionMetadata } from './subscription-metadata.ts';
import { type MemberTarget, maybeUpdateTargetAssignment } from './target-assignment.ts';

/** Decides a JoinGroup for a consumer group that has members. */
export function joinConsumerGroup(
  deps: HeartbeatDependencies,
  group: ConsumerGroup,
  joining: Joining,
): Verdict<null, GroupRecord> {
  const { request, context, reply } = joining;
  if (isMigrationDisabled(deps.config.consumerMigrationPolicy)) return rejected(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);

  const isNew = request.memberId === '';
  const memberId = isNew ? randomUuid((length) => deps.random.bytes(length)) : request.memberId;
  const full = checkGroupSize(deps, group, memberId, request.groupInstanceId);
  if (full !== null) return full;

  const names = request.protocols.map(({ name }) => name);
  if (!group.supportsClassicProtocols(request.protocolType, names))
    return rejected(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (isNew && request.groupInstanceId === null && context.apiVersion >= MEMBER_ID_REQUIRED_MIN_VERSION) {
    reply.send(newJoinGroupResponse({ memberId, errorCode: ErrorCode.MEMBER_ID_REQUIRED }));
    return nothing;
  }

  return joinWithId(deps, group, joining, memberId);
}

function joinWithId(
  deps: HeartbeatDependencies,
  group: ConsumerGroup,
  joining: Joining,
  memberId: string,
): Verdict<null, GroupRecord> {
  const { request, context, nowMs } = joining;
  const { groupInstanceId: instanceId } = request;
  const records: GroupRecord[] = [];
  const isJoining = instanceId === null || request.memberId === '';
  const before = subscribeMember(group, { memberId, instanceId, isJoining, claim: null }, records);
  if ('kind' in before) return before;
  const existing = group.staticMember(instanceId);
  const replaced = existing !== undefined && canDowngradeReplacing(deps, group, existing) ? existing : null;
  const subscription = readSubscription(request.protocols[0]!.metadata);
  if (subscription === null) return rejected(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);

  const after = memberAfter(before, joining, subscription);
  if (!isSameMember(after, before)) records.push(memberRecord(group.groupId, after));
  const haveNamesChanged = !isSameSet(after.subscribedTopicNames, before.subscribedTopicNames);
  const regexChange = maybeUpdateRegexes(deps, group, before, after, context.mayDescribe, records, nowMs);
  if (typeof regexChange !== 'string') return regexChange;
  const isBumped = haveNamesChanged || regexChange !== 'none';
  const update = maybeUpdateSubscriptionMetadata(deps, group, isBumped, before, after, records);

  const owned = withTopicIds(subscription.ownedPartitions, deps.topics.image);
  const reconcile = (target: MemberTarget) =>
    maybeReconcile(deps, group, { member: after, target, hasSubscriptionChanged: isBumped, owned }, records, nowMs);
  if (replaced !== null) {
    // If the target assignment is outdated, the member is not reconciled with it, because all members must rejoin after
    // the downgrade anyway.
    const { epoch } = group.target;
    const isStale = epoch < update.groupEpoch;
    const next = isStale ? after : reconcile({ kind: 'target', epoch, assignment: group.targetOf(after) });
    if ('kind' in next) return next;
    const rejection = downgradeReplacing(deps, group, replaced, next, isStale, records, nowMs);
    return rejection ?? checkpointed(records, null, whenJoined(deps, joining, next, true));
  }

  const target = maybeUpdateTargetAssignment(deps, { group, ...update, before, after }, records, nowMs);
  if (target.kind === 'rejection') return target;
  const next = reconcile(target);
  return 'kind' in next ? next : decidedWith(records, null, whenJoined(deps, joining, next, false));
}

/** Applies the request to the member. */
function memberAfter(
  before: ConsumerMember,
  { request, context }: Joining,
  subscription: ConsumerProtocolSubscription,
): ConsumerMember {
  const { groupInstanceId, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = request;
  const rackId = subscription.rackId ?? '';

  return {
    ...before,
    instanceId: groupInstanceId ?? before.instanceId,
    rackId: rackId === '' ? before.rackId : rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    subscribedTopicNames: stringSetOrder(subscription.topics),
    subscribedTopicRegex: '',
    clientId: context.clientId,
    clientHost: context.clientHost,
    classic: {
      sessionTimeoutMs,
      supportedProtocols: copyProtocols(protocols),
    },
  };
}

/**
 * Sends the JoinGroup response once the member's records are committed. Then starts the member's session timeout and
 * its SyncGroup timeout.
 */
function whenJoined(
  deps: MemberTimerDependencies,
  { request, reply }: Joining,
  { memberId, memberEpoch, classic }: ConsumerMember,
  isDowngrade: boolean,
): WriteListener {
  const { groupId, sessionTimeoutMs, rebalanceTimeoutMs } = request;
  const response: JoinGroupResponse = newJoinGroupResponse({
    memberId,
    generationId: memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: classic?.supportedProtocols[0]?.name ?? null,
  });

  return (error, nowMs) => {
    if (error !== ErrorCode.NONE) return;
    endJoin(deps, groupId, memberId);
    if (!isDowngrade) {
      renewConsumerSession(deps, groupId, memberId, sessionTimeoutMs, nowMs);
      awaitSync(deps, groupId, memberId, rebalanceTimeoutMs, nowMs);
    }
    reply.send(response);
  };
}
