/**
 * Presents a message of the formats v0 and v1 as a batch. A compressed message contains several records. These formats
 * have no producer ID and no leader epoch.
 *
 * Kafka 4 no longer accepts such messages from producers, but old segments still contain them. They are read-only: the
 * setters of a batch do not apply. Source: org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch.
 */
import { CorruptDataError, readInt64, readSaturatedInt64, readUint32 } from '@skarab/base';
import { buildBatch } from './batch-builder.ts';
import * as layout from './batch-layout.ts';
import { checkMessageCrc, type LegacyMessage, readMessageSet } from './message-set.ts';
import type { DecodedRecord } from './record.ts';
import { RecordBatch } from './record-batch.ts';

const CRC = 12;
const ATTRIBUTES = 17;
const TIMESTAMP = 18;

/**
 * Returns the timestamp of the message at `position`. In v1, that is the largest timestamp of its records. In v0, it is
 * -1.
 */
export function legacyTimestamp(bytes: Uint8Array, position: number): number {
  const hasTimestamp = bytes[position + layout.MAGIC] === 1 && position + TIMESTAMP + 8 <= bytes.length;
  return hasTimestamp ? readSaturatedInt64(bytes, position + TIMESTAMP) : layout.NO_TIMESTAMP;
}

/** Returns a view of the complete batch or old message at `position`. */
export function batchAt(bytes: Uint8Array, position = 0): RecordBatch {
  const isLegacy = bytes[position + layout.MAGIC]! < layout.MAGIC_V2;
  return isLegacy ? new LegacyBatch(bytes, position) : new RecordBatch(bytes, position);
}

export class LegacyBatch extends RecordBatch {
  /** The first offset and the number of records. A compressed message must be decompressed to find them. */
  #extent: { readonly baseOffset: number; readonly count: number } | undefined;

  /** @throws CorruptDataError if a compressed message is damaged. */
  override get baseOffset(): number {
    return this.#readExtent().baseOffset;
  }

  override get lastOffset(): number {
    return readInt64(this.bytes, this.position);
  }

  override get lastOffsetDelta(): number {
    return this.lastOffset - this.baseOffset;
  }

  override get recordCount(): number {
    return this.#readExtent().count;
  }

  override get partitionLeaderEpoch(): number {
    return -1;
  }

  /** The stored CRC-32, unsigned. */
  override get crc(): number {
    return readUint32(this.bytes, this.position + CRC);
  }

  override get attributes(): number {
    const known = layout.COMPRESSION_MASK | (this.magic === 0 ? 0 : layout.LOG_APPEND_TIME_FLAG);
    return this.bytes[this.position + ATTRIBUTES]! & known;
  }

  override get baseTimestamp(): number {
    return this.maxTimestamp;
  }

  override get maxTimestamp(): number {
    return legacyTimestamp(this.bytes, this.position);
  }

  override get producerId(): number {
    return layout.NO_PRODUCER_ID;
  }

  override get producerEpoch(): number {
    return layout.NO_PRODUCER_EPOCH;
  }

  override get baseSequence(): number {
    return layout.NO_SEQUENCE;
  }

  override isValidCrc(): boolean {
    try {
      this.ensureValid();
      return true;
    } catch (error) {
      if (error instanceof CorruptDataError) return false;
      throw error;
    }
  }

  override ensureValid(): void {
    checkMessageCrc(this.bytes, this.position, this.position + this.sizeInBytes);
  }

  /**
   * Yields the contained messages in their original v0 or v1 format, without converting them to v2 records.
   *
   * @throws CorruptDataError
   */
  messages(maxDecompressedBytes?: number): Generator<LegacyMessage, void, undefined> {
    return readMessageSet(this.view, maxDecompressedBytes);
  }

  override *records(maxDecompressedBytes?: number): Generator<DecodedRecord, void, undefined> {
    const overhead = layout.LOG_OVERHEAD + layout.RECORD_OVERHEAD_V0 + (this.magic === 0 ? 0 : 8);
    for (const { offset, timestamp, key, value } of this.messages(maxDecompressedBytes)) {
      const sizeInBytes = overhead + (key?.length ?? 0) + (value?.length ?? 0);
      yield { offset, timestamp, sequence: layout.NO_SEQUENCE, key, value, headers: [], sizeInBytes };
    }
  }

  /** @throws CorruptDataError */
  override inCurrentFormat(maxDecompressedBytes?: number): RecordBatch {
    const records = [...this.records(maxDecompressedBytes)];
    if (records.some(({ offset }, i) => i > 0 && offset <= records[i - 1]!.offset))
      throw new CorruptDataError('The offsets in a compressed message are out of order', { position: this.position });
    const stamp = this.timestampType === 'LogAppendTime' ? { logAppendTimeMs: this.maxTimestamp } : {};
    return new RecordBatch(buildBatch({ ...stamp, baseOffset: records[0]!.offset, records }));
  }

  #readExtent(): { readonly baseOffset: number; readonly count: number } {
    if (this.#extent === undefined) {
      const offsets = this.isCompressed ? Array.from(this.messages(), ({ offset }) => offset) : [this.lastOffset];
      this.#extent = { baseOffset: offsets[0]!, count: offsets.length };
    }
    return this.#extent;
  }
}
