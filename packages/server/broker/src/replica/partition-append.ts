/**
 * The result of an append to a partition, and the checks before it. Source: kafka.cluster.Partition.
 */
import type { AppendOptions } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import type { RecordError } from '@skarab/records';
import type { Leadership } from './leadership.ts';

export type PartitionAppendResult =
  | {
      readonly errorCode: 0;
      readonly baseOffset: number;
      readonly nextOffset: number;
      readonly logAppendTimeMs: number;
      readonly logStartOffset: number;
    }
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

/** The result for a batch that was rejected before its validation. */
export function rejectedAppend(errorCode: ErrorCode, errorMessage: string | null): PartitionAppendResult {
  return { errorCode, errorMessage, recordErrors: [], logStartOffset: -1 };
}

/** The result if this broker is not the leader, or if the ISR is too small for `acks`; undefined if the batch may be appended. */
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
