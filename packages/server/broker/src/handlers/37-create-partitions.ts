/**
 * CreatePartitions (37), versions 0-3: adds partitions to topics. The controller handles it.
 *
 * v2 flexible; v3 KIP-599 THROTTLING_QUOTA_EXCEEDED.
 */
import type { ControllerApi } from '@skarab/metadata';
import { createPartitionsApi, newCreatePartitionsResponse } from '@skarab/protocol';
import { controllerContext } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function createPartitionsHandler(controller: ControllerApi): HandlerOf<typeof createPartitionsApi> {
  return {
    api: createPartitionsApi,
    handle: (context, request) => {
      context.needDecisions('ALTER', 'TOPIC', () => request.topics.map(({ name }) => name));
      return controller.createPartitions(controllerContext(context), request, (topic) =>
        context.isAuthorized('ALTER', 'TOPIC', topic),
      );
    },
    failure: (request, errorCode, _context, errorMessage) =>
      newCreatePartitionsResponse({
        results: request.topics.map(({ name }) => ({ name, errorCode, errorMessage })),
      }),
  };
}
