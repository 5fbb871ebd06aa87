import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { freeMemory } from '@skarab/base';
import type { ReadOptions } from './object-store.ts';

/**
 * Streams the body of a response to the `receive` callback of a `read` call, and returns the body's size. If `signal`
 * aborts, the body is destroyed.
 */
export async function receiveRange(
  body: Readable,
  { size, receive }: Pick<ReadOptions, 'size' | 'receive'>,
  signal: AbortSignal,
): Promise<number> {
  let count = 0;
  body.on('data', (piece: Uint8Array) => {
    if (signal.aborted || body.destroyed) return;
    count += piece.length;
    if (count > size) body.destroy(new Error('the server has ignored the range'));
    else receive(piece);
    freeMemory(piece);
  });

  // The stream may still emit an error after `finished` has settled.
  body.on('error', () => {});
  try {
    await finished(body, { signal, writable: false });
  } catch (error) {
    body.destroy();
    throw error;
  }

  return count;
}
