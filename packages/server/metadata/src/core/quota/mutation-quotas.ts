/**
 * The quota of partition mutations, `controller_mutation_rate`, enforced by the active controller.
 *
 * - For newer request versions, the quota is strict: a request is rejected if no permits are left. A request that
 *   starts with at least one permit left may still exceed the quota.
 * - Requests of older versions are always processed, and the client is throttled afterwards.
 *
 * This class does no I/O, and gets the time as an argument.
 * Source: KIP-599, org.apache.kafka.server.quota.ControllerMutationQuotaManager, StrictControllerMutationQuota,
 * PermissiveControllerMutationQuota.
 */
import { SampledRate } from '@skarab/network';
import type { ClientQuotasImage } from '../image/client-quotas-image.ts';
import { ClientQuotaLimits, type QuotaClient } from './client-quota-limits.ts';
import { TokenBucket } from './token-bucket.ts';

const KEY = 'controller_mutation_rate';
const MIN_PURGE_SIZE = 64;

/** The mutation quota as it applies to one request. */
interface MutationQuota {
  /**
   * Charges created or deleted partitions to the quota. Returns null if the quota allows them, and otherwise the number
   * of milliseconds to wait.
   */
  charge(partitionCount: number, nowMs: number): number | null;
  /** Returns the throttle time of the response in milliseconds. */
  throttleMs(nowMs: number): number;
}

/** The usage of one mutation quota by the clients that share it. */
export interface MutationUsage {
  /** Null if the quota is shared by all users. */
  readonly user: string | null;
  /** Null if the quota is shared by all client IDs. */
  readonly clientId: string | null;
  /** Created and deleted partitions per second. */
  readonly perSecond: number;
  /** The permits that are left. Negative if clients have exceeded the quota. */
  readonly tokens: number;
  /** Average of the recent throttle times, in milliseconds; 0 if there were none. */
  readonly throttleMs: number;
}

/** Kafka's default sample windows for metrics. Source: org.apache.kafka.common.metrics.MetricConfig. */
const METRIC_WINDOWS = { count: 2, sizeMs: 30_000 };

/** A token bucket that also measures the rate at which permits are taken. */
class MeasuredBucket extends TokenBucket {
  limit = 0;
  readonly taken = new SampledRate(METRIC_WINDOWS);
  readonly throttles = new SampledRate(METRIC_WINDOWS);
  readonly throttleMs = new SampledRate(METRIC_WINDOWS);

  override take(count: number, ratePerSecond: number, nowMs: number): void {
    super.take(count, ratePerSecond, nowMs);
    this.taken.record(count, nowMs);
  }

  onThrottled(throttleMs: number, nowMs: number): void {
    this.throttles.record(1, nowMs);
    this.throttleMs.record(throttleMs, nowMs);
  }

  averageThrottleMs(nowMs: number): number {
    const throttles = this.throttles.perSecond(nowMs);
    return throttles === 0 ? 0 : Math.round(this.throttleMs.perSecond(nowMs) / throttles);
  }
}

export class MutationQuotas {
  readonly #burstSeconds: number;
  readonly #buckets = new Map<string, MeasuredBucket>();
  #image: ClientQuotasImage | undefined;
  #limits: ClientQuotaLimits | undefined;
  #purgeAt = MIN_PURGE_SIZE;

  /** `burstSeconds` is `controller.quota.window.num` × `controller.quota.window.size.seconds`. */
  constructor(burstSeconds: number) {
    this.#burstSeconds = burstSeconds;
  }

  /** Returns the quota that applies to a request, if any. */
  of(image: ClientQuotasImage, client: QuotaClient, isStrict: boolean, nowMs: number): MutationQuota | undefined {
    if (this.#image !== image) this.#limits = new ClientQuotaLimits(image, KEY);
    this.#image = image;
    const found = this.#limits?.find(client);
    if (found === undefined) return undefined;
    const { limit, sharedBy } = found;
    return quotaOf(this.#bucket(sharedBy, limit, nowMs), limit, isStrict);
  }

  /** Yields the usage of each quota that clients have used lately. */
  *usage(nowMs: number): Generator<MutationUsage> {
    for (const [key, bucket] of this.#buckets) {
      const [user, clientId] = JSON.parse(key) as [string | null, string | null];
      const tokens = bucket.tokens(bucket.limit, nowMs);
      yield {
        user,
        clientId,
        tokens,
        perSecond: bucket.taken.perSecond(nowMs),
        throttleMs: bucket.averageThrottleMs(nowMs),
      };
    }
  }

  #bucket(sharedBy: string, limit: number, nowMs: number): MeasuredBucket {
    let bucket = this.#buckets.get(sharedBy);
    if (bucket === undefined) {
      this.#purge(limit, nowMs);
      bucket = new MeasuredBucket(this.#burstSeconds);
      this.#buckets.set(sharedBy, bucket);
    }
    bucket.limit = limit;
    return bucket;
  }

  /**
   * Removes the buckets that are full, because a full bucket is the same as a newly created one. The purge runs only
   * when the number of buckets has doubled since the last purge.
   */
  #purge(limit: number, nowMs: number): void {
    if (this.#buckets.size < this.#purgeAt) return;
    for (const [key, bucket] of this.#buckets) if (bucket.isFull(limit, nowMs)) this.#buckets.delete(key);
    this.#purgeAt = Math.max(MIN_PURGE_SIZE, 2 * this.#buckets.size);
  }
}

function quotaOf(bucket: MeasuredBucket, limit: number, isStrict: boolean): MutationQuota {
  let owedMs = 0;
  let owedSinceMs = 0;

  return {
    charge: (partitionCount, nowMs) => {
      if (!isStrict) bucket.take(partitionCount, limit, nowMs);
      const debtMs = bucket.debtMs(limit, nowMs);
      if (debtMs > 0) {
        owedMs = debtMs;
        owedSinceMs = nowMs;
      }
      if (!isStrict) return null;
      if (debtMs > 0) return debtMs;
      bucket.take(partitionCount, limit, nowMs);
      return null;
    },
    throttleMs: (nowMs) => {
      const throttleMs = Math.max(0, Math.round(owedMs - (nowMs - owedSinceMs)));
      if (throttleMs > 0) bucket.onThrottled(throttleMs, nowMs);
      return throttleMs;
    },
  };
}
