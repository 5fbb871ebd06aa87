/** Reads the partitions of one fetch request under a shared byte budget. */
import { type Clock, nextTurn } from '@skarab/base';
import type { UpperBound } from '@skarab/log';
import { ErrorCode, type FetchRequest } from '@skarab/protocol';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Partition } from '../replica/partition.ts';
import {
  failedRead,
  type PartitionReadResult,
  type ReadingFollower,
  readElsewhere,
  sizeOf,
  withoutRecords,
} from '../replica/partition-read.ts';
import { preferredReadReplica, type ReplicaSelector } from '../replica/replica-selector.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { ReplicationQuota } from '../replica/replication-quota.ts';
import { FETCH_TOPIC_IDS_VERSION, type PartitionRead } from './fetch-context.ts';
import type { FetchPartition } from './session-partition.ts';

export interface FetchReaderDependencies {
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly clock: Clock;
  readonly nodeId: number;
  /** `replica.selector.class`; undefined if consumers read from leaders only. */
  readonly selectReplica: ReplicaSelector | undefined;
  /** Limits the rate at which throttled followers are served (KIP-73). */
  readonly quota: ReplicationQuota;
}

/**
 * How much may still be read from a partition, after subtracting what the request has read from its earlier partitions.
 */
interface ReadLimits {
  readonly budget: number;
  readonly minOneMessage: boolean;
  readonly mayReadRemote: boolean;
  readonly isFirstRead: boolean;
}

export const READ_COMMITTED = 1;
/** The first version in which consumers can read from followers. */
const RACK_VERSION = 11;
/** The number of partitions to read before yielding to the event loop. */
const PARTITIONS_PER_SLICE = 500;
/**
 * The maximum number of partitions with records in one response. A follower that had to append to more partitions at
 * once would block its event loop for too long.
 */
const MAX_PARTITIONS_WITH_RECORDS = 500;
/**
 * Small reads at the start of a response are copied into memory, up to about this total size. The remaining records are
 * sent directly from the segment files, so a slow client costs no memory.
 */
const MAX_COPIED_BYTES = 128 * 1024;
/**
 * One fetch reads at most about this much from remote storage, so that several fetches fit into the memory budget for
 * remote reads.
 */
const MAX_REMOTE_BYTES = 16 << 20;

export class FetchReader {
  readonly upperBound: UpperBound;
  readonly #deps: FetchReaderDependencies;
  readonly #context: RequestContext;
  readonly #request: FetchRequest;
  readonly #replicaId: number;
  readonly #isFollower: boolean;
  readonly #fromLeaderOnly: boolean;
  readonly #maxBytes: number;

  constructor(deps: FetchReaderDependencies, context: RequestContext, request: FetchRequest, maxBytes: number) {
    this.#deps = deps;
    this.#context = context;
    this.#request = request;
    this.#maxBytes = maxBytes;
    this.#replicaId = replicaIdOf(request);
    this.#isFollower = this.#replicaId >= 0;
    this.#fromLeaderOnly = this.#isFollower || context.apiVersion < RACK_VERSION;
    this.upperBound = this.#isFollower
      ? 'logEnd'
      : request.isolationLevel === READ_COMMITTED
        ? 'lastStable'
        : 'highWatermark';
  }

