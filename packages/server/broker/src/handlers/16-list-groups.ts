/**
 * ListGroups (16), versions 0-5: lists the groups that this broker coordinates.
 *
 * v3 flexible; v4 KIP-518 states and a state filter; v5 KIP-848 types and a type filter.
 */
import { listGroupsApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { groupHandler } from './group-handler.ts';

export const listGroupsHandler = (groups: GroupCoordinatorHost) =>
  groupHandler(listGroupsApi, 'listGroups', groups, async (context, request) => {
    const response = await groups.send('listGroups', context, request);
    if (context.isAuthorizedForCluster('DESCRIBE', 'if allowed')) return response;
    const groupIds = (): string[] => response.groups.map(({ groupId }) => groupId);
    context.needDecisions('DESCRIBE', 'GROUP', groupIds, 'if allowed');
    return {
      ...response,
      groups: response.groups.filter((group) => context.isAuthorized('DESCRIBE', 'GROUP', group.groupId, 'if allowed')),
    };
  });
