/**
 * StreamsGroupDescribe (89), versions 0-1: returns the epochs, topology, state and members of streams groups
 * (KIP-1071).
 *
 * v1 the topology description (KIP-1331) and the name of the assignor (KIP-1357).
 *
 * Fails with UNSUPPORTED_VERSION if streams.version is 0, or if group.coordinator.rebalance.protocols excludes the
 * protocol.
 *
 * The client must also be allowed to DESCRIBE each topic of the topology.
 */
import {
  ErrorCode,
  newStreamsGroupDescribeResponseDescribedGroup as newDescribedGroup,
  newStreamsGroupDescribeResponse,
  streamsGroupDescribeApi,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { describeAuthorizedGroups } from './authorized-groups.ts';
import { groupHandler } from './group-handler.ts';
import { topologyTopics } from './topology-topics.ts';

export const streamsGroupDescribeHandler = (coordinator: GroupCoordinatorHost, isEnabled: () => boolean) =>
  groupHandler(streamsGroupDescribeApi, 'streamsGroupDescribe', coordinator, async (context, request, reject) => {
    if (!isEnabled()) return reject(ErrorCode.UNSUPPORTED_VERSION);
    const groups = await describeAuthorizedGroups(context, request, {
      describe: async (groupIds) =>
        (await coordinator.send('streamsGroupDescribe', context, { ...request, groupIds })).groups,
      newGroup: newDescribedGroup,
      topicsOf: ({ topology }) => topologyTopics(topology?.subtopologies),
      topicsMessage: 'The described group uses topics that the client is not authorized to describe.',
    });
    return newStreamsGroupDescribeResponse({ groups });
  });
