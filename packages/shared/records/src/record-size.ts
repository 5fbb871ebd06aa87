/**
 * The limit of `max.decompressed.message.bytes` on one record of a compressed batch (CVE-2026-114349).
 *
 * The size of a record is the value of its length field. Uncompressed records have no such limit, because
 * `max.message.bytes` bounds them.
 */
import { CorruptDataError } from '@skarab/base';
import type { RecordBatch } from './record-batch.ts';

/** A record of a compressed batch exceeds the limit. Clients get INVALID_RECORD. */
export class RecordTooLargeError extends CorruptDataError {
  constructor(size: number, limit: number) {
    super(`Invalid record size: ${size} exceeds the configured maximum record size of ${limit}.`);
  }
}

/** Returns the size in bytes that no record of the batch may exceed. */
export function recordSizeLimit({ isCompressed }: RecordBatch, maxRecordBytes = Number.POSITIVE_INFINITY): number {
  return isCompressed ? maxRecordBytes : Number.POSITIVE_INFINITY;
}
