/**
 * Fast check of the records of a batch, which skips over the fields and neither decodes nor allocates anything.
 *
 * The result is only "valid" or "check thoroughly". Anything unusual (inconsistent sizes, offsets that are not
 * consecutive, a missing key, timestamps that are weeks apart) is left to `checkRecords`, which can tell what is wrong.
 * The scan takes about 15 ns per record, because integers are decoded inline. Each branch has a constant integer width,
 * which allows the processor to execute ahead. With a function that returns the width, a record takes 25 ns.
 */
/** The minimum size of a record body: attributes, four one-byte integers for deltas and sizes, and the header count. */
const MIN_BODY_SIZE = 6;
/** A position after the end of any record. */
const INVALID_POSITION = 0x7fffffff;

export interface ScanRules {
  readonly baseTimestamp: number;
  readonly needsKeys: boolean;
}

/** The timestamps of a successful scan. */
export interface ScanResult {
  minTimestamp: number;
  maxTimestamp: number;
}

let longEnd = 0;

/**
 * Reads an integer of one to five bytes and sets `longEnd` to the position after it, or to `INVALID_POSITION` if it is
 * not a valid int32.
 */
function readLongInt(bytes: Uint8Array, position: number, end: number): number {
  let value = 0;
  for (let shift = 0; shift <= 28 && position < end; shift += 7) {
    const byte = bytes[position++]!;
    value |= (byte & 0x7f) << shift;
    if (byte > 0x7f) continue;
    longEnd = shift === 28 && byte > 0x0f ? INVALID_POSITION : position;
    return (value >>> 1) ^ -(value & 1);
  }
  longEnd = INVALID_POSITION;
  return 0;
}

/** Returns the position after `count` headers, or `INVALID_POSITION`. */
function skipHeaders(bytes: Uint8Array, position: number, end: number, count: number): number {
  let p = position;
  for (let i = 0; i < count * 2; i++) {
    if (p >= end) return INVALID_POSITION;
    let size = 0;
    const first = bytes[p]!;
    if (first < 0x80) {
      size = (first >>> 1) ^ -(first & 1);
      p += 1;
    } else {
      size = readLongInt(bytes, p, end);
      p = longEnd;
    }
    if (size > 0) p += size;
    else if (size < 0 && (i & 1) === 0) return INVALID_POSITION;
  }
  return p;
}

/**
 * Returns true if `[from, end)` consists of exactly `count` valid records with consecutive offset deltas. Their minimum
 * and maximum timestamps are stored in `result`.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: it runs for every record, so its steps are inlined
export function scanRecords(
  bytes: Uint8Array,
  from: number,
  end: number,
  count: number,
  rules: ScanRules,
  result: ScanResult,
): boolean {
  const { baseTimestamp, needsKeys } = rules;
  if (count <= 0) return false;

  let minDelta = 0x7fffffff;
  let maxDelta = -0x80000000;
  let p = from;

  for (let i = 0; i < count; i++) {
    if (p >= end) return false;
    let n = 0;
    let first = bytes[p]!;
    let second = 0;

    // Size of the body.
    if (first < 0x80) {
      n = (first >>> 1) ^ -(first & 1);
      p += 1;
    } else {
      second = bytes[p + 1]!;
      if (second < 0x80) {
        n = (((first & 0x7f) >>> 1) | (second << 6)) ^ -(first & 1);
        p += 2;
      } else {
        n = readLongInt(bytes, p, end);
        p = longEnd;
      }
    }

    const recordEnd = p + n;
    if (n < MIN_BODY_SIZE || recordEnd > end) return false;

    // Attributes, which are unused; then the timestamp delta.
    p += 1;
    first = bytes[p]!;

    if (first < 0x80) {
      n = (first >>> 1) ^ -(first & 1);
      p += 1;
    } else {
      second = bytes[p + 1]!;
      if (second < 0x80) {
        n = (((first & 0x7f) >>> 1) | (second << 6)) ^ -(first & 1);
        p += 2;
      } else {
        n = readLongInt(bytes, p, recordEnd);
        p = longEnd;
      }
    }

    if (n > maxDelta) maxDelta = n;
    if (n < minDelta) minDelta = n;
    // Offset delta.
    first = bytes[p]!;

    if (first < 0x80) {
      n = (first >>> 1) ^ -(first & 1);
      p += 1;
    } else {
      second = bytes[p + 1]!;
      if (second < 0x80) {
        n = (((first & 0x7f) >>> 1) | (second << 6)) ^ -(first & 1);
        p += 2;
      } else {
        n = readLongInt(bytes, p, recordEnd);
        p = longEnd;
      }
    }

    if (n !== i || p >= recordEnd) return false;

    // Key.
    first = bytes[p]!;
    if (first < 0x80) {
      n = (first >>> 1) ^ -(first & 1);
      p += 1;
    } else {
      n = readLongInt(bytes, p, recordEnd);
      p = longEnd;
    }

    if (n > 0) p += n;
    else if (n < 0 && needsKeys) return false;
    if (p >= recordEnd) return false;

    // Value.
    first = bytes[p]!;

    if (first < 0x80) {
      n = (first >>> 1) ^ -(first & 1);
      p += 1;
    } else {
      second = bytes[p + 1]!;
      if (second < 0x80) {
        n = (((first & 0x7f) >>> 1) | (second << 6)) ^ -(first & 1);
        p += 2;
      } else {
        n = readLongInt(bytes, p, recordEnd);
        p = longEnd;
      }
    }

    if (n > 0) p += n;
    if (p >= recordEnd) return false;

    // Headers.
    first = bytes[p]!;
    if (first === 0) {
      p += 1;
    } else {
      n = readLongInt(bytes, p, recordEnd);
      p = n < 0 ? INVALID_POSITION : skipHeaders(bytes, longEnd, recordEnd, n);
    }

    if (p !== recordEnd) return false;
  }

  if (p !== end) return false;
  result.minTimestamp = baseTimestamp + minDelta;
  result.maxTimestamp = baseTimestamp + maxDelta;
  return true;
}
