/**
 * Iterates over consecutive batches in a buffer: a produce request, a fetch response, or part of a segment.
 *
 * Size and magic are validated, so every returned batch lies completely within the buffer. The CRCs of batches are not
 * checked.
 * Source: org.apache.kafka.common.record.internal.ByteBufferLogInputStream.
 */
import { CorruptDataError } from '@skarab/base';
import * as layout from './batch-layout.ts';
import { wholeBatchSize } from './batch-size.ts';
import { batchAt } from './legacy-batch.ts';
import type { RecordBatch } from './record-batch.ts';

/**
 * Iterates over the batches in `bytes[start, end)`. An incomplete batch at the end is ignored, as in Kafka. A message
 * of the formats v0 and v1 is returned as a `LegacyBatch`.
 *
 * @throws CorruptDataError for invalid sizes and magics, and for an old message with a wrong CRC.
 */
export function* iterateBatches(
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
): Generator<RecordBatch, void, undefined> {
  let position = start;

  for (;;) {
    const size = wholeBatchSize(bytes, position, end);
    if (size < 0) return;

    const magic = bytes[position + layout.MAGIC]!;
    if (magic >= layout.MAGIC_V2 && size < layout.RECORD_BATCH_OVERHEAD) {
      throw new CorruptDataError(
        `Record batch is corrupt (the size ${size} is smaller than the minimum allowed overhead ${layout.RECORD_BATCH_OVERHEAD})`,
        { position },
      );
    }

    const batch = batchAt(bytes, position);
    // Verify the CRC of a v0 or v1 message at once. No checksum covers the magic byte of a batch, so a damaged v2 batch
    // can look like such a message.
    if (magic < layout.MAGIC_V2) batch.ensureValid();
    yield batch;
    position += size;
  }
}
