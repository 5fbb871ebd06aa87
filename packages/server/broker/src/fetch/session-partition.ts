/**
 * A partition in a fetch session. While its reader has everything, the partition is idle: fetches skip it, and it
 * watches its replica instead. Any change of the replica makes it active again.
 *
 * Skipping must not change a follower's place in the ISR. Suppose that a partition is idle for an hour, and then gets a
 * record. The follower was caught up at the session's last fetch, and not only an hour ago, so that fetch is credited
 * to it when the partition becomes active.
 */
import { ErrorCode } from '@skarab/protocol';
import type { FetchWatcher } from '../replica/fetch-watchers.ts';
import type { FollowerState } from '../replica/follower-state.ts';
import type { Partition } from '../replica/partition.ts';
import { type PartitionReadResult, sizeOf } from '../replica/partition-read.ts';

/** One partition of a fetch request, with the client's fetch parameters for it. */
export interface FetchPartition {
  readonly topicId: string;
  /** Null if the topic ID is unknown. */
  topic: string | null;
  readonly partition: number;
  readonly fetchOffset: number;
  readonly maxBytes: number;
  /** The leader epoch that the client knows, or -1 if the client did not send one. */
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
  /** Set once the partition is part of a session. */
  cached: SessionPartition | undefined;
}

interface Session {
  readonly active: Set<SessionPartition>;
  readonly lastUsedMs: number;
  readonly waiter: FetchWatcher | undefined;
}

export class SessionPartition implements FetchWatcher {
  requested: FetchPartition;
  /** Partitions are served in the order of their ranks. */
  rank: number;
  readonly #session: Session;
  #sentHighWatermark = -1;
  #sentLogStartOffset = -1;
  #watched: Partition | undefined;
  /** Set only while the partition is idle. */
  #follower: FollowerState | undefined;

  constructor(session: Session, requested: FetchPartition, rank: number) {
    this.#session = session;
    this.requested = requested;
    this.rank = rank;
  }

  get isWaiting(): boolean {
    return this.#session.waiter !== undefined;
  }

  /** True if an incremental response must contain this result. */
  isNew(result: PartitionReadResult): boolean {
    return (
      sizeOf(result) > 0 ||
      result.errorCode !== ErrorCode.NONE ||
      result.diverging !== undefined ||
      result.preferredReadReplica !== -1 ||
      result.highWatermark !== this.#sentHighWatermark ||
      result.logStartOffset !== this.#sentLogStartOffset
    );
  }

  onSent(result: PartitionReadResult): void {
    // A follower that gets a diverging epoch truncates its log and ignores the offsets in the response. So the session
    // must send those offsets again.
    const isApplied = result.errorCode === ErrorCode.NONE && result.diverging === undefined;
    this.#sentHighWatermark = isApplied ? result.highWatermark : -1;
    this.#sentLogStartOffset = result.logStartOffset;
  }

  /**
   * Makes the partition idle, and returns true, if reading it again would have no effect. `result` must have been read
   * just now. `replicaId` is -1 for a consumer.
   */
  becomeIdle(replica: Partition, result: PartitionReadResult, replicaId: number): boolean {
    const { logEndOffset, logStartOffset } = replica.log;
    const hasAll = this.requested.fetchOffset === logEndOffset && result.highWatermark === logEndOffset;
    if (!hasAll || this.isNew(result) || result.logStartOffset !== logStartOffset) return false;
    // Only its fetches bring a follower back into the ISR.
    if (replicaId >= 0 && replica.leadership?.isr.includes(replicaId) !== true) return false;
    // The partition may have left the session while the fetch waited for the disk.
    if (!this.#session.active.delete(this)) return false;

    this.#follower = replica.leadership?.follower(replicaId);
    this.#watched = replica;
    replica.watchers.add(this, replicaId >= 0);
    return true;
  }

  /** A waiting fetch needs the further events too, so the replica stays watched for it. */
  onChanged(): void {
    this.#follower?.onIdleFetch(this.#session.lastUsedMs);
    this.#follower = undefined;
    this.#session.active.add(this);
    if (!this.isWaiting) this.unwatch();
  }

  onReadable(bytes: number): void {
    this.onChanged();
    this.#session.waiter?.onReadable(bytes);
  }

  onInvalidated(): void {
    this.onChanged();
    this.#session.waiter?.onInvalidated();
  }

  /** Stops watching the replica. The partition must be active. */
  unwatch(): void {
    this.#watched?.watchers.remove(this);
    this.#watched = undefined;
  }

  /** Called when the partition leaves its session. */
  close(): void {
    this.onChanged();
    this.unwatch();
    this.#session.active.delete(this);
  }
}
