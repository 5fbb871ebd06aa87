/**
 * DeleteGroups (42), versions 0-3: deletes empty groups with their committed offsets, and the persisted state of share
 * groups.
 *
 * v2 flexible; v3 an error message for each group.
 */
import { deleteGroupsApi, ErrorCode, newDeletableGroupResult, newDeleteGroupsResponse } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { handleEach } from '../dispatch/handle-each.ts';
import type { SharePersister } from '../share/share-persister.ts';
import { groupHandler } from './group-handler.ts';

export const deleteGroupsHandler = (groups: GroupCoordinatorHost, persister: SharePersister) =>
  groupHandler(deleteGroupsApi, 'deleteGroups', groups, async (context, request) => {
    const names = [...new Set(request.groupsNames)];
    const authorized = context.authorizedAmong('DELETE', 'GROUP', names);
    const unauthorized = names
      .filter((groupId) => !authorized.has(groupId))
      .map((groupId) => newDeletableGroupResult({ groupId, errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }));
    const allowed = names.filter((groupId) => authorized.has(groupId));

    const states = await handleEach(
      context,
      allowed,
      (groupId) => deleteStates(groups, persister, groupId),
      (_groupId, errorCode) => errorCode,
    );

    const kept = allowed.flatMap((groupId, index) => {
      const errorCode = states[index]!;
      return errorCode === ErrorCode.NONE ? [] : [newDeletableGroupResult({ groupId, errorCode })];
    });
    const groupsNames = allowed.filter((_, index) => states[index] === ErrorCode.NONE);
    const response = await groups.send('deleteGroups', context, { ...request, groupsNames });
    return newDeleteGroupsResponse({ results: [...unauthorized, ...kept, ...response.results] });
  });

/** Deletes the persisted state of a share group. Other types of group have no such state. */
async function deleteStates(
  groups: GroupCoordinatorHost,
  persister: SharePersister,
  groupId: string,
): Promise<ErrorCode> {
  const { errorCode, states } = await groups.beginShareGroupDeletion(groupId);
  return errorCode === ErrorCode.NONE ? persister.deleteAll(groupId, states) : errorCode;
}
