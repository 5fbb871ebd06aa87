/**
 * Writes a new segment as `.cleaned` files with indexes, which replace old segments once they are durable.
 */
import { CorruptDataError } from '@skarab/base';
import type { LogConfig } from '@skarab/config';
import { batchAt } from '@skarab/records';
import type { Storage, StorageFile } from '@skarab/storage';
import {
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  segmentFileName,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import { LogSegment } from '../log-segment.ts';
import type { AbortedTxn } from '../transaction-index.ts';

interface CleanedSegmentOptions {
  readonly storage: Storage;
  readonly directory: string;
  readonly baseOffset: number;
  readonly config: LogConfig;
  readonly nowMs: number;
}

const MAX_POSITION = 0x7fffffff;

export class CleanedSegmentWriter {
  readonly #segment: LogSegment;

  /** Errors: `StorageError`. */
  constructor({ storage, directory, baseOffset, config, nowMs }: CleanedSegmentOptions) {
    for (const suffix of [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX]) {
      storage.delete(`${directory}/${segmentFileName(baseOffset, suffix, CLEANED_SUFFIX)}`);
    }
    this.#segment = new LogSegment({
      storage,
      directory,
      baseOffset,
      nowMs,
      config: { ...config, preallocate: false },
      rollJitterMs: 0,
      writesBefore: 0,
      transition: CLEANED_SUFFIX,
    });
  }

  get baseOffset(): number {
    return this.#segment.baseOffset;
  }

  get size(): number {
    return this.#segment.size;
  }

  get hasTxnIndex(): boolean {
    return this.#segment.txnIndex.entries.count > 0;
  }

  /** The files to be synced. */
  get files(): readonly StorageFile[] {
    return this.#segment.files;
  }

  /** True if the offset is in the range of the segment's indexes. */
  canAppendOffset(offset: number): boolean {
    return this.#segment.offsetIndex.canAppendOffset(offset);
  }

  /** Appends bytes that are not a batch, so that recovery finds them where they were. Errors: `StorageError`. */
  appendDamaged(bytes: Uint8Array): void {
    this.#segment.log.write([bytes], this.#segment.size);
    this.#segment.size += bytes.length;
  }

  /** Appends batches in one write. Errors: `CorruptDataError` if they exceed the size or offset range of a segment, `StorageError`. */
  append(batches: readonly Uint8Array[]): void {
    const segment = this.#segment;
    const chunks = mergeAdjacent(batches);
    const headers = batches.map((bytes) => batchAt(bytes));
    const size = batches.reduce((sum, { length }) => sum + length, segment.size);
    const lastOffset = headers.at(-1)?.lastOffset ?? segment.baseOffset;
    if (size > MAX_POSITION || !segment.offsetIndex.canAppendOffset(lastOffset)) {
      throw new CorruptDataError(`Cleaned segment is too large: ${size} bytes up to offset ${lastOffset}`, {
        file: segment.log.path,
      });
    }
    segment.log.write(chunks, segment.size);
    for (const { lastOffset, maxTimestamp, sizeInBytes } of headers) {
      segment.onBatchWritten(lastOffset, maxTimestamp, sizeInBytes);
    }
  }

  /** Adds aborted transactions whose markers have been appended, in the order of the markers. */
  appendAborted(txns: readonly AbortedTxn[]): void {
    for (const txn of txns) this.#segment.txnIndex.append(txn);
  }

  /** Completes the indexes. */
  complete(): void {
    this.#segment.becomeInactive();
  }

  /** Sets the modification time, to that of the segments being replaced. */
  setModifiedMs(modifiedMs: number): void {
    this.#segment.setModifiedMs(modifiedMs);
  }

  close(): void {
    this.#segment.closeFiles();
  }

  /** Removes the files. */
  delete(): void {
    this.#segment.delete();
  }
}

/** Merges views that are adjacent in the same buffer. */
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
