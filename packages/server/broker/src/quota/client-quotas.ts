/**
 * Enforces the client quotas on bytes produced, bytes fetched, and request handling time.
 *
 * A throttled client gets its throttle time in the response, and its connection is muted for that time (KIP-219). Each
 * kind of quota has its own `ClientQuotaManager`.
 * Source: kafka.server.QuotaFactory.QuotaManagers, kafka.server.ClientRequestQuotaManager.
 */
import type { Clock } from '@skarab/base';
import type { ClientQuotasImage, QuotaClient } from '@skarab/metadata';
import type { RateWindows } from '@skarab/network';
import type { RequestContext } from '../dispatch/request-context.ts';
import { ClientQuotaManager, type QuotaUsage } from './client-quota-manager.ts';

interface ClientQuotasDependencies {
  readonly image: () => ClientQuotasImage;
  readonly windows: RateWindows;
  readonly clock: Clock;
}

export type QuotaKind = 'produce' | 'fetch' | 'request';

export class ClientQuotas {
  readonly #deps: ClientQuotasDependencies;
  readonly #produce: ClientQuotaManager;
  readonly #fetch: ClientQuotaManager;
  readonly #request: ClientQuotaManager;

  constructor(deps: ClientQuotasDependencies) {
    const { windows } = deps;
    this.#deps = deps;
    this.#produce = new ClientQuotaManager({ key: 'producer_byte_rate', windows });
    this.#fetch = new ClientQuotaManager({ key: 'consumer_byte_rate', windows });
    this.#request = new ClientQuotaManager({ key: 'request_percentage', windows, maxThrottleMs: windows.sizeMs });
  }

  /** False while no quota is set; callers can then skip the other methods. */
  get isEnabled(): boolean {
    return this.#deps.image().entities.size > 0;
  }

  /** Yields the usage of produce, fetch or request quotas. Units: bytes or percent per second. */
  usage(kind: QuotaKind): Iterable<QuotaUsage> {
    const managers = { produce: this.#produce, fetch: this.#fetch, request: this.#request };
    return managers[kind].usage(this.#deps.clock.monotonicMs());
  }

  /** Counts a produce request against the client's quota. Returns the throttle time in milliseconds. */
  onProduced(context: RequestContext): number {
    const { image, clock } = this.#deps;
    return this.#produce.charge(image(), clientOf(context), context.frameBytes, clock.monotonicMs());
  }

  /**
   * Charges fetched records before they are sent, and returns the throttle time. If the throttle time is not 0, the
   * charge is reversed, and the caller must not send the records.
   */
  onFetching(context: RequestContext, bytes: number): number {
    const client = clientOf(context);
    const image = this.#deps.image();
    const nowMs = this.#deps.clock.monotonicMs();
    const throttleMs = this.#fetch.charge(image, client, bytes, nowMs);
    if (throttleMs > 0) this.#fetch.refund(image, client, bytes, nowMs);
    return throttleMs;
  }

  /**
   * Counts fetched records against the client's quota, for callers that send the records even if the client is
   * throttled. Returns the throttle time in milliseconds.
   */
  onFetched(context: RequestContext, bytes: number): number {
    const { image, clock } = this.#deps;
    return this.#fetch.charge(image(), clientOf(context), bytes, clock.monotonicMs());
  }

  /** Returns how many bytes a single fetch may return without exceeding the client's quota. */
  maxFetchBytes(context: RequestContext): number {
    return this.#fetch.maxBurst(this.#deps.image(), clientOf(context));
  }

  /**
   * Charges the time for which a request blocked the event loop, and returns the throttle time. The request quota is a
   * percentage of the time of the node's single event loop thread.
   */
  onHandled(context: RequestContext, busyMs: number): number {
    const { image, clock } = this.#deps;
    return this.#request.charge(image(), clientOf(context), busyMs / 10, clock.monotonicMs());
  }
}

function clientOf({ principal, clientId }: RequestContext): QuotaClient {
  return { user: principal.name, clientId };
}
