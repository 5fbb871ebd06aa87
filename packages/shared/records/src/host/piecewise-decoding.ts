/**
 * Decompresses a batch piece by piece and passes the pieces to a `RecordOutlineDecoder`, regularly yielding to the
 * event loop.
 */
import { DEFAULT_MAX_DECOMPRESSED_BYTES } from '../codec/codec.ts';
import type { RecordBatch } from '../record-batch.ts';
import { decompressPieces } from './codec-pieces.ts';

/**
 * A callback that the decoding loop calls several times per millisecond. It returns a promise if the loop should yield
 * to the event loop now, and undefined otherwise.
 */
export type Pause = () => Promise<void> | undefined;

const SLICE_BYTES = 32 * 1024;

/**
 * Yields each decompressed piece after `decoder` has processed it.
 *
 * @throws CorruptDataError if the batch cannot be decompressed.
 * @throws any error that `decoder` throws.
 */
export async function* decodeInPieces(
  batch: RecordBatch,
  decoder: { push(bytes: Uint8Array): void },
  pause: Pause,
  maxBytes: number = DEFAULT_MAX_DECOMPRESSED_BYTES,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const piece of decompressPieces(batch.compressionType, batch.recordBytes, maxBytes)) {
    for (let at = 0; at < piece.length; at += SLICE_BYTES) {
      decoder.push(piece.subarray(at, at + SLICE_BYTES));
      await pause();
    }
    yield piece;
  }
}
