/**
 * An incremental fetch session: the partitions that a client reads, remembered between its requests.
 *
 * A fetch reads only the active partitions, so its cost does not depend on the number of idle ones. A partition that
 * has returned data is served last from then on, so that no partition starves. Each request advances the session's
 * epoch by one. Source: KIP-227, kafka.server.FetchSession.
 */
import type { FetchWatcher } from '../replica/fetch-watchers.ts';
import { type PartitionReadResult, sizeOf } from '../replica/partition-read.ts';
import { type FetchPartition, SessionPartition } from './session-partition.ts';

type PartitionId = Pick<FetchPartition, 'topicId' | 'topic' | 'partition'>;

const MAX_EPOCH = 0x7fffffff;

export class FetchSession {
  readonly id: number;
  readonly usesTopicIds: boolean;
  readonly isFollower: boolean;
  readonly createdMs: number;
  /** The partitions that are not idle. */
  readonly active = new Set<SessionPartition>();
  /** The fetch that is notified when an idle partition becomes readable. */
  waiter: FetchWatcher | undefined;
  lastUsedMs: number;
  epoch = 1;
  readonly #partitions = new Map<string, SessionPartition>();
  #lastRank = 0;
  #conditions: readonly unknown[] = [];

  constructor(id: number, usesTopicIds: boolean, isFollower: boolean, nowMs: number) {
    this.id = id;
    this.usesTopicIds = usesTopicIds;
    this.isFollower = isFollower;
    this.createdMs = nowMs;
    this.lastUsedMs = nowMs;
  }

  /** Number of partitions. */
  get size(): number {
    return this.#partitions.size;
  }

  /**
   * Returns the partitions to read, in the order in which they must be served. `conditions` are the values on which all
   * reads depend, such as the ACLs. If one of them has changed, the idle partitions are read too.
   */
  partitionsToRead(conditions: readonly unknown[]): FetchPartition[] {
    if (conditions.some((value, index) => value !== this.#conditions[index])) {
      this.#conditions = conditions;
      for (const partition of this.#partitions.values()) partition.onChanged();
    }
    for (const partition of this.active) partition.unwatch();
    return [...this.active].sort((a, b) => a.rank - b.rank).map(({ requested }) => requested);
  }

  /** Adds a partition to the session, or updates it. An updated partition keeps its position in the serving order. */
  put(requested: FetchPartition): SessionPartition {
    const key = this.#keyOf(requested);
    let partition = this.#partitions.get(key);
    if (partition === undefined) {
      partition = new SessionPartition(this, requested, ++this.#lastRank);
      this.#partitions.set(key, partition);
    }
    partition.requested = requested;
    requested.cached = partition;
    partition.onChanged();
    return partition;
  }

  forget(partition: PartitionId): void {
    const key = this.#keyOf(partition);
    this.#partitions.get(key)?.close();
    this.#partitions.delete(key);
  }

  /** Records that a result is being sent to the client. */
  onSent(partition: SessionPartition, result: PartitionReadResult): void {
    partition.onSent(result);
    if (sizeOf(result) > 0) partition.rank = ++this.#lastRank;
  }

  /**
   * Advances the session to the epoch that the next request must have. After the largest epoch, it wraps around to 1.
   */
  advanceEpoch(): void {
    this.epoch = this.epoch === MAX_EPOCH ? 1 : this.epoch + 1;
  }

  /** A waiting fetch gets an empty response, after which its client opens a new session. */
  close(): void {
    for (const partition of this.#partitions.values()) partition.close();
    this.#partitions.clear();
    this.waiter?.onReadable(Number.POSITIVE_INFINITY);
  }

  #keyOf({ topicId, topic, partition }: PartitionId): string {
    return `${this.usesTopicIds ? topicId : topic}\u0000${partition}`;
  }
}
