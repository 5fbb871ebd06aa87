/**
 * Writes and reads the preamble of raw Snappy blocks; `block-codec.ts` encodes and decodes the elements.
 *
 * Layout: the uncompressed size as an unsigned varint, followed by the elements. The two low bits of an element's first
 * byte give its type.
 * - 0: literals. The upper six bits hold the length minus one. The values 60 to 63 mean that this number follows in 1
 *   to 4 bytes instead.
 * - 1: a copy of 4 to 11 bytes, with an 11-bit offset.
 * - 2: a copy of 1 to 64 bytes, with a 16-bit offset.
 * - 3: a copy of 1 to 64 bytes, with a 32-bit offset.
 *
 * All integers are little-endian. Source: the Snappy format description.
 */
import { CorruptDataError } from '@skarab/base';

/** The maximum number of output bytes per compressed byte: three bytes encode a copy of 64 bytes. */
const MAX_EXPANSION = 22;

/** Returns the maximum encoded size of `size` bytes. */
export function snappyBlockBound(size: number): number {
  return size + Math.floor(size / 6) + 32;
}

export function corruptSnappy(what: string, position: number): CorruptDataError {
  return new CorruptDataError(`snappy: ${what}`, { position });
}

export interface SnappyPreamble {
  readonly uncompressedSize: number;
  /** The position of the first element. */
  readonly position: number;
}

/**
 * Reads the preamble of the block `[from, end)`.
 *
 * @throws CorruptDataError if the size is malformed, or too large for the length of the block.
 */
export function readSnappyPreamble(bytes: Uint8Array, from: number, end: number): SnappyPreamble {
  let size = 0;
  let position = from;
  for (let shift = 0; shift <= 28; shift += 7) {
    if (position >= end) break;
    const byte = bytes[position++]!;
    size += (byte & 0x7f) * 2 ** shift;
    if (byte > 0x7f) continue;
    if (size > (end - position) * MAX_EXPANSION) break;
    return { uncompressedSize: size, position };
  }
  throw corruptSnappy('invalid uncompressed size', from);
}

/** Writes the uncompressed size that precedes the elements. Returns the position after it. */
export function writeSnappyPreamble(size: number, target: Uint8Array, to: number): number {
  for (; size > 0x7f; size >>>= 7) target[to++] = (size & 0x7f) | 0x80;
  target[to++] = size;
  return to;
}
