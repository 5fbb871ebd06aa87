/**
 * Decodes the offset, timestamp and field sizes of each record (its "outline"). The input may arrive in pieces of any
 * size. Keys and values are skipped, because a batch may decompress to more than fits into memory.
 *
 * `record.ts` describes the layout of a record, and its `readRecord` decodes whole records.
 */
import { CorruptDataError, saturate } from '@skarab/base';
import type { RecordContext } from './record.ts';
import type { RecordBatch } from './record-batch.ts';
import { RecordTooLargeError, recordSizeLimit } from './record-size.ts';

/** A record without its contents. The object is reused for the next record. */
export interface RecordOutline {
  /** The position within the batch, from 0. */
  index: number;
  offset: number;
  timestamp: number;
  /** The size of the key, or -1 for a null key. */
  keySize: number;
  /** The size of the value, or -1 for a null value. */
  valueSize: number;
}

const MAX_INT_SHIFT = 28;
const MAX_LONG_BYTES = 10;

/** The next field to decode. The bytes of a preceding key or value are skipped before the field is read. */
const Field = {
  SIZE: 0,
  ATTRIBUTES: 1,
  TIMESTAMP_DELTA: 2,
  OFFSET_DELTA: 3,
  KEY: 4,
  VALUE: 5,
  HEADER_COUNT: 6,
  HEADER_KEY: 7,
  HEADER_VALUE: 8,
} as const;

export class RecordOutlineDecoder {
  readonly #context: RecordContext;
  readonly #count: number;
  readonly #sizeLimit: number;
  readonly #visit: (record: RecordOutline) => void;
  readonly #record: RecordOutline = { index: 0, offset: 0, timestamp: 0, keySize: 0, valueSize: 0 };
  #field: number = Field.SIZE;
  /** The remaining bytes of the current record. */
  #left = 0;
  /** The remaining bytes of the current key or value. */
  #toSkip = 0;
  #headerCount = 0;

  /**
   * The state of a partially read integer: the number of bytes read, the bits of an int32, and the sign and magnitude
   * of an int64.
   */
  #intBytes = 0;
  #int = 0;
  #isNegative = false;
  #magnitude = 0;
  #weight = 0;

  /** @throws CorruptDataError for a negative number of records. */
  constructor(batch: RecordBatch, visit: (record: RecordOutline) => void, maxRecordBytes?: number) {
    this.#sizeLimit = recordSizeLimit(batch, maxRecordBytes);
    this.#context = batch.recordContext();
    this.#count = batch.recordCount;
    this.#visit = visit;
    if (this.#count < 0) throw this.#corrupt(`invalid record count ${this.#count}`);
  }

  /**
   * Processes the next bytes.
   *
   * @throws CorruptDataError if they are not valid records.
   * @throws RecordTooLargeError
   */
  push(bytes: Uint8Array): void {
    const end = bytes.length;
    for (let at = 0; at < end; ) {
      if (this.#toSkip > 0) {
        const size = Math.min(this.#toSkip, end - at);
        this.#toSkip -= size;
        at += size;
        continue;
      }
      const byte = bytes[at++]!;
      if (this.#field === Field.SIZE) {
        if (this.#record.index === this.#count) throw this.#corrupt('unexpected bytes after the last record');
      } else if (this.#left-- === 0) throw this.#corrupt('a field exceeds the size of the record');
      if (this.#field === Field.ATTRIBUTES) this.#field = Field.TIMESTAMP_DELTA;
      else if (this.#field === Field.TIMESTAMP_DELTA) this.#readLong(byte);
      else this.#readInt(byte);
    }
  }

  /**
   * Must be called after the last piece.
   *
   * @throws CorruptDataError if records are missing.
   */
  finish(): void {
    if (this.#record.index < this.#count || this.#toSkip > 0) throw this.#corrupt('premature end');
  }

  #readInt(byte: number): void {
    if (this.#intBytes === 0 && byte < 0x80) {
      this.#onInt((byte >>> 1) ^ -(byte & 1));
      return;
    }
    const shift = this.#intBytes++ * 7;
    if (shift > MAX_INT_SHIFT) throw this.#corrupt('varint is longer than 5 bytes');
    this.#int |= (byte & 0x7f) << shift;
    if (byte > 0x7f) return;
    const value = (this.#int >>> 1) ^ -(this.#int & 1);
    this.#intBytes = 0;
    this.#int = 0;
    this.#onInt(value);
  }

  #readLong(byte: number): void {
    if (this.#intBytes++ === 0) {
      this.#isNegative = (byte & 1) === 1;
      this.#magnitude = (byte & 0x7f) >>> 1;
      this.#weight = 64;
    } else {
      if (this.#intBytes > MAX_LONG_BYTES) throw this.#corrupt('varlong is longer than 10 bytes');
      // In the tenth byte of a varint, only the lowest bit belongs to the number.
      this.#magnitude += (this.#intBytes === MAX_LONG_BYTES ? byte & 1 : byte & 0x7f) * this.#weight;
      this.#weight *= 128;
    }
    if (byte > 0x7f) return;
    this.#intBytes = 0;
    const delta = saturate(this.#isNegative ? -this.#magnitude - 1 : this.#magnitude);
    this.#record.timestamp = this.#context.logAppendTime ?? saturate(this.#context.baseTimestamp + delta);
    this.#field = Field.OFFSET_DELTA;
  }

  #onInt(value: number): void {
    switch (this.#field) {
      case Field.SIZE:
        if (value <= 0) throw this.#corrupt(`invalid size ${value}`);
        if (value > this.#sizeLimit) throw new RecordTooLargeError(value, this.#sizeLimit);
        this.#left = value;
        this.#field = Field.ATTRIBUTES;
        return;
      case Field.OFFSET_DELTA:
        this.#record.offset = this.#context.baseOffset + value;
        this.#field = Field.KEY;
        return;
      case Field.KEY:
        this.#record.keySize = value;
        this.#skip(value);
        this.#field = Field.VALUE;
        return;
      case Field.VALUE:
        this.#skip(value);
        this.#record.valueSize = value;
        this.#visit(this.#record);
        this.#field = Field.HEADER_COUNT;
        return;
      case Field.HEADER_COUNT:
        if (value < 0) throw this.#corrupt(`invalid header count ${value}`);
        this.#headerCount = value;
        break;
      case Field.HEADER_KEY:
        if (value < 0) throw this.#corrupt('header without a key');
        this.#skip(value);
        this.#field = Field.HEADER_VALUE;
        return;
      case Field.HEADER_VALUE:
        this.#skip(value);
        this.#headerCount--;
        break;
    }

    if (this.#headerCount > 0) {
      this.#field = Field.HEADER_KEY;
      return;
    }

    if (this.#left > 0) throw this.#corrupt(`${this.#left} unexpected bytes at the end`);
    this.#record.index++;
    this.#field = Field.SIZE;
  }

  #skip(size: number): void {
    if (size <= 0) return;
    if (size > this.#left) throw this.#corrupt(`field size ${size} exceeds the remaining ${this.#left} bytes`);
    this.#left -= size;
    this.#toSkip = size;
  }

  #corrupt(what: string): CorruptDataError {
    return new CorruptDataError(`Invalid record: ${what} (record ${this.#record.index} of its batch)`);
  }
}
