/**
 * Reads a range of a segment in pieces that consist of complete batches.
 *
 * The buffer grows for a batch that does not fit, and returns to its normal size for the next segment. Unlike recovery,
 * cleaning requires segments without damage: anything that is not a complete batch is an error, and the segment is left
 * unchanged.
 */
import { CorruptDataError } from '@skarab/base';
import { nextBatchSize } from '@skarab/records';
import type { StorageFile } from '@skarab/storage';
import type { Steps } from '../steps.ts';

/** Processes a piece, and returns false to stop reading. The piece is a view of a buffer that will be reused. */
type PieceVisitor = (piece: Uint8Array, position: number) => boolean;

export class PieceReader {
  readonly #buffer: Uint8Array;

  /** Creates a reader whose buffer has `size` bytes. */
  constructor(size: number) {
    this.#buffer = new Uint8Array(size);
  }

  /**
   * Passes the range [start, end) of a file to `visit`, piece by piece.
   *
   * @throws CorruptDataError
   */
  *read(file: StorageFile, start: number, end: number, visit: PieceVisitor): Steps<void> {
    let buffer = this.#buffer;
    let position = start;
    while (position < end) {
      const target = buffer.subarray(0, Math.min(buffer.length, end - position));
      const length = yield { file, target, position };
      const piece = target.subarray(0, length);
      const whole = sizeOfWholeBatches(piece, file, position);
      if (whole === 0) {
        buffer = new Uint8Array(neededSize(piece, file, position, end));
        continue;
      }
      if (!visit(piece.subarray(0, whole), position)) return;
      position += whole;
    }
  }
}

/**
 * Returns the size of the batch that starts at index `at` of `piece`. Returns -1 if the piece ends before the batch's
 * size field.
 */
function batchSize(piece: Uint8Array, at: number, file: StorageFile, position: number): number {
  try {
    return nextBatchSize(piece, at);
  } catch (cause) {
    if (!(cause instanceof CorruptDataError)) throw cause;
    throw new CorruptDataError(cause.message, { file: file.path, position: position + at, cause });
  }
}

function sizeOfWholeBatches(piece: Uint8Array, file: StorageFile, position: number): number {
  let at = 0;
  for (;;) {
    const size = batchSize(piece, at, file, position);
    if (size < 0 || size > piece.length - at) return at;
    at += size;
  }
}

function neededSize(piece: Uint8Array, file: StorageFile, position: number, end: number): number {
  const size = batchSize(piece, 0, file, position);
  if (size > piece.length && size <= end - position) return size;
  throw new CorruptDataError(`Incomplete record batch in the last ${end - position} bytes`, {
    file: file.path,
    position,
  });
}
