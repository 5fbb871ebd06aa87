/**
 * DescribeGroups (15), versions 0-6: returns the state and the members of classic groups.
 *
 * v3 KIP-430 authorized operations; v4 KIP-345 static members; v5 flexible; v6 KIP-1043 GROUP_ID_NOT_FOUND with a
 * message.
 */
import {
  describeGroupsApi,
  ErrorCode,
  newDescribeGroupsResponse,
  newDescribeGroupsResponseDescribedGroup,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { handleSlices } from '../dispatch/handle-slices.ts';
import { authorizedOperations } from '../metadata/authorized-operations.ts';
import { groupHandler } from './group-handler.ts';

export const describeGroupsHandler = (groups: GroupCoordinatorHost) =>
  groupHandler(describeGroupsApi, 'describeGroups', groups, async (context, request) => {
    const authorized = context.authorizedAmong('DESCRIBE', 'GROUP', request.groups);
    const unauthorized = request.groups
      .filter((groupId) => !authorized.has(groupId))
      .map((groupId) =>
        newDescribeGroupsResponseDescribedGroup({ groupId, errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }),
      );
    const allowed = request.groups.filter((groupId) => authorized.has(groupId));
    const described = await handleSlices(
      context,
      allowed,
      async (slice) => (await groups.send('describeGroups', context, { ...request, groups: slice })).groups,
    );

    if (context.apiVersion >= 3 && request.includeAuthorizedOperations) {
      for (const group of described) {
        if (group.errorCode === ErrorCode.NONE)
          group.authorizedOperations = authorizedOperations(context, 'GROUP', group.groupId);
      }
    }

    return newDescribeGroupsResponse({ groups: [...unauthorized, ...described] });
  });
