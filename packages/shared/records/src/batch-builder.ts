/**
 * Writes record batches v2: the records are appended to a growing buffer, then the header is written before them.
 *
 * Source: org.apache.kafka.common.record.internal.MemoryRecordsBuilder.
 */
import { Buffer } from 'node:buffer';
import { AssertionError, writeInt16, writeInt32, writeInt64 } from '@skarab/base';
import * as layout from './batch-layout.ts';
import { compress } from './codec/codec.ts';
import { type CompressionType, compressionTypeId } from './compression-type.ts';
import { crc32c } from './crc32c.ts';
import { maxRecordSize, type SimpleRecord, sizeOfRecordBody, type TextRecord, writeRecord } from './record.ts';
import { sizeOfVarint } from './varint.ts';

/** The header fields of a batch. Omitted fields get Kafka's default or "none" value. */
export interface BatchOptions {
  readonly baseOffset?: number;
  /**
   * The last offset of the batch. Set it only if it differs from the offset of the last record, which can happen after
   * compaction.
   */
  readonly lastOffset?: number;
  readonly partitionLeaderEpoch?: number;
  readonly compression?: CompressionType;
  readonly compressionLevel?: number | undefined;
  /** The append time, which makes this a LogAppendTime batch. */
  readonly logAppendTimeMs?: number;
  /** The maximum timestamp, for a batch from which compaction removed all records. */
  readonly maxTimestamp?: number;
  /** The delete horizon of a batch that has been compacted. */
  readonly deleteHorizonMs?: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly isTransactional?: boolean;
  readonly isControlBatch?: boolean;
}

/** The batch options that can also be passed later, to `build`. */
export type ProducerState = Pick<BatchOptions, 'producerId' | 'producerEpoch' | 'baseSequence' | 'isTransactional'>;

const INITIAL_CAPACITY = 1024;
/**
 * Extra space beyond a record's exact size. `writeRecord` needs it, because it writes strings before their sizes and
 * then moves them into place.
 */
const WRITE_MARGIN = 16;

/**
 * Replaces the producer state of a finished batch, so that the batch can be sent again with different sequence numbers.
 */
export function setProducerState(batch: Uint8Array, producer: Required<Omit<ProducerState, 'isTransactional'>>): void {
  writeInt64(batch, layout.PRODUCER_ID, producer.producerId);
  writeInt16(batch, layout.PRODUCER_EPOCH, producer.producerEpoch);
  writeInt32(batch, layout.BASE_SEQUENCE, producer.baseSequence);
  writeInt32(batch, layout.CRC, crc32c(batch, layout.ATTRIBUTES));
}

/**
 * Resets the header of a stored batch to the form in which a producer would send it. The checksum is wrong until
 * `setProducerState` is called.
 */
export function resetHeader(batch: Uint8Array, compression: CompressionType, isTransactional: boolean): void {
  writeInt64(batch, layout.BASE_OFFSET, 0);
  writeInt32(batch, layout.PARTITION_LEADER_EPOCH, layout.NO_PARTITION_LEADER_EPOCH);
  const flags = isTransactional ? layout.TRANSACTIONAL_FLAG : 0;
  writeInt16(batch, layout.ATTRIBUTES, compressionTypeId(compression) | flags);
}

/** Builds one batch from records. */
export class BatchBuilder {
  options: BatchOptions;
  private readonly baseOffset: number;
  private buffer: Buffer;
  private position: number = layout.RECORD_BATCH_OVERHEAD;
  private count = 0;
  private nextOffset: number;
  private baseTimestamp: number | null;
  private maxRecordTimestamp: number = layout.NO_TIMESTAMP;
  /**
   * The compressed form of `recordBytes`, if it was computed in advance. If this is undefined, `build` compresses the
   * records.
   */
  compressed: Uint8Array | undefined;

  /**
   * `memory` is either the initial capacity in bytes, or an initial buffer. The builder switches to a larger buffer
   * when needed.
   */
  constructor(options: BatchOptions = {}, memory: number | Buffer = INITIAL_CAPACITY) {
    this.options = options;
    this.baseOffset = options.baseOffset ?? 0;
    this.nextOffset = this.baseOffset;
    this.baseTimestamp = options.deleteHorizonMs ?? null;
    this.buffer =
      typeof memory === 'number' ? Buffer.allocUnsafe(Math.max(memory, layout.RECORD_BATCH_OVERHEAD)) : memory;
  }

  get recordCount(): number {
    return this.count;
  }

  /** The size of the batch so far, without compression. */
  get uncompressedSizeInBytes(): number {
    return this.position;
  }

  /** The encoded records so far, without compression. */
  get recordBytes(): Uint8Array {
    return this.buffer.subarray(layout.RECORD_BATCH_OVERHEAD, this.position);
  }

  /** Returns how much `append` would add to `uncompressedSizeInBytes`. */
  sizeOf(record: TextRecord): number {
    const offset = record.offset ?? this.nextOffset;
    const timestampDelta = record.timestamp - (this.baseTimestamp ?? record.timestamp);
    const bodySize = sizeOfRecordBody(record, offset - this.baseOffset, timestampDelta);
    return sizeOfVarint(bodySize) + bodySize;
  }

