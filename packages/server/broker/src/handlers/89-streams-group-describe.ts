/**
 * StreamsGroupDescribe (89), version 0: returns the epochs, topology, state and members of streams groups (KIP-1071).
 *
 * Fails with UNSUPPORTED_VERSION if streams.version is 0, or if group.coordinator.rebalance.protocols excludes the protocol.
 *
 * The client must also be allowed to DESCRIBE each topic of the topology.
 */
import {
  ErrorCode,
  newStreamsGroupDescribeResponseDescribedGroup as newDescribedGroup,
  newStreamsGroupDescribeResponse,
  type StreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponse,
  streamsGroupDescribeApi,
} from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import { describeAuthorizedGroups } from './authorized-groups.ts';
import { topologyTopics } from './topology-topics.ts';

export function streamsGroupDescribeHandler(
  coordinator: GroupRequestsPort,
  isEnabled: () => boolean,
): ApiHandler<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse> {
  return {
    api: streamsGroupDescribeApi,
    handle: async (context, request) => {
      if (!isEnabled())
        return coordinator.refuse('streamsGroupDescribe', request, ErrorCode.UNSUPPORTED_VERSION, context.apiVersion);
      const groups = await describeAuthorizedGroups(context, request, {
        describe: async (groupIds) =>
          (await coordinator.send('streamsGroupDescribe', context, { ...request, groupIds })).groups,
        newGroup: newDescribedGroup,
        topicsOf: ({ topology }) => topologyTopics(topology?.subtopologies),
        topicsMessage: 'The described group uses topics that the client is not authorized to describe.',
      });
      return newStreamsGroupDescribeResponse({ groups });
    },
    failure: (request, errorCode, context) =>
      coordinator.refuse('streamsGroupDescribe', request, errorCode, context.apiVersion),
  };
}
