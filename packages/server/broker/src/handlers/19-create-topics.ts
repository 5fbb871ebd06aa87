/**
 * CreateTopics (19), versions 2-7: creates topics with their partitions, replicas and configurations. The controller
 * handles it.
 *
 * v4 KIP-464 default numbers of partitions and replicas (-1); v5 flexible, KIP-525 configurations in responses; v6
 * KIP-599 THROTTLING_QUOTA_EXCEEDED; v7 KIP-516 topic IDs in responses.
 *
 * The response contains the configurations of topics for which the client has DESCRIBE_CONFIGS.
 */
import type { ControllerApi } from '@skarab/metadata';
import { createTopicsApi, newCreatableTopicResult, newCreateTopicsResponse } from '@skarab/protocol';
import { controllerContext, createTopicsAccess } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

/** Code path: create-topics, step 1 — authorizes and forwards to the controller. */
export function createTopicsHandler(controller: ControllerApi): HandlerOf<typeof createTopicsApi> {
  return {
    api: createTopicsApi,
    handle: (context, request) =>
      controller.createTopics(controllerContext(context), request, createTopicsAccess(context, request)),
    failure: (request, errorCode, _context, errorMessage) =>
      newCreateTopicsResponse({
        topics: request.topics.map(({ name }) => newCreatableTopicResult({ name, errorCode, errorMessage })),
      }),
  };
}
