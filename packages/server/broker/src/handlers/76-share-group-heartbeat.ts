/**
 * ShareGroupHeartbeat (76), version 1: lets a member join, stay in or leave a share group, and returns its assignment (KIP-932).
 *
 * Fails with UNSUPPORTED_VERSION if share.version is 0.
 */
import {
  ErrorCode,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatApi,
} from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';

export function shareGroupHeartbeatHandler(
  groups: GroupRequestsPort,
  consumers: ShareConsumers,
): ApiHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse> {
  return {
    api: shareGroupHeartbeatApi,
    handle: (context, request) => {
      const refuse = (errorCode: ErrorCode): ShareGroupHeartbeatResponse =>
        groups.refuse('shareGroupHeartbeat', request, errorCode, context.apiVersion);
      const { groupId, memberId } = request;
      const errorCode = consumers.checkMember(groupId, memberId, (group) =>
        context.isAuthorized('READ', 'GROUP', group),
      );
      if (errorCode !== ErrorCode.NONE) return refuse(errorCode);
      const topics = request.subscribedTopicNames ?? [];
      if (!topics.every((topic) => context.isAuthorized('DESCRIBE', 'TOPIC', topic)))
        return refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      return groups.send('shareGroupHeartbeat', context, request);
    },
    failure: (request, errorCode, context) =>
      groups.refuse('shareGroupHeartbeat', request, errorCode, context.apiVersion),
  };
}
