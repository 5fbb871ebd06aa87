/** Defines the type of a REST API endpoint. An endpoint's handlers are functions of the registry's state. */

import type { Steps } from '@skarab/base';
import type { RouteDetails } from '@skarab/http/api';
import type { RegistryDecision } from '../registry-decision.ts';
import type { RegistryDependencies } from '../schema-lookup.ts';
import type { ApiCall, Declaration } from './api-call.ts';

/**
 * An endpoint. Its functions throw a `RestError` to send the client an error. A function that may run long returns
 * `Steps`, so that it can yield to the event loop.
 */
export interface Endpoint<Body = unknown> extends Declaration<Body>, Pick<RouteDetails, 'statuses'> {
  readonly method: string;
  /** The path, with parameters such as `:subject`. */
  readonly path: string;
  /** A one-line summary for the OpenAPI document. */
  readonly summary: string;
  /** Serves a read, and returns the response body: a value to serialize as JSON, or a `RawText`. */
  readonly read?: (dependencies: RegistryDependencies, call: ApiCall<Body>) => unknown;
  /**
   * Returns true if later changes cannot alter a successful result of `read`. The node then responds without first
   * reading to the end of the topic.
   */
  readonly isImmutable?: (dependencies: RegistryDependencies, call: ApiCall<Body>) => boolean;
  /**
   * Returns the response if the requested change has already been made. Any node can then respond. Returns undefined if
   * the request must go to the leader.
   */
  readonly known?: (dependencies: RegistryDependencies, call: ApiCall<Body>) => unknown;
  /**
   * Returns true if the request is not idempotent. A node must not retry such a request when its outcome is unknown.
   */
  readonly isNonIdempotent?: (call: ApiCall<Body>) => boolean;
  /**
   * Serves a write, and returns the records to append with the response. It runs only on the leader. An undefined
   * `result` gives a response without a body.
   */
  readonly write?: (
    dependencies: RegistryDependencies,
    call: ApiCall<Body>,
  ) => RegistryDecision | Steps<RegistryDecision>;
}

/** Declares an endpoint with a request body, so that TypeScript infers the body's type from its schema. */
export function withBody<Body>(endpoint: Endpoint<Body> & { readonly body: unknown }): Endpoint {
  return endpoint as Endpoint;
}

/** A response body that is sent verbatim, and not serialized as JSON. */
export class RawText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Wraps the return value of an endpoint's function as `Steps`, whether it is a plain value or already a generator. */
export function* toSteps<Result>(returned: Result | Steps<Result>): Steps<Result> {
  return returned instanceof Iterator ? yield* returned as Steps<Result> : (returned as Result);
}
