/**
 * ConsumerGroupDescribe (69), versions 0-1: returns the epochs, state and members of consumer groups (KIP-848).
 *
 * v1 KIP-1099 member types. Fails with UNSUPPORTED_VERSION if group.version is 0, or if group.coordinator.rebalance.protocols excludes the protocol.
 *
 * The client must also be allowed to DESCRIBE each topic that is assigned to members.
 */
import {
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponse,
  consumerGroupDescribeApi,
  type ConsumerGroupDescribeResponseDescribedGroup as DescribedGroup,
  ErrorCode,
  newConsumerGroupDescribeResponse,
  newConsumerGroupDescribeResponseDescribedGroup as newDescribedGroup,
} from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import { describeAuthorizedGroups } from './authorized-groups.ts';

export function consumerGroupDescribeHandler(
  coordinator: GroupRequestsPort,
  isEnabled: () => boolean,
): ApiHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse> {
  return {
    api: consumerGroupDescribeApi,
    handle: async (context, request) => {
      if (!isEnabled())
        return coordinator.refuse('consumerGroupDescribe', request, ErrorCode.UNSUPPORTED_VERSION, context.apiVersion);
      const groups = await describeAuthorizedGroups(context, request, {
        describe: async (groupIds) =>
          (await coordinator.send('consumerGroupDescribe', context, { ...request, groupIds })).groups,
        newGroup: newDescribedGroup,
        topicsOf,
        topicsMessage: 'The group has described topic(s) that the client is not authorized to describe.',
      });
      return newConsumerGroupDescribeResponse({ groups });
    },
    failure: (request, errorCode, context) =>
      coordinator.refuse('consumerGroupDescribe', request, errorCode, context.apiVersion),
  };
}

function topicsOf({ members }: DescribedGroup): string[] {
  return members
    .flatMap(({ assignment, targetAssignment }) => [...assignment.topicPartitions, ...targetAssignment.topicPartitions])
    .map(({ topicName }) => topicName);
}
