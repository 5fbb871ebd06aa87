/** Batches that are not in the log yet: either still open for more records, or being appended by the host. */
import { RECORD_BATCH_OVERHEAD, type SimpleRecord } from '@skarab/records';
import type { EncodedRecord } from './coordinator-shard.ts';
import type { BatchProducer } from './effects.ts';

/**
 * The maximum number of bytes that a record needs in addition to its key and value: six varints, the attributes and the
 * header count.
 */
const RECORD_OVERHEAD_UPPER_BOUND = 32;

/** Returns an upper bound for the bytes that `records` add to a batch. */
export function sizeUpperBound(records: readonly EncodedRecord[]): number {
  let size = 0;
  for (const { key, value } of records) size += RECORD_OVERHEAD_UPPER_BOUND + key.length + (value?.length ?? 0);
  return size;
}

/** A batch or transaction marker that was handed to the host and is not appended yet. */
export interface InFlightAppend {
  readonly appendId: number;
  readonly baseOffset: number;
  readonly nextOffset: number;
}

/** A batch under construction or in flight. */
export class PendingBatch implements InFlightAppend {
  readonly appendId: number;
  readonly baseOffset: number;
  /** When the first record was added. */
  readonly createdMs: number;
  readonly records: SimpleRecord[] = [];
  readonly producer: BatchProducer | null;
  readonly #maxBytes: number;
  #size = RECORD_BATCH_OVERHEAD;

  constructor(appendId: number, baseOffset: number, maxBytes: number, nowMs: number, producer: BatchProducer | null) {
    this.appendId = appendId;
    this.baseOffset = baseOffset;
    this.createdMs = nowMs;
    this.#maxBytes = maxBytes;
    this.producer = producer;
  }

  get nextOffset(): number {
    return this.baseOffset + this.records.length;
  }

  /**
   * Returns whether `size` more bytes fit. An empty batch accepts any size, and the log then decides whether the batch
   * is too large.
   */
  hasRoomFor(size: number): boolean {
    return this.records.length === 0 || this.#size + size <= this.#maxBytes;
  }

  get isFull(): boolean {
    return this.#size >= this.#maxBytes;
  }

  append(record: EncodedRecord, timestamp: number): void {
    this.records.push({ timestamp, key: record.key, value: record.value });
    this.#size += sizeUpperBound([record]);
  }
}
