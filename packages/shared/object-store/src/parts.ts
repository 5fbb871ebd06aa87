/** Splits a large object into the parts of a multipart upload. */
import { Buffer } from 'node:buffer';
import type { Hash } from 'node:crypto';
import { type Clock, crypto, nextTurn } from '@skarab/base';

export const SLICE_BYTES = 1 << 18;
/**
 * Each upload hashes or sends this many bytes per turn of the event loop, which delays client requests by about 0.1 ms.
 */
const TURN_BYTES = 1 << 16;

interface Part {
  /** The part's bytes, which are valid until the next part is requested. */
  readonly bytes: Buffer;
  readonly isLast: boolean;
}

/**
 * Regroups pieces into parts of `size` bytes. All parts reuse one buffer. The last part may be smaller, and is empty
 * only for an empty object.
 */
export async function* splitIntoParts(pieces: AsyncIterable<Uint8Array>, size = 8 << 20): AsyncGenerator<Part> {
  const buffer = Buffer.allocUnsafeSlow(size);
  let filled = 0;
  for await (const piece of pieces) {
    for (let position = 0; position < piece.length; ) {
      if (filled === size) {
        yield { bytes: buffer, isLast: false };
        filled = 0;
      }
      const slice = piece.subarray(position, position + size - filled);
      buffer.set(slice, filled);
      filled += slice.length;
      position += slice.length;
    }
  }
  yield { bytes: buffer.subarray(0, filled), isLast: true };
}

/** Yields the bytes of `parts` in small views, and yields to the event loop in between. */
export async function* slicesInTurns(parts: readonly Uint8Array[], clock: Clock): AsyncGenerator<Uint8Array> {
  let sizeInTurn = 0;
  for (const part of parts)
    for (let position = 0; position < part.length; position += TURN_BYTES) {
      if (sizeInTurn >= TURN_BYTES) {
        await nextTurn(clock);
        sizeInTurn = 0;
      }
      const slice = part.subarray(position, position + TURN_BYTES);
      sizeInTurn += slice.length;
      yield slice;
    }
}

/** Adds `parts` to a hash, and yields to the event loop meanwhile. */
export async function hashInTurns(hash: Hash, parts: readonly Uint8Array[], clock: Clock): Promise<Hash> {
  for await (const slice of slicesInTurns(parts, clock)) hash.update(slice);
  return hash;
}

export async function computeMd5(parts: readonly Uint8Array[], clock: Clock): Promise<Buffer> {
  return (await hashInTurns(crypto().createHash('md5'), parts, clock)).digest();
}
