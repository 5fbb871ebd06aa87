/**
 * Enforces one kind of quota: measures what clients used in the last time windows, and throttles those above their
 * limit.
 *
 * Clients without a quota use no memory. This class does no I/O, and gets the time as an argument.
 * Source: KIP-13, KIP-55, KIP-124, org.apache.kafka.server.quota.ClientQuotaManager.
 */
import { ClientQuotaLimits, type ClientQuotasImage, type QuotaClient } from '@skarab/metadata';
import { type RateWindows, SampledRate } from '@skarab/network';
import { Summary } from '@skarab/telemetry';
import { RateTable } from './rate-table.ts';

interface ClientQuotaManagerOptions {
  /** The quota's name, for example `producer_byte_rate`. Quota values are rates per second. */
  readonly key: string;
  /** `quota.window.num` and `quota.window.size.seconds`. */
  readonly windows: RateWindows;
  /** The longest throttle time that a client can get. */
  readonly maxThrottleMs?: number;
}

/** The usage of one quota, summed over all the clients that share the quota. */
export interface QuotaUsage {
  /** Null if the quota is shared by all users. */
  readonly user: string | null;
  /** Null if the quota is shared by all client IDs. */
  readonly clientId: string | null;
  readonly perSecond: number;
  /** Average of the recent throttle times, in milliseconds; 0 if there were none. */
  readonly throttleMs: number;
}

class MeasuredRate extends SampledRate {
  /** The throttle times of this quota. Undefined until a client is first throttled. */
  throttleMs: Summary | undefined;
}

/** The largest throttle time that fits into the int32 field of a response. */
const MAX_THROTTLE_MS = 2 ** 31 - 1;

export class ClientQuotaManager {
  readonly #options: ClientQuotaManagerOptions;
  /** The measured rates by quota. Clients that share a quota also share its rate. */
  readonly #rates: RateTable<MeasuredRate>;
  #image: ClientQuotasImage | undefined;
  #limits: ClientQuotaLimits | undefined;

  constructor(options: ClientQuotaManagerOptions) {
    this.#options = options;
    this.#rates = new RateTable(() => new MeasuredRate(options.windows));
  }

  /**
   * Adds `value` to the client's usage. Returns the throttle time in milliseconds, or 0 if the client is within its
   * quota.
   */
  charge(image: ClientQuotasImage, client: QuotaClient, value: number, nowMs: number): number {
    const found = this.#limitsOf(image).find(client);
    if (found === undefined) return 0;
    const rate = this.#rates.getOrCreate(found.sharedBy, nowMs);
    rate.record(value, nowMs);
    const throttleMs = Math.min(rate.excessMs(found.limit, nowMs), this.#options.maxThrottleMs ?? MAX_THROTTLE_MS);
    if (throttleMs > 0) {
      rate.throttleMs ??= new Summary();
      rate.throttleMs.observe(throttleMs);
    }
    return throttleMs;
  }

  /** Yields the usage of each quota that clients have used lately. */
  *usage(nowMs: number): Generator<QuotaUsage> {
    for (const [key, rate] of this.#rates.entries()) {
      const [user, clientId] = JSON.parse(key) as [string | null, string | null];
      const throttleMs = rate.throttleMs?.recent(nowMs).mean ?? 0;
      yield { user, clientId, perSecond: rate.perSecond(nowMs), throttleMs: throttleMs || 0 };
    }
  }

  /** Reverses a charge made at `nowMs`. */
  refund(image: ClientQuotasImage, client: QuotaClient, value: number, nowMs: number): void {
    const found = this.#limitsOf(image).find(client);
    if (found !== undefined) this.#rates.get(found.sharedBy)?.record(-value, nowMs);
  }

  /** Returns the largest amount that an idle client can use at once without being throttled. */
  maxBurst(image: ClientQuotasImage, client: QuotaClient): number {
    const { count, sizeMs } = this.#options.windows;
    const limit = this.#limitsOf(image).find(client)?.limit ?? Number.POSITIVE_INFINITY;
    return Math.trunc((limit * (count - 1) * sizeMs) / 1000);
  }

  #limitsOf(image: ClientQuotasImage): ClientQuotaLimits {
    if (this.#limits === undefined || this.#image !== image) {
      this.#limits = new ClientQuotaLimits(image, this.#options.key);
      this.#image = image;
    }
    return this.#limits;
  }
}
