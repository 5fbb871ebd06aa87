/**
 * Reads the records of a batch one after another, without creating objects: after `next`, the fields describe the
 * current record.
 *
 * Consumers use it to decode keys, values and headers only when an application reads them.
 * `record.ts` describes the shape of a record; its `readRecord` decodes whole records.
 */
import { saturate } from '@skarab/base';
import { decompress } from './codec/codec.ts';
import { type RecordHeader, readHeaders } from './record.ts';
import type { RecordBatch } from './record-batch.ts';
import { RecordCursor } from './varint.ts';

/** The positions and sizes of a record's fields within `bytes`. A size of -1 means null. */
export interface RecordPositions {
  /** The decompressed records. */
  readonly bytes: Uint8Array;
  readonly offset: number;
  readonly timestamp: number;
  readonly keyStart: number;
  readonly keySize: number;
  readonly valueStart: number;
  readonly valueSize: number;
  readonly headersStart: number;
  readonly end: number;
}

export class RecordReader implements RecordPositions {
  readonly bytes: Uint8Array;
  offset = -1;
  timestamp = -1;
  keyStart = 0;
  keySize = -1;
  valueStart = 0;
  valueSize = -1;
  headersStart = 0;
  end = 0;
  readonly #cursor: RecordCursor;
  readonly #baseOffset: number;
  readonly #baseTimestamp: number;
  readonly #logAppendTime: number | null;
  #left: number;

  /** @throws CorruptDataError if the records cannot be decompressed to at most `maxDecompressedBytes`. */
  constructor(source: RecordBatch, maxDecompressedBytes?: number) {
    const batch = source.inCurrentFormat(maxDecompressedBytes);
    const { baseOffset, baseTimestamp, logAppendTime } = batch.recordContext();
    this.#baseOffset = baseOffset;
    this.#baseTimestamp = baseTimestamp;
    this.#logAppendTime = logAppendTime;
    this.#left = batch.recordCount;
    if (batch.isCompressed) {
      this.bytes = decompress(batch.compressionType, batch.recordBytes, maxDecompressedBytes);
      this.#cursor = new RecordCursor(this.bytes);
    } else {
      const { recordBytes } = batch;
      this.bytes = batch.bytes;
      const start = recordBytes.byteOffset - batch.bytes.byteOffset;
      this.#cursor = new RecordCursor(this.bytes, start, start + recordBytes.length);
    }
  }

  /** True after the last record. */
  get isDone(): boolean {
    return this.#left <= 0;
  }

  /**
   * Reads the next record; false after the last one.
   *
   * @throws CorruptDataError if its fields do not fit its size.
   */
  next(): boolean {
    if (this.#left <= 0) return false;
    this.#left--;
    const cursor = this.#cursor;
    const size = cursor.readVarint();
    const end = cursor.position + size;
    if (size < 0 || end > cursor.end) throw cursor.corrupt(`record size ${size} exceeds the remaining bytes`);

    cursor.position++;
    const timestampDelta = cursor.readVarlong();
    this.timestamp = this.#logAppendTime ?? saturate(this.#baseTimestamp + timestampDelta);
    this.offset = this.#baseOffset + cursor.readVarint();
    this.keySize = cursor.readVarint();
    this.keyStart = cursor.position;
    if (this.keySize > 0) cursor.position += this.keySize;
    this.valueSize = cursor.readVarint();
    this.valueStart = cursor.position;
    this.headersStart = this.valueSize > 0 ? this.valueStart + this.valueSize : this.valueStart;
    if (this.headersStart >= end) throw cursor.corrupt(`the fields of a record exceed its size ${size}`);

    cursor.position = end;
    this.end = end;
    return true;
  }
}

/**
 * Decodes the headers that start at `position`, as found by a `RecordReader`.
 *
 * @throws CorruptDataError
 */
export function readHeadersAt(bytes: Uint8Array, position: number): readonly RecordHeader[] {
  return readHeaders(new RecordCursor(bytes, position));
}
