/**
 * Validates a batch before it is appended by the leader, and stamps its offsets, leader epoch and timestamp.
 *
 * 1. Check the header and the CRC.
 * 2. Decompress the records if necessary, and scan them quickly. If the scan finds anything unusual, check them
 *    thoroughly.
 * 3. If the topic needs another compression, or the offsets are not consecutive, rebuild the batch. Validation fails if
 *    the rebuilt batch is too large.
 * 4. Stamp the batch in place.
 *
 * Stamping in place modifies the given bytes. The CRC is recomputed only if the timestamp type or the maximum timestamp
 * changes. If validation fails, the bytes are not modified.
 * Source: org.apache.kafka.storage.internals.log.LogValidator, UnifiedLog (analyzeAndValidateRecords, append).
 */
import { assert, CorruptDataError } from '@skarab/base';
import { ATTRIBUTES, COMPRESSION_MASK, MAGIC_V2, NO_TIMESTAMP, RECORD_BATCH_OVERHEAD } from './batch-layout.ts';
import { recompress, reencode } from './batch-rebuild.ts';
import { wholeBatchSize } from './batch-size.ts';
import { decompress, decompressToScratch } from './codec/codec.ts';
import type { CompressionType } from './compression-type.ts';
import { headerFailure } from './header-check.ts';
import { type ExpansionAllowance, ONE_TURN } from './one-turn.ts';
import { RecordBatch } from './record-batch.ts';
import { checkRecords, isTimestampInRange, type RecordRules } from './record-check.ts';
import { type ScanResult, scanRecords } from './record-scan.ts';
import { recordSizeLimit } from './record-size.ts';
import {
  type AppendOrigin,
  batchFailure,
  recordFailure,
  ValidationErrorCode,
  type ValidationFailure,
} from './validation.ts';

/** The topic's configuration and the parameters of an append. */
export interface AppendOptions extends RecordRules {
  /** Offset of the first record. */
  readonly offsetStart: number;
  readonly leaderEpoch: number;
  readonly origin: AppendOrigin;
  /** The topic's `compression.type`. */
  readonly targetCompression: CompressionType | 'producer' | 'uncompressed';
  readonly compressionLevel?: number | undefined;
  /** The topic's `max.message.bytes`; Infinity where it does not apply. */
  readonly maxMessageBytes: number;
  /** The maximum decompressed size of a batch. */
  readonly maxDecompressedBytes?: number;
}

/** A batch that is ready to be written. */
export interface ValidatedBatch {
  readonly ok: true;
  /** The stamped batch: a view of the given bytes, or new bytes if it was rebuilt. */
  readonly bytes: Uint8Array;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly recordCount: number;
  /** The largest record timestamp, or -1 if no record has one. */
  readonly maxTimestamp: number;
  /**
   * The offset to store with `maxTimestamp` in the time index. As in Kafka, it is the last offset of the batch. It is
   * -1 if no record has a timestamp.
   */
  readonly offsetOfMaxTimestamp: number;
  /** The append time that was stamped on all records, or -1 if the records keep their own timestamps. */
  readonly logAppendTimeMs: number;
  readonly sourceCompression: CompressionType;
  /** True if the batch was recompressed or renumbered. */
  readonly isRebuilt: boolean;
}

/** A batch with valid records, as returned by `inspectBatch`. */
export interface InspectedBatch {
  readonly ok: true;
  /** The given batch, or the recompressed one. */
  readonly batch: RecordBatch;
  readonly maxTimestamp: number;
  readonly sourceCompression: CompressionType;
  readonly isRebuilt: boolean;
}

/** What validation has learned about a batch's records. */
interface RecordSummary {
  readonly maxTimestamp: number;
  readonly isContiguous: boolean;
}

/**
 * If set, validation does only as much work as fits into one event loop turn (`ONE_TURN`). If undefined, the work is
 * unlimited.
 */
type Bound = ExpansionAllowance | undefined;

const scanned: ScanResult = { minTimestamp: 0, maxTimestamp: 0 };

/**
 * Validates the single batch in `bytes`, rebuilds it if the topic requires that, and stamps it. An incomplete trailing
 * batch is ignored.
 */
