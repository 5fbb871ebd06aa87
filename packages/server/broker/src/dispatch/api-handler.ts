/**
 * The interface of the files in `handlers/`, through which the dispatcher calls every API.
 */
import type { Api, ErrorCode } from '@skarab/protocol';
import type { RequestContext } from './request-context.ts';

/** Serves one API in all versions of its descriptor. */
export interface ApiHandler<Request extends object, Response extends object> {
  readonly api: Api<Request, Response>;
  /** True if a request may start before earlier requests of this API on the same connection have finished (Produce only). */
  readonly overlaps?: boolean;
  /** True if the frame's buffer can be reused after the response: the handler calls `holdMemory` for every view of it that it keeps longer. */
  readonly recyclesFrame?: boolean;
  /** True for requests from brokers, which are exempt from quotas, though clients may send the same API (Fetch only). */
  isFromBroker?(request: Request): boolean;
  /**
   * Authorizes, translates, calls, translates back. Returns null if the request has no response (acks=0).
   * If it throws, the dispatcher responds with `failure`, or closes the connection if there is none.
   */
  handle(context: RequestContext, request: Request): Response | null | Promise<Response | null>;
  /** Creates the response that carries a top-level error; absent for APIs without one. */
  failure?(request: Request, errorCode: ErrorCode, context: RequestContext, message: string | null): Response | null;
}

/** The handler of an API, with the types of its messages: `HandlerOf<typeof fetchApi>`. */
export type HandlerOf<A> =
  A extends Api<infer Request extends object, infer Response extends object> ? ApiHandler<Request, Response> : never;

/** A handler without the static types of its messages. */
export type AnyApiHandler = ApiHandler<object, object>;
