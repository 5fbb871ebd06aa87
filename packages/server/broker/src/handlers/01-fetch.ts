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
import { type FetchContext, type PartitionRead, resolveFetchContext } from '../fetch/fetch-context.ts';
import { FetchReader, type FetchReaderDependencies, READ_COMMITTED, replicaIdOf } from '../fetch/fetch-reader.ts';
import { FetchResponseBuilder, failedFetch, isRejected } from '../fetch/fetch-response-builder.ts';
import type { FetchSessionCache } from '../fetch/fetch-session-cache.ts';
import { RemoteWait } from '../fetch/remote-wait.ts';
import type { FetchPartition } from '../fetch/session-partition.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { FetchWatcher } from '../replica/fetch-watchers.ts';
import type { Partition } from '../replica/partition.ts';
import { type PartitionReadResult, releaseRecords, sizeOf } from '../replica/partition-read.ts';
import type { ParkedOperation, Purgatory } from '../replica/purgatory.ts';

interface FetchDependencies extends FetchReaderDependencies {
  readonly purgatory: Purgatory;
  readonly sessions: FetchSessionCache;
  readonly quotas: ClientQuotas;
  /** `fetch.max.bytes` of the broker. */
  readonly maxBytes: () => number;
  /** `remote.fetch.max.wait.ms`. */
  readonly remoteWaitMs: () => number;
}

const READ_UNCOMMITTED = 0;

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
  readonly #reader: FetchReader;
  readonly #isFollower: boolean;
  readonly #hasQuota: boolean;
  readonly #minBytes: number;
  #readableBytes = 0;
  /** The replica of each of the first reads, if it is watched. */
  #watched: (Partition | undefined)[] = [];
  /** The partitions for which a remote authorizer has decided. */
  #decided: readonly FetchPartition[] | undefined;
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
    this.#isFollower = replicaIdOf(request) >= 0;
    this.#hasQuota = !this.#isFollower && !context.isLocal && deps.quotas.isEnabled;
    const quotaBytes = this.#hasQuota ? deps.quotas.maxFetchBytes(context) : Number.POSITIVE_INFINITY;
    const maxBytes = Math.min(request.maxBytes, deps.maxBytes(), quotaBytes);
    this.#minBytes = Math.min(request.minBytes, maxBytes);
    this.#reader = new FetchReader(deps, context, request, maxBytes);
  }

  run(): FetchResponse | Promise<FetchResponse> {
    // Wait for the authorization decisions here. The fetch session has already been updated, so the handler must not be
    // run again for a pending decision.
    const decided = this.#context.isRemotelyAuthorized ? this.#whenDecided() : undefined;
    return decided === undefined ? this.#run() : decided.then(() => this.#run());
  }

  #whenDecided(): Promise<void> | undefined {
    if (this.#isFollower) return this.#context.whenDecided('CLUSTER_ACTION', 'CLUSTER', () => [CLUSTER_NAME]);
    const partitions = this.#partitions();
    this.#decided = partitions;
    return this.#context.whenDecided('READ', 'TOPIC', () => partitions.flatMap(({ topic }) => topic ?? []));
  }

  #partitions(): readonly FetchPartition[] {
    return this.#decided ?? this.#fetch.partitionsToRead(this.#reader.conditions);
  }

  #run(): FetchResponse | Promise<FetchResponse> {
    const { session } = this.#fetch;
    if (session !== undefined) session.waiter = this;
    return this.#read(true, (reads) => (this.#isEnough(reads) ? this.#respond(reads) : this.#park(reads)));
  }

  /** Reads the partitions, and calls `onRead`. That happens synchronously unless the reader has to wait. */
  #read(
    isFirstRead: boolean,
    onRead: (reads: readonly PartitionRead[]) => FetchResponse | Promise<FetchResponse>,
  ): FetchResponse | Promise<FetchResponse> {
    const reads: PartitionRead[] = [];
    const waits = this.#reader.readAll(this.#partitions(), isFirstRead, reads);
    const resume = (): FetchResponse | Promise<FetchResponse> => {
      try {
        const wait = waits.next();
        if (wait.done === true) return onRead(reads);
        // The partitions that have been read can change during the wait.
        if (isFirstRead) this.#watch(reads);
        return wait.value.then(resume);
      } catch (error) {
        this.#unwatch();
        throw error;
      }
    };
    return resume();
  }

  #isEnough(reads: readonly PartitionRead[]): boolean {
    let bytes = 0;
    const hasIdle = reads.length < (this.#fetch.session?.size ?? 0);
    let mustRespond = !hasIdle && reads.every(({ result }) => isRejected(result));
    let waitsForRemote = false;
    for (const { result } of reads) {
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

  /**
   * Leaves out the partitions that are read from remote storage. Otherwise any append to one of them would complete the
   * fetch before the remote read ends, and the response would be empty.
   */
  #watch(reads: readonly PartitionRead[]): void {
    for (const {
      requested: { topic, partition },
      result,
    } of reads.slice(this.#watched.length)) {
      const local =
        topic === null || result.remote !== undefined ? undefined : this.#deps.replicas.get(topic, partition);
      this.#watched.push(local);
      if (local !== undefined && !this.#reader.isThrottled(local)) local.watchers.add(this, this.#isFollower);
    }
  }

  #unwatch(): void {
    const { session } = this.#fetch;
    if (session?.waiter === this) session.waiter = undefined;
    for (const partition of this.#watched) partition?.watchers.remove(this);
    this.#watched = [];
    this.#remoteWait?.cancel();
  }

  /** Parks the request and releases `reads`. The partitions are read again when the request completes. */
  #park(reads: readonly PartitionRead[]): Promise<FetchResponse> {
    const results = reads.map(({ result }) => result);
    for (const result of results) releaseRecords(result);
    this.#watch(reads);
    const { promise, resolve } = Promise.withResolvers<FetchResponse>();
    this.#resolve = resolve;
    this.#remoteWait = RemoteWait.of(results, () => this.#forceComplete());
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
    return this.#read(false, (reads) => this.#respond(reads));
  }

  #respond(reads: readonly PartitionRead[]): FetchResponse {
    this.#unwatch();
    const throttleTimeMs = this.#hasQuota ? this.#throttleMs(reads) : 0;
    if (throttleTimeMs > 0) {
      for (const { result } of reads) releaseRecords(result);
      return newFetchResponse({ sessionId: this.#fetch.session?.id ?? 0, throttleTimeMs });
    }

    const { sessionId, included } = this.#fetch.conclude(reads);
    const builder = this.#newBuilder(sessionId);
    for (const { requested, result } of included) {
      this.#count(requested, result);
      if (!isRejected(result)) builder.add(requested, result);
    }
    for (const { requested, result } of included) if (isRejected(result)) builder.add(requested, result);
    return builder.build();
  }

  #newBuilder(sessionId: number): FetchResponseBuilder {
    const { apiVersion, listenerName } = this.#context;
    const { metadata } = this.#deps;
    return new FetchResponseBuilder({
      apiVersion,
      listenerName,
      upperBound: this.#reader.upperBound,
      metadata,
      sessionId,
    });
  }

  /**
   * Returns the throttle time if the response would exceed the consumer's quota. In an existing session, only the
   * partitions that have records count towards the response size.
   */
  #throttleMs(reads: readonly PartitionRead[]): number {
    const builder = this.#newBuilder(0);
    for (const { requested, result } of reads)
      if (this.#fetch.session === undefined || sizeOf(result) > 0) builder.add(requested, result);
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
