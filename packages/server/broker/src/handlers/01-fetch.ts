/**
 * Fetch (1), versions 4-18: returns record batches from given offsets on, and waits up to maxWaitMs until minBytes are
 * available.
 *
 * v4 isolation level; v5 log start offset; v7 KIP-227 sessions; v9 KIP-320 leader epochs; v10 zstd; v11 KIP-392 rack;
 * v12 flexible, KIP-595 diverging epochs; v13 KIP-516 topic IDs; v15 KIP-903 replica state; v16 KIP-951 leader hints;
 * v17 directory ID; v18 KIP-1166 high watermark.
 *
 * A fetch waits up to remote.fetch.max.wait.ms for records in remote storage (KIP-405), unless its other partitions
 * already have enough data. A delayed fetch always re-reads before it responds. A consumer above consumer_byte_rate
 * gets no records and is throttled (KIP-13, KIP-219).
 */
import { type Clock, finishInTurns, finishNow, type Steps } from '@skarab/base';
import type { UpperBound } from '@skarab/log';
import {
  ApiError,
  ErrorCode,
  type FetchRequest,
  type FetchResponse,
  fetchApi,
  newFetchResponse,
} from '@skarab/protocol';
import { CLUSTER_NAME } from '@skarab/security';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { FETCH_TOPIC_IDS_VERSION, type FetchContext, resolveFetchContext } from '../fetch/fetch-context.ts';
import { FetchResponseBuilder, failedFetch, isRejected, outcomeOf } from '../fetch/fetch-response-builder.ts';
import type { FetchPartition } from '../fetch/fetch-session.ts';
import type { FetchSessionCache } from '../fetch/fetch-session-cache.ts';
import { RemoteWait } from '../fetch/remote-wait.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { FetchWatcher } from '../replica/fetch-watchers.ts';
import type { Partition } from '../replica/partition.ts';
import {
  failedRead,
  type PartitionReadResult,
  type ReadingFollower,
  readElsewhere,
  releaseRecords,
  sizeOf,
  withoutRecords,
} from '../replica/partition-read.ts';
import type { ParkedOperation, Purgatory } from '../replica/purgatory.ts';
import { preferredReadReplica, type ReplicaSelector } from '../replica/replica-selector.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { ReplicationQuota } from '../replica/replication-quota.ts';

interface FetchDependencies {
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly purgatory: Purgatory;
  readonly sessions: FetchSessionCache;
  readonly clock: Clock;
  readonly nodeId: number;
  /** `replica.selector.class`; undefined if consumers read from leaders only. */
  readonly selectReplica: ReplicaSelector | undefined;
  /** Limits the rate at which throttled followers are served (KIP-73). */
  readonly quota: ReplicationQuota;
  readonly quotas: ClientQuotas;
  /** `fetch.max.bytes` of the broker. */
  readonly maxBytes: () => number;
  /** `remote.fetch.max.wait.ms`. */
  readonly remoteWaitMs: () => number;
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

const READ_UNCOMMITTED = 0;
const READ_COMMITTED = 1;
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

/**
 * Code path: fetch, step 4 — resolves the session and reads each partition under a shared byte budget; responds or
 * parks the request.
 */
export function fetchHandler(deps: FetchDependencies): HandlerOf<typeof fetchApi> {
  return {
    api: fetchApi,
    isFromBroker: (request) => replicaIdOf(request) >= 0,
    handle: (context, request) => {
      const { isolationLevel } = request;
      if (isolationLevel !== READ_UNCOMMITTED && isolationLevel !== READ_COMMITTED)
        throw new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR);
      const nameOf = (id: string): string | null => deps.metadata.topicById(id)?.name ?? null;
      const resolved = resolveFetchContext(
        request,
        context.apiVersion,
        deps.sessions,
        nameOf,
        deps.clock.monotonicMs(),
      );
      if ('errorCode' in resolved) return newFetchResponse({ errorCode: resolved.errorCode });
      return new FetchCall(deps, context, request, resolved.context).run();
    },
    failure: (request, errorCode, context) => failedFetch(request, errorCode, context.apiVersion),
  };
}

