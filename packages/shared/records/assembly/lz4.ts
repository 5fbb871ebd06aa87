/**
 * Decodes LZ4 blocks.
 *
 * Layout: a block consists of sequences of
 * `token | literal length… | literals | match offset uint16 LE | match length…`. The high four bits of the token are
 * the literal length, the low four the match length minus 4. A value of 15 is continued in further bytes, which are
 * added up to and including the first one below 255. The last sequence ends after its literals. Source: the LZ4 block
 * format description.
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

const MIN_MATCH: usize = 4;
const EXTENDED: usize = 15;
/**
 * The bytes that must remain in both the input and the output for the fast loop to run. This is more than a sequence
 * without extended lengths reads or writes, including the overshoot of its copies.
 */
const SHORT_SEQUENCE_ROOM: usize = 48;

/** Decodes the block `[from, end)` to `[first, limit)`. Returns the size of the output, or a fault. */
export function decodeLz4(from: usize, end: usize, first: usize, limit: usize): i32 {
  let to = first;

  while (from < end) {
    // A fast loop for the common sequences, which are short and far from the ends of the input and the output. It has
    // no calls, so its values stay in registers. The code below handles all other sequences.
    while (end - from >= SHORT_SEQUENCE_ROOM && limit - to >= SHORT_SEQUENCE_ROOM) {
      const token: usize = load<u8>(from);
      const literals = token >>> 4;
      const match = token & 15;
      const offset: usize = load<u16>(from + 1 + literals);
      if (literals === EXTENDED || match === EXTENDED || offset < 16 || offset > to + literals - first) break;
      v128.store(to, v128.load(from + 1));
      to += literals;
      v128.store(to, v128.load(to - offset));
      store<u16>(to + 16, load<u16>(to + 16 - offset));
      to += match + MIN_MATCH;
      from += 1 + literals + 2;
    }

    const token: usize = load<u8>(from++);
    let length = token >>> 4;
    if (length === EXTENDED) {
      for (let more: usize = 255; more === 255; length += more) {
        if (from >= end) return TRUNCATED_LENGTH;
        more = load<u8>(from++);
      }
    }

    if (length > end - from || length > limit - to) return LITERALS_TOO_LONG;
    copyLiterals(from, end, to, limit, length);
    from += length;
    to += length;
    if (from === end) return i32(to - first);
    if (end - from < 2) return TRUNCATED_OFFSET;

    const offset: usize = load<u16>(from);
    from += 2;
    if (offset === 0 || offset > to - first) return OFFSET_OUT_OF_RANGE;

    length = (token & 15) + MIN_MATCH;
    if (length === EXTENDED + MIN_MATCH) {
      for (let more: usize = 255; more === 255; length += more) {
        if (from >= end) return TRUNCATED_LENGTH;
        more = load<u8>(from++);
      }
    }

    if (length > limit - to) return MATCH_TOO_LONG;
    copyMatch(to, limit, offset, length);
    to += length;
  }

  return PREMATURE_END;
}
