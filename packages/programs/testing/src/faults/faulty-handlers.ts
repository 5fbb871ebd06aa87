/**
 * Handlers that respond late, with an error, or not at all.
 */
import { sleep } from '@skarab/base';
import type { AnyApiHandler, RequestContext } from '@skarab/broker';
import type { ErrorCode } from '@skarab/protocol';
import { mergeResponses, respondsPerTopic } from './partial-response.ts';

/** A request that is split in two. `failing` has the selected topics and partitions, and `others` has the rest. */
export interface RequestSelection {
  readonly failing: object;
  readonly others: object;
}

export function delayedHandler(handler: AnyApiHandler, delayMs: number): AnyApiHandler {
  return {
    ...handler,
    handle: async (context, request) => {
      await sleep(context.clock, delayMs);
      return handler.handle(context, request);
    },
  };
}

export function closingHandler(handler: AnyApiHandler): AnyApiHandler {
  return { ...handler, handle: closeConnection };
}

/**
 * Returns a handler that fails the selected topics and partitions of each request.
 *
 * - If the API's response has no error code for each topic, the whole request fails.
 * - If the response cannot carry any error, the handler closes the connection.
 */
export function failingHandler(
  handler: AnyApiHandler,
  errorCode: ErrorCode,
  partsOf: (request: object) => RequestSelection | undefined,
): AnyApiHandler {
  const fail = (context: RequestContext, request: object): object | null =>
    handler.failure?.(request, errorCode, context, null) ?? closeConnection(context);
  return {
    ...handler,
    handle: async (context, request) => {
      const parts = partsOf(request);
      const failure = parts === undefined ? null : handler.failure?.(parts.failing, errorCode, context, null);
      if (parts === undefined || !failure || !respondsPerTopic(failure)) return fail(context, request);
      const response = await handler.handle(context, parts.others);
      return response === null ? null : mergeResponses(response, failure);
    },
  };
}

function closeConnection({ connection }: RequestContext): null {
  connection.close();
  return null;
}
