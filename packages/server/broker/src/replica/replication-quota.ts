/**
 * Limits the replication rate of throttled replicas. The rate is measured over several consecutive time windows.
 *
 * Callers apply the limit only to replicas that are out of sync, so throttling never removes a replica from the ISR.
 * This class does no I/O, and gets the time as an argument.
 * Source: KIP-73, kafka.server.ReplicationQuotaManager, org.apache.kafka.common.metrics.stats.SimpleRate.
 */
import type { ThrottledReplicas } from '@skarab/config';

interface QuotaWindows {
  /** `replication.quota.window.num`. */
  readonly count: number;
  /** `replication.quota.window.size.seconds`, in milliseconds. */
  readonly sizeMs: number;
}

interface Window {
  readonly startMs: number;
  bytes: number;
}

export class ReplicationQuota {
  readonly #nodeId: number;
  readonly #windows: QuotaWindows;
  readonly #throttled = new Map<string, '*' | ReadonlySet<number>>();
  readonly #samples: Window[] = [];
  #bytesPerSecond = Number.POSITIVE_INFINITY;

  constructor(nodeId: number, windows: QuotaWindows) {
    this.#nodeId = nodeId;
    this.#windows = windows;
  }

  /**
   * Sets the limit. Depending on the quota, it comes from `leader.replication.throttled.rate`,
   * `follower.replication.throttled.rate` or `replica.alter.log.dirs.io.max.bytes.per.second`.
   */
  setRate(bytesPerSecond: number): void {
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Sets the throttled replicas of a topic. Entries for replicas on other brokers are ignored. */
  setThrottled(topic: string, replicas: ThrottledReplicas): void {
    if (replicas === '*') this.#throttled.set(topic, '*');
    else {
      const own = replicas.filter(({ brokerId }) => brokerId === this.#nodeId).map(({ partition }) => partition);
      if (own.length > 0) this.#throttled.set(topic, new Set(own));
      else this.#throttled.delete(topic);
    }
  }

  isThrottled(topic: string, partition: number): boolean {
    const partitions = this.#throttled.get(topic);
    return partitions !== undefined && (partitions === '*' || partitions.has(partition));
  }

  /** Adds bytes of throttled replicas to the measured rate. */
  record(bytes: number, nowMs: number): void {
    const { count, sizeMs } = this.#windows;
    const last = this.#samples.at(-1);
    if (last !== undefined && nowMs - last.startMs < sizeMs) last.bytes += bytes;
    else this.#samples.push({ startMs: nowMs, bytes });
    while (this.#samples.length > count) this.#samples.shift();
  }

  isExceeded(nowMs: number): boolean {
    return this.#bytesPerSecond !== Number.POSITIVE_INFINITY && this.measuredRate(nowMs) > this.#bytesPerSecond;
  }

  /** Returns the current replication rate of the throttled replicas, in bytes per second. */
  measuredRate(nowMs: number): number {
    const { count, sizeMs } = this.#windows;
    while (this.#samples[0] !== undefined && nowMs - this.#samples[0].startMs >= count * sizeMs) this.#samples.shift();
    const oldest = this.#samples[0];
    if (oldest === undefined) return 0;
    const bytes = this.#samples.reduce((sum, sample) => sum + sample.bytes, 0);
    return (bytes * 1000) / Math.max(nowMs - oldest.startMs, sizeMs);
  }

  /** Returns whether replication of this partition must wait: it is throttled, and the limit is exceeded. */
  shouldThrottle(topic: string, partition: number, nowMs: number): boolean {
    return this.#throttled.size > 0 && this.isThrottled(topic, partition) && this.isExceeded(nowMs);
  }
}

/** The replication quotas of a broker. `alterLogDirs` applies to all moves between log directories (KIP-113). */
export interface ReplicationQuotas {
  readonly leader: ReplicationQuota;
  readonly follower: ReplicationQuota;
  readonly alterLogDirs: ReplicationQuota;
}