/** One fetch request, from its first read to its response. */
class FetchCall implements FetchWatcher {
  readonly #deps: FetchDependencies;
  readonly #context: RequestContext;
  readonly #request: FetchRequest;
  readonly #fetch: FetchContext;
  readonly #replicaId: number;
  readonly #isFollower: boolean;
  readonly #fromLeaderOnly: boolean;
  readonly #hasQuota: boolean;
  readonly #upperBound: UpperBound;
  readonly #maxBytes: number;
  readonly #minBytes: number;
  #readableBytes = 0;
  #watched: Partition[] = [];
  #parked: ParkedOperation | undefined;
  #remoteWait: RemoteWait | undefined;
  /**
   * True if the request must complete as soon as it is parked. This happens when a partition changed during the first
   * read, which made the results outdated.
   */
  #mustComplete = false;
  #resolve: ((response: FetchResponse | Promise<FetchResponse>) => void) | undefined;

  constructor(deps: FetchDependencies, context: RequestContext, request: FetchRequest, fetch: FetchContext) {
    this.#deps = deps;
    this.#context = context;
    this.#request = request;
    this.#fetch = fetch;
    this.#replicaId = replicaIdOf(request);
    this.#isFollower = this.#replicaId >= 0;
    this.#fromLeaderOnly = this.#isFollower || context.apiVersion < RACK_VERSION;
    this.#upperBound = this.#isFollower
      ? 'logEnd'
      : request.isolationLevel === READ_COMMITTED
        ? 'lastStable'
        : 'highWatermark';
    this.#hasQuota = !this.#isFollower && !context.isLocal && deps.quotas.isEnabled;
    const quotaBytes = this.#hasQuota ? deps.quotas.maxFetchBytes(context) : Number.POSITIVE_INFINITY;
    this.#maxBytes = Math.min(request.maxBytes, deps.maxBytes(), quotaBytes);
    this.#minBytes = Math.min(request.minBytes, this.#maxBytes);
  }

  run(): FetchResponse | Promise<FetchResponse> {
    // Wait for the authorization decisions here. The fetch session has already been updated, so the handler must not be
    // run again for a pending decision.
    const decided = this.#context.isRemotelyAuthorized ? this.#whenDecided() : undefined;
    return decided === undefined ? this.#run() : decided.then(() => this.#run());
  }

  #whenDecided(): Promise<void> | undefined {
    if (this.#isFollower) return this.#context.whenDecided('CLUSTER_ACTION', 'CLUSTER', () => [CLUSTER_NAME]);
    return this.#context.whenDecided('READ', 'TOPIC', () => this.#fetch.partitions.flatMap(({ topic }) => topic ?? []));
  }

