/**
 * Rewrites batches for compaction: with fewer records, with a delete horizon, in the newest format, or without records.
 *
 * The offsets of the records do not change. A batch of format v2 also keeps its first and last offset, and thereby the
 * sequence numbers of its producer.
 * Source: org.apache.kafka.common.record.internal.MemoryRecords (buildRetainedRecordsInto).
 */
import {
  BatchBuilder,
  type BatchOptions,
  type CompressionType,
  type LegacyMessage,
  type RecordBatch,
} from '@skarab/records';

/**
 * Returns a batch with only the records at these indexes, and the same compression. Pass null as `deleteHorizonMs` if
 * the batch needs no delete horizon.
 */
export function rewriteBatch(
  batch: RecordBatch,
  retained: readonly number[],
  deleteHorizonMs: number | null,
): Uint8Array {
  const builder = new BatchBuilder({
    ...headerOf(batch),
    ...(deleteHorizonMs === null ? {} : { deleteHorizonMs }),
    compression: batch.compressionType,
  });
  let index = 0;
  let next = 0;
  for (const record of batch.records()) {
    if (index++ !== retained[next]) continue;
    builder.append(record);
    next++;
  }
  return builder.build();
}

/**
 * Returns the batch without its records. Compaction keeps such an empty batch to preserve either the producer's last
 * sequence number or the end offset of the cleaned range.
 */
export function emptyBatch(batch: RecordBatch): Uint8Array {
  return new BatchBuilder({ ...headerOf(batch), maxTimestamp: batch.maxTimestamp }).build();
}

/** Converts messages of an older format to a batch. At least one message must be given. */
export function upgradeMessages(
  messages: readonly LegacyMessage[],
  compression: CompressionType,
  deleteHorizonMs: number | null,
): Uint8Array {
  const { offset, timestamp, timestampType } = messages[0]!;
  const builder = new BatchBuilder({
    baseOffset: offset,
    ...(timestampType === 'LogAppendTime' ? { logAppendTimeMs: timestamp } : {}),
    ...(deleteHorizonMs === null ? {} : { deleteHorizonMs }),
    compression,
  });
  for (const message of messages) builder.append(message);
  return builder.build();
}

/** Returns an empty batch that ends at `offset`. It replaces a message of an older format. */
export function emptyBatchAt(offset: number): Uint8Array {
  return new BatchBuilder({ baseOffset: offset, lastOffset: offset }).build();
}

function headerOf(batch: RecordBatch): BatchOptions {
  const { baseOffset, lastOffset, partitionLeaderEpoch, producerId, producerEpoch, baseSequence } = batch;
  const { isTransactional, isControlBatch, timestampType, maxTimestamp } = batch;
  return {
    baseOffset,
    lastOffset,
    partitionLeaderEpoch,
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional,
    isControlBatch,
    ...(timestampType === 'LogAppendTime' ? { logAppendTimeMs: maxTimestamp } : {}),
  };
}
