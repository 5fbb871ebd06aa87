/**
 * Writes a new segment and its indexes as `.cleaned` files. Once those files are durable, they replace the old
 * segments.
 */
import { CorruptDataError, StorageError } from '@skarab/base';
import { batchAt } from '@skarab/records';
import { parentOf } from '@skarab/storage';
import { readSpace } from '../disk-space.ts';
import { CLEANED_SUFFIX } from '../file-names.ts';
import { deleteSegmentFiles, LogSegment, type SegmentOptions } from '../log-segment.ts';
import type { AbortedTxn } from '../transaction-index.ts';

export type CleanedSegmentOptions = Pick<SegmentOptions, 'storage' | 'directory' | 'baseOffset' | 'config' | 'nowMs'>;

/** The `errno` of a cleaning that would take too much of the free space. Nothing is wrong with the disk. */
export const NO_ROOM = 'NO_ROOM';
const MAX_POSITION = 0x7fffffff;

export class CleanedSegmentWriter extends LogSegment {
  readonly #roomBytes: () => number;

  /** @throws StorageError */
  constructor({ storage, directory, baseOffset, config, nowMs }: CleanedSegmentOptions, minFreeBytes = 0) {
    deleteSegmentFiles(storage, directory, baseOffset, CLEANED_SUFFIX);
    super({
      storage,
      directory,
      baseOffset,
      nowMs,
      config: { ...config, preallocate: false },
      rollJitterMs: 0,
      writesBefore: 0,
      transition: CLEANED_SUFFIX,
    });
    this.#roomBytes = () => readSpace(storage, parentOf(directory)).usableBytes - minFreeBytes;
  }

  get hasTxnIndex(): boolean {
    return this.txnIndex.entries.count > 0;
  }

  /**
   * Appends damaged bytes, which do not form a valid batch, without changing them. Recovery deals with them later.
   *
   * @throws StorageError
   */
  appendDamaged(bytes: Uint8Array): void {
    this.log.write([bytes], this.size);
    this.size += bytes.length;
  }

  /**
   * Appends batches in one write.
   *
   * @throws CorruptDataError if the batches exceed the size or offset range of a segment.
   * @throws StorageError if a file cannot be written.
   */
  append(batches: readonly Uint8Array[]): void {
    const chunks = mergeAdjacent(batches);
    const headers = batches.map((bytes) => batchAt(bytes));
    const size = batches.reduce((sum, { length }) => sum + length, this.size);
    const lastOffset = headers.at(-1)?.lastOffset ?? this.baseOffset;
    if (size > MAX_POSITION || !this.offsetIndex.canAppendOffset(lastOffset)) {
      throw new CorruptDataError(`Cleaned segment is too large: ${size} bytes up to offset ${lastOffset}`, {
        file: this.log.path,
      });
    }
    if (size - this.size > Math.max(0, this.#roomBytes()))
      throw new StorageError(this.log.path, NO_ROOM, `The disk has no room for ${this.log.path}`);
    this.log.write(chunks, this.size);
    for (const { lastOffset, maxTimestamp, sizeInBytes } of headers) {
      this.onBatchWritten(lastOffset, maxTimestamp, sizeInBytes);
    }
  }

  /** Adds aborted transactions whose markers have been appended, in the order of the markers. */
  appendAborted(txns: readonly AbortedTxn[]): void {
    for (const txn of txns) this.txnIndex.append(txn);
  }
}

/** Merges batches that lie next to each other in the same buffer into one chunk. */
function mergeAdjacent(batches: readonly Uint8Array[]): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (const bytes of batches) {
    const last = chunks.at(-1);
    if (last?.buffer === bytes.buffer && last.byteOffset + last.length === bytes.byteOffset) {
      chunks[chunks.length - 1] = new Uint8Array(last.buffer, last.byteOffset, last.length + bytes.length);
    } else {
      chunks.push(bytes);
    }
  }
  return chunks;
}
