/**
 * Produces a batch that was fetched from another partition. Only the header is rewritten; the compressed records are
 * sent unchanged.
 */
import { Buffer } from 'node:buffer';
import { type BatchOptions, type DecodedRecord, MAGIC_V2, RecordBatch, resetHeader } from '@skarab/records';
import { ClientError } from '../client-error.ts';
import { type BatchHalves, type Delivery, ProducerBatch, SINGLE } from '../core/producer/producer-batch.ts';
import type { Producer } from '../producer/producer.ts';
import type { RecordDelivery } from '../producer/record-entry.ts';

/**
 * Receives the outcome of a batch, once. `onWritten` gets the offset of the first record.
 *
 * The other records normally have consecutive offsets. The exception is a batch that had to be split, because another
 * producer may write between its parts.
 */
export type BatchDelivery = RecordDelivery;

const NO_MEMORY = Buffer.alloc(0);
/** Spare capacity, so that the builder need not grow its buffer for the last record. */
const MARGIN_BYTES = 64;

/**
 * Returns whether a stored batch can be copied unchanged. That is the case if the destination broker would accept its
 * records, keep their timestamps, and give them consecutive offsets.
 */
export function isCopyable(batch: RecordBatch): boolean {
  if (batch.magic !== MAGIC_V2 || batch.isControlBatch || batch.timestampType !== 'CreateTime') return false;
  return batch.deleteHorizonMs === null && batch.recordCount === batch.lastOffsetDelta + 1;
}

/**
 * Writes one encoded batch. The batch is ordered with the producer's other records, and belongs to its open
 * transaction.
 *
 * The producer takes ownership of the bytes and modifies the batch header. A compressed batch keeps its codec; an
 * uncompressed batch is compressed with the producer's codec. If the broker rejects the batch as too large, the
 * producer splits it.
 *
 * Returns false if the caller should await `producer.drained()`.
 *
 * @throws ClientError with the code INVALID_RECORD if `isCopyable` is false for the batch.
 * @throws the errors of `Producer.write`.
 * @example
 * for (const batch of fetched.batches) writeBatch(producer, { topic: 'copy', partition: 0, bytes: batch.view }, delivery);
 */
export function writeBatch(
  producer: Producer,
  { topic, partition, bytes }: { readonly topic: string; readonly partition: number; readonly bytes: Uint8Array },
  delivery: BatchDelivery,
): boolean {
  const batch = new RecordBatch(bytes);
  if (batch.sizeInBytes !== bytes.length || !isCopyable(batch))
    throw new ClientError('INVALID_RECORD', `cannot write to ${topic}: the bytes are not one batch that can be copied`);
  return producer.writeEntry(topic, {
    partition,
    key: null,
    value: null,
    headers: [],
    size: bytes.length,
    timestamp: batch.maxTimestamp,
    delivery,
    toBatch: (options, nowMs, order) => new CopiedBatch(batch, delivery, options, nowMs, order),
  });
}

/** Returns undefined for damaged records. The batch is then sent as it is, and the broker reports the damage. */
function recordsOf(batch: RecordBatch): DecodedRecord[] | undefined {
  try {
    return [...batch.records()];
  } catch {
    return undefined;
  }
}

class CopiedBatch extends ProducerBatch {
  constructor(source: RecordBatch, delivery: Delivery, options: BatchOptions, nowMs: number, order: number) {
    const { compressionType: compression, isCompressed } = source;
    const { isTransactional = false } = options;
    const records = isCompressed || (options.compression ?? 'none') === 'none' ? undefined : recordsOf(source);
    const memory = records === undefined ? NO_MEMORY : Buffer.allocUnsafe(source.sizeInBytes + MARGIN_BYTES);
    super(records === undefined ? { compression, isTransactional } : options, SINGLE, memory, nowMs, order);
    if (records === undefined) {
      resetHeader(source.bytes, compression, isTransactional);
      this.adopt(source.bytes, source.recordCount);
    }
    for (const { timestamp, key, value, headers } of records ?? [])
      this.append({ timestamp, key, value, headers }, undefined);
    delivery.index = 0;
    this.deliveries.push(delivery);
  }

  /**
   * Splits the batch. Before the split, it gives each record its own delivery callback, so that the caller is notified
   * only after all parts have been written.
   */
  override split(): BatchHalves | undefined {
    const whole = this.deliveries.pop()!;
    let missing = this.recordCount;
    let firstOffset = -1;
    const onFailed: Delivery['onFailed'] = (error) => {
      if (missing > 0) whole.onFailed(error);
      missing = 0;
    };
    for (let index = 0; index < this.recordCount; index++) {
      const onWritten: Delivery['onWritten'] = (offset, logAppendTimeMs, logStartOffset) => {
        if (index === 0) firstOffset = offset;
        if (--missing === 0) whole.onWritten(firstOffset, logAppendTimeMs, logStartOffset);
      };
      this.deliveries.push({ index, onWritten, onFailed });
    }
    return super.split();
  }

  /**
   * Never removes single records. The caller gets one outcome for the whole batch, so the batch fails as a whole if the
   * broker refuses one of its records.
   */
  override without(): undefined {}
}
