/**
 * Rebuilds a producer's batch, either to apply the topic's compression type or to correct the batch's offset deltas.
 *
 * Source: org.apache.kafka.storage.internals.log.LogValidator (buildRecordsAndAssignOffsets).
 */
import { Buffer } from 'node:buffer';
import { writeInt16, writeInt32 } from '@skarab/base';
import { BatchBuilder } from './batch-builder.ts';
import * as layout from './batch-layout.ts';
import { compress } from './codec/codec.ts';
import { type CompressionType, compressionTypeId } from './compression-type.ts';
import { readRecord } from './record.ts';
import { RecordBatch } from './record-batch.ts';
import { RecordCursor } from './varint.ts';

/**
 * Compresses the given uncompressed records with another codec, and returns them as a batch that has the header of
 * `batch`.
 */
export function recompress(
  batch: RecordBatch,
  records: Uint8Array,
  compression: CompressionType,
  level: number | undefined,
): RecordBatch {
  return withRecordBytes(batch, [compress(compression, records, level)], compression);
}

/**
 * Builds a batch from the header of `batch` and from records that are already compressed. It sets the new batch's size
 * and CRC.
 */
export function withRecordBytes(
  batch: RecordBatch,
  packed: readonly Uint8Array[],
  compression: CompressionType,
): RecordBatch {
  const header = batch.bytes.subarray(batch.position, batch.position + layout.RECORD_BATCH_OVERHEAD);
  const bytes = Buffer.concat([header, ...packed]);
  const flags = batch.attributes & 0xff & ~layout.COMPRESSION_MASK;
  writeInt32(bytes, layout.LENGTH, bytes.length - layout.LOG_OVERHEAD);
  writeInt16(bytes, layout.ATTRIBUTES, flags | compressionTypeId(compression));
  const rebuilt = new RecordBatch(bytes);
  rebuilt.stampCrc();
  return rebuilt;
}

/**
 * Re-encodes a batch so that it has consecutive offset deltas and the timestamp type CreateTime. Each record keeps its
 * current timestamp.
 */
export function reencode(
  batch: RecordBatch,
  records: Uint8Array,
  compression: CompressionType,
  level: number | undefined,
): RecordBatch {
  const { producerId, producerEpoch, baseSequence, isTransactional, isControlBatch, recordCount } = batch;
  const builder = new BatchBuilder({
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional,
    isControlBatch,
    compression,
    compressionLevel: level,
  });

  const cursor = new RecordCursor(records);
  const context = batch.recordContext();
  for (let i = 0; i < recordCount; i++) {
    const { timestamp, key, value, headers } = readRecord(cursor, context);
    builder.append({ timestamp, key, value, headers });
  }

  return new RecordBatch(builder.build());
}
