/**
 * OffsetCommit (8), versions 2-10: stores committed offsets of a group.
 *
 * v6 leader epochs; v7 KIP-345 static members; v8 flexible; v9 KIP-848 member epochs; v10 KIP-848 topic IDs.
 */
import { planOffsetCommit, type TopicsView } from '@skarab/coordinator';
import { ErrorCode, type OffsetCommitRequest, type OffsetCommitResponse, offsetCommitApi } from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';

export function offsetCommitHandler(
  groups: GroupRequestsPort,
  topics: TopicsView,
): ApiHandler<OffsetCommitRequest, OffsetCommitResponse> {
  return {
    api: offsetCommitApi,
    handle: async (context, request) => {
      if (!context.isAuthorized('READ', 'GROUP', request.groupId)) {
        return groups.refuse('offsetCommit', request, ErrorCode.GROUP_AUTHORIZATION_FAILED, context.apiVersion);
      }
      const plan = planOffsetCommit(request, context.apiVersion, topics, (topic) =>
        context.isAuthorized('READ', 'TOPIC', topic),
      );
      return plan.finish(plan.forward === null ? null : await groups.send('offsetCommit', context, plan.forward));
    },
    failure: (request, errorCode, context) => groups.refuse('offsetCommit', request, errorCode, context.apiVersion),
  };
}
