/**
 * Reads from the log of a partition, after checking that the reader's log has not diverged from it.
 *
 * Source: kafka.cluster.Partition.readRecords; KIP-595 (diverging epochs).
 */
import { releaseBytes, toBytes } from '@skarab/base';
import type { PartitionLog, ReadResult, UpperBound } from '@skarab/log';
import { EMPTY_BYTES, ErrorCode } from '@skarab/protocol';
import { ColdRead, tryReading } from '@skarab/storage';
import type { PendingRead, RemoteLogManager, TieredReplica } from '@skarab/tiered';
import { orStorageError } from './storage-error.ts';

/** The end of the last epoch that the leader's log has in common with the reader's. */
interface Divergence {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The follower that is reading, as its fetch request describes it. */
export interface ReadingFollower {
  readonly replicaId: number;
  /** The follower's broker epoch, or -1 if the request does not include it. */
  readonly brokerEpoch: number;
  readonly logStartOffset: number;
  /**
   * False if the partition was read for the same request before. Only the first read updates the follower's state at
   * the leader.
   */
  readonly isFirstRead: boolean;
  /** See `FollowerFetch`. */
  readonly isFull?: boolean;
}

export interface PartitionReadRequest {
  readonly fetchOffset: number;
  readonly maxBytes: number;
  readonly minOneMessage: boolean;
  /** See `ReadOptions`. */
  readonly mayCopy?: boolean;
  /** True if the caller needs the records in memory, and not as a slice of a file. */
  readonly needsBytes?: boolean;
  readonly upperBound: UpperBound;
  /**
   * False if the request has used up its budget for remote reads. The consumer then gets no remote records from this
   * partition.
   */
  readonly mayReadRemote?: boolean;
  /** The leader epoch that the reader knows, or -1 if the request does not include it. */
  readonly currentLeaderEpoch: number;
  /** The epoch of the last batch that the reader has fetched, or -1 if the request does not include it. */
  readonly lastFetchedEpoch: number;
  /** False for consumers that may read from followers (KIP-392). */
  readonly fromLeaderOnly: boolean;
  /** Undefined for consumers. */
  readonly follower: ReadingFollower | undefined;
}

/**
 * The result of reading a partition. `read` is undefined if an error occurred, the reader's log has diverged, the
 * consumer should read from another replica, or the read is `cold`.
 */
export interface PartitionReadResult {
  readonly errorCode: ErrorCode;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  readonly diverging: Divergence | undefined;
  readonly read: ReadResult | undefined;
  /** The broker that a consumer should read from instead; -1 if none. */
  readonly preferredReadReplica: number;
  /**
   * Set only if the records are in remote storage. The value is the pending read that the fetch must wait for, or
   * 'read' if the fetch need not wait.
   */
  readonly remote?: PendingRead | 'read' | undefined;
  /** Set if the read would have waited for the disk. The caller must load it, and then read again. */
  readonly cold?: ColdRead | undefined;
}

type Replica = TieredReplica & { readonly remote: RemoteLogManager | undefined };

const NO_REPLICA = -1;

/** Plans a read of the log. The result is KAFKA_STORAGE_ERROR if the log directory fails or has failed. */
export function readLog(replica: Replica, request: PartitionReadRequest): PartitionReadResult {
  const result = orStorageError(() => planRead(replica, request));
  return typeof result === 'number' ? failedRead(result) : result;
}

function planRead(replica: Replica, request: PartitionReadRequest): PartitionReadResult {
  const { log } = replica;
  if (request.lastFetchedEpoch >= 0 && !log.tier.knowsEpoch(request.lastFetchedEpoch))
    return failedRead(ErrorCode.KAFKA_STORAGE_ERROR);

  const diverging = divergence(log, request.lastFetchedEpoch, request.fetchOffset);
  if (diverging === 'out of range') return failedRead(ErrorCode.OFFSET_OUT_OF_RANGE);
  if (diverging !== undefined) return { ...successfulRead(log, undefined), diverging };

  const read = tryReading(() => readLocal(log, request));
  if (read instanceof ColdRead) return { ...successfulRead(log, undefined), cold: read };
  const isRemote = read.errorCode === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE && request.follower === undefined;
  if (read.errorCode !== ErrorCode.NONE && !isRemote) return failedRead(read.errorCode);

  const result = successfulRead(log, read.firstEntryIncomplete ? emptied(read) : read);
  return isRemote && request.mayReadRemote !== false ? withRemoteRecords(result, replica, request) : result;
}

function readLocal(log: PartitionLog, request: PartitionReadRequest): ReadResult {
  const { fetchOffset: startOffset, maxBytes, minOneMessage, mayCopy = false, upperBound } = request;
  const read = log.read({ startOffset, maxBytes, minOneMessage, mayCopy, upperBound });
  return request.needsBytes === true ? { ...read, records: toBytes(read.records) } : read;
}

/** Fills an empty read result with records from remote storage, if the remote read has completed. */
function withRemoteRecords(
  result: PartitionReadResult & { readonly read: ReadResult },
  replica: Replica,
  whole: PartitionReadRequest,
): PartitionReadResult {
  const { fetchOffset: startOffset, maxBytes, minOneMessage, upperBound } = whole;
  if (maxBytes === 0 && !minOneMessage) return result;
  const request = { startOffset, maxBytes, minOneMessage, isCommitted: upperBound === 'lastStable' };
  const remote = replica.remote?.read(replica, request) ?? ErrorCode.KAFKA_STORAGE_ERROR;
  if (typeof remote === 'number') return failedRead(remote);
  if (!('records' in remote)) return { ...result, remote };
  const { localOffset, ...records } = remote;
  if (localOffset !== undefined) return planRead(replica, { ...whole, fetchOffset: localOffset, lastFetchedEpoch: -1 });
  return { ...result, read: { ...result.read, ...records }, remote: 'read' };
}

export function failedRead(errorCode: ErrorCode): PartitionReadResult {
  return {
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    diverging: undefined,
    read: undefined,
    preferredReadReplica: NO_REPLICA,
  };
}

/** The result for a consumer that should read from another replica (KIP-392). */
export function readElsewhere(log: PartitionLog, brokerId: number): PartitionReadResult {
  return { ...successfulRead(log, undefined), preferredReadReplica: brokerId };
}

function successfulRead<Read extends ReadResult | undefined>(
  log: PartitionLog,
  read: Read,
): PartitionReadResult & { readonly read: Read } {
  return {
    errorCode: ErrorCode.NONE,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    logStartOffset: log.logStartOffset,
    diverging: undefined,
    read,
    preferredReadReplica: NO_REPLICA,
  };
}

/** The size of the records that were read, in bytes. */
export function sizeOf(result: PartitionReadResult): number {
  return result.read?.records.byteLength ?? 0;
}

/** Releases records that will not be sent. */
export function releaseRecords({ read }: PartitionReadResult): void {
  if (read !== undefined) releaseBytes(read.records);
}

/** Releases the records of a result, and returns a copy of the result without them. */
export function withoutRecords(result: PartitionReadResult): PartitionReadResult {
  return result.read === undefined ? result : { ...result, read: emptied(result.read) };
}

function divergence(
  log: PartitionLog,
  lastFetchedEpoch: number,
  fetchOffset: number,
): Divergence | 'out of range' | undefined {
  if (lastFetchedEpoch < 0) return undefined;
  const end = log.endOffsetForEpoch(lastFetchedEpoch);
  if (end === null || fetchOffset < log.logStartOffset) return 'out of range';
  return end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset ? end : undefined;
}

/**
 * Returns the same result without its records. This is used when the first batch exceeds the reader's limit, because a
 * partial batch is useless.
 */
function emptied(read: ReadResult): ReadResult {
  releaseBytes(read.records);
  return { ...read, records: EMPTY_BYTES };
}
