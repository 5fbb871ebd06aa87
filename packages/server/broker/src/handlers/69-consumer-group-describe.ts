/**
 * ConsumerGroupDescribe (69), versions 0-1: returns the epochs, state and members of consumer groups (KIP-848).
 *
 * v1 KIP-1099 member types. Fails with UNSUPPORTED_VERSION if group.version is 0, or if
 * group.coordinator.rebalance.protocols excludes the protocol.
 *
 * The client must also be allowed to DESCRIBE each topic that is assigned to members.
 */
import {
  consumerGroupDescribeApi,
  type ConsumerGroupDescribeResponseDescribedGroup as DescribedGroup,
  ErrorCode,
  newConsumerGroupDescribeResponse,
  newConsumerGroupDescribeResponseDescribedGroup as newDescribedGroup,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { describeAuthorizedGroups } from './authorized-groups.ts';
import { groupHandler } from './group-handler.ts';

export const consumerGroupDescribeHandler = (coordinator: GroupCoordinatorHost, isEnabled: () => boolean) =>
  groupHandler(consumerGroupDescribeApi, 'consumerGroupDescribe', coordinator, async (context, request, reject) => {
    if (!isEnabled()) return reject(ErrorCode.UNSUPPORTED_VERSION);
    const groups = await describeAuthorizedGroups(context, request, {
      describe: async (groupIds) =>
        (await coordinator.send('consumerGroupDescribe', context, { ...request, groupIds })).groups,
      newGroup: newDescribedGroup,
      topicsOf,
      topicsMessage: 'The group has described topic(s) that the client is not authorized to describe.',
    });
    return newConsumerGroupDescribeResponse({ groups });
  });

function topicsOf({ members }: DescribedGroup): string[] {
  return members
    .flatMap(({ assignment, targetAssignment }) => [...assignment.topicPartitions, ...targetAssignment.topicPartitions])
    .map(({ topicName }) => topicName);
}
