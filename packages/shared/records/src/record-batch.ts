/**
 * A record batch v2 as a view of bytes. Fields are decoded on access; the setters write only the fields that a broker
 * stamps.
 *
 * The bytes must contain a complete header, which `iterateBatches` guarantees. `isValidCrc` checks the rest of the
 * batch. A view is valid until its bytes are reused.
 * Source: org.apache.kafka.common.record.internal.DefaultRecordBatch.
 */
import {
  CorruptDataError,
  readInt16,
  readInt32,
  readInt64,
  readSaturatedInt64,
  readUint32,
  writeInt16,
  writeInt32,
  writeInt64,
} from '@skarab/base';
import * as layout from './batch-layout.ts';
import { decompress } from './codec/codec.ts';
import { type CompressionType, compressionTypeOf } from './compression-type.ts';
import { crc32c } from './crc32c.ts';
import { type DecodedRecord, type RecordContext, readRecord } from './record.ts';
import { incrementSequence } from './sequence.ts';
import { RecordCursor } from './varint.ts';

/** A view of the batch that starts at `position` in `bytes`. */
export class RecordBatch {
  readonly bytes: Uint8Array;
  readonly position: number;

  constructor(bytes: Uint8Array, position = 0) {
    this.bytes = bytes;
    this.position = position;
  }

  get baseOffset(): number {
    return readInt64(this.bytes, this.position + layout.BASE_OFFSET);
  }

  get lastOffset(): number {
    return this.baseOffset + this.lastOffsetDelta;
  }

  /** The offset that follows the batch's last offset. */
  get nextOffset(): number {
    return this.lastOffset + 1;
  }

  /** The size of the batch, including its header. */
  get sizeInBytes(): number {
    return layout.LOG_OVERHEAD + readInt32(this.bytes, this.position + layout.LENGTH);
  }

  get partitionLeaderEpoch(): number {
    return readInt32(this.bytes, this.position + layout.PARTITION_LEADER_EPOCH);
  }

  get magic(): number {
    return (this.bytes[this.position + layout.MAGIC]! << 24) >> 24;
  }

  /** The stored CRC-32C, unsigned. */
  get crc(): number {
    return readUint32(this.bytes, this.position + layout.CRC);
  }

  get attributes(): number {
    return readInt16(this.bytes, this.position + layout.ATTRIBUTES);
  }

  /** @throws CorruptDataError for an unknown codec ID. */
  get compressionType(): CompressionType {
    return compressionTypeOf(this.attributes & layout.COMPRESSION_MASK);
  }

  get isCompressed(): boolean {
    return (this.attributes & layout.COMPRESSION_MASK) !== 0;
  }

  get timestampType(): layout.TimestampType {
    return (this.attributes & layout.LOG_APPEND_TIME_FLAG) === 0 ? 'CreateTime' : 'LogAppendTime';
  }

  get isTransactional(): boolean {
    return (this.attributes & layout.TRANSACTIONAL_FLAG) !== 0;
  }

  get isControlBatch(): boolean {
    return (this.attributes & layout.CONTROL_FLAG) !== 0;
  }

  /**
   * The time after which compaction may remove the tombstones and markers of this batch. It is null if the batch has
   * not been compacted yet.
   */
  get deleteHorizonMs(): number | null {
    return (this.attributes & layout.DELETE_HORIZON_FLAG) === 0 ? null : this.baseTimestamp;
  }

  get lastOffsetDelta(): number {
    return readInt32(this.bytes, this.position + layout.LAST_OFFSET_DELTA);
  }

  get baseTimestamp(): number {
    return readSaturatedInt64(this.bytes, this.position + layout.BASE_TIMESTAMP);
  }

  get maxTimestamp(): number {
    return readSaturatedInt64(this.bytes, this.position + layout.MAX_TIMESTAMP);
  }

  get producerId(): number {
    return readInt64(this.bytes, this.position + layout.PRODUCER_ID);
  }

  get hasProducerId(): boolean {
    return this.producerId > layout.NO_PRODUCER_ID;
  }

  get producerEpoch(): number {
    return readInt16(this.bytes, this.position + layout.PRODUCER_EPOCH);
  }

  get baseSequence(): number {
    return readInt32(this.bytes, this.position + layout.BASE_SEQUENCE);
  }

  get lastSequence(): number {
    const baseSequence = this.baseSequence;
    return baseSequence === layout.NO_SEQUENCE
      ? layout.NO_SEQUENCE
      : incrementSequence(baseSequence, this.lastOffsetDelta);
  }

  get recordCount(): number {
    return readInt32(this.bytes, this.position + layout.RECORD_COUNT);
  }

