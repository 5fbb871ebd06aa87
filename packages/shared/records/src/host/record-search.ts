/**
 * Searches for a record in a batch that is too large to be decompressed as a whole.
 */
import { freeMemory } from '@skarab/base';
import type { RecordBatch } from '../record-batch.ts';
import { type RecordOutline, RecordOutlineDecoder } from '../record-outline-decoder.ts';
import { decodeInPieces, type Pause } from './piecewise-decoding.ts';

/**
 * Returns the first matching record, or null.
 *
 * @throws CorruptDataError
 */
export async function findRecord(
  batch: RecordBatch,
  matches: (record: Readonly<RecordOutline>) => boolean,
  pause: Pause,
): Promise<Readonly<RecordOutline> | null> {
  const found: RecordOutline[] = [];
  const decoder = new RecordOutlineDecoder(batch, (record) => {
    if (found.length === 0 && matches(record)) found.push({ ...record });
  });
  for await (const piece of decodeInPieces(batch, decoder, pause)) {
    freeMemory(piece);
    if (found.length > 0) break;
  }
  return found[0] ?? null;
}
