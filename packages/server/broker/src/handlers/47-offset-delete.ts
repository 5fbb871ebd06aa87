/**
 * OffsetDelete (47), version 0: deletes committed offsets of a group for topics to which it is not subscribed (KIP-496).
 */
import { planOffsetDelete, type TopicsView } from '@skarab/coordinator';
import { ErrorCode, type OffsetDeleteRequest, type OffsetDeleteResponse, offsetDeleteApi } from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';

export function offsetDeleteHandler(
  groups: GroupRequestsPort,
  topics: TopicsView,
): ApiHandler<OffsetDeleteRequest, OffsetDeleteResponse> {
  return {
    api: offsetDeleteApi,
    handle: async (context, request) => {
      if (!context.isAuthorized('DELETE', 'GROUP', request.groupId)) {
        return groups.refuse('offsetDelete', request, ErrorCode.GROUP_AUTHORIZATION_FAILED, context.apiVersion);
      }
      const plan = planOffsetDelete(request, topics, (topic) => context.isAuthorized('READ', 'TOPIC', topic));
      return plan.finish(await groups.send('offsetDelete', context, plan.forward));
    },
    failure: (request, errorCode, context) => groups.refuse('offsetDelete', request, errorCode, context.apiVersion),
  };
}