  /** A view of the whole batch. */
  get view(): Uint8Array {
    return this.bytes.subarray(this.position, this.position + this.sizeInBytes);
  }

  /** A view of the records, still compressed. */
  get recordBytes(): Uint8Array {
    return this.bytes.subarray(this.position + layout.RECORD_BATCH_OVERHEAD, this.position + this.sizeInBytes);
  }

  /** Computes the CRC-32C of the current content. */
  computeCrc(): number {
    return crc32c(this.bytes, this.position + layout.ATTRIBUTES, this.position + this.sizeInBytes);
  }

  /** Whether the batch is complete and its CRC matches. */
  isValidCrc(): boolean {
    const size = this.sizeInBytes;
    return (
      size >= layout.RECORD_BATCH_OVERHEAD &&
      size <= this.bytes.length - this.position &&
      this.crc === this.computeCrc()
    );
  }

  /** @throws CorruptDataError if the batch is incomplete or its CRC does not match. */
  ensureValid(): void {
    const size = this.sizeInBytes;
    if (size < layout.RECORD_BATCH_OVERHEAD || size > this.bytes.length - this.position) {
      throw new CorruptDataError(
        `Record batch is corrupt (the size ${size} is smaller than the minimum allowed overhead ` +
          `${layout.RECORD_BATCH_OVERHEAD} or larger than the ${this.bytes.length - this.position} bytes there are)`,
        { position: this.position },
      );
    }
    const computed = this.computeCrc();
    if (this.crc === computed) return;
    throw new CorruptDataError(`Record is corrupt (stored crc = ${this.crc}, computed crc = ${computed})`, {
      position: this.position,
    });
  }

  /** Changes the offsets of the batch. The CRC does not cover this field. */
  setBaseOffset(offset: number): void {
    writeInt64(this.bytes, this.position + layout.BASE_OFFSET, offset);
  }

  /** Changes the offsets of the batch so that it ends with `offset`. */
  setLastOffset(offset: number): void {
    this.setBaseOffset(offset - this.lastOffsetDelta);
  }

  /** Changes the leader epoch. The CRC does not cover this field. */
  setPartitionLeaderEpoch(epoch: number): void {
    writeInt32(this.bytes, this.position + layout.PARTITION_LEADER_EPOCH, epoch);
  }

  /** Sets the timestamp type and the maximum timestamp, and updates the CRC if that changes anything. */
  setMaxTimestamp(type: layout.TimestampType, maxTimestamp: number): void {
    if (this.timestampType === type && this.maxTimestamp === maxTimestamp) return;
    const flag = type === 'LogAppendTime' ? layout.LOG_APPEND_TIME_FLAG : 0;
    writeInt16(
      this.bytes,
      this.position + layout.ATTRIBUTES,
      (this.attributes & 0xff & ~layout.LOG_APPEND_TIME_FLAG) | flag,
    );
    writeInt64(this.bytes, this.position + layout.MAX_TIMESTAMP, maxTimestamp);
    this.stampCrc();
  }

  /** Updates the CRC after a field that it covers has changed. */
  stampCrc(): void {
    writeInt32(this.bytes, this.position + layout.CRC, this.computeCrc());
  }

  /**
   * Iterates over the records. Decompressing them may produce at most `maxDecompressedBytes`.
   *
   * @throws CorruptDataError at the first damaged record, after yielding the records before it.
   */
  *records(maxDecompressedBytes?: number): Generator<DecodedRecord, void, undefined> {
    const count = this.recordCount;
    if (count === 0) return;
    if (count < 0) throw new CorruptDataError(`Found invalid record count ${count} in magic v${this.magic} batch`);
    const context = this.recordContext();
    const cursor = new RecordCursor(decompress(this.compressionType, this.recordBytes, maxDecompressedBytes));
    for (let i = 0; i < count; i++) {
      const record = readRecord(cursor, context);
      if (i === count - 1 && cursor.remaining > 0) throw cursor.corrupt('unexpected bytes after the last record');
      yield record;
    }
  }

  /**
   * Returns the batch in format v2. A `LegacyBatch` is converted, and any other batch returns itself.
   *
   * @throws CorruptDataError
   */
  inCurrentFormat(_maxDecompressedBytes?: number): RecordBatch {
    return this;
  }

  /** Returns the header fields that are needed to decode records. */
  recordContext(): RecordContext {
    return {
      baseOffset: this.baseOffset,
      baseTimestamp: this.baseTimestamp,
      baseSequence: this.baseSequence,
      logAppendTime: this.timestampType === 'LogAppendTime' ? this.maxTimestamp : null,
    };
  }
}