export function validateAndAssignOffsets(
  bytes: Uint8Array,
  options: AppendOptions,
): ValidatedBatch | ValidationFailure {
  const result = validate(bytes, options, undefined);
  assert(result !== null, 'validation without a bound always completes');
  return result;
}

/**
 * Like `validateAndAssignOffsets`, but returns null and changes nothing if the work would not fit into one event loop
 * turn. The caller should then use `inspectBatch`.
 */
export function validateAtOnce(
  bytes: Uint8Array,
  options: AppendOptions,
  allowance: ExpansionAllowance,
): ValidatedBatch | ValidationFailure | null {
  return validate(bytes, options, allowance);
}

/** Stamps a batch that `inspectBatch` has accepted. */
export function assignOffsets(inspected: InspectedBatch, options: AppendOptions): ValidatedBatch {
  const { batch, maxTimestamp, sourceCompression, isRebuilt } = inspected;
  return stamp(batch, maxTimestamp, options, sourceCompression, isRebuilt);
}

function validate(bytes: Uint8Array, options: AppendOptions, bound: Bound): ValidatedBatch | ValidationFailure | null {
  const { CORRUPT_MESSAGE, INVALID_RECORD } = ValidationErrorCode;
  let batch: RecordBatch | ValidationFailure;
  try {
    batch = onlyBatch(bytes);
    if (!(batch instanceof RecordBatch)) return batch;
    const failure = headerFailure(batch, options);
    if (failure !== null) return failure;
  } catch (error) {
    if (error instanceof CorruptDataError) return batchFailure(CORRUPT_MESSAGE, error.message);
    throw error;
  }
  try {
    return validateRecords(batch, options, bound);
  } catch (error) {
    if (error instanceof CorruptDataError) return batchFailure(INVALID_RECORD, error.message);
    throw error;
  }
}

function onlyBatch(bytes: Uint8Array): RecordBatch | ValidationFailure {
  const { INVALID_RECORD, CORRUPT_MESSAGE } = ValidationErrorCode;
  const size = wholeBatchSize(bytes, 0);
  if (size < 0) return batchFailure(INVALID_RECORD, 'Record batch has no batches at all');
  const batch = new RecordBatch(bytes);
  if (batch.magic !== MAGIC_V2) {
    return batchFailure(INVALID_RECORD, `Batches of message format v${batch.magic} cannot be appended`);
  }
  if (size < RECORD_BATCH_OVERHEAD)
    return batchFailure(CORRUPT_MESSAGE, `Record batch is corrupt (the size is ${size})`);
  if (wholeBatchSize(bytes, size) < 0) return batch;
  return batchFailure(INVALID_RECORD, 'Compressed outer record has more than one batch');
}

/** Returns the compression type for a batch in a topic with `compression.type` = `target`. */
export function targetOf(batch: RecordBatch, target: AppendOptions['targetCompression']): CompressionType {
  // Control records are not recompressed.
  if (target === 'producer' || batch.isControlBatch) return batch.compressionType;
  return target === 'uncompressed' ? 'none' : target;
}

/**
 * Returns whether validating the batch requires decompression or compression. `target` is the topic's
 * `compression.type`.
 */
export function needsCodec(bytes: Uint8Array, target: AppendOptions['targetCompression']): boolean {
  return (bytes[ATTRIBUTES + 1]! & COMPRESSION_MASK) !== 0 || (target !== 'producer' && target !== 'uncompressed');
}

function validateRecords(
  batch: RecordBatch,
  options: AppendOptions,
  bound: Bound,
): ValidatedBatch | ValidationFailure | null {
  const source = batch.compressionType;
  const target = targetOf(batch, options.targetCompression);
  const { maxDecompressedBytes } = options;
  const records =
    bound === undefined
      ? decompressToScratch(source, batch.recordBytes, maxDecompressedBytes)
      : decompressAtOnce(batch, bound);
  if (records === null) return null;

  const found = inspect(batch, records, options, bound);
  if (found === null || 'ok' in found) return found;
  if (found.isContiguous && source === target) return stamp(batch, found.maxTimestamp, options, source, false);
  if (bound !== undefined && records.length > ONE_TURN.compressedBytes) return null;

  // Decompress into a new buffer instead of the scratch space, because recompressing overwrites the scratch space.
  const owned = decompress(source, batch.recordBytes, maxDecompressedBytes);
  const rebuild = found.isContiguous && batch.timestampType === 'CreateTime' ? recompress : reencode;
  const rebuilt = rebuild(batch, owned, target, options.compressionLevel);
  if (rebuilt.sizeInBytes > options.maxMessageBytes) {
    return batchFailure(
      ValidationErrorCode.MESSAGE_TOO_LARGE,
      `Message batch size is ${rebuilt.sizeInBytes} bytes in append to partition ${options.topicPartition} ` +
        `which exceeds the maximum configured size of ${options.maxMessageBytes}.`,
    );
  }

  return stamp(rebuilt, found.maxTimestamp, options, source, true);
}

