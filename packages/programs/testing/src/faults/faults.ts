/** The faults that a test scripts for its brokers. */
import type { ApiRequests, ErrorCode } from '@skarab/protocol';
import type { RequestFilter } from './request-filter.ts';

/** The name of an API: 'Produce', 'Fetch', 'JoinGroup' … */
export type ApiName = keyof ApiRequests;
/** The name of a Kafka error: 'NOT_LEADER_OR_FOLLOWER' … */
export type ErrorName = keyof typeof ErrorCode;

/** The requests to which a fault applies. */
export interface FaultOptions<Api extends ApiName = ApiName> extends RequestFilter<Api> {
  /** How many requests the fault applies to. With `Infinity`, it applies until `clear()` is called. Default: 1. */
  readonly times?: number;
}

/** Each request uses up at most one fault: the first one that matches, in the order in which they were added. */
export interface Faults {
  /**
   * Responds to the next request of `api` with `error` instead of handling it. If the third argument is a number, that
   * many requests fail.
   *
   * With the option `topic` or `partition`, only that topic or partition fails, and the rest of the request is handled.
   * If the API has no per-topic errors, as with ShareFetch, the whole request fails.
   */
  fail<Api extends ApiName>(api: Api, error: ErrorName, options?: number | FaultOptions<Api>): this;
  /**
   * Delays the next request of `api` by `delayMs`. If the third argument is a number, that many requests are delayed.
   */
  delay<Api extends ApiName>(api: Api, delayMs: number, options?: number | FaultOptions<Api>): this;
  /**
   * Closes the connection when the next request of `api` arrives, without handling the request. If the second argument
   * is a number, this happens for that many requests.
   */
  dropConnection<Api extends ApiName>(api: Api, options?: number | FaultOptions<Api>): this;
  /** Removes all faults. */
  clear(): void;
  /** Describes each fault that still waits for requests. Empty once all faults have been used. */
  readonly pending: string[];
}
