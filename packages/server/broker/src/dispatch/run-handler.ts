/**
 * Calls a handler and encodes its response. This is the only place where exceptions become error responses.
 *
 * Used by the dispatcher, and for requests in envelopes. If a response cannot be encoded, the request fails as if the
 * handler had thrown. That can happen when an error message quotes a long string from the client.
 * Source: kafka.server.RequestHandlerHelper.handleError.
 */

import { KafkaError, type Logger, stackOf } from '@skarab/base';
import type { ResponseChunks } from '@skarab/network';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AnyApiHandler } from './api-handler.ts';
import { withoutEmptyErrorMessages } from './empty-error-messages.ts';
import type { RequestContext } from './request-context.ts';
import { DecisionPending } from './request-decisions.ts';

/**
 * Called with the outcome of a request. `response` is one of:
 * - The encoded response.
 * - null, if the request has no response.
 * - undefined, if the request failed and no response can report the failure. The error is then passed too.
 */
export type OnResponse = (response: ResponseChunks | null | undefined, error?: unknown) => void;

/** A request and everything needed to handle it. */
interface HandledRequest {
  readonly handler: AnyApiHandler;
  readonly context: RequestContext;
  readonly request: object;
  readonly logger: Logger;
  /** Encodes a response; may throw. */
  readonly encode: (message: object) => ResponseChunks;
}

/**
 * Calls `onResponse` exactly once, synchronously or later. Never throws and leaves no promise that rejects.
 * Code path: produce, step 3 — calls the handler; turns its failures into responses.
 * Code path: fetch, step 3 — calls the handler; turns its failures into responses.
 */
export function runHandler(handled: HandledRequest, onResponse: OnResponse): void {
  const { handler, context, request, encode } = handled;
  const respond = (message: object | null): void => {
    let chunks: ResponseChunks | null;
    try {
      chunks = message === null ? null : encode(withoutEmptyErrorMessages(handler.api, message));
    } catch (error) {
      // Wrap the encoder's error, whose code might blame the client although the request was valid.
      fail(new Error('response cannot be encoded', { cause: error }));
      return;
    }
    deliver(handled, onResponse, chunks);
  };

  const fail = (error: unknown): void => {
    // Unwrap the cause, because the controller wraps errors thrown by its callbacks in an `ApiError`.
    const cause = error instanceof ApiError ? error.cause : error;
    if (cause instanceof DecisionPending) void cause.decided.then(run);
    else deliver(handled, onResponse, errorResponse(handled, error), error);
  };

  const run = (): void => {
    let result: unknown;
    try {
      result = handler.handle(context, request);
    } catch (error) {
      fail(error);
      return;
    }
    if (result instanceof Promise) result.then(respond, fail);
    else respond(result as object | null);
  };

  run();
}

/**
 * Encodes the error response for a request that has failed. Returns undefined if the API has no such response, or if
 * encoding it fails.
 */
function errorResponse(handled: HandledRequest, error: unknown): ResponseChunks | null | undefined {
  const { handler, context, request, encode } = handled;
  if (!(error instanceof KafkaError)) log(handled, error, 'handler failed');
  const code = error instanceof ApiError ? error.errorCode : ErrorCode.UNKNOWN_SERVER_ERROR;
  const text = error instanceof ApiError ? textOf(error) : null;
  try {
    const message = handler.failure?.(request, code, context, text);
    return message === undefined || message === null
      ? message
      : encode(withoutEmptyErrorMessages(handler.api, message));
  } catch (second) {
    log(handled, second, 'the error response cannot be encoded either');
    return undefined;
  }
}

/** Passes the outcome of a request to `onResponse`, and closes the connection if `onResponse` throws. */
function deliver(
  handled: HandledRequest,
  onResponse: OnResponse,
  response: ResponseChunks | null | undefined,
  error?: unknown,
): void {
  try {
    onResponse(response, error);
  } catch (second) {
    log(handled, second, 'cannot send a response');
    handled.context.connection.close('a response could not be sent');
  }
}

function log({ context, logger }: HandledRequest, error: unknown, text: string): void {
  const { apiKey, apiVersion } = context;
  logger.error({ apiKey, apiVersion, error: stackOf(error) }, text);
}

/** Returns the error's message, or null if the message only repeats the error code. */
function textOf(error: ApiError): string | null {
  return error.message === error.code ? null : error.message;
}
