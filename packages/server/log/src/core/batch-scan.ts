/**
 * Iterates over the batch headers of a file with small reads, without touching the records.
 *
 * Includes messages v0 and v1 of old segments, but reads only their offset, size and timestamp.
 * Source: org.apache.kafka.common.record.internal.FileLogInputStream, FileRecords.
 */
import { CorruptDataError, readInt32, readSaturatedInt64 } from '@skarab/base';
import {
  HEADER_SIZE_UP_TO_MAGIC,
  LOG_OVERHEAD,
  legacyTimestamp,
  MAGIC_V2,
  RECORD_BATCH_OVERHEAD,
  RecordBatch,
} from '@skarab/records';
import type { StorageFile } from '@skarab/storage';

/** Bytes read at a time, and the required size of a buffer passed to a scan. */
export const SCAN_BLOCK_SIZE = 4096;
const MIN_RECORD_SIZE = 14;

/**
 * A scan of the batches between two positions of a file. Its properties describe the current batch until the next call
 * of `next`.
 */
export class BatchScan {
  /** Position of the current batch. */
  position = 0;
  /** Size of the current batch in bytes. */
  size = 0;
  readonly #file: StorageFile;
  readonly #end: number;
  readonly #buffer: Uint8Array | undefined;
  #next: number;
  #previousOffset = -1;
  #block: Uint8Array = new Uint8Array(0);
  #blockStart = 0;

  /**
   * `buffer` may be shared by scans that do not run at the same time. Without `buffer`, the scan allocates its own
   * buffer when needed.
   */
  constructor(file: StorageFile, start: number, end: number, buffer?: Uint8Array) {
    this.#file = file;
    this.#next = start;
    this.#end = end;
    this.#buffer = buffer;
  }

  /** Position after the last batch, which may be incomplete. */
  get end(): number {
    return this.#next;
  }

  /**
   * Checks the index entry that gave this scan its start position. The position must hold a batch that begins between
   * the segment's base offset and `offset`. Returns false if it does not, which means that the index entry is wrong.
   */
  beginsAtOrBefore(offset: number, segmentBaseOffset: number): boolean {
    const position = this.#next;
    if (position === 0) return true;
    const at = position < 0 ? -1 : this.#locate(position);
    if (at < 0) return false;
    const baseOffset = readSaturatedInt64(this.#block, at);
    const length = readInt32(this.#block, at + 8);
    const fits = length >= MIN_RECORD_SIZE && LOG_OVERHEAD + length <= this.#end - position;
    return fits && baseOffset >= segmentBaseOffset && baseOffset <= offset;
  }

  /**
   * Advances to the next batch. Returns false if no complete batch follows.
   *
   * @throws CorruptDataError if the batch has an impossible size, or its offset is out of order.
   * @throws StorageError if the file cannot be read.
   */
  next(): boolean {
    const position = this.#next;
    const at = this.#locate(position);
    if (at < 0) return false;

    const length = readInt32(this.#block, at + 8);
    const isBatch = this.#block[at + 16]! >= MAGIC_V2;
    if (length < MIN_RECORD_SIZE || (isBatch && length < RECORD_BATCH_OVERHEAD - LOG_OVERHEAD)) {
      throw new CorruptDataError(`Record batch of ${LOG_OVERHEAD + length} bytes is smaller than its header`, {
        file: this.#file.path,
        position,
      });
    }

    this.position = position;
    this.size = LOG_OVERHEAD + length;
    this.#next = position + this.size;
    if (this.#next > this.#end) return false;
    if (this.baseOffset <= this.#previousOffset) {
      throw new CorruptDataError(`Offset ${this.baseOffset} is out of order after ${this.#previousOffset}`, {
        file: this.#file.path,
        position,
      });
    }

    this.#previousOffset = this.lastOffset;
    return true;
  }

  /** A view of the header of the current batch, or null for a message of an older format. */
  get header(): RecordBatch | null {
    const at = this.position - this.#blockStart;
    return this.#block[at + 16]! >= MAGIC_V2 ? new RecordBatch(this.#block, at) : null;
  }

  get lastOffset(): number {
    const at = this.position - this.#blockStart;
    const offset = readSaturatedInt64(this.#block, at);
    return this.#block[at + 16]! >= MAGIC_V2 ? offset + readInt32(this.#block, at + 23) : offset;
  }

  /**
   * The first offset of the batch. For a message of format v0 or v1, this is the last offset, because those formats do
   * not store the first offset.
   */
  get baseOffset(): number {
    return readSaturatedInt64(this.#block, this.position - this.#blockStart);
  }

  /** The largest timestamp; -1 in the format v0. */
  get maxTimestamp(): number {
    return this.header?.maxTimestamp ?? legacyTimestamp(this.#block, this.position - this.#blockStart);
  }

  /**
   * Returns the index in the read buffer of the header at file position `position`. Reads that block of the file if
   * necessary. Returns -1 if the file ends before the header.
   */
  #locate(position: number): number {
    const left = this.#end - position;
    if (left < HEADER_SIZE_UP_TO_MAGIC) return -1;
    const at = position - this.#blockStart;
    if (at >= 0 && at + Math.min(RECORD_BATCH_OVERHEAD, left) <= this.#block.length) return at;
    this.#load(position, Math.min(SCAN_BLOCK_SIZE, left));
    return this.#block.length < HEADER_SIZE_UP_TO_MAGIC ? -1 : 0;
  }

  #load(position: number, length: number): void {
    const view = this.#file.view(position, length);
    if (view === undefined) {
      const buffer = this.#buffer ?? new Uint8Array(SCAN_BLOCK_SIZE);
      this.#block = buffer.subarray(0, this.#file.read(buffer.subarray(0, length), position));
    } else {
      this.#block = view;
    }
    this.#blockStart = position;
  }
}

/** The position of a batch in a segment. */
export interface BatchPlace {
  readonly baseOffset: number;
  readonly position: number;
  readonly size: number;
}
