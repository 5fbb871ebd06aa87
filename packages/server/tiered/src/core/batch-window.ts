/**
 * Scans a byte range (a window) of a remote segment for the batches that a reader wants. Every scanned batch is
 * validated.
 */
import { CorruptDataError } from '@skarab/base';
import { iterateBatches, nextBatchSize } from '@skarab/records';

/**
 * The byte position in a segment at which a batch begins. Every record from this position on has an offset of `offset`
 * or higher.
 */
export interface Cursor {
  readonly position: number;
  readonly offset: number;
  /**
   * True if the cursor comes from the offset index. The batch at the cursor must then begin at or before the first
   * wanted offset.
   */
  readonly isIndexed?: boolean;
}

/**
 * Selects the batches that end in [startOffset, boundOffset). `segmentEnd` is the offset after the segment's last
 * record.
 */
export interface WantedBatches {
  readonly startOffset: number;
  readonly boundOffset: number;
  readonly segmentEnd: number;
}

export interface BatchWindow {
  /** The wanted batches that lie entirely within the window. */
  readonly records: Uint8Array;
  readonly hasTransactions: boolean;
  /** The first batch that was neither skipped nor returned. */
  readonly next: Cursor;
  /** The size of the batch at `next`; -1 if the window does not contain its size field. */
  readonly nextSize: number;
  /** True if the batch at `next` reaches `boundOffset`, so that no further batch is wanted. */
  readonly isAtBound: boolean;
}

/**
 * Scans a window for the wanted batches. `bytes` are the segment's bytes, starting at the position of `cursor`.
 *
 * @throws CorruptDataError if a batch is invalid.
 */
export function scanWindow(bytes: Uint8Array, cursor: Cursor, wanted: WantedBatches): BatchWindow {
  let start = 0;
  let end = 0;
  let offset = cursor.offset;
  let hasTransactions = false;
  let isAtBound = false;

  for (const batch of iterateBatches(bytes)) {
    batch.ensureValid();
    const { baseOffset, nextOffset, sizeInBytes } = batch;
    const skipsRecords = end === 0 && cursor.isIndexed === true && baseOffset > wanted.startOffset;
    // The batch CRC does not cover the base offset, so the offset is validated separately.
    if (baseOffset < offset || nextOffset > wanted.segmentEnd || skipsRecords)
      throw new CorruptDataError(`The batch at position ${cursor.position + end} has the wrong offset ${baseOffset}`);

    isAtBound = nextOffset > wanted.boundOffset;
    if (isAtBound) break;
    end += sizeInBytes;
    offset = nextOffset;
    if (nextOffset <= wanted.startOffset) start = end;
    else hasTransactions ||= batch.isTransactional;
  }

  return {
    records: bytes.subarray(start, end),
    hasTransactions,
    next: end === 0 ? cursor : { position: cursor.position + end, offset },
    nextSize: nextBatchSize(bytes, end),
    isAtBound,
  };
}
