/**
 * Rebuilds a producer's batch for a topic with another compression type, or to correct its offset deltas.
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

/** Returns a batch with the header of `batch` and the given decompressed records, in another compression type. */
export function recompress(
  batch: RecordBatch,
  records: Uint8Array,
  compression: CompressionType,
  level: number | undefined,
): RecordBatch {
  return withRecordBytes(batch, [compress(compression, records, level)], compression);
}

/** Returns a batch with the header of `batch` and already compressed records, and sets its size and CRC. */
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
 * Returns a batch with the same records, consecutive offset deltas and CreateTime; each record keeps its current
 * timestamp.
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
