/**
 * Fetches records for one member of a share group: waits until `minBytes` can be acquired or `maxWaitMs` has passed,
 * then reads and acquires them.
 *
 * Records are acquired only when the fetch completes, so other members can acquire them while it waits. A waiting fetch
 * checks again whenever a partition has new records and whenever acquired records are released.
 * Source: kafka.server.share.DelayedShareFetch, ShareFetchUtils.
 */
import { toBytes } from '@skarab/base';
import type { AcquiredRecords, FetchedRecords } from '@skarab/coordinator';
import { EMPTY_BYTES, ErrorCode } from '@skarab/protocol';
import { RemoteWait } from '../fetch/remote-wait.ts';
import type { FetchWatcher } from '../replica/fetch-watchers.ts';
import type { PartitionReadResult } from '../replica/partition-read.ts';
import type { ParkedOperation, Purgatory } from '../replica/purgatory.ts';
import { batchesIn, bytesOf } from './fetched-bytes.ts';
import type { SharePartitionHost } from './share-partition-host.ts';
import type { SharePartitionManager } from './share-partition-manager.ts';
import type { TopicIdPartition } from './topic-id-partition.ts';

interface ShareFetchOptions {
  readonly groupId: string;
  readonly memberId: string;
  /** The partitions to fetch from, in the order in which they are served. */
  readonly partitions: readonly TopicIdPartition[];
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly maxRecords: number;
  readonly batchSize: number;
  readonly isRecordLimit: boolean;
}

/** The result for one partition. */
export interface ShareFetchResult {
  readonly at: TopicIdPartition;
  readonly errorCode: ErrorCode;
  readonly records: Uint8Array;
  readonly acquired: readonly AcquiredRecords[];
}

/** Records read from a partition, before the member acquires them. */
interface Read extends Pick<PartitionReadResult, 'remote' | 'cold'> {
  readonly at: TopicIdPartition;
  readonly host: SharePartitionHost;
  readonly fetchOffset: number;
  readonly errorCode: ErrorCode;
  readonly bytes: Uint8Array;
  readonly abortedTransactions: FetchedRecords['abortedTransactions'];
}

export class ShareFetch implements FetchWatcher {
  readonly #options: ShareFetchOptions;
  readonly #manager: SharePartitionManager;
  readonly #purgatory: Purgatory;
  readonly #hosts = new Map<TopicIdPartition, SharePartitionHost>();
  readonly #failed: ShareFetchResult[] = [];
  readonly #onWake = (): void => this.#tryComplete();
  #parked: ParkedOperation | undefined;
  #remoteWait: RemoteWait | undefined;
  #isExpired = false;
  #isLoading = false;
  #resolve: ((results: readonly ShareFetchResult[]) => void) | undefined;

  constructor(options: ShareFetchOptions, manager: SharePartitionManager, purgatory: Purgatory) {
    this.#options = options;
    this.#manager = manager;
    this.#purgatory = purgatory;
  }

