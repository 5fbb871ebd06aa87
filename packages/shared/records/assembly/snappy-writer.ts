/** Writes the elements of raw Snappy blocks. Their shape is described in `snappy.ts`. */
import { copyAhead } from './copy';

/**
 * Writes the literals that start at `from`, followed by a match. Nothing is read at or after `end`. Returns the
 * position after the output.
 */
export function writeSnappySequence(
  from: usize,
  end: usize,
  literals: usize,
  length: usize,
  offset: usize,
  to: usize,
): usize {
  to = writeSnappyLiterals(from, end, literals, to);
  // Split a long match so that its last part has at least four bytes, which the shortest copy encoding requires.
  while (length > 64) {
    const part: usize = length < 68 ? 60 : 64;
    to = writeCopy(part, offset, to);
    length -= part;
  }
  return writeCopy(length, offset, to);
}

/** Writes nothing if there are no literals. */
export function writeSnappyLiterals(from: usize, end: usize, length: usize, to: usize): usize {
  if (length === 0) return to;
  const rest = length - 1;
  if (rest < 60) {
    store<u8>(to++, <u8>(rest << 2));
  } else if (rest < 256) {
    store<u8>(to++, 60 << 2);
    store<u8>(to++, <u8>rest);
  } else {
    store<u8>(to++, 61 << 2);
    store<u16>(to, <u16>rest);
    to += 2;
  }
  copyAhead(from, end, to, length);
  return to + length;
}

function writeCopy(length: usize, offset: usize, to: usize): usize {
  if (length >= 4 && length < 12 && offset < 2048) {
    store<u8>(to++, <u8>(1 | ((length - 4) << 2) | ((offset >>> 8) << 5)));
    store<u8>(to++, <u8>offset);
    return to;
  }
  store<u8>(to++, <u8>(2 | ((length - 1) << 2)));
  store<u16>(to, <u16>offset);
  return to + 2;
}
