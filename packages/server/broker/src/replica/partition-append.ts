/**
 * Validates batches and appends them to a partition's log, both on the leader and on followers.
 * Source: kafka.cluster.Partition.
 */
import type { AppendOptions, AppendResult, PartitionLog } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import type { RecordError } from '@skarab/records';
import type { Leadership } from './leadership.ts';
import { orStorageError } from './storage-error.ts';

export interface AppendedBatch {
  readonly errorCode: 0;
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
}

export type PartitionAppendResult =
  | AppendedBatch
  | {
      readonly errorCode: ErrorCode;
      readonly errorMessage: string | null;
      readonly recordErrors: readonly RecordError[];
      readonly logStartOffset: number;
    };

/** The origin of a batch: a produce request or a coordinator of this broker. */
export type AppendSource = 'client' | 'coordinator';

/** Append options of a batch that belongs to a transaction. */
export type TransactionalAppend = Pick<AppendOptions, 'verificationGuard' | 'transactionVersion'>;

/** Identifies a replica in error messages. */
export interface ReplicaName {
  readonly topic: string;
  readonly partition: number;
  readonly nodeId: number;
}

/** Returns the result for a batch that is rejected before it is validated. */
export function rejectedAppend(errorCode: ErrorCode, errorMessage: string | null): PartitionAppendResult {
  return { errorCode, errorMessage, recordErrors: [], logStartOffset: -1 };
}

/**
 * Returns the error result if this broker is not the leader, or if the ISR is too small for `acks`. Returns undefined
 * if the batch may be appended.
 */
export function checkAppend(
  leadership: Leadership | undefined,
  acks: number,
  minInsyncReplicas: number,
  { topic, partition, nodeId }: ReplicaName,
): PartitionAppendResult | undefined {
  if (leadership === undefined) {
    const errorMessage = `Leader not local for partition ${topic}-${partition} on broker ${nodeId}`;
    return rejectedAppend(ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage);
  }
  if (acks !== -1 || !leadership.isUnderMinIsr(minInsyncReplicas)) return undefined;
  const { isr } = leadership;
  const errorMessage =
    `The size of the current ISR : ${isr.length} is insufficient to satisfy the min.isr requirement of ` +
    `${leadership.effectiveMinIsr(minInsyncReplicas)} for partition ${topic}-${partition}, ` +
    `live replica(s) broker.id are : Set(${isr.join(', ')})`;
  return rejectedAppend(ErrorCode.NOT_ENOUGH_REPLICAS, errorMessage);
}

/** Stages a batch in the leader's log. Returns null, without any change, if the log must inspect the batch first. */
export function appendAsLeader(
  log: PartitionLog,
  bytes: Uint8Array,
  options: AppendOptions,
): PartitionAppendResult | null {
  const result = orStorageError(() => log.appendAsLeader(bytes, options));
  if (typeof result === 'number') return rejectedAppend(result, null);
  if (result.needsInspection) return null;
  const { logStartOffset } = log;
  const { errorCode, errorMessage, recordErrors, firstOffset, lastOffset, logAppendTimeMs } = result;
  if (errorCode !== ErrorCode.NONE) return { errorCode, errorMessage, recordErrors, logStartOffset };
  return { errorCode: 0, baseOffset: firstOffset, nextOffset: lastOffset + 1, logAppendTimeMs, logStartOffset };
}

/**
 * Stages records fetched from the leader of epoch `leaderEpoch`.
 *
 * @throws StorageError if the log directory fails.
 */
export function appendAsFollower(log: PartitionLog, bytes: Uint8Array, leaderEpoch: number): AppendResult {
  const result = log.appendAsFollower(bytes, { leaderEpoch });
  const { errorCode, firstOffset, lastOffset } = result;
  const end = log.stagedEndOffset;
  const containsEnd = errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && firstOffset < end && lastOffset >= end;
  if (!containsEnd || !log.isEmpty) return result;
  // The log is empty, and the first fetched batch begins before the fetch offset. Restart the log at the batch's base
  // offset, so that the whole batch can be appended.
  log.truncateFullyAndStartAt(firstOffset);
  return log.appendAsFollower(bytes, { leaderEpoch });
}

/**
 * Returns the error code for an acks=all request whose records have been replicated. The request can still fail,
 * because the ISR may have become too small since the append.
 */
export function checkReplicated(leadership: Leadership | undefined, minInsyncReplicas: number): ErrorCode {
  if (leadership === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  return leadership.maximalIsr.length < leadership.effectiveMinIsr(minInsyncReplicas)
    ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
    : ErrorCode.NONE;
}
