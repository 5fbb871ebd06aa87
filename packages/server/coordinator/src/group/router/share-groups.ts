/**
 * Forwards ShareGroupHeartbeat, ShareGroupDescribe and operations on share states to the shard of their group, and
 * builds the responses.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService (shareGroupHeartbeat, shareGroupDescribe,
 * deleteShareGroups).
 */
import {
  type ErrorCode,
  newShareGroupDescribeResponse,
  newShareGroupDescribeResponseDescribedGroup,
  newShareGroupHeartbeatResponse,
  type ShareGroupHeartbeatRequest,
} from '@skarab/protocol';
import type { Rejection } from '../../runtime/decision.ts';
import { LEAVE_EPOCH } from '../member-epoch.ts';
import { describeShareGroup } from '../share/describe.ts';
import { shareGroupHeartbeat as decideHeartbeat, type ShareStates } from '../share/heartbeat.ts';
import { beginStateDeletion, initializedStates, onStatesInitialized, type StatesToDelete } from '../share/states.ts';
import { writeErrorToResponse } from '../write-error.ts';
import { type Call, either, type GroupRouter } from './call.ts';
import { describeEach } from './describe.ts';
import { invalidRequest, validateNotBlank } from './invalid-request.ts';

/**
 * Handles ShareGroupHeartbeat. Once the heartbeat's records are committed, asks the share coordinator to initialize any
 * missing share states.
 */
export function shareGroupHeartbeat(
  router: GroupRouter,
  { context, request, reply, nowMs }: Call<'shareGroupHeartbeat'>,
): void {
  const reject = (errorCode: ErrorCode, errorMessage: string | null): void =>
    reply.send(newShareGroupHeartbeatResponse({ errorCode, errorMessage }));
  const invalid = validateFields(request);
  if (invalid !== null) {
    reject(invalid.error, invalid.message);
    return;
  }

  router.runtime.write(
    router.partitionFor(request.groupId),
    ({ deps }) => decideHeartbeat(deps, context, request, nowMs),
    either(
      ({ response, toInitialize }) => {
        reply.send(response);
        if (toInitialize !== null) router.initializeStates(toInitialize);
      },
      (error, message) => reject(writeErrorToResponse(error), message),
    ),
    nowMs,
  );
}

function validateFields(request: ShareGroupHeartbeatRequest): Rejection | null {
  const { memberId, groupId, rackId, memberEpoch, subscribedTopicNames } = request;
  const blank =
    validateNotBlank('MemberId', memberId) ??
    validateNotBlank('GroupId', groupId) ??
    validateNotBlank('RackId', rackId);
  if (blank !== null) return blank;
  if (memberEpoch === 0 && (subscribedTopicNames ?? []).length === 0)
    return invalidRequest('SubscribedTopicNames must be set in first request.');
  return memberEpoch < LEAVE_EPOCH ? invalidRequest('MemberEpoch is invalid.') : null;
}

export function shareGroupDescribe(router: GroupRouter, { request, reply, nowMs }: Call<'shareGroupDescribe'>): void {
  const newDescription = newShareGroupDescribeResponseDescribedGroup;
  const groups = describeEach(router, request.groupIds, newDescription, describeShareGroup, nowMs);
  reply.send(newShareGroupDescribeResponse({ groups }));
}

type StatesReply = (states: StatesToDelete) => void;

/** Lists the partitions of a group that have a share state. */
export function shareGroupStates(router: GroupRouter, groupId: string, reply: StatesReply, nowMs: number): void {
  router.runtime.read(
    router.partitionFor(groupId),
    ({ deps }) => initializedStates(deps, groupId),
    (error, states) => reply({ errorCode: writeErrorToResponse(error), states: states ?? [] }),
    nowMs,
  );
}

/** Starts to delete a share group. Its states at the share coordinator must be deleted before the group itself. */
export function deleteShareGroupStates(router: GroupRouter, groupId: string, reply: StatesReply, nowMs: number): void {
  router.runtime.write(
    router.partitionFor(groupId),
    ({ deps }) => beginStateDeletion(deps, groupId),
    either(reply, (error) => reply({ errorCode: writeErrorToResponse(error), states: [] })),
    nowMs,
  );
}

/** Handles the share coordinator's result of initializing share states. */
export function statesInitialized(
  router: GroupRouter,
  { groupId, topics }: ShareStates,
  isDone: boolean,
  nowMs: number,
): void {
  router.runtime.submit(
    router.partitionFor(groupId),
    ({ deps }) => onStatesInitialized(deps, groupId, topics, isDone),
    nowMs,
  );
}
