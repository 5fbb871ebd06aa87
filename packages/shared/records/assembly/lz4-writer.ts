/** Writes the sequences of LZ4 blocks. Their shape is described in src/codec/lz4-block.ts. */
import { copyAhead } from './copy';

const MIN_MATCH: usize = 4;
const EXTENDED: usize = 15;

/**
 * Writes one sequence: the literals that start at `from`, followed by a match. Nothing is read at or after `end`.
 * Returns the position after the output.
 */
export function writeLz4Sequence(
  from: usize,
  end: usize,
  literals: usize,
  length: usize,
  offset: usize,
  to: usize,
): usize {
  const match = length - MIN_MATCH;
  to = writeLiterals(from, end, literals, min(match, EXTENDED), to);
  store<u16>(to, <u16>offset);
  to += 2;
  return match >= EXTENDED ? writeLength(match - EXTENDED, to) : to;
}

/** Writes the last sequence, which has only literals. */
export function writeLz4End(from: usize, end: usize, to: usize): usize {
  return writeLiterals(from, end, end - from, 0, to);
}

function writeLiterals(from: usize, end: usize, literals: usize, match: usize, to: usize): usize {
  store<u8>(to++, <u8>((min(literals, EXTENDED) << 4) | match));
  if (literals >= EXTENDED) to = writeLength(literals - EXTENDED, to);
  copyAhead(from, end, to, literals);
  return to + literals;
}

function writeLength(rest: usize, to: usize): usize {
  for (; rest >= 255; rest -= 255) store<u8>(to++, 255);
  store<u8>(to++, <u8>rest);
  return to;
}
