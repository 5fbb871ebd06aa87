/** The interface that every API handler in `handlers/` implements, and that the dispatcher calls. */
import type { Api, ErrorCode } from '@skarab/protocol';
import type { RequestContext } from './request-context.ts';

/** Handles the requests of one API, in all of its versions. */
export interface ApiHandler<Request extends object, Response extends object> {
  readonly api: Api<Request, Response>;
  /**
   * True if a request may start before earlier requests of this API on the same connection have finished (Produce
   * only).
   */
  readonly overlaps?: boolean;
  /**
   * True if the request frame's buffer can be reused after the response. The handler must then call `holdMemory` for
   * every view of the buffer that it keeps longer.
   */
  readonly recyclesFrame?: boolean;
  /**
   * Returns true if a request comes from a broker, and is therefore exempt from quotas. Only Fetch needs this, because
   * both brokers and clients send it.
   */
  isFromBroker?(request: Request): boolean;
  /**
   * Authorizes the request, calls the component that does the work, and builds the response. Returns null if the
   * request has no response (acks=0). If the handler throws, the dispatcher responds with the result of `failure`, or
   * closes the connection if the handler has no `failure`.
   */
  handle(context: RequestContext, request: Request): Response | null | Promise<Response | null>;
  /**
   * Builds the error response for a request that failed as a whole. Not defined for APIs that have no such response.
   */
  failure?(request: Request, errorCode: ErrorCode, context: RequestContext, message: string | null): Response | null;
}

/** The handler type for an API's request and response types, such as `HandlerOf<typeof fetchApi>`. */
export type HandlerOf<A> =
  A extends Api<infer Request extends object, infer Response extends object> ? ApiHandler<Request, Response> : never;

/** A handler without the static types of its messages. */
export type AnyApiHandler = ApiHandler<object, object>;