  #run(): FetchResponse | Promise<FetchResponse> {
    if (this.#fetch.partitions.length > PARTITIONS_PER_SLICE) return this.#runInSlices();
    const results = finishNow(this.#readAll(true));
    if (this.#isEnough(results)) return this.#respond(results);
    this.#watch();
    return this.#park(results);
  }

  /**
   * Like `#run`, but yields to the event loop while it reads. It watches the partitions before it reads them, because
   * they can change during the read.
   */
  async #runInSlices(): Promise<FetchResponse> {
    this.#watch();
    try {
      const results = await finishInTurns(this.#readAll(true), this.#deps.clock);
      if (!this.#isEnough(results)) return this.#park(results);
      this.#unwatch();
      return this.#respond(results);
    } catch (error) {
      this.#unwatch();
      throw error;
    }
  }

  #isEnough(results: readonly PartitionReadResult[]): boolean {
    let bytes = 0;
    let mustRespond = results.every(isRejected);
    let waitsForRemote = false;
    for (const result of results) {
      bytes += sizeOf(result);
      const isError = result.errorCode !== ErrorCode.NONE && !isRejected(result);
      if (isError || result.diverging !== undefined || result.preferredReadReplica >= 0) mustRespond = true;
      // Waiting for new appends would not enlarge a result from remote storage or from an older segment.
      if (sizeOf(result) > 0 && (result.remote === 'read' || result.read!.isInOlderSegment)) mustRespond = true;
      waitsForRemote ||= typeof result.remote === 'object';
    }
    this.#readableBytes += bytes;
    if (waitsForRemote && bytes === 0) return mustRespond;
    return mustRespond || this.#request.maxWaitMs <= 0 || bytes >= this.#minBytes;
  }

  #watch(): void {
    for (const { topic, partition } of this.#fetch.partitions) {
      const local = topic === null ? undefined : this.#deps.replicas.get(topic, partition);
      if (local === undefined || this.#isThrottled(local)) continue;
      this.#watched.push(local);
      local.watchers.add(this, this.#isFollower);
    }
  }

  #unwatch(): void {
    for (const partition of this.#watched) partition.watchers.remove(this);
    this.#watched = [];
    this.#remoteWait?.cancel();
  }

  /**
   * Stops watching the partitions that are read from remote storage. Otherwise any append to one of them would complete
   * the fetch before the remote read ends, and the response would be empty.
   */
  #unwatchRemote(results: readonly PartitionReadResult[]): void {
    let index = 0;
    for (const { topic, partition } of this.#fetch.partitions)
      if (results[index++]?.remote !== undefined) this.#deps.replicas.get(topic!, partition)?.watchers.remove(this);
  }

  /** Parks the request and releases `results`. The partitions are read again when the request completes. */
  #park(results: readonly PartitionReadResult[]): Promise<FetchResponse> {
    for (const result of results) releaseRecords(result);
    const { promise, resolve } = Promise.withResolvers<FetchResponse>();
    this.#resolve = resolve;
    this.#remoteWait = RemoteWait.of(results, () => this.#forceComplete());
    if (this.#remoteWait !== undefined) this.#unwatchRemote(results);
    const waitMs = this.#remoteWait === undefined ? this.#request.maxWaitMs : this.#deps.remoteWaitMs();
    this.#parked = this.#deps.purgatory.park(waitMs, () => resolve(this.#complete()));
    if (this.#mustComplete) this.#forceComplete();
    return promise;
  }

  /**
   * One write, or one fetch of a follower, often advances several partitions. The request reads them in a microtask, so
   * that its response has them all.
   */
  onReadable(bytes: number): void {
    this.#readableBytes += bytes;
    if (this.#readableBytes >= this.#minBytes && this.#unpark())
      this.#resolve!(Promise.resolve().then(() => this.#complete()));
  }

  onInvalidated(): void {
    this.#forceComplete();
  }

  #forceComplete(): void {
    if (this.#unpark()) this.#resolve!(this.#complete());
  }

  /** Returns true if the request was parked. The caller must then complete it. */
  #unpark(): boolean {
    this.#mustComplete = true;
    return this.#parked?.complete() === true;
  }

  #complete(): FetchResponse | Promise<FetchResponse> {
    this.#unwatch();
    const reading = this.#readAll(false);
    if (this.#fetch.partitions.length <= PARTITIONS_PER_SLICE) return this.#respond(finishNow(reading));
    return finishInTurns(reading, this.#deps.clock).then((results) => this.#respond(results));
  }

  /** Reads the partitions in order under a shared byte budget, one slice at a time. */
  *#readAll(isFirstRead: boolean): Steps<PartitionReadResult[]> {
    let budget = this.#maxBytes;
    let remoteBudget = Math.min(budget, MAX_REMOTE_BYTES);
    let withRecords = 0;
    const results: PartitionReadResult[] = [];

    for (const requested of this.#fetch.partitions) {
      const result = this.#read(requested, {
        budget,
        minOneMessage: withRecords === 0,
        mayReadRemote: remoteBudget >= 0,
        isFirstRead,
      });
      if (result.remote !== undefined) remoteBudget -= Math.max(1, requested.maxBytes);

      const size = sizeOf(result);
      if (size > 0) withRecords++;
      budget = withRecords === MAX_PARTITIONS_WITH_RECORDS ? 0 : Math.max(0, budget - size);
      results.push(result);
      if (results.length % PARTITIONS_PER_SLICE === 0) yield;
    }

    return results;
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
      upperBound: this.#upperBound,
      currentLeaderEpoch: requested.currentLeaderEpoch,
      lastFetchedEpoch: requested.lastFetchedEpoch,
      fromLeaderOnly: this.#fromLeaderOnly,
      follower: this.#isFollower ? this.#follower(requested, isFirstRead) : undefined,
    });
    return this.#isThrottled(partition) ? withoutRecords(result) : result;
  }

