/**
 * Compresses large batches in the background before their Produce request is built, so that compression does not block
 * the event loop.
 */
import { type Clock, nextTurn } from '@skarab/base';
import { compressInBackground } from '@skarab/records';
import type { ProducerBatch } from '../core/producer/producer-batch.ts';

/** The maximum number of bytes to compress in one event loop iteration. With gzip, this takes a few milliseconds. */
const MAX_BYTES_PER_TURN = 128 * 1024;

/**
 * Compresses large batches in the background. Returns undefined if they are small enough for the request to be built
 * immediately.
 */
export function compressBatches(
  batches: readonly { readonly batch: ProducerBatch }[],
  clock: Pick<Clock, 'soon'>,
): Promise<void> | undefined {
  let size = 0;
  for (const { batch } of batches) size += batch.uncompressed?.recordBytes.length ?? 0;
  return size > MAX_BYTES_PER_TURN ? compressInTurns(batches, clock) : undefined;
}

async function compressInTurns(
  batches: readonly { readonly batch: ProducerBatch }[],
  clock: Pick<Clock, 'soon'>,
): Promise<void> {
  for (const { batch } of batches)
    if (batch.uncompressed !== undefined) await compressInBackground(batch.uncompressed, () => nextTurn(clock));
}
