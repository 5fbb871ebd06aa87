/**
 * ConsumerGroupHeartbeat (68), versions 0-1: lets a member join, stay in or leave a consumer group, and returns its
 * assignment (KIP-848).
 *
 * v1 subscription by regular expression, KIP-1082 member IDs from clients. Fails with UNSUPPORTED_VERSION if
 * group.version is 0, or if group.coordinator.rebalance.protocols excludes the protocol.
 */
import { consumerGroupHeartbeatApi, ErrorCode } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { groupHandler } from './group-handler.ts';

/** Code path: group-heartbeat, step 1 — authorizes and passes the request to the group coordinator. */
export const consumerGroupHeartbeatHandler = (groups: GroupCoordinatorHost, isEnabled: () => boolean) =>
  groupHandler(consumerGroupHeartbeatApi, 'consumerGroupHeartbeat', groups, (context, request, reject) => {
    if (!isEnabled()) return reject(ErrorCode.UNSUPPORTED_VERSION);
    if (!context.isAuthorized('READ', 'GROUP', request.groupId)) return reject(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    const topics = request.subscribedTopicNames ?? [];
    if (!topics.every((topic) => context.isAuthorized('DESCRIBE', 'TOPIC', topic)))
      return reject(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    return groups.send('consumerGroupHeartbeat', context, request);
  });
