/**
 * The output buffer that codecs share. It grows as needed and is reused, so that decompression for validation allocates
 * nothing.
 *
 * Results in this buffer are valid until the next codec call.
 */
import { Buffer } from 'node:buffer';
import { type Viewed, viewed } from './match-plan.ts';

/** A scratch buffer that grows beyond this size is not kept for reuse. */
const RETAINED_BYTES = 8 * 1024 * 1024;
const INITIAL_BYTES = 256 * 1024;

let retained: Viewed = viewed(Buffer.alloc(0));

/** Returns a buffer of at least `size` bytes that begins with the first `used` bytes of `current`. */
export function growScratch(current: Viewed, size: number, used: number): Viewed {
  if (current.bytes.length >= size) return current;
  const grown = viewed(Buffer.allocUnsafeSlow(Math.max(size, current.bytes.length * 2, INITIAL_BYTES)));
  grown.bytes.set(current.bytes.subarray(0, used));
  if (grown.bytes.length <= RETAINED_BYTES) retained = grown;
  return grown;
}

/** Returns a buffer of at least `size` bytes with undefined content. */
export function scratchOf(size: number): Viewed {
  return growScratch(retained, size, 0);
}