  /** The values on which the reads of all partitions depend. */
  get conditions(): readonly unknown[] {
    const { replicaState, rackId } = this.#request;
    const { acls } = this.#deps.metadata.image;
    return [acls, this.#context.connectionId, this.#replicaId, replicaState.replicaEpoch, rackId];
  }

  /**
   * Reads the partitions in order, and adds those that are not idle to `reads`. Yields what it must wait for: the disk,
   * or the next turn of the event loop.
   */
  *readAll(
    partitions: readonly FetchPartition[],
    isFirstRead: boolean,
    reads: PartitionRead[],
  ): Generator<Promise<void>> {
    let budget = this.#maxBytes;
    let remoteBudget = Math.min(budget, MAX_REMOTE_BYTES);
    let withRecords = 0;
    let count = 0;

    for (const requested of partitions) {
      if (++count % PARTITIONS_PER_SLICE === 0) yield nextTurn(this.#deps.clock);
      const limits = { budget, minOneMessage: withRecords === 0, mayReadRemote: remoteBudget >= 0, isFirstRead };
      let result = this.#read(requested, limits);
      while (result.cold !== undefined) {
        yield result.cold.load();
        result = this.#read(requested, limits);
      }
      if (isFirstRead && this.#becomesIdle(requested, result)) continue;

      if (result.remote !== undefined) remoteBudget -= Math.max(1, requested.maxBytes);
      const size = sizeOf(result);
      if (size > 0) withRecords++;
      budget = withRecords === MAX_PARTITIONS_WITH_RECORDS ? 0 : Math.max(0, budget - size);
      reads.push({ requested, result });
    }
  }

  #becomesIdle({ cached, topic, partition }: FetchPartition, result: PartitionReadResult): boolean {
    // Nothing reports that the decision of a remote authorizer about a topic has changed.
    if (cached === undefined || (this.#context.isRemotelyAuthorized && !this.#isFollower)) return false;
    return (
      result.read !== undefined &&
      cached.becomeIdle(this.#deps.replicas.get(topic!, partition)!, result, this.#replicaId)
    );
  }

  #read(
    requested: FetchPartition,
    { budget, minOneMessage, mayReadRemote, isFirstRead }: ReadLimits,
  ): PartitionReadResult {
    const { metadata, replicas } = this.#deps;
    if (requested.topic === null) return failedRead(ErrorCode.UNKNOWN_TOPIC_ID);

    const mayRead = this.#isFollower
      ? this.#context.isAuthorizedForCluster('CLUSTER_ACTION')
      : this.#context.isAuthorized('READ', 'TOPIC', requested.topic);
    if (!mayRead) return failedRead(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    if (metadata.topic(requested.topic)?.partitions[requested.partition] === undefined)
      return failedRead(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

    const partition = replicas.get(requested.topic, requested.partition);
    if (partition === undefined) return failedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    if (this.#context.apiVersion >= FETCH_TOPIC_IDS_VERSION && requested.topicId !== partition.topicId) {
      return failedRead(ErrorCode.INCONSISTENT_TOPIC_ID);
    }

    if (requested.maxBytes < 0 || budget < 0) return failedRead(ErrorCode.UNKNOWN_SERVER_ERROR);
    const elsewhere = this.#preferredReadReplica(partition, requested);
    if (elsewhere !== undefined) return readElsewhere(partition.log, elsewhere);

    const result = partition.read({
      fetchOffset: requested.fetchOffset,
      maxBytes: Math.min(requested.maxBytes, budget),
      minOneMessage,
      mayReadRemote,
      mayCopy: this.#maxBytes - budget < MAX_COPIED_BYTES,
      upperBound: this.upperBound,
      currentLeaderEpoch: requested.currentLeaderEpoch,
      lastFetchedEpoch: requested.lastFetchedEpoch,
      fromLeaderOnly: this.#fromLeaderOnly,
      follower: this.#isFollower ? this.#follower(requested, isFirstRead) : undefined,
    });
    return this.isThrottled(partition) ? withoutRecords(result) : result;
  }

  /**
   * Returns whether replication throttling (KIP-73) withholds this partition's records from the follower. That is the
   * case if all of these hold:
   * - The replica is throttled.
   * - The follower is out of sync.
   * - The replication quota is exceeded.
   */
  isThrottled(partition: Partition): boolean {
    if (!this.#isFollower || partition.leadership?.isr.includes(this.#replicaId) === true) return false;
    const { quota, clock } = this.#deps;
    return quota.shouldThrottle(partition.topic, partition.index, clock.monotonicMs());
  }

  /** KIP-392: returns the follower from which the consumer should read instead, or undefined. */
  #preferredReadReplica(partition: Partition, requested: FetchPartition): number | undefined {
    const { selectReplica, metadata, clock, nodeId } = this.#deps;
    if (selectReplica === undefined || this.#fromLeaderOnly) return undefined;
    if (partition.checkLeaderEpoch(requested.currentLeaderEpoch) !== ErrorCode.NONE) return undefined;
    const selection = {
      select: selectReplica,
      rackOf: (id: number) => metadata.endpoint(id, this.#context.listenerName)?.rack,
      nowMs: () => clock.monotonicMs(),
    };
    return preferredReadReplica(partition, selection, nodeId, this.#request.rackId, requested.fetchOffset);
  }

  #follower({ logStartOffset, maxBytes }: FetchPartition, isFirstRead: boolean): ReadingFollower {
    const brokerEpoch = Number(this.#request.replicaState.replicaEpoch);
    return { replicaId: this.#replicaId, brokerEpoch, logStartOffset, isFirstRead, isFull: maxBytes === 0 };
  }
}

/** Returns the broker ID of a follower, or -1 for consumers. */
export function replicaIdOf({ replicaId, replicaState }: FetchRequest): number {
  return Math.max(replicaId, replicaState.replicaId);
}