/**
 * Decompresses the records into the scratch space. Returns null if the batch has too many records, if decompression
 * fails, or if the result exceeds `allowance`.
 */
function decompressAtOnce(batch: RecordBatch, allowance: ExpansionAllowance): Uint8Array | null {
  if (batch.recordCount > ONE_TURN.scannedRecords) return null;
  const { recordBytes } = batch;
  const limit = allowance.limitOf(recordBytes.length);
  try {
    const records = decompressToScratch(batch.compressionType, recordBytes, limit);
    allowance.use(recordBytes.length, records.length);
    return records;
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    allowance.use(recordBytes.length, limit);
    return null;
  }
}

function inspect(
  batch: RecordBatch,
  records: Uint8Array,
  options: AppendOptions,
  bound: Bound,
): RecordSummary | ValidationFailure | null {
  const maxTimestamp = scan(batch, records, options);
  if (maxTimestamp !== null) return { maxTimestamp, isContiguous: true };
  if (bound !== undefined && batch.recordCount > ONE_TURN.readRecords) return null;
  const found = checkRecords(batch, records, options);
  if (found.errorCount > 0) return recordFailure(found.errors, found.errorCount);
  const isContiguous = found.isContiguous && batch.lastOffsetDelta === batch.recordCount - 1;
  return { maxTimestamp: found.maxTimestamp, isContiguous };
}

/** Returns the maximum timestamp if the fast scan accepts all records, else null. */
function scan(batch: RecordBatch, records: Uint8Array, options: AppendOptions): number | null {
  const { recordCount, baseTimestamp } = batch;
  if (batch.timestampType !== 'CreateTime' || batch.lastOffsetDelta !== recordCount - 1) return null;
  // The scan does not look at sizes, so it may accept only a batch that as a whole is within the limit of one record.
  if (records.length > recordSizeLimit(batch, options.maxRecordBytes)) return null;
  const rules = { baseTimestamp, needsKeys: options.compactedTopic };
  if (!scanRecords(records, 0, records.length, recordCount, rules, scanned)) return null;
  const { minTimestamp, maxTimestamp } = scanned;
  if (options.timestampType === 'LogAppendTime') return maxTimestamp;
  const inRange = isTimestampInRange(minTimestamp, options) && isTimestampInRange(maxTimestamp, options);
  return inRange && maxTimestamp >= NO_TIMESTAMP ? maxTimestamp : null;
}

function stamp(
  batch: RecordBatch,
  maxTimestamp: number,
  options: AppendOptions,
  sourceCompression: CompressionType,
  isRebuilt: boolean,
): ValidatedBatch {
  const { timestampType, nowMs, offsetStart } = options;
  const { recordCount } = batch;
  const isLogAppendTime = timestampType === 'LogAppendTime';
  const lastOffset = offsetStart + recordCount - 1;
  const stamped = isLogAppendTime ? nowMs : maxTimestamp;
  batch.setLastOffset(lastOffset);
  batch.setPartitionLeaderEpoch(options.leaderEpoch);
  batch.setMaxTimestamp(timestampType, stamped);

  return {
    ok: true,
    bytes: batch.view,
    baseOffset: offsetStart,
    lastOffset,
    recordCount,
    maxTimestamp: stamped,
    offsetOfMaxTimestamp: stamped === NO_TIMESTAMP ? -1 : lastOffset,
    logAppendTimeMs: isLogAppendTime ? nowMs : NO_TIMESTAMP,
    sourceCompression,
    isRebuilt,
  };
}