  run(): Promise<readonly ShareFetchResult[]> {
    const { partitions, maxRecords, maxBytes, maxWaitMs } = this.#options;
    if (partitions.length === 0 || maxRecords === 0 || maxBytes === 0) return Promise.resolve([]);
    for (const at of partitions) this.#join(at);
    if (this.#hosts.size === 0) return Promise.resolve(this.#failed);
    return new Promise((resolve) => {
      this.#resolve = resolve;
      this.#isExpired = maxWaitMs <= 0;
      this.#tryComplete();
      if (this.#resolve !== undefined && !this.#isExpired) this.#wait(maxWaitMs);
    });
  }

  #join(at: TopicIdPartition): void {
    const host = this.#manager.getOrCreate(this.#options.groupId, at);
    if (typeof host === 'number') {
      this.#failed.push({ at, errorCode: host, records: EMPTY_BYTES, acquired: [] });
      return;
    }
    this.#hosts.set(at, host);
    host.initialize();
  }

  #wait(maxWaitMs: number): void {
    this.#parked = this.#purgatory.park(maxWaitMs, () => {
      this.#isExpired = true;
      this.#tryComplete();
    });
    for (const host of this.#hosts.values()) {
      host.watch(this.#onWake);
      host.replica.watchers.add(this, false);
    }
  }

  onReadable(): void {
    this.#tryComplete();
  }

  onInvalidated(): void {
    this.#tryComplete();
  }

  #tryComplete(): void {
    if (this.#resolve === undefined || this.#isLoading) return;
    this.#dropFailed();
    const reads = this.#read();
    if (reads.some(({ cold }) => cold !== undefined)) {
      void this.#load(reads);
      return;
    }

    const isError = reads.some(({ errorCode }) => errorCode !== ErrorCode.NONE);
    const byteCount = reads.reduce((sum, { bytes }) => sum + bytes.length, 0);
    const hasRemote = reads.some(({ remote, bytes }) => remote === 'read' && bytes.length > 0);
    const isEnough = hasRemote || (reads.length > 0 && byteCount >= this.#options.minBytes);
    this.#remoteWait?.cancel();
    this.#remoteWait = RemoteWait.of(reads, this.#onWake);
    if (isError || isEnough || this.#isExpired || this.#hosts.size === 0) this.#complete(reads);
  }

  async #load(reads: readonly Read[]): Promise<void> {
    this.#isLoading = true;
    for (const { cold } of reads) await cold?.load();
    this.#isLoading = false;
    this.#tryComplete();
  }

  /** Removes each share partition that this broker no longer leads, or whose state could not be read. */
  #dropFailed(): void {
    for (const [at, host] of this.#hosts) {
      const problem = host.problem;
      if (problem === null) continue;
      this.#hosts.delete(at);
      host.unwatch(this.#onWake);
      host.replica.watchers.remove(this);
      this.#failed.push({ at, errorCode: problem, records: EMPTY_BYTES, acquired: [] });
    }
  }

  /** Reads the partitions from which records may be acquired. `maxBytes` is divided equally among these partitions. */
  #read(): Read[] {
    const hosts = [...this.#hosts].filter(([, host]) => host.canAcquire);
    if (hosts.length === 0) return [];
    const { maxBytes } = this.#options;
    const partitionMaxBytes = Math.max(1, Math.floor(maxBytes / hosts.length));
    let isFirst = true;
    return hosts.map(([at, host]) => {
      const read = readOne(at, host, partitionMaxBytes, isFirst);
      if (read.bytes.length > 0) isFirst = false;
      return read;
    });
  }

  #complete(reads: readonly Read[]): void {
    const resolve = this.#resolve;
    if (resolve === undefined) return;
    this.#resolve = undefined;
    this.#parked?.complete();
    this.#remoteWait?.cancel();
    for (const host of this.#hosts.values()) {
      host.unwatch(this.#onWake);
      host.replica.watchers.remove(this);
    }
    let remaining = this.#options.maxRecords;
    const results = reads.map((read) => {
      const { result, count } = this.#acquire(read, remaining);
      remaining -= count;
      return result;
    });
    resolve([...results, ...this.#failed]);
    // A read without records or an error has changed nothing, so the other waiting fetches need not read again.
    for (const { host, bytes, errorCode } of reads) if (bytes.length > 0 || errorCode !== ErrorCode.NONE) host.wake();
  }

  #acquire({ at, host, fetchOffset, errorCode, bytes, abortedTransactions }: Read, maxRecords: number) {
    const nothing = { at, errorCode, records: EMPTY_BYTES, acquired: [] };
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // The requested records were deleted. The member's next fetch starts at the new log start offset.
      host.apply((shares) => shares.onLogStart(host.replica.log.logStartOffset));
      return { result: { ...nothing, errorCode: ErrorCode.NONE }, count: 0 };
    }

    if (errorCode !== ErrorCode.NONE) {
      this.#manager.onProblem(host, errorCode);
      return { result: nothing, count: 0 };
    }

    const batches = batchesIn(bytes);
    const { memberId, isRecordLimit, batchSize } = this.#options;
    const acquisition = { memberId, isRecordLimit, batchSize, maxRecords, fetchOffset };
    const acquired = host.apply((shares, nowMs) =>
      shares.acquire(acquisition, { batches, abortedTransactions }, nowMs),
    );
    if (acquired.records.length === 0) return { result: nothing, count: acquired.count };

    const records = bytesOf(bytes, batches, acquired.records);
    return { result: { at, errorCode, records, acquired: acquired.records }, count: acquired.count };
  }
}

function readOne(at: TopicIdPartition, host: SharePartitionHost, maxBytes: number, minOneMessage: boolean): Read {
  const fetchOffset = host.nextFetchOffset();
  const { isReadCommitted } = host.settings;
  const { errorCode, read, remote, cold } = host.replica.read({
    fetchOffset,
    maxBytes,
    minOneMessage,
    needsBytes: true,
    upperBound: isReadCommitted ? 'lastStable' : 'highWatermark',
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    fromLeaderOnly: true,
    follower: undefined,
  });
  const bytes = toBytes(read?.records ?? EMPTY_BYTES);
  const abortedTransactions = isReadCommitted ? (read?.abortedTransactions ?? []) : [];
  return { at, host, fetchOffset, errorCode, bytes, abortedTransactions, remote, cold };
}
