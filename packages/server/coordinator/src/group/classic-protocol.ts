/**
 * Routes requests of the classic protocol to the code for classic groups or for consumer groups, depending on the
 * group's type. Routing is needed because members of a consumer group may also use the classic protocol.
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
import { type JoinDependencies, joinGroup } from './classic/join-group.ts';
import type { Joining } from './classic/joining.ts';
import { leaveGroup } from './classic/leave-group.ts';
import type { RebalanceDependencies } from './classic/rebalance.ts';
import { syncGroup } from './classic/sync-group.ts';
import { joinConsumerGroup } from './consumer/classic-join.ts';
import {
  heartbeatToConsumerGroup,
  leaveConsumerGroupAsClassic,
  syncConsumerGroup,
} from './consumer/classic-member-requests.ts';
import { ConsumerGroup } from './consumer/consumer-group.ts';
import type { FencingDependencies } from './consumer/fence-members.ts';
import type { HeartbeatDependencies } from './consumer/heartbeat.ts';
import type { GroupRecord } from './records/group-record.ts';
import type { Reply } from './reply.ts';
import { StreamsGroup } from './streams/streams-group.ts';
import { endInitialWait } from './streams/target-tasks.ts';

/** Decides a JoinGroup. An empty consumer or streams group is replaced by a classic group. */
export function classicJoin(
  deps: JoinDependencies & HeartbeatDependencies,
  joining: Joining,
): Verdict<null, GroupRecord> {
  const group = deps.registry.get(joining.request.groupId);
  if (group instanceof ConsumerGroup)
    return group.isEmpty ? joinGroup(deps, joining) : joinConsumerGroup(deps, group, joining);
  if (group instanceof StreamsGroup && group.isEmpty) {
    endInitialWait(deps, group.groupId);
    return joinGroup(deps, joining);
  }
  if (group === undefined || group.type === 'classic') return joinGroup(deps, joining);
  joining.reply.send(newJoinGroupResponse({ errorCode: ErrorCode.INCONSISTENT_GROUP_PROTOCOL }));
  return nothing;
}

export function classicSync(
  deps: RebalanceDependencies & FencingDependencies,
  request: SyncGroupRequest,
  reply: Reply<SyncGroupResponse>,
  nowMs: number,
): Verdict<null, GroupRecord> {
  const group = deps.registry.get(request.groupId);
  if (group instanceof ConsumerGroup && !group.isEmpty) return syncConsumerGroup(deps, group, request, reply, nowMs);
  return syncGroup(deps, request, reply);
}

export function classicHeartbeat(
  deps: FencingDependencies,
  request: HeartbeatRequest,
  nowMs: number,
): Verdict<HeartbeatResponse, GroupRecord> {
  const group = deps.registry.get(request.groupId);
  if (group instanceof ConsumerGroup) return heartbeatToConsumerGroup(deps, group, request, nowMs);
  return heartbeat(deps, request, nowMs);
}

/** Decides a LeaveGroup. The request must list its members, as in version 3 and later. */
export function classicLeave(
  deps: FencingDependencies,
  request: LeaveGroupRequest,
  nowMs: number,
): Verdict<LeaveGroupResponse, GroupRecord> {
  const group = deps.registry.get(request.groupId);
  if (group instanceof ConsumerGroup) return leaveConsumerGroupAsClassic(deps, group, request, nowMs);
  return leaveGroup(deps, request, nowMs);
}
