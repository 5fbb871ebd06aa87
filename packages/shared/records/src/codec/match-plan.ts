/**
 * The division of an LZ4 block into literals and matches: the output of the thorough search and the input of the
 * encoder. All instances are scratch space for one synchronous call at a time.
 */

/** The maximum block size: match offsets have 16 bits. */
export const MAX_BLOCK_SIZE = 65536;
/** The minimum length of a match. */
export const MIN_MATCH = 4;
/** No match starts in this many bytes at the end of a block. */
export const MATCH_START_MARGIN = 12;
/** No match extends into this many bytes at the end of a block. */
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

/** Returns how many bytes are equal from positions `a` and `b` on, with `b` > `a` and not reading beyond `end`. */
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