  /**
   * Returns whether replication throttling (KIP-73) withholds this partition's records from the follower. That is the
   * case if all of these hold:
   * - The replica is throttled.
   * - The follower is out of sync.
   * - The replication quota is exceeded.
   */
  #isThrottled(partition: Partition): boolean {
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

  #respond(results: readonly PartitionReadResult[]): FetchResponse {
    const { partitions } = this.#fetch;
    const throttleTimeMs = this.#hasQuota ? this.#throttleMs(results) : 0;
    if (throttleTimeMs > 0) {
      for (const result of results) releaseRecords(result);
      return newFetchResponse({ sessionId: this.#fetch.sessionId, throttleTimeMs });
    }

    const { sessionId, included } = this.#fetch.conclude(results.map(outcomeOf));
    const builder = this.#newBuilder(sessionId);
    const rejected: number[] = [];

    results.forEach((result, i) => {
      if (included[i] !== true) releaseRecords(result);
      else if (isRejected(result)) rejected.push(i);
      else {
        this.#count(partitions[i]!, result);
        builder.add(partitions[i]!, result);
      }
    });
    for (const i of rejected) builder.add(partitions[i]!, results[i]!);

    return builder.build();
  }

  #newBuilder(sessionId: number): FetchResponseBuilder {
    const { apiVersion, listenerName } = this.#context;
    const { metadata } = this.#deps;
    return new FetchResponseBuilder({ apiVersion, listenerName, upperBound: this.#upperBound, metadata, sessionId });
  }

  /**
   * Returns the throttle time if the response would exceed the consumer's quota. In an existing session, only the
   * partitions that have records count towards the response size.
   */
  #throttleMs(results: readonly PartitionReadResult[]): number {
    const { sessionId, partitions } = this.#fetch;
    const builder = this.#newBuilder(0);
    for (const [i, result] of results.entries())
      if (sessionId === 0 || sizeOf(result) > 0) builder.add(partitions[i]!, result);
    return this.#deps.quotas.onFetching(this.#context, builder.encodedSize);
  }

  /**
   * Records the bytes sent for a partition. Bytes sent to a client are added to the partition's traffic metrics. Bytes
   * sent to a throttled follower are charged to the replication quota.
   */
  #count({ topic, partition }: FetchPartition, result: PartitionReadResult): void {
    const size = sizeOf(result);
    if (size === 0 || topic === null) return;
    const { quota, clock, replicas } = this.#deps;
    const local = replicas.get(topic, partition);
    if (!this.#isFollower && local !== undefined) local.traffic.bytesOut += size;
    else if (this.#isFollower && quota.isThrottled(topic, partition)) quota.record(size, clock.monotonicMs());
  }
}

/** Returns the broker ID of a follower, or -1 for consumers. */
function replicaIdOf({ replicaId, replicaState }: FetchRequest): number {
  return Math.max(replicaId, replicaState.replicaId);
}
