/**
 * ShareGroupDescribe (77), version 1: returns the epochs, state and members of share groups (KIP-932).
 *
 * Fails with UNSUPPORTED_VERSION if share.version is 0.
 *
 * The client must also be allowed to DESCRIBE each topic that is assigned to members.
 */
import {
  type ShareGroupDescribeResponseDescribedGroup as DescribedGroup,
  ErrorCode,
  newShareGroupDescribeResponseDescribedGroup as newDescribedGroup,
  newShareGroupDescribeResponse,
  type ShareGroupDescribeRequest,
  type ShareGroupDescribeResponse,
  shareGroupDescribeApi,
} from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import { describeAuthorizedGroups } from './authorized-groups.ts';

export function shareGroupDescribeHandler(
  coordinator: GroupRequestsPort,
  consumers: ShareConsumers,
): ApiHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse> {
  return {
    api: shareGroupDescribeApi,
    handle: async (context, request) => {
      if (!consumers.isEnabled)
        return coordinator.refuse('shareGroupDescribe', request, ErrorCode.UNSUPPORTED_VERSION, context.apiVersion);
      const groups = await describeAuthorizedGroups(context, request, {
        describe: async (groupIds) =>
          (await coordinator.send('shareGroupDescribe', context, { ...request, groupIds })).groups,
        newGroup: newDescribedGroup,
        topicsOf,
        topicsMessage: 'The group has described topic(s) that the client is not authorized to describe.',
      });
      return newShareGroupDescribeResponse({ groups });
    },
    failure: (request, errorCode, context) =>
      coordinator.refuse('shareGroupDescribe', request, errorCode, context.apiVersion),
  };
}

function topicsOf({ members }: DescribedGroup): string[] {
  return members.flatMap(({ assignment }) => assignment.topicPartitions).map(({ topicName }) => topicName);
}
