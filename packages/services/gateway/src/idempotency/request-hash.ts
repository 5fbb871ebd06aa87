/**
 * Hashes the records of a request, so that the reuse of an idempotency key for a different request is detected. This
 * file does no I/O.
 */
import { createHash } from 'node:crypto';
import type { Steps } from '@skarab/base';
import { packRecord } from '../records/packed-record.ts';
import type { RecordToWrite } from '../records/record-to-write.ts';

/** How many bytes are hashed before yielding to the event loop. A longer string is still hashed in one piece. */
export const TURN_BYTES = 256 << 10;

/**
 * Returns a SHA-256 hash in Base64url. The hash of small records must not change between releases, because clients
 * retry requests during an upgrade.
 */
export function* requestHash(records: readonly RecordToWrite[]): Steps<string> {
  const hash = createHash('sha256').update('[');
  let size = 0;

  for (const [i, record] of records.entries()) {
    const { value } = record;
    const isLong = value instanceof Uint8Array && value.length > TURN_BYTES;
    const packed = isLong ? { ...packRecord({ ...record, value: null }), value: value.length } : packRecord(record);
    const text = JSON.stringify(packed);
    hash.update(i === 0 ? text : `,${text}`);
    size += text.length;
    if (size >= TURN_BYTES || isLong) {
      size = 0;
      yield;
    }

    for (let at = 0; isLong && at < value.length; at += TURN_BYTES) {
      hash.update(value.subarray(at, at + TURN_BYTES));
      yield;
    }
  }

  return hash.update(']').digest('base64url');
}
