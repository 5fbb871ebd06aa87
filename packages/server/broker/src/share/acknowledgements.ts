/**
 * Validates and authorizes the acknowledgements of a request, and passes them to the share partitions.
 *
 * Source: kafka.server.KafkaApis (validateAcknowledgementBatches, handleAcknowledgements).
 */
import { partitionKeyOf } from '@skarab/base';
import { type AcknowledgementBatch, AcknowledgeType } from '@skarab/coordinator';
import { ErrorCode } from '@skarab/protocol';
import type { SharePartitionManager } from './share-partition-manager.ts';
import type { TopicIdPartition } from './topic-id-partition.ts';

/** The acknowledgements of one partition, as received. */
interface PartitionAcknowledgements {
  readonly at: TopicIdPartition;
  readonly batches: readonly {
    readonly firstOffset: bigint;
    readonly lastOffset: bigint;
    readonly acknowledgeTypes: readonly number[];
  }[];
}

/** The member that sends the acknowledgements, and the details of its request that validation needs. */
interface AcknowledgementContext {
  readonly groupId: string;
  readonly memberId: string;
  /** Whether the request's API version supports the acknowledgement type RENEW (KIP-1222). */
  readonly supportsRenew: boolean;
  /** Whether the request declares that it contains RENEW acknowledgements. */
  readonly isRenew: boolean;
  readonly mayRead: (topic: string) => boolean;
  readonly exists: (at: TopicIdPartition) => boolean;
}

export interface AcknowledgementResult {
  readonly at: TopicIdPartition;
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

/**
 * Passes acknowledgements to the share partitions. Returns one result per partition; if a partition occurs repeatedly,
 * its last occurrence counts.
 */
export async function acknowledgeAll(
  manager: SharePartitionManager,
  context: AcknowledgementContext,
  partitions: readonly PartitionAcknowledgements[],
): Promise<AcknowledgementResult[]> {
  const failed: AcknowledgementResult[] = [];
  const empty: AcknowledgementResult[] = [];
  const pending: Promise<AcknowledgementResult>[] = [];
  const last = new Map(partitions.map((partition) => [partitionKeyOf(partition.at), partition]));
  for (const { at, batches } of last.values()) {
    const errorCode = check(context, at, batches);
    if (errorCode !== ErrorCode.NONE) failed.push({ at, errorCode, errorMessage: null });
    else if (batches.length === 0) empty.push({ at, errorCode, errorMessage: null });
    else pending.push(acknowledge(manager, context, at, batches));
  }
  // If the request acknowledges nothing, JVM Kafka omits the partitions without acknowledgements from the response.
  if (pending.length === 0) return failed;
  return [...(await Promise.all(pending)), ...failed, ...empty];
}

function check(
  { supportsRenew, isRenew, mayRead, exists }: AcknowledgementContext,
  at: TopicIdPartition,
  batches: PartitionAcknowledgements['batches'],
): ErrorCode {
  if (at.topic === null) return ErrorCode.UNKNOWN_TOPIC_ID;
  const maxType = supportsRenew ? AcknowledgeType.RENEW : AcknowledgeType.REJECT;
  if (!areValid(batches, maxType, isRenew)) return ErrorCode.INVALID_REQUEST;
  if (!mayRead(at.topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return exists(at) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function areValid(batches: PartitionAcknowledgements['batches'], maxType: number, isRenew: boolean): boolean {
  let previousEnd = -1n;
  for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
    const count = acknowledgeTypes.length;
    if (firstOffset > lastOffset || firstOffset < previousEnd || count === 0) return false;
    if (count > 1 && lastOffset - firstOffset !== BigInt(count - 1)) return false;
    if (acknowledgeTypes.some((type) => type < 0 || type > maxType || (type === AcknowledgeType.RENEW && !isRenew)))
      return false;
    previousEnd = lastOffset;
  }
  return true;
}

async function acknowledge(
  manager: SharePartitionManager,
  { groupId, memberId }: AcknowledgementContext,
  at: TopicIdPartition,
  batches: PartitionAcknowledgements['batches'],
): Promise<AcknowledgementResult> {
  const acknowledgements: AcknowledgementBatch[] = batches.map(({ firstOffset, lastOffset, acknowledgeTypes }) => ({
    firstOffset: Number(firstOffset),
    lastOffset: Number(lastOffset),
    acknowledgeTypes,
  }));
  const problem = await manager.acknowledge(groupId, memberId, at, acknowledgements);
  return { at, errorCode: problem?.error ?? ErrorCode.NONE, errorMessage: problem?.message ?? null };
}
