/**
 * Decides ConsumerGroupHeartbeat, with which members join a group, stay in it and leave it (KIP-848).
 *
 * A heartbeat has three steps, and each step may add records:
 * 1. Update the member, and the group epoch if necessary.
 * 2. If the group epoch is new, compute its target assignment.
 * 3. Move the member one step towards its target assignment.
 *
 * Source: GroupMetadataManager.consumerGroupHeartbeat.
 */
import { randomUuid } from '@skarab/base';
import { stringSetOrder } from '@skarab/base/java';
import {
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  newConsumerGroupHeartbeatResponse,
  newConsumerGroupHeartbeatResponseTopicPartitions,
} from '@skarab/protocol';
import { decided, type Verdict } from '../../runtime/decision.ts';
import type { GroupRequestContext } from '../group-requests.ts';
import { memberRecord } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { isSameEpochAssignment, topicPartitionsOf } from './assignment.ts';
import { type ConsumerMember, isSameMember, isSameSet } from './consumer-member.ts';
import type { FencingDependencies } from './fence-members.ts';
import { checkGroupSize, consumerGroupToJoin } from './group-to-join.ts';
import { leaveConsumerGroup } from './leave.ts';
import { changesAssignor } from './preferred-assignor.ts';
import { maybeReconcile } from './reconcile.ts';
import { maybeUpdateRegexes } from './regular-expressions.ts';
import { renewConsumerSession } from './sessions.ts';
import { subscribeMember } from './subscribe-member.ts';
import { maybeUpdateSubscriptionMetadata } from './subscription-metadata.ts';
import { maybeUpdateTargetAssignment, type TargetDependencies } from './target-assignment.ts';

/** The shard dependencies that are needed to decide the requests of consumer group members. */
export type HeartbeatDependencies = FencingDependencies & TargetDependencies & Pick<ShardDependencies, 'random'>;

/**
 * Decides a heartbeat whose fields have already been validated.
 * Code path: group-heartbeat, step 5 — decides: updates the member, and the target assignment if the subscription has
 * changed.
 */
export function consumerGroupHeartbeat(
  deps: HeartbeatDependencies,
  context: GroupRequestContext,
  request: ConsumerGroupHeartbeatRequest,
  nowMs: number,
): Verdict<ConsumerGroupHeartbeatResponse, GroupRecord> {
  return request.memberEpoch < 0
    ? leaveConsumerGroup(deps, request, nowMs)
    : stayInGroup(deps, context, request, nowMs);
}

function stayInGroup(
  deps: HeartbeatDependencies,
  context: GroupRequestContext,
  request: ConsumerGroupHeartbeatRequest,
  nowMs: number,
): Verdict<ConsumerGroupHeartbeatResponse, GroupRecord> {
  const { groupId, memberEpoch, instanceId, topicPartitions: owned } = request;
  const records: GroupRecord[] = [];
  const isJoining = memberEpoch === 0;
  const group = consumerGroupToJoin(deps, groupId, isJoining, records, nowMs);
  if ('kind' in group) return group;
  const full = checkGroupSize(deps, group, request.memberId, instanceId);
  if (full !== null) return full;
  const memberId = request.memberId === '' ? randomUuid((length) => deps.random.bytes(length)) : request.memberId;
  const before = subscribeMember(group, { memberId, instanceId, isJoining, claim: { memberEpoch, owned } }, records);
  if ('kind' in before) return before;

  const after = memberAfter(before, context, request);
  if (!isSameMember(after, before)) records.push(memberRecord(groupId, after));
  const haveNamesChanged = !isSameSet(after.subscribedTopicNames, before.subscribedTopicNames);
  const mayDescribe = context.mayDescribe;
  const regexChange = maybeUpdateRegexes(deps, group, before, after, mayDescribe, records, nowMs);
  if (typeof regexChange !== 'string') return regexChange;
  // A regular expression that is not resolved yet bumps the group epoch later, once it is resolved.
  const isBumped = haveNamesChanged || regexChange === 'resolved' || changesAssignor(deps, group, before, after);
  const update = maybeUpdateSubscriptionMetadata(deps, group, isBumped, before, after, records);

  const target = maybeUpdateTargetAssignment(deps, { group, ...update, before, after }, records, nowMs);
  if (target.kind === 'rejection') return target;
  const hasSubscriptionChanged = haveNamesChanged || regexChange !== 'none';
  const next = maybeReconcile(deps, group, { member: after, target, hasSubscriptionChanged, owned }, records, nowMs);
  if ('kind' in next) return next;
  const { sessionTimeoutMs, heartbeatIntervalMs } = deps.groupConfigs.consumer(groupId);
  renewConsumerSession(deps, groupId, memberId, sessionTimeoutMs, nowMs);
  return decided(records, responseOf(request, before, next, heartbeatIntervalMs));
}

/**
 * Returns the member with the request's fields applied. A null field in the request means that the field is unchanged.
 */
function memberAfter(
  before: ConsumerMember,
  { clientId, clientHost }: GroupRequestContext,
  request: ConsumerGroupHeartbeatRequest,
): ConsumerMember {
  const { subscribedTopicNames: names, rebalanceTimeoutMs } = request;
  return {
    ...before,
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    serverAssignorName: request.serverAssignor ?? before.serverAssignorName,
    subscribedTopicNames: names === null ? before.subscribedTopicNames : stringSetOrder(names),
    subscribedTopicRegex: request.subscribedTopicRegex ?? before.subscribedTopicRegex,
    clientId,
    clientHost,
    classic: null,
  };
}

/**
 * Builds the response. It includes the member's assignment in three cases:
 * - The member is joining.
 * - The assignment has changed.
 * - The request sets all its fields, which a member does when it does not know its assignment.
 */
function responseOf(
  request: ConsumerGroupHeartbeatRequest,
  before: ConsumerMember,
  after: ConsumerMember,
  heartbeatIntervalMs: number,
): ConsumerGroupHeartbeatResponse {
  const { memberEpoch, rebalanceTimeoutMs, subscribedTopicNames, subscribedTopicRegex, topicPartitions } = request;
  const hasSubscription = subscribedTopicNames !== null || subscribedTopicRegex !== null;
  const isFull = rebalanceTimeoutMs !== -1 && hasSubscription && topicPartitions !== null;
  const hasNews =
    memberEpoch === 0 || isFull || !isSameEpochAssignment(before.assignedPartitions, after.assignedPartitions);

  return newConsumerGroupHeartbeatResponse({
    memberId: after.memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs,
    assignment: hasNews
      ? {
          topicPartitions: topicPartitionsOf(after.assignedPartitions).map((topic) =>
            newConsumerGroupHeartbeatResponseTopicPartitions(topic),
          ),
        }
      : null,
  });
}
