/**
 * Routes requests of the classic protocol by the type of their group, because members of a consumer group may use the classic protocol as well.
 *
 * Source: GroupMetadataManager (classicGroupJoin, classicGroupSync, classicGroupHeartbeat, classicGroupLeave).
 */
import {
  ErrorCode,
  type HeartbeatRequest,
  type HeartbeatResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  newJoinGroupResponse,
  type SyncGroupRequest,
  type SyncGroupResponse,
} from '@skarab/protocol';
import { nothing, type Verdict } from '../runtime/decision.ts';
import { heartbeat } from './classic/heartbeat.ts';
import { type JoinParts, joinGroup } from './classic/join-group.ts';
import type { Joining } from './classic/joining.ts';
import { leaveGroup } from './classic/leave-group.ts';
import type { RebalanceParts } from './classic/rebalance.ts';
import { syncGroup } from './classic/sync-group.ts';
import { joinConsumerGroup } from './consumer/classic-join.ts';
import {
  heartbeatToConsumerGroup,
  leaveConsumerGroupAsClassic,
  syncConsumerGroup,
} from './consumer/classic-member-requests.ts';
import { ConsumerGroup } from './consumer/consumer-group.ts';
import type { FencingParts } from './consumer/fence-members.ts';
import type { HeartbeatParts } from './consumer/heartbeat.ts';
import type { GroupRecord } from './records/group-record.ts';
import type { Reply } from './reply.ts';
import { StreamsGroup } from './streams/streams-group.ts';
import { endInitialWait } from './streams/target-tasks.ts';

/** Decides a JoinGroup. An empty consumer or streams group is replaced by a classic group. */
export function classicJoin(parts: JoinParts & HeartbeatParts, joining: Joining): Verdict<null, GroupRecord> {
  const group = parts.registry.get(joining.request.groupId);
  if (group instanceof ConsumerGroup)
    return group.isEmpty ? joinGroup(parts, joining) : joinConsumerGroup(parts, group, joining);
  if (group instanceof StreamsGroup && group.isEmpty) {
    endInitialWait(parts, group.groupId);
    return joinGroup(parts, joining);
  }
  if (group === undefined || group.type === 'classic') return joinGroup(parts, joining);
  joining.reply.send(newJoinGroupResponse({ errorCode: ErrorCode.INCONSISTENT_GROUP_PROTOCOL }));
  return nothing;
}

export function classicSync(
  parts: RebalanceParts & FencingParts,
  request: SyncGroupRequest,
  reply: Reply<SyncGroupResponse>,
  nowMs: number,
): Verdict<null, GroupRecord> {
  const group = parts.registry.get(request.groupId);
  if (group instanceof ConsumerGroup && !group.isEmpty) return syncConsumerGroup(parts, group, request, reply, nowMs);
  return syncGroup(parts, request, reply);
}

export function classicHeartbeat(
  parts: FencingParts,
  request: HeartbeatRequest,
  nowMs: number,
): Verdict<HeartbeatResponse, GroupRecord> {
  const group = parts.registry.get(request.groupId);
  if (group instanceof ConsumerGroup) return heartbeatToConsumerGroup(parts, group, request, nowMs);
  return heartbeat(parts, request, nowMs);
}

/** Decides a LeaveGroup with a list of members, the form of version 3 and above. */
export function classicLeave(
  parts: FencingParts,
  request: LeaveGroupRequest,
  nowMs: number,
): Verdict<LeaveGroupResponse, GroupRecord> {
  const group = parts.registry.get(request.groupId);
  if (group instanceof ConsumerGroup) return leaveConsumerGroupAsClassic(parts, group, request, nowMs);
  return leaveGroup(parts, request, nowMs);
}