  /** Appends a record. Its offset, if given, must be greater than the previous one. */
  append(record: TextRecord): void {
    const offset = record.offset ?? this.nextOffset;
    // This is not an `assert`, because its message would be built for every record.
    if (offset < this.nextOffset)
      throw new AssertionError(`offset ${offset} is out of order after ${this.nextOffset - 1}`);
    this.baseTimestamp ??= record.timestamp;
    // Near the end of the buffer, compute the record's exact size, which may avoid growing the buffer.
    if (this.buffer.length - this.position < maxRecordSize(record)) this.reserve(this.sizeOf(record) + WRITE_MARGIN);
    const timestampDelta = record.timestamp - this.baseTimestamp;
    this.position = writeRecord(this.buffer, this.position, record, offset - this.baseOffset, timestampDelta);
    if (record.timestamp > this.maxRecordTimestamp) this.maxRecordTimestamp = record.timestamp;
    this.nextOffset = offset + 1;
    this.count++;
  }

  /**
   * Returns the finished batch. Pass `producer` if the producer state was not known when the builder was created. The
   * builder must not be used afterwards.
   */
  build(producer: ProducerState = {}): Uint8Array {
    const compression = this.options.compression ?? 'none';
    const bytes = compression === 'none' || this.count === 0 ? this.plain() : this.packed(compression);
    this.writeHeader(bytes, this.count === 0 ? 'none' : compression, producer);
    return bytes;
  }

  private reserve(size: number): void {
    if (this.buffer.length - this.position >= size) return;
    const grown = Buffer.allocUnsafe(Math.max(this.buffer.length * 2, this.position + size));
    this.buffer.copy(grown, layout.RECORD_BATCH_OVERHEAD, layout.RECORD_BATCH_OVERHEAD, this.position);
    this.buffer = grown;
  }

  private plain(): Uint8Array {
    return this.buffer.subarray(0, this.position);
  }

  private packed(compression: CompressionType): Uint8Array {
    const records = this.compressed ?? compress(compression, this.recordBytes, this.options.compressionLevel);
    const bytes = Buffer.allocUnsafe(layout.RECORD_BATCH_OVERHEAD + records.length);
    bytes.set(records, layout.RECORD_BATCH_OVERHEAD);
    return bytes;
  }

  private attributes(compression: CompressionType, isTransactional = this.options.isTransactional): number {
    const { logAppendTimeMs, isControlBatch, deleteHorizonMs } = this.options;
    return (
      compressionTypeId(compression) |
      (logAppendTimeMs === undefined ? 0 : layout.LOG_APPEND_TIME_FLAG) |
      (isTransactional ? layout.TRANSACTIONAL_FLAG : 0) |
      (isControlBatch ? layout.CONTROL_FLAG : 0) |
      (deleteHorizonMs === undefined ? 0 : layout.DELETE_HORIZON_FLAG)
    );
  }

  private maxTimestamp(): number {
    const { logAppendTimeMs, maxTimestamp } = this.options;
    if (logAppendTimeMs !== undefined) return logAppendTimeMs;
    return this.count === 0 ? (maxTimestamp ?? layout.NO_TIMESTAMP) : this.maxRecordTimestamp;
  }

  private writeHeader(bytes: Uint8Array, compression: CompressionType, producer: ProducerState): void {
    const { options } = this;
    const lastOffset = options.lastOffset ?? this.nextOffset - 1;
    writeInt64(bytes, layout.BASE_OFFSET, this.baseOffset);
    writeInt32(bytes, layout.LENGTH, bytes.length - layout.LOG_OVERHEAD);
    writeInt32(bytes, layout.PARTITION_LEADER_EPOCH, options.partitionLeaderEpoch ?? layout.NO_PARTITION_LEADER_EPOCH);
    bytes[layout.MAGIC] = layout.MAGIC_V2;
    writeInt16(bytes, layout.ATTRIBUTES, this.attributes(compression, producer.isTransactional));
    writeInt32(bytes, layout.LAST_OFFSET_DELTA, lastOffset - this.baseOffset);
    writeInt64(bytes, layout.BASE_TIMESTAMP, this.baseTimestamp ?? layout.NO_TIMESTAMP);
    writeInt64(bytes, layout.MAX_TIMESTAMP, this.maxTimestamp());
    writeInt64(bytes, layout.PRODUCER_ID, producer.producerId ?? options.producerId ?? layout.NO_PRODUCER_ID);
    writeInt16(
      bytes,
      layout.PRODUCER_EPOCH,
      producer.producerEpoch ?? options.producerEpoch ?? layout.NO_PRODUCER_EPOCH,
    );
    writeInt32(bytes, layout.BASE_SEQUENCE, producer.baseSequence ?? options.baseSequence ?? layout.NO_SEQUENCE);
    writeInt32(bytes, layout.RECORD_COUNT, this.count);
    writeInt32(bytes, layout.CRC, crc32c(bytes, layout.ATTRIBUTES));
  }
}

export function buildBatch(options: BatchOptions & { readonly records: readonly SimpleRecord[] }): Uint8Array {
  const builder = new BatchBuilder(options);
  for (const record of options.records) builder.append(record);
  return builder.build();
}
