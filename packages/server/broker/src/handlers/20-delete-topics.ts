/**
 * DeleteTopics (20), versions 1-6: deletes topics. The controller handles it.
 *
 * v4 flexible; v5 error messages, KIP-599 THROTTLING_QUOTA_EXCEEDED; v6 KIP-516 topic IDs.
 */
import type { ControllerApi } from '@skarab/metadata';
import { deleteTopicsApi, newDeletableTopicResult, newDeleteTopicsResponse } from '@skarab/protocol';
import { controllerContext, deleteTopicsAccess } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function deleteTopicsHandler(controller: ControllerApi): HandlerOf<typeof deleteTopicsApi> {
  return {
    api: deleteTopicsApi,
    handle: (context, request) =>
      controller.deleteTopics(controllerContext(context), request, deleteTopicsAccess(context, request)),
    failure: (request, errorCode) =>
      newDeleteTopicsResponse({
        responses: [
          ...request.topics.map(({ name, topicId }) => newDeletableTopicResult({ name, topicId, errorCode })),
          ...request.topicNames.map((name) => newDeletableTopicResult({ name, errorCode })),
        ],
      }),
  };
}
