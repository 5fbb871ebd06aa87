/**
 * Decides a heartbeat with which a member leaves its streams group, for good or until it restarts.
 *
 * Source: GroupMetadataManager (streamsGroupLeave, streamsGroupStaticMemberGroupLeave).
 */
import { newStreamsGroupHeartbeatResponse, type StreamsGroupHeartbeatRequest } from '@skarab/protocol';
import { NO_EPOCH_TASKS } from '@skarab/protocol/streams';
import { decided, type Verdict } from '../../runtime/decision.ts';
import type { StreamsHeartbeatResult } from '../group-requests.ts';
import { STATIC_LEAVE_EPOCH } from '../member-epoch.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { streamsCurrentRecord } from '../records/streams-group-records.ts';
import { wrongGroup } from '../rejections.ts';
import { fenceStreamsMember } from './fence.ts';
import { existingStreamsMember } from './group-to-join.ts';
import type { StreamsSessionDependencies } from './sessions.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';

export function leaveStreamsGroup(
  deps: StreamsSessionDependencies,
  request: StreamsGroupHeartbeatRequest,
): Verdict<StreamsHeartbeatResult, GroupRecord> {
  const { groupId, memberId, memberEpoch } = request;
  const group = deps.registry.get(groupId);
  if (!(group instanceof StreamsGroup)) return wrongGroup(group, groupId, 'streams');
  if (request.shutdownApplication) group.requestShutdown(memberId);
  const member = existingStreamsMember(group, request);
  if ('kind' in member) return member;
  const response = newStreamsGroupHeartbeatResponse({ memberId, memberEpoch, status: [] });
  const result = { response, topicsToCreate: [] };
  if (memberEpoch !== STATIC_LEAVE_EPOCH) return fenceStreamsMember(deps, group, member, result);
  return decided([streamsCurrentRecord(groupId, awayMember(member))], result);
}

/**
 * The member keeps its tasks until its session ends. They get the epoch 0, so that its successor can commit for them.
 */
function awayMember(member: StreamsMember): StreamsMember {
  const active = new Map(
    [...member.assigned.active].map(([id, epochs]) => [id, new Map([...epochs.keys()].map((task) => [task, 0]))]),
  );
  return {
    ...member,
    memberEpoch: STATIC_LEAVE_EPOCH,
    assigned: { ...member.assigned, active },
    pendingRevocation: NO_EPOCH_TASKS,
  };
}
