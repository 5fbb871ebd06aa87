/**
 * StreamsGroupTopologyDescriptionUpdate (93), version 0: stores the description of a streams group's topology, which a
 * member sends when a heartbeat response asks for it (KIP-1331).
 *
 * Fails with UNSUPPORTED_VERSION without streams groups, or if group.streams.topology.description.plugin.class is not
 * set.
 */
import { streamsGroupTopologyDescriptionUpdateApi as api, ErrorCode } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { groupHandler } from './group-handler.ts';

export const streamsDescriptionUpdateHandler = (groups: GroupCoordinatorHost, isEnabled: () => boolean) =>
  groupHandler(api, 'streamsDescriptionUpdate', groups, (context, request, reject) => {
    if (!isEnabled()) return reject(ErrorCode.UNSUPPORTED_VERSION);
    if (!context.isAuthorized('READ', 'GROUP', request.groupId)) return reject(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    return groups.send('streamsDescriptionUpdate', context, request);
  });
