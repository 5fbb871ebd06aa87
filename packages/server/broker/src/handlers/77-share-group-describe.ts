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
  shareGroupDescribeApi,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import { describeAuthorizedGroups } from './authorized-groups.ts';
import { groupHandler } from './group-handler.ts';

export const shareGroupDescribeHandler = (coordinator: GroupCoordinatorHost, consumers: ShareConsumers) =>
  groupHandler(shareGroupDescribeApi, 'shareGroupDescribe', coordinator, async (context, request, reject) => {
    if (!consumers.isEnabled) return reject(ErrorCode.UNSUPPORTED_VERSION);
    const groups = await describeAuthorizedGroups(context, request, {
      describe: async (groupIds) =>
        (await coordinator.send('shareGroupDescribe', context, { ...request, groupIds })).groups,
      newGroup: newDescribedGroup,
      topicsOf,
      topicsMessage: 'The group has described topic(s) that the client is not authorized to describe.',
    });
    return newShareGroupDescribeResponse({ groups });
  });

function topicsOf({ members }: DescribedGroup): string[] {
  return members.flatMap(({ assignment }) => assignment.topicPartitions).map(({ topicName }) => topicName);
}
