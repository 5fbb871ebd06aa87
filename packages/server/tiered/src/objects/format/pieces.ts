/** Helpers for data that is spread over several buffers. */
import { crc32c } from '@skarab/records';

/**
 * The unit in which data is cached. It is also the unit that one checksum covers in a segment that is neither
 * compressed nor encrypted, so stored manifests depend on this size.
 */
export const PAGE_SIZE = 256 << 10;

/** Returns a function that copies each piece it receives into `targets`, filling them in order. The pieces must fit. */
export function pieceWriter(targets: readonly Uint8Array[]): (piece: Uint8Array) => void {
  let index = 0;
  let filled = 0;
  return (piece) => {
    for (let position = 0; position < piece.length; ) {
      const target = targets[index]!;
      const slice = piece.subarray(position, position + target.length - filled);
      target.set(slice, filled);
      position += slice.length;
      filled += slice.length;
      if (filled === target.length) [index, filled] = [index + 1, 0];
    }
  };
}

export const checksumOf = (pieces: readonly Uint8Array[]): number =>
  pieces.reduce((crc, piece) => crc32c(piece, 0, piece.length, crc), 0);

/** Splits `bytes` into views of at most `PAGE_SIZE` bytes. */
export function* pagesOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let position = 0; position < bytes.length; position += PAGE_SIZE)
    yield bytes.subarray(position, position + PAGE_SIZE);
}
