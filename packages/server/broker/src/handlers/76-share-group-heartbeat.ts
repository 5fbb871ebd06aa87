/**
 * ShareGroupHeartbeat (76), version 1: lets a member join, stay in or leave a share group, and returns its assignment
 * (KIP-932).
 *
 * Fails with UNSUPPORTED_VERSION if share.version is 0.
 */
import { ErrorCode, shareGroupHeartbeatApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import { groupHandler } from './group-handler.ts';

export const shareGroupHeartbeatHandler = (groups: GroupCoordinatorHost, consumers: ShareConsumers) =>
  groupHandler(shareGroupHeartbeatApi, 'shareGroupHeartbeat', groups, (context, request, reject) => {
    const { groupId, memberId } = request;
    const errorCode = consumers.checkMember(groupId, memberId, (group) => context.isAuthorized('READ', 'GROUP', group));
    if (errorCode !== ErrorCode.NONE) return reject(errorCode);
    const topics = request.subscribedTopicNames ?? [];
    if (!topics.every((topic) => context.isAuthorized('DESCRIBE', 'TOPIC', topic)))
      return reject(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    return groups.send('shareGroupHeartbeat', context, request);
  });
