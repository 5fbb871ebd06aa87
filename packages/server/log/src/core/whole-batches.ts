/**
 * Reads a range of a segment in large pieces and visits each batch.
 *
 * Use it for operations that need the records or check the CRC. Operations that need only the batch headers use
 * `BatchScan`.
 */

import { checkMessageCrc, MAGIC_V2, nextBatchSize, RecordBatch } from '@skarab/records';
import type { Steps } from './steps.ts';
import { isIntact, unlessCorrupt } from './unless-corrupt.ts';

const PIECE_SIZE = 1024 * 1024;
const MAGIC_POSITION = 16;

/**
 * Visits the batch that occupies `size` bytes starting at `at`. `batch` is null for a valid message of format v0 or v1.
 * Return false to stop reading before this batch.
 */
type BatchVisitor = (
  batch: RecordBatch | null,
  position: number,
  size: number,
  bytes: Uint8Array,
  at: number,
) => boolean;

/**
 * Passes each complete batch in [start, end) to `visit`; returns the position after the last one that it accepted.
 *
 * Stops without an error at bytes that are not a complete batch, and at a message of an older format with a wrong CRC.
 * The batches are views of a buffer that is reused.
 */
export function* eachWholeBatch<File>(
  file: File,
  start: number,
  end: number,
  visit: BatchVisitor,
): Steps<number, File> {
  let buffer = new Uint8Array(Math.min(PIECE_SIZE, end - start));
  let position = start;
  while (position < end) {
    const target = buffer.subarray(0, Math.min(buffer.length, end - position));
    const length = yield { file, target, position };
    const piece = target.subarray(0, length);
    const used = visitPiece(piece, position, visit);
    position += used.size;
    if (used.isEnd || length < target.length) return position;
    if (used.size > 0) continue;
    const needed = sizeAt(piece, 0);
    if (needed <= piece.length || needed > end - position) return position;
    buffer = new Uint8Array(needed);
  }
  return position;
}

function visitPiece(piece: Uint8Array, position: number, visit: BatchVisitor): { size: number; isEnd: boolean } {
  let at = 0;
  for (;;) {
    const size = sizeAt(piece, at);
    if (size === DAMAGED) return { size: at, isEnd: true };
    if (size < 0 || size > piece.length - at) return { size: at, isEnd: false };
    const batch = piece[at + MAGIC_POSITION]! >= MAGIC_V2 ? new RecordBatch(piece, at) : null;
    if (batch === null && !isIntact(() => checkMessageCrc(piece, at, at + size))) return { size: at, isEnd: true };
    if (!visit(batch, position + at, size, piece, at)) return { size: at, isEnd: true };
    at += size;
  }
}

const DAMAGED = -2;

/**
 * Returns the size of the batch at index `at`. Returns -1 if the piece ends before the size can be read, and `DAMAGED`
 * if the size is invalid.
 */
function sizeAt(piece: Uint8Array, at: number): number {
  return unlessCorrupt(() => nextBatchSize(piece, at), DAMAGED);
}
