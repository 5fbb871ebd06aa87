/**
 * A request that a pure state machine asks its I/O layer (the host) to send. The host calls either `onResponse` or
 * `onFailure`, exactly once.
 */
import type { KafkaError } from '@skarab/base';
import type { Api } from '@skarab/protocol';

export interface Call<Request = object, Response = object> {
  readonly api: Api<Request, Response>;
  readonly request: Request;
  /** How long to wait for the response. Default: `requestTimeoutMs`. */
  readonly timeoutMs?: number;
  onResponse(response: Response, nowMs: number): void;
  onFailure(error: KafkaError, nowMs: number): void;
}

/** A call that must go to a particular broker. */
export interface BrokerCall<Request = object, Response = object> extends Call<Request, Response> {
  readonly nodeId: number;
  /**
   * How long the broker may delay its response on purpose, as in a long poll. This time is added to `requestTimeoutMs`.
   * Default: 0.
   */
  readonly waitMs?: number;
}

/** A call of a group member. */
export interface MemberCall extends Call {
  /** The destination: the group coordinator, or any broker for metadata requests. */
  readonly to: 'coordinator' | 'any';
  /**
   * Whether the response waits for other members, as JoinGroup does. Such a request uses another connection, so that it
   * does not block offset commits.
   */
  readonly isLongPoll?: boolean;
}

export interface MemberStep {
  readonly calls: readonly MemberCall[];
  /** When to call `step` again, or Infinity if only an event can cause more work. */
  readonly wakeAtMs: number;
}
