/**
 * Searches for a record in a batch that is too large to be decompressed as a whole.
 */
import { freeMemory } from '@skarab/base';
import type { RecordBatch } from '../record-batch.ts';
import { type RecordOutline, RecordOutlineDecoder } from '../record-outline-decoder.ts';
import { RecordTooLargeError } from '../record-size.ts';
import { decodeInPieces, type Pause } from './piecewise-decoding.ts';

/**
 * Returns the first matching record, or null.
 *
 * @throws CorruptDataError
 * @throws RecordTooLargeError if that record or an earlier one exceeds `maxRecordBytes`.
 */
export async function findRecord(
  batch: RecordBatch,
  matches: (record: Readonly<RecordOutline>) => boolean,
  pause: Pause,
  maxRecordBytes?: number,
): Promise<Readonly<RecordOutline> | null> {
  const found: RecordOutline[] = [];
  const visit = (record: RecordOutline): void => {
    if (found.length === 0 && matches(record)) found.push({ ...record });
  };
  try {
    for await (const piece of decodeInPieces(batch, new RecordOutlineDecoder(batch, visit, maxRecordBytes), pause)) {
      freeMemory(piece);
      if (found.length > 0) break;
    }
  } catch (error) {
    // The decoder finishes its piece, and so may go past the record that was found.
    if (found.length === 0 || !(error instanceof RecordTooLargeError)) throw error;
  }
  return found[0] ?? null;
}
