/**
 * Iterates over the records of a batch, decoding only what compaction needs: the offset, the key, and whether there is
 * a value.
 *
 * The rest of each record, including its headers, is skipped.
 * For the layout of a record, see `record.ts` in the records package.
 */
import { CorruptDataError } from '@skarab/base';
import { decompress, type RecordBatch, RecordTooLargeError, recordSizeLimit } from '@skarab/records';

export class RecordKeys {
  /**
   * `offset` and the fields below it describe the current record, and are valid until the next call of `next`. `key` is
   * a view of the batch or of its decompressed records.
   */
  offset = -1;
  key: Uint8Array | null = null;
  hasValue = false;
  readonly #bytes: Uint8Array;
  readonly #baseOffset: number;
  readonly #sizeLimit: number;
  #left: number;
  #position = 0;

  /**
   * The batch must have a valid CRC.
   *
   * @throws CorruptDataError if the batch is malformed, or decompresses to more than `maxBytes`.
   */
  constructor(batch: RecordBatch, maxBytes?: number, maxRecordBytes?: number) {
    this.#sizeLimit = recordSizeLimit(batch, maxRecordBytes);
    this.#left = batch.recordCount;
    this.#baseOffset = batch.baseOffset;
    this.#bytes = this.#left === 0 ? batch.recordBytes : decompress(batch.compressionType, batch.recordBytes, maxBytes);
    if (this.#left < 0) throw this.#corrupt(`negative record count ${this.#left}`);
  }

  /**
   * Advances to the next record; returns false if there is none.
   *
   * @throws CorruptDataError
   * @throws RecordTooLargeError
   */
  next(): boolean {
    if (this.#left === 0) return false;
    const size = this.#varint();
    const end = this.#position + size;
    if (size < 0 || end > this.#bytes.length) throw this.#corrupt(`invalid record size ${size}`);
    if (size > this.#sizeLimit) throw new RecordTooLargeError(size, this.#sizeLimit);
    this.#position++;
    this.#skipVarlong();
    this.offset = this.#baseOffset + this.#varint();
    const keySize = this.#varint();
    const keyStart = this.#position;
    this.#position += Math.max(keySize, 0);
    this.hasValue = this.#varint() >= 0;
    if (this.#position > end) throw this.#corrupt('key extends past the end of its record');
    this.key = keySize < 0 ? null : this.#bytes.subarray(keyStart, keyStart + keySize);
    this.#position = end;
    if (--this.#left === 0 && end !== this.#bytes.length) throw this.#corrupt('trailing bytes after the last record');
    return true;
  }

  #varint(): number {
    let byte = this.#byte();
    let value = byte & 0x7f;
    for (let shift = 7; byte > 0x7f; shift += 7) {
      if (shift > 28) throw this.#corrupt('varint longer than 5 bytes');
      byte = this.#byte();
      value |= (byte & 0x7f) << shift;
    }
    return (value >>> 1) ^ -(value & 1);
  }

  #skipVarlong(): void {
    while (this.#byte() > 0x7f);
  }

  #byte(): number {
    const byte = this.#bytes[this.#position++];
    if (byte === undefined) throw this.#corrupt('unexpected end of data');
    return byte;
  }

  #corrupt(what: string): CorruptDataError {
    return new CorruptDataError(`Invalid records in the batch at offset ${this.#baseOffset}: ${what}`, {
      position: this.#position,
    });
  }
}
