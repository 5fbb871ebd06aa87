/**
 * Validates ConsumerGroupHeartbeat and ConsumerGroupDescribe, forwards them to the shard of their group, and builds the
 * responses.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService (consumerGroupHeartbeat, consumerGroupDescribe,
 * throwIfConsumerGroupHeartbeatRequestIsInvalid).
 */

import { inHashOrder } from '@skarab/base/java';
import {
  type ConsumerGroupHeartbeatRequest,
  ErrorCode,
  newConsumerGroupDescribeResponse,
  newConsumerGroupDescribeResponseDescribedGroup,
  newConsumerGroupHeartbeatResponse,
} from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import { describeConsumerGroup } from '../consumer/describe.ts';
import { consumerGroupHeartbeat as decideHeartbeat } from '../consumer/heartbeat.ts';
import { LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from '../member-epoch.ts';
import { type Call, type GroupRouter, whenWritten } from './call.ts';
import { describeEach } from './describe.ts';
import { invalidRequest, validateNotBlank } from './invalid-request.ts';

/** From this version on, members create their own IDs. */
const MEMBER_ID_REQUIRED_MIN_VERSION = 1;

export function consumerGroupHeartbeat(router: GroupRouter, call: Call<'consumerGroupHeartbeat'>): void {
  const { context, request, reply, nowMs } = call;
  const reject = (errorCode: ErrorCode, errorMessage: string | null): void =>
    reply.send(newConsumerGroupHeartbeatResponse({ errorCode, errorMessage }));
  const invalid =
    validateNames(request, context.apiVersion) ??
    validateEpoch(request) ??
    validateAssignor(router, request.serverAssignor);
  if (invalid !== null) {
    reject(invalid.error, invalid.message);
    return;
  }
  router.runtime.write(
    router.partitionFor(request.groupId),
    ({ deps }) => decideHeartbeat(deps, context, request, nowMs),
    whenWritten(reply, reject),
    nowMs,
  );
}

function validateNames(request: ConsumerGroupHeartbeatRequest, apiVersion: number): Rejection | null {
  const { memberEpoch, memberId } = request;
  const needsId = apiVersion >= MEMBER_ID_REQUIRED_MIN_VERSION || memberEpoch > 0 || memberEpoch === LEAVE_EPOCH;
  return (
    (needsId ? validateNotBlank('MemberId', memberId) : null) ??
    validateNotBlank('GroupId', request.groupId) ??
    validateNotBlank('InstanceId', request.instanceId) ??
    validateNotBlank('RackId', request.rackId)
  );
}

function validateEpoch(request: ConsumerGroupHeartbeatRequest): Rejection | null {
  const { memberEpoch, rebalanceTimeoutMs, topicPartitions } = request;
  if (memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null)
    return invalidRequest("InstanceId can't be null.");
  if (memberEpoch < STATIC_LEAVE_EPOCH) return invalidRequest('MemberEpoch is invalid.');
  if (memberEpoch !== 0) return null;
  if (rebalanceTimeoutMs === -1) return invalidRequest('RebalanceTimeoutMs must be provided in first request.');
  if (topicPartitions === null || topicPartitions.length > 0)
    return invalidRequest('TopicPartitions must be empty when (re-)joining.');
  if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null)
    return invalidRequest('Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.');
  return null;
}

function validateAssignor({ assignors }: GroupRouter, name: string | null): Rejection | null {
  if (name === null || assignors.has(name)) return null;
  const supported = inHashOrder([...assignors.keys()]).join(', ');
  const message = `ServerAssignor ${name} is not supported. Supported assignors: ${supported}.`;
  return rejected(ErrorCode.UNSUPPORTED_ASSIGNOR, message);
}

export function consumerGroupDescribe(
  router: GroupRouter,
  { request, reply, nowMs }: Call<'consumerGroupDescribe'>,
): void {
  const newDescription = newConsumerGroupDescribeResponseDescribedGroup;
  const groups = describeEach(router, request.groupIds, newDescription, describeConsumerGroup, nowMs);
  reply.send(newConsumerGroupDescribeResponse({ groups }));
}
