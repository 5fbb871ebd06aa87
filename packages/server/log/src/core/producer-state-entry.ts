/**
 * The state of one producer in a partition: its epoch, its last five batches and its open transaction.
 *
 * Source: org.apache.kafka.storage.internals.log.ProducerStateEntry and BatchMetadata.
 */
import { decrementSequence, NO_PRODUCER_EPOCH, NO_SEQUENCE, NO_TIMESTAMP } from '@skarab/records';
import type { ProducerDescription } from './results.ts';

/** Number of batches kept to detect duplicates: the maximum number of requests that a producer has in flight. */
export const BATCHES_TO_RETAIN = 5;

/** A batch that a producer has written. */
export interface BatchMetadata {
  readonly lastSequence: number;
  readonly lastOffset: number;
  readonly offsetDelta: number;
  readonly timestamp: number;
}

/** Returns the sequence number of the first record of a batch. */
export function firstSequence(batch: BatchMetadata): number {
  return decrementSequence(batch.lastSequence, batch.offsetDelta);
}

export class ProducerStateEntry {
  readonly producerId: number;
  producerEpoch: number = NO_PRODUCER_EPOCH;
  coordinatorEpoch = -1;
  lastTimestamp: number = NO_TIMESTAMP;
  /** First offset of the open transaction, or null. */
  currentTxnFirstOffset: number | null = null;
  /** The producer's most recent batches, oldest first. */
  batches: BatchMetadata[] = [];

  constructor(producerId: number) {
    this.producerId = producerId;
  }

  get isEmpty(): boolean {
    return this.batches.length === 0;
  }

  get lastSequence(): number {
    return this.batches.at(-1)?.lastSequence ?? NO_SEQUENCE;
  }

  /** Offset of the last data record; -1 if there is none. */
  get lastDataOffset(): number {
    return this.batches.at(-1)?.lastOffset ?? -1;
  }

  get lastOffsetDelta(): number {
    return this.batches.at(-1)?.offsetDelta ?? 0;
  }

  describe(): ProducerDescription {
    return {
      producerId: this.producerId,
      producerEpoch: this.producerEpoch,
      lastSequence: this.lastSequence,
      lastTimestamp: this.lastTimestamp,
      coordinatorEpoch: this.coordinatorEpoch,
      currentTxnStartOffset: this.currentTxnFirstOffset ?? -1,
      lastDataOffset: this.lastDataOffset,
    };
  }

  /** Returns a copy of this entry without its batches. */
  successor(): ProducerStateEntry {
    const next = new ProducerStateEntry(this.producerId);
    next.producerEpoch = this.producerEpoch;
    next.coordinatorEpoch = this.coordinatorEpoch;
    next.lastTimestamp = this.lastTimestamp;
    next.currentTxnFirstOffset = this.currentTxnFirstOffset;
    return next;
  }

  /** Adds a data batch. A new epoch discards the batches of the previous one. */
  addBatch(producerEpoch: number, batch: BatchMetadata): void {
    this.#enterEpoch(producerEpoch);
    this.#remember(batch);
    this.lastTimestamp = batch.timestamp;
  }

  /** Applies a transaction marker. */
  endTransaction(producerEpoch: number, coordinatorEpoch: number, timestamp: number): void {
    this.#enterEpoch(producerEpoch);
    this.coordinatorEpoch = coordinatorEpoch;
    this.currentTxnFirstOffset = null;
    this.lastTimestamp = timestamp;
  }

  /** Applies the changes that were collected in `next`, a copy that `successor` has returned. */
  update(next: ProducerStateEntry): void {
    this.#enterEpoch(next.producerEpoch);
    for (const batch of next.batches) this.#remember(batch);
    this.coordinatorEpoch = next.coordinatorEpoch;
    this.currentTxnFirstOffset = next.currentTxnFirstOffset;
    this.lastTimestamp = next.lastTimestamp;
  }

  /** Returns the known batch with exactly these sequence numbers and this epoch. */
  findDuplicate(producerEpoch: number, baseSequence: number, lastSequence: number): BatchMetadata | undefined {
    if (producerEpoch !== this.producerEpoch) return undefined;
    return this.batches.find((batch) => batch.lastSequence === lastSequence && firstSequence(batch) === baseSequence);
  }

  /** Prepends older batches of the current epoch to the known batches. `batches` must be sorted oldest first. */
  recall(batches: readonly BatchMetadata[]): void {
    this.batches = [...batches, ...this.batches].slice(-BATCHES_TO_RETAIN);
  }

  #enterEpoch(producerEpoch: number): void {
    if (this.producerEpoch === producerEpoch) return;
    this.batches = [];
    this.producerEpoch = producerEpoch;
  }

  #remember(batch: BatchMetadata): void {
    if (this.batches.length === BATCHES_TO_RETAIN) this.batches.shift();
    this.batches.push(batch);
  }
}
