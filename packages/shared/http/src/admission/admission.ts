/**
 * Decides whether a request is served, before its route sees it. It authenticates the caller, and then applies the
 * caller's limits.
 */
import type { Clock } from '@skarab/base';
import { ANONYMOUS_CALLER, type Caller } from '../caller.ts';
import type { Incoming } from '../http-port.ts';
import type { Authentication } from './authentication.ts';
import { type CallerLimits, CallerUsage } from './caller-limits.ts';

export interface AdmittedRequest {
  readonly caller: Caller;
  /**
   * Releases the request's share of the caller's limits. Call it once, when the response is sent or the client has
   * disconnected.
   */
  readonly leave: () => void;
}

export class Admission {
  readonly #authentication: Authentication | undefined;
  readonly #usage: CallerUsage | undefined;
  readonly #clock: Clock;
  readonly #onAdmitted: (incoming: Incoming) => void;

  constructor(
    authentication: Authentication | undefined,
    limits: CallerLimits | undefined,
    clock: Clock,
    onAdmitted: (incoming: Incoming) => void,
  ) {
    this.#onAdmitted = onAdmitted;
    this.#authentication = authentication;
    this.#usage = limits && new CallerUsage(limits);
    this.#clock = clock;
  }

  /**
   * Admits a request or rejects it.
   *
   * Code path: gateway-request, step 3 — authenticates the caller, and applies the caller's limits on rate and
   * concurrency.
   *
   * @throws HttpError
   */
  async enter(incoming: Incoming, address: string): Promise<AdmittedRequest> {
    const caller = (await this.#authentication?.callerOf(incoming, address)) ?? ANONYMOUS_CALLER;
    this.#onAdmitted(incoming);
    return { caller, leave: this.#usage?.enter(caller, address, this.#clock.monotonicMs()) ?? (() => {}) };
  }
}
