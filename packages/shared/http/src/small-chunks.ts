/**
 * Protects against bodies that arrive in tiny chunks. Node creates an object for each chunk, but limits only the bytes
 * that wait to be read. Chunks of one byte would take hundreds of times their size in memory, and block the event loop.
 */
import type { Readable } from 'node:stream';
import type { Clock } from '@skarab/base';
import { ByteCollector } from './byte-collector.ts';

const SMALL_BYTES = 512;
/**
 * Joining starts only after this many small chunks of a body. Most bodies have fewer chunks, and so pass through
 * unchanged.
 */
const FREE_CHUNKS = 16;
/** After this many small chunks in one turn, the connection yields to the event loop. */
const CHUNKS_PER_TURN = 2048;

/** Patches `body` so that the small chunks that arrive in one turn of the event loop are delivered as one chunk. */
export function joinSmallChunks(body: Readable, clock: Clock): void {
  const push = body.push.bind(body);
  const joined = new ByteCollector();
  let freeChunks = FREE_CHUNKS;
  let chunksOfTurn = 0;
  const flush = (): void => {
    chunksOfTurn = 0;
    if (joined.size > 0 && !body.destroyed) push(joined.take());
  };
  body.push = (chunk: Uint8Array | null) => {
    if (chunk === null || chunk.length === 0 || chunk.length >= SMALL_BYTES || freeChunks-- > 0) {
      flush();
      return push(chunk);
    }
    if (joined.size === 0) clock.soon(flush);
    joined.add(chunk);
    return ++chunksOfTurn < CHUNKS_PER_TURN && body.readableLength < body.readableHighWaterMark;
  };
}
