/**
 * Reads the size of a batch or of an old message, and validates it.
 * Source: org.apache.kafka.common.record.internal.ByteBufferLogInputStream.
 */
import { CorruptDataError, readInt32 } from '@skarab/base';
import * as layout from './batch-layout.ts';

/**
 * Returns the size of the batch or legacy message at `position`. Returns -1 if too few bytes remain before `end` to
 * read its size and magic fields.
 *
 * @throws CorruptDataError for an invalid size or magic.
 */
export function nextBatchSize(bytes: Uint8Array, position: number, end: number = bytes.length): number {
  if (end - position < layout.LOG_OVERHEAD) return -1;
  const length = readInt32(bytes, position + layout.LENGTH);
  if (length < layout.RECORD_OVERHEAD_V0) {
    throw new CorruptDataError(
      `Record size ${length} is less than the minimum record overhead (${layout.RECORD_OVERHEAD_V0})`,
      { position },
    );
  }
  if (end - position < layout.HEADER_SIZE_UP_TO_MAGIC) return -1;
  const magic = bytes[position + layout.MAGIC]!;
  if (magic > layout.MAGIC_V2) {
    throw new CorruptDataError(`Invalid magic found in record: ${(magic << 24) >> 24}`, { position });
  }
  return layout.LOG_OVERHEAD + length;
}

/** Like `nextBatchSize`, but also returns -1 if the batch ends after `end`. */
export function wholeBatchSize(bytes: Uint8Array, position: number, end: number = bytes.length): number {
  const size = nextBatchSize(bytes, position, end);
  return size > end - position ? -1 : size;
}
