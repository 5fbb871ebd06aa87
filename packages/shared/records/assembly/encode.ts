/**
 * Encodes LZ4 and Snappy blocks with a greedy match search: one candidate per hash of four bytes, and growing steps
 * while no match is found.
 *
 * Matches follow LZ4's rules for the end of a block (the last match starts at least 12 bytes before it and leaves 5
 * literals), which makes no difference to Snappy. Source: the algorithm of LZ4's and Snappy's fast compressors.
 */
import { writeLz4End, writeLz4Sequence } from './lz4-writer';
import { writeSnappyLiterals, writeSnappySequence } from './snappy-writer';

const MIN_MATCH: usize = 4;
const MATCH_START_MARGIN: usize = 12;
const MATCH_END_MARGIN: usize = 5;
const HASH_BITS = 13;
/**
 * For each hash, the table holds the last position with that hash. Positions are uint16 values, relative to the block.
 */
const TABLE_SIZE: usize = 2 << HASH_BITS;
/** The search step grows by one byte after every 2^SKIP_SHIFT attempts that find no match. */
const SKIP_SHIFT: usize = 6;

/** Encodes the block `[from, end)` of at most 64 KiB to `to`. `table` has 16 KiB. Returns the size of the output. */
export function encodeLz4(table: usize, from: usize, end: usize, to: usize): usize {
  return encode(false, table, from, end, to);
}

/** Like `encodeLz4`, but writes the elements of a raw Snappy block. */
export function encodeSnappy(table: usize, from: usize, end: usize, to: usize): usize {
  return encode(true, table, from, end, to);
}

function slotOf(table: usize, word: u32): usize {
  return table + (((word * 0x9e3779b1) >>> (32 - HASH_BITS)) << 1);
}

function encode(isSnappy: bool, table: usize, from: usize, end: usize, to: usize): usize {
  const first = to;
  let anchor = from;

  if (end - from > MATCH_START_MARGIN) {
    memory.fill(table, 0, TABLE_SIZE);
    const lastStart = end - MATCH_START_MARGIN;
    let misses: usize = 1 << SKIP_SHIFT;
    let position = from + 1;

    while (position <= lastStart) {
      const word = load<u32>(position);
      const slot = slotOf(table, word);
      let candidate = from + <usize>load<u16>(slot);
      store<u16>(slot, <u16>(position - from));
      if (load<u32>(candidate) !== word) {
        position += misses++ >>> SKIP_SHIFT;
        continue;
      }

      const offset = position - candidate;
      const matchEnd = endOfMatch(position + MIN_MATCH, offset, end - MATCH_END_MARGIN);
      while (position > anchor && candidate > from && load<u8>(position - 1) === load<u8>(candidate - 1)) {
        position--;
        candidate--;
      }

      const literals = position - anchor;
      const length = matchEnd - position;
      to = isSnappy
        ? writeSnappySequence(anchor, end, literals, length, offset, to)
        : writeLz4Sequence(anchor, end, literals, length, offset, to);
      anchor = matchEnd;
      position = matchEnd;
      misses = 1 << SKIP_SHIFT;
      if (position <= lastStart) store<u16>(slotOf(table, load<u32>(position - 2)), <u16>(position - 2 - from));
    }
  }

  to = isSnappy ? writeSnappyLiterals(anchor, end, end - anchor, to) : writeLz4End(anchor, end, to);
  return to - first;
}

/**
 * Returns where a match ends: the first position at or after `at` whose byte differs from the byte `offset` positions
 * earlier. The result is at most `limit`.
 */
function endOfMatch(at: usize, offset: usize, limit: usize): usize {
  while (at + 8 <= limit) {
    const difference = load<u64>(at) ^ load<u64>(at - offset);
    if (difference !== 0) return at + <usize>(ctz(difference) >>> 3);
    at += 8;
  }
  while (at < limit && load<u8>(at) === load<u8>(at - offset)) at++;
  return at;
}
