/**
 * The list of literals and matches that make up an LZ4 block. The thorough search fills it, and the encoder reads it.
 * Instances are reused, so their content is valid only during one synchronous call.
 */

/** The maximum block size: match offsets have 16 bits. */
export const MAX_BLOCK_SIZE = 65536;
/** The minimum length of a match. */
export const MIN_MATCH = 4;
/** No match may start within this many bytes of the end of a block. */
export const MATCH_START_MARGIN = 12;
/** A match must end at least this many bytes before the end of a block. */
export const MATCH_END_MARGIN = 5;

/**
 * The sequences of one block. Sequence i has literalLengths[i] literals, then copies matchLengths[i] bytes from a
 * distance of offsets[i] bytes.
 */
export class MatchPlan {
  readonly literalLengths: Int32Array = new Int32Array(MAX_BLOCK_SIZE / MIN_MATCH + 1);
  readonly matchLengths: Int32Array = new Int32Array(MAX_BLOCK_SIZE / MIN_MATCH + 1);
  readonly offsets: Int32Array = new Int32Array(MAX_BLOCK_SIZE / MIN_MATCH + 1);
  count = 0;

  add(literalLength: number, matchLength: number, offset: number): void {
    const i = this.count++;
    this.literalLengths[i] = literalLength;
    this.matchLengths[i] = matchLength;
    this.offsets[i] = offset;
  }
}

/** Bytes and a DataView of them, for reading four bytes at a time. */
export interface Viewed {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

export function viewed(bytes: Uint8Array): Viewed {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
}

/**
 * Returns the length of the common prefix of the bytes at positions `a` and `b`. `b` must be greater than `a`. Nothing
 * is read beyond `end`.
 */
export function commonLength({ bytes, view }: Viewed, a: number, b: number, end: number): number {
  const start = b;
  while (b + 4 <= end) {
    const difference = view.getInt32(a, true) ^ view.getInt32(b, true);
    if (difference !== 0) return b - start + ((31 - Math.clz32(difference & -difference)) >>> 3);
    a += 4;
    b += 4;
  }
  while (b < end && bytes[a] === bytes[b]) {
    a++;
    b++;
  }
  return b - start;
}
