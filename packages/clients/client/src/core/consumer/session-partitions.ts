/**
 * The partitions that a consumer fetches from one broker: those that it wants in the next request, and those of the
 * last request. Building a request takes time only for the partitions that were set or deleted since the last one.
 */
import { partitionKeyOf, partitionName, type Uuid, ZERO_UUID } from '@skarab/base';
import type { FetchPosition, PartitionLeader } from '@skarab/connections';
import type { AssignedPartition, SessionResponses } from './assigned-partition.ts';
import type { Position } from './fetched-records.ts';
import type { LastRecord } from './last-record.ts';

/** A partition in a Fetch request, with its position at the time when the request was built. */
export interface Requested {
  readonly partition: AssignedPartition;
  readonly position: Position;
  readonly leader: PartitionLeader;
  /** The record that the request fetches again, instead of the records at the position. */
  readonly recheck: LastRecord | undefined;
}

export class SessionPartitions {
  readonly #wanted = new Map<string, Requested>();
  readonly #changed = new Set<string>();
  readonly #requested = new Map<string, Requested>();
  /** The names of the requested partitions that have a topic ID, by `partitionKeyOf`. */
  readonly #names = new Map<string, string>();
  readonly #responses: SessionResponses = { count: 0, lastAtMs: 0 };

  /** Whether the next request would have no partitions. */
  get isEmpty(): boolean {
    return this.#wanted.size === 0;
  }

  /** Whether all partitions of the last request have a topic ID. */
  get hasIds(): boolean {
    return this.#names.size === this.#requested.size;
  }

  /** The partitions of the last request, including those that the session let it omit. */
  get requested(): Iterable<Requested> {
    return this.#requested.values();
  }

  set(wanted: Requested): void {
    this.#wanted.set(wanted.partition.name, wanted);
    this.#changed.add(wanted.partition.name);
  }

  /** Leaves a partition out of the next request. The response to the last request still counts for it. */
  delete(name: string): void {
    if (this.#wanted.delete(name)) this.#changed.add(name);
  }

  /** Forgets a revoked partition at once. There may be no next request, and its records must not stay in memory. */
  revoke(name: string): void {
    this.delete(name);
    this.#setRequested(name, undefined);
  }

  /** Starts the next request, and returns its changes for `FetchSessionHandler.next`. */
  takeChanges(nodeId: number, maxBytes: number): Map<string, FetchPosition | undefined> {
    const changes = new Map<string, FetchPosition | undefined>();
    for (const name of this.#changed) {
      const wanted = this.#wanted.get(name);
      this.#setRequested(name, wanted);
      changes.set(name, wanted && fetchPositionOf(wanted, nodeId, maxBytes));
    }
    this.#changed.clear();
    return changes;
  }

  /** Updates the response time of all requested partitions, because a response omits the unchanged ones. */
  onResponse(nowMs: number): void {
    this.#responses.count++;
    this.#responses.lastAtMs = nowMs;
  }

  /** Finds a partition of the last request. `topic` is empty if the response identifies topics by ID. */
  find(topic: string, topicId: Uuid, partition: number): Requested | undefined {
    const name =
      topic === '' ? this.#names.get(partitionKeyOf({ topicId, partition })) : partitionName({ topic, partition });
    return name === undefined ? undefined : this.#requested.get(name);
  }

  #setRequested(name: string, now: Requested | undefined): void {
    const before = this.#requested.get(name);
    before?.partition.leaveSession(this.#responses);
    now?.partition.joinSession(this.#responses);
    if (now === undefined) this.#requested.delete(name);
    else this.#requested.set(name, now);

    if (before?.leader.topicId === now?.leader.topicId) return;
    if (before !== undefined) this.#names.delete(keyOf(before));
    if (now !== undefined && now.leader.topicId !== ZERO_UUID) this.#names.set(keyOf(now), name);
  }
}

function keyOf({ leader: { topicId }, partition: { partition } }: Requested): string {
  return partitionKeyOf({ topicId, partition });
}

function fetchPositionOf(requested: Requested, nodeId: number, maxBytes: number): FetchPosition {
  const { partition, position, leader, recheck } = requested;
  return {
    topic: partition.topic,
    topicId: leader.topicId,
    partition: partition.partition,
    currentLeaderEpoch: leader.leaderEpoch,
    fetchOffset: (recheck ?? position).offset,
    // Send the epoch only to the leader, because a lagging follower rejects an epoch that it has not reached.
    lastFetchedEpoch: nodeId === leader.nodeId && recheck === undefined ? position.epoch : -1,
    logStartOffset: -1,
    maxBytes,
  };
}
