/**
 * Records which batches a load has sent to a partition and which were acknowledged, and checks the log against this.
 *
 * A single idempotent producer writes to each partition, so that a record's sequence number is its offset. The log must
 * contain the records 0, 1, 2 … once and in order. The last one must lie between the last acknowledged and the last
 * sent record.
 */
import { randomBytes, randomInt } from 'node:crypto';
import { type BatchOptions, buildBatch, type CompressionType, type RecordBatch } from '@skarab/records';

export interface SentBatch {
  readonly baseSequence: number;
  readonly count: number;
  readonly bytes: Uint8Array;
}

const FILLER = 'x'.repeat(200);

/** Returns the value of a record, which identifies it. */
export function recordValue(topic: string, partition: number, sequence: number): string {
  return `${topic}-${partition}:${sequence}:${FILLER.slice(0, sequence % 200)}`;
}

export class PartitionLedger {
  readonly topic: string;
  readonly partition: number;
  readonly #compression: CompressionType;
  readonly #maxNoiseBytes: number;
  /** Unacknowledged batches, oldest first. */
  readonly pending: SentBatch[] = [];
  nextSequence = 0;
  /** All records below this offset are acknowledged. */
  acknowledged = 0;
  /** All records below this offset were read after the last restart. */
  readBack = 0;
  /** Number of batches that were in the log, but that the broker no longer recognized as duplicates. */
  forgotten = 0;

  /** With `maxNoiseBytes`, each record has a header of up to so many bytes that no codec can compress. */
  constructor(topic: string, partition: number, compression: CompressionType, maxNoiseBytes = 0) {
    this.topic = topic;
    this.partition = partition;
    this.#compression = compression;
    this.#maxNoiseBytes = maxNoiseBytes;
  }

  /** Creates the next batch and adds it to `pending`. */
  nextBatch(count: number, producer: Pick<BatchOptions, 'producerId' | 'producerEpoch'>): SentBatch {
    const baseSequence = this.nextSequence;
    const bytes = buildBatch({
      ...producer,
      baseSequence,
      compression: this.#compression,
      records: Array.from({ length: count }, (_, i) => ({
        timestamp: Date.now(),
        key: Buffer.from(String(baseSequence + i)),
        value: Buffer.from(recordValue(this.topic, this.partition, baseSequence + i)),
        headers:
          this.#maxNoiseBytes === 0 ? [] : [{ key: 'noise', value: randomBytes(randomInt(this.#maxNoiseBytes)) }],
      })),
    });
    const batch = { baseSequence, count, bytes };
    this.nextSequence += count;
    this.pending.push(batch);
    return batch;
  }

  /**
   * Records a successful response.
   *
   * @throws Error if this is not the oldest pending batch, or if it has the wrong offset.
   */
  acknowledge(batch: SentBatch, baseOffset: number): void {
    const where = `${this.topic}-${this.partition}`;
    if (this.pending[0] !== batch)
      throw new Error(`${where}: sequence ${batch.baseSequence} acknowledged out of order`);
    if (baseOffset !== batch.baseSequence) {
      throw new Error(`${where}: sequence ${batch.baseSequence} was appended at offset ${baseOffset}`);
    }
    this.pending.shift();
    this.acknowledged = batch.baseSequence + batch.count;
  }

  /**
   * Handles OUT_OF_ORDER_SEQUENCE_NUMBER for a retried batch, and returns true if the batch is in the log.
   *
   * A producer snapshot contains one batch per producer. A broker that has loaded one may no longer recognize older
   * duplicates, but must reject them.
   */
  isForgotten(batch: SentBatch): boolean {
    if (batch.baseSequence + batch.count > this.readBack) return false;
    this.forgotten++;
    this.acknowledge(batch, batch.baseSequence);
    return true;
  }

  /**
   * Checks a batch of the log from `offset` on, and returns the offset after it.
   *
   * @throws Error if a record is missing or wrong.
   */
  check(batch: RecordBatch, offset: number): number {
    const where = `${this.topic}-${this.partition} at ${offset}`;
    if (!batch.isValidCrc()) throw new Error(`${where}: wrong checksum`);
    let next = offset;
    for (const record of batch.records()) {
      if (record.offset < next && next === offset) continue;
      if (record.offset !== next) throw new Error(`${where}: offset ${record.offset} where ${next} is expected`);
      const value = Buffer.from(record.value ?? []).toString();
      if (value !== recordValue(this.topic, this.partition, next)) {
        throw new Error(`${where}: offset ${next} contains '${value.slice(0, 60)}'`);
      }
      next++;
    }
    return next;
  }
}
