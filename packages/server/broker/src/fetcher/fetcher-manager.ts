/**
 * Assigns followed partitions to fetchers: `num.replica.fetchers` per leader, each with its own connection.
 *
 * A partition belongs to at most one fetcher. Fetchers without partitions are stopped.
 * Source: kafka.server.ReplicaFetcherManager, AbstractFetcherManager.
 */

import { getOrInsert } from '@skarab/base';
import { javaHashCode } from '@skarab/base/java';
import type { Partition } from '../replica/partition.ts';
import type { FollowerFetchers } from '../replica/replica-manager.ts';
import type { FetcherHost } from './fetcher-host.ts';

interface FetcherManagerOptions {
  /** `num.replica.fetchers`. */
  readonly fetcherCount: () => number;
  readonly createFetcher: (leaderId: number, fetcherId: number) => FetcherHost;
}

export class FetcherManager implements FollowerFetchers {
  readonly #options: FetcherManagerOptions;
  readonly #fetchers = new Map<string, FetcherHost>();
  readonly #fetcherOf = new Map<Partition, string>();
  #isStopped = false;

  constructor(options: FetcherManagerOptions) {
    this.#options = options;
  }

  /** The largest lag of any followed partition behind its leader's high watermark, in offsets. */
  get maxLag(): number {
    return Math.max(0, ...[...this.#fetchers.values()].map((fetcher) => fetcher.maxLag));
  }

  /** The lowest rate of fetch requests among all fetchers, per second; 0 if this broker follows no partition. */
  get minFetchRate(): number {
    const rates = [...this.#fetchers.values()].map((fetcher) => fetcher.fetchRate());
    return rates.length === 0 ? 0 : Math.min(...rates);
  }

  follow(partition: Partition): void {
    if (this.#isStopped) return;
    const { leader } = partition.registration;
    const fetcherId = fetcherIdOf(partition, this.#options.fetcherCount());
    const key = `${leader}-${fetcherId}`;
    if (this.#fetcherOf.get(partition) !== key) this.unfollow(partition);
    const fetcher = getOrInsert(this.#fetchers, key, () => this.#options.createFetcher(leader, fetcherId));
    this.#fetcherOf.set(partition, key);
    fetcher.add(partition);
  }

  unfollow(partition: Partition): void {
    const key = this.#fetcherOf.get(partition);
    if (key === undefined) return;
    this.#fetcherOf.delete(partition);
    const fetcher = this.#fetchers.get(key);
    fetcher?.remove(partition);
    if (fetcher === undefined || fetcher.size > 0) return;
    fetcher.stop();
    this.#fetchers.delete(key);
  }

  /** Call after a followed partition has written its staged records, or has removed records. */
  onLogChanged(partition: Partition): void {
    const key = this.#fetcherOf.get(partition);
    if (key !== undefined) this.#fetchers.get(key)?.onLogChanged(partition);
  }

  /** Reassigns all partitions after `num.replica.fetchers` has changed. */
  rearrange(): void {
    for (const partition of [...this.#fetcherOf.keys()]) this.follow(partition);
  }

  stop(): void {
    this.#isStopped = true;
    for (const fetcher of this.#fetchers.values()) fetcher.stop();
    this.#fetchers.clear();
    this.#fetcherOf.clear();
  }
}

/**
 * Returns the ID of the fetcher for a partition. Uses the same hash as JVM Kafka to spread a topic's partitions over
 * the fetchers.
 */
function fetcherIdOf({ topic, index }: Partition, fetcherCount: number): number {
  return Math.abs((Math.imul(31, javaHashCode(topic)) + index) | 0) % fetcherCount;
}
