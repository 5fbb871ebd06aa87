/**
 * Decodes the elements of raw Snappy blocks.
 *
 * Layout: the two low bits of an element's first byte give its type.
 * - 0: literals. The upper six bits hold the length minus one. The values 60 to 63 mean that this number follows in 1
 *   to 4 bytes instead.
 * - 1: a copy of 4 to 11 bytes, with an 11-bit offset.
 * - 2: a copy of 1 to 64 bytes, with a 16-bit offset.
 * - 3: a copy of 1 to 64 bytes, with a 32-bit offset.
 *
 * All integers are little-endian. Source: the Snappy format description.
 */
import { copyLiterals, copyMatch } from './copy';
import {
  LITERALS_TOO_LONG,
  MATCH_TOO_LONG,
  OFFSET_OUT_OF_RANGE,
  PREMATURE_END,
  TRUNCATED_LENGTH,
  TRUNCATED_OFFSET,
} from './fault';

/**
 * Decodes the elements `[from, end)`, which must fill `[first, limit)` exactly. Returns the size of the output, or a
 * fault.
 */
export function decodeSnappy(from: usize, end: usize, first: usize, limit: usize): i32 {
  let to = first;

  while (from < end) {
    const tag: usize = load<u8>(from++);
    const kind = tag & 3;
    let length = (tag >>> 2) + 1;

    if (kind === 0) {
      if (length > 60) {
        const lengthBytes = length - 60;
        if (lengthBytes > end - from) return TRUNCATED_LENGTH;
        length = 0;
        for (let i: usize = 0; i < lengthBytes; i++) length |= usize(load<u8>(from++)) << (i * 8);
        // Check the length before adding one to it, because 2^32 - 1 would overflow.
        if (length >= end - from) return LITERALS_TOO_LONG;
        length++;
      }

      if (length > end - from || length > limit - to) return LITERALS_TOO_LONG;
      copyLiterals(from, end, to, limit, length);
      from += length;
      to += length;
      continue;
    }

    let offset: usize;
    if (kind === 1) {
      if (from >= end) return TRUNCATED_OFFSET;
      length = 4 + ((tag >>> 2) & 7);
      offset = ((tag >>> 5) << 8) | load<u8>(from++);
    } else if (kind === 2) {
      if (end - from < 2) return TRUNCATED_OFFSET;
      offset = load<u16>(from);
      from += 2;
    } else {
      if (end - from < 4) return TRUNCATED_OFFSET;
      offset = load<u32>(from);
      from += 4;
    }

    if (offset === 0 || offset > to - first) return OFFSET_OUT_OF_RANGE;
    if (length > limit - to) return MATCH_TOO_LONG;
    copyMatch(to, limit, offset, length);
    to += length;
  }

  return to === limit ? i32(to - first) : PREMATURE_END;
}
