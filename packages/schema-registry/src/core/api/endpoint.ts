/**
 * One call of the REST API, as a function of the registry's state.
 */
import type { Turns } from '@skarab/base';
import type { RegistryDecision } from '../registry-decision.ts';
import type { RegistryParts } from '../schema-lookup.ts';
import type { ApiCall } from './api-call.ts';

/** The functions throw a `RestError` for the client. Those that parse many schemas return `Turns` with their result. */
export interface Endpoint {
  readonly method: string;
  /** With parameters such as `:subject`. */
  readonly path: string;
  /** Returns the body of the response: a value for JSON, or a `RawText`. */
  readonly read?: (parts: RegistryParts, call: ApiCall) => unknown;
  /** True if no change replaces what `read` has found, so that a node need not know the latest ones. */
  readonly isLasting?: (parts: RegistryParts, call: ApiCall) => boolean;
  /** Returns the response to a change that was made before, which any node knows; undefined if there may be something to change. */
  readonly known?: (parts: RegistryParts, call: ApiCall) => unknown;
  /** True if the request changes something else each time, so that a node must not repeat it. */
  readonly isUnrepeatable?: (call: ApiCall) => boolean;
  /** Decides on a change, whose result is undefined for a response without a body. Only one node at a time makes changes. */
  readonly write?: (parts: RegistryParts, call: ApiCall) => RegistryDecision | Turns<RegistryDecision>;
}

/** A response that is sent as it is. */
export class RawText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Returns what a function of an endpoint has returned as a task, which yields only between schemas. */
export function* turnsOf<Result>(returned: Result | Turns<Result>): Turns<Result> {
  return returned instanceof Iterator ? yield* returned as Turns<Result> : (returned as Result);
}
