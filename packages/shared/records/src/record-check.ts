/**
 * Thoroughly checks the records of a batch that the fast `scanRecords` did not accept, and reports the errors of each
 * invalid record.
 *
 * Source: org.apache.kafka.storage.internals.log.LogValidator (validateRecord).
 */
import { NO_TIMESTAMP, type TimestampType } from './batch-layout.ts';
import type { RecordBatch } from './record-batch.ts';
import { type RecordOutline, RecordOutlineDecoder } from './record-outline-decoder.ts';
import { type CodedRecordError, ValidationErrorCode } from './validation.ts';

/** The topic's rules for records. */
export interface RecordRules {
  readonly nowMs: number;
  readonly timestampType: TimestampType;
  readonly timestampBeforeMaxMs: number;
  readonly timestampAfterMaxMs: number;
  readonly compactedTopic: boolean;
  /** The topic's `max.decompressed.message.bytes`. Default: no limit. */
  readonly maxRecordBytes?: number;
  readonly topicPartition: string;
}

/** The result of checking the records of a batch. */
export interface RecordFindings {
  /** The errors of the first invalid records. */
  readonly errors: readonly CodedRecordError[];
  /** The number of invalid records. */
  readonly errorCount: number;
  readonly maxTimestamp: number;
  /** True if the offset deltas are 0, 1, 2…. */
  readonly isContiguous: boolean;
}

/** The maximum number of errors that are reported individually; a batch can have millions of records. */
const MAX_REPORTED_ERRORS = 10_000;
const MAX_INT64 = 2n ** 63n - 1n;

/** Adds or subtracts like Java's `long`, with overflow. A `right` of 2^63 or more is treated as Long.MAX_VALUE. */
function javaSum(left: number, right: number, sign: 1n | -1n): bigint {
  return BigInt.asIntN(64, BigInt(left) + sign * (right >= 2 ** 63 ? MAX_INT64 : BigInt(right)));
}

/** Whether a record with CreateTime may have this timestamp. */
export function isTimestampInRange(timestamp: number, rules: RecordRules): boolean {
  const difference = rules.nowMs - timestamp;
  return difference <= rules.timestampBeforeMaxMs && -difference <= rules.timestampAfterMaxMs;
}

/**
 * Checks the records of one batch, which may be pushed in pieces of any size.
 *
 * @throws the same errors as `RecordOutlineDecoder`.
 */
export class RecordCheck {
  readonly #rules: RecordRules;
  readonly #baseOffset: number;
  readonly #isLogAppendTime: boolean;
  readonly #decoder: RecordOutlineDecoder;
  readonly #errors: CodedRecordError[] = [];
  #errorCount = 0;
  #maxTimestamp = NO_TIMESTAMP;
  #isContiguous = true;

  constructor(batch: RecordBatch, rules: RecordRules) {
    this.#rules = rules;
    this.#baseOffset = batch.baseOffset;
    this.#isLogAppendTime = batch.timestampType === 'LogAppendTime';
    this.#decoder = new RecordOutlineDecoder(batch, (record) => this.#onRecord(record), rules.maxRecordBytes);
  }

  push(bytes: Uint8Array): void {
    this.#decoder.push(bytes);
  }

  /** Returns the findings after all pieces were pushed. */
  finish(): RecordFindings {
    this.#decoder.finish();
    return {
      errors: this.#errors,
      errorCount: this.#errorCount,
      maxTimestamp: this.#maxTimestamp,
      isContiguous: this.#isContiguous,
    };
  }

  #onRecord(record: RecordOutline): void {
    const { index, offset, timestamp, keySize } = record;
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp;
    if (offset !== this.#baseOffset + index) this.#isContiguous = false;
    if (this.#rules.compactedTopic && keySize < 0) {
      const { topicPartition } = this.#rules;
      const message = `Compacted topic cannot accept message without key in topic partition ${topicPartition}`;
      this.#fail(index, ValidationErrorCode.INVALID_RECORD, message);
      return;
    }
    const message = this.#timestampError(record);
    if (message !== null) this.#fail(index, ValidationErrorCode.INVALID_TIMESTAMP, message);
  }

  #timestampError({ offset, timestamp, keySize, valueSize }: RecordOutline): string | null {
    const rules = this.#rules;
    if (rules.timestampType === 'CreateTime' && timestamp !== NO_TIMESTAMP) {
      if (isTimestampInRange(timestamp, rules)) return null;
      const earliest = javaSum(rules.nowMs, rules.timestampBeforeMaxMs, -1n);
      const latest = javaSum(rules.nowMs, rules.timestampAfterMaxMs, 1n);
      return (
        `Timestamp ${timestamp} of message with offset ${offset} is out of range. ` +
        `The timestamp should be within [${earliest}, ${latest}]`
      );
    }
    if (!this.#isLogAppendTime) return null;
    const sizes = `key=${Math.max(keySize, 0)} bytes, value=${Math.max(valueSize, 0)} bytes`;
    const record = `DefaultRecord(offset=${offset}, timestamp=${timestamp}, ${sizes})`;
    return `Invalid timestamp type in message ${record}. Producer should not set timestamp type to LogAppendTime.`;
  }

  #fail(batchIndex: number, error: ValidationErrorCode, message: string): void {
    this.#errorCount++;
    if (this.#errors.length < MAX_REPORTED_ERRORS) this.#errors.push({ batchIndex, error, message });
  }
}

/**
 * Checks records that are all in one buffer, instead of arriving in pieces.
 *
 * @throws the same errors as `RecordCheck`.
 */
export function checkRecords(batch: RecordBatch, bytes: Uint8Array, rules: RecordRules): RecordFindings {
  const check = new RecordCheck(batch, rules);
  check.push(bytes);
  return check.finish();
}
