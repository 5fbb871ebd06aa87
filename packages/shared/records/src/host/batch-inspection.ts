/**
 * Validates a batch that would block the event loop for too long: one that decompresses to megabytes, must be
 * recompressed, or has a very large number of records.
 *
 * Does the same as `append-validation.ts`, but piece by piece: a batch of 6 KB that decompresses to 200 MB needs only
 * some hundred KB of memory.
 * Source: org.apache.kafka.storage.internals.log.LogValidator.
 */
import { CorruptDataError, freeMemory } from '@skarab/base';
import { type AppendOptions, type InspectedBatch, targetOf } from '../append-validation.ts';
import { RECORD_BATCH_OVERHEAD } from '../batch-layout.ts';
import { withRecordBytes } from '../batch-rebuild.ts';
import { RecordBatch } from '../record-batch.ts';
import { RecordCheck } from '../record-check.ts';
import { batchFailure, recordFailure, ValidationErrorCode, type ValidationFailure } from '../validation.ts';
import { compressPieces } from './codec-pieces.ts';
import { decodeInPieces, type Pause } from './piecewise-decoding.ts';

/**
 * The options for validating a batch's records. They omit the offset and the epoch, which only `assignOffsets` needs.
 */
export type InspectionOptions = Omit<AppendOptions, 'offsetStart' | 'leaderEpoch' | 'origin'>;

/** Thrown if the recompressed batch exceeds the topic's limit. */
class TooLarge extends Error {}

/**
 * Validates the records of the single batch in `bytes`, and recompresses them if the topic requires it.
 * `validateAtOnce` must already have accepted the batch's header. The caller must not modify or reuse the bytes until
 * the returned promise settles.
 */
export async function inspectBatch(
  bytes: Uint8Array,
  options: InspectionOptions,
  pause: Pause,
): Promise<InspectedBatch | ValidationFailure> {
  const batch = new RecordBatch(bytes);
  try {
    return await inspect(batch, options, pause);
  } catch (error) {
    if (error instanceof CorruptDataError) return batchFailure(ValidationErrorCode.INVALID_RECORD, error.message);
    if (!(error instanceof TooLarge)) throw error;
    return batchFailure(
      ValidationErrorCode.MESSAGE_TOO_LARGE,
      `Message batch in append to partition ${options.topicPartition} ` +
        `exceeds the maximum configured size of ${options.maxMessageBytes} after recompression`,
    );
  }
}

async function inspect(
  batch: RecordBatch,
  options: InspectionOptions,
  pause: Pause,
): Promise<InspectedBatch | ValidationFailure> {
  const sourceCompression = batch.compressionType;
  const target = targetOf(batch, options.targetCompression);
  const isRebuilt = sourceCompression !== target;
  const check = new RecordCheck(batch, options);
  const checked = decodeInPieces(batch, check, pause, options.maxDecompressedBytes);
  const packed: Uint8Array[] = [];

  if (isRebuilt) {
    let size = RECORD_BATCH_OVERHEAD;
    for await (const piece of compressPieces(target, checked, options.compressionLevel)) {
      size += piece.length;
      if (size > options.maxMessageBytes) throw new TooLarge();
      packed.push(piece);
      await pause();
    }
  } else for await (const piece of checked) freeMemory(piece);

  const { errors, errorCount, maxTimestamp, isContiguous } = check.finish();
  if (errorCount > 0) return recordFailure(errors, errorCount);
  if (!isContiguous || (isRebuilt && batch.timestampType !== 'CreateTime')) {
    // Reject the batch instead of renumbering it, which would need all of its records in memory. No real client sends
    // non-consecutive offset deltas.
    const message = `Offsets of a large record batch in the append to ${options.topicPartition} are not consecutive`;
    return batchFailure(ValidationErrorCode.INVALID_RECORD, message);
  }

  const rebuilt = isRebuilt ? withRecordBytes(batch, packed, target) : batch;
  return { ok: true, batch: rebuilt, maxTimestamp, sourceCompression, isRebuilt };
}
