/**
 * Removes the members of groups as if they had left, whichever protocol they use.
 */
import {
  ApiError,
  consumerGroupHeartbeatApi,
  deleteGroupsApi,
  ErrorCode,
  leaveGroupApi,
  newConsumerGroupHeartbeatRequest,
  newDeleteGroupsRequest,
  newLeaveGroupRequest,
  newShareGroupHeartbeatRequest,
  newStreamsGroupHeartbeatRequest,
  shareGroupHeartbeatApi,
  streamsGroupHeartbeatApi,
} from '@skarab/protocol';
import type { Group } from './group.ts';

/** The epoch with which a member leaves its group. */
const LEAVE = -1;
/**
 * The DeleteGroups results that are not failures. The group may be gone already, because a group without committed
 * offsets disappears when its last member leaves. Or a running consumer may have joined it again.
 */
const DELETED: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NONE,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.NON_EMPTY_GROUP,
]);

export async function removeMembers({ groupId, type, members, coordinator }: Group): Promise<void> {
  if (type === 'classic' && members.length > 0) {
    const leaving = members.map(({ memberId, instanceId }) => ({
      memberId,
      groupInstanceId: instanceId,
      reason: null,
    }));
    await coordinator.call(leaveGroupApi, newLeaveGroupRequest({ groupId, members: leaving }));
    return;
  }
  for (const { memberId, instanceId } of members) {
    const member = { groupId, memberId, memberEpoch: LEAVE };
    if (type === 'share') await coordinator.call(shareGroupHeartbeatApi, newShareGroupHeartbeatRequest(member));
    else if (type === 'streams')
      await coordinator.call(streamsGroupHeartbeatApi, newStreamsGroupHeartbeatRequest({ ...member, instanceId }));
    else await coordinator.call(consumerGroupHeartbeatApi, newConsumerGroupHeartbeatRequest({ ...member, instanceId }));
  }
}

/**
 * Deletes a group with its committed offsets, unless a running consumer joins it again at once.
 *
 * @throws ApiError
 */
export async function deleteGroup(group: Group): Promise<void> {
  await removeMembers(group);
  const request = newDeleteGroupsRequest({ groupsNames: [group.groupId] });
  const { errorCode } = (await group.coordinator.call(deleteGroupsApi, request))!.results[0]!;
  if (!DELETED.has(errorCode)) throw new ApiError(errorCode, `cannot delete group '${group.groupId}'`);
}
