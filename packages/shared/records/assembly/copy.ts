/**
 * The copy routines of the codecs. They copy sixteen bytes at a time if there is spare room after the destination
 * range, which they may then overwrite.
 *
 * Callers must ensure that the copied ranges lie within their blocks. Nothing is written at or after `limit`.
 */

/** Copies `length` bytes from `from` to `to`. Nothing is read at or after `end`. */
export function copyLiterals(from: usize, end: usize, to: usize, limit: usize, length: usize): void {
  if (length <= 16 && end - from >= 16 && limit - to >= 16) v128.store(to, v128.load(from));
  else memory.copy(to, from, length);
}

/** Copies `length` bytes from `offset` bytes before `to`. The ranges may overlap, which repeats the bytes. */
export function copyMatch(to: usize, limit: usize, offset: usize, length: usize): void {
  let from = to - offset;
  const stop = to + length;
  if (offset >= 16 && limit - to >= length + 16) {
    for (; to < stop; to += 16, from += 16) v128.store(to, v128.load(from));
  } else if (offset >= 8 && limit - to >= length + 8) {
    for (; to < stop; to += 8, from += 8) store<u64>(to, load<u64>(from));
  } else if (offset === 1) {
    memory.fill(to, load<u8>(from), length);
  } else {
    while (to < stop) store<u8>(to++, load<u8>(from++));
  }
}

/**
 * Copies `length` bytes from `from` to `to`. It may overwrite up to 15 bytes past the end of the copy. Nothing is read
 * at or after `end`.
 */
export function copyAhead(from: usize, end: usize, to: usize, length: usize): void {
  if (length > 64 || end - from < length + 16) {
    memory.copy(to, from, length);
    return;
  }
  const stop = to + length;
  for (; to < stop; to += 16, from += 16) v128.store(to, v128.load(from));
}
