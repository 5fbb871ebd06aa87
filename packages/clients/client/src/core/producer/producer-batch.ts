/**
 * A batch of records for one partition. It exists from the first appended record until the batch has succeeded or
 * failed.
 *
 * Records are encoded when they are appended, so that a batch holds bytes and no objects. A retry sends the same bytes
 * again.
 * Source: org.apache.kafka.clients.producer.internals.ProducerBatch.
 */
import { Buffer } from 'node:buffer';
import type { KafkaError } from '@skarab/base';
import type { PartitionLeader } from '@skarab/connections';
import { BatchBuilder, type BatchOptions, RecordBatch, setProducerState, type TextRecord } from '@skarab/records';
import { NO_IDENTITY, type ProducerIdentity } from './producer-identity.ts';

/** A caller that waits for the outcome of one record. */
export interface Delivery {
  /** The index of the record in its batch. */
  index: number;
  /**
   * Whether the record must stay in the same batch as the record before it, so that either both are written or neither
   * is.
   */
  readonly isTied?: boolean;
  /** How long the broker may wait for replicas. Default: `requestTimeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** Offsets are -1 if the broker has not returned them; `logAppendTimeMs` is -1 unless the topic has LogAppendTime. */
  onWritten(offset: number, logAppendTimeMs: number, logStartOffset: number): void;
  onFailed(error: KafkaError): void;
}

export interface BatchLimits {
  /** A batch of this size does not wait for more records. */
  readonly fullBytes: number;
  /** The size up to which an unsent batch accepts more records. */
  readonly maxBytes: number;
}

/** The limits of a batch that accepts no further records. */
export const SINGLE: BatchLimits = { fullBytes: 0, maxBytes: 0 };
const UNNUMBERED = { ...NO_IDENTITY, baseSequence: -1 };
/** A batch counts as full once it has fewer free bytes than this. */
const MIN_ROOM = 64;

export class ProducerBatch {
  /** When the first record was appended. */
  readonly createdAtMs: number;
  /** The batch's number in creation order. The parts of a split batch keep the number of the original batch. */
  readonly order: number;
  /** The buffer that the batch started with. The records are in it unless they outgrew it. */
  readonly memory: Buffer;
  readonly deliveries: Delivery[] = [];
  readonly #options: BatchOptions;
  readonly #limits: BatchLimits;
  #builder: BatchBuilder | undefined;
  #bytes: Uint8Array | undefined;
  #state = UNNUMBERED;
  #recordCount = 0;
  /** The uncompressed size of the batch. */
  sizeInBytes = 0;
  /**
   * How much of `bufferMemory` the batch takes. After a split, the parts together take as much as the original batch
   * did.
   */
  countedBytes = 0;
  /** The longest `timeoutMs` of its deliveries; undefined if none has one. */
  timeoutMs: number | undefined;
  attempts = 0;
  isInFlight = false;
  /**
   * False if the batch's record was rejected before its serializers had finished. The record's key and value are then
   * null.
   */
  isSerialized = true;
  /**
   * Whether the callers have been notified of the outcome. A request with this batch may still be in flight. The
   * producer then uses the response only to keep its sequence numbers in sync with the broker.
   */
  isSettled = false;
  retryAtMs = 0;
  /** Why the last attempt has failed. */
  lastError: KafkaError | undefined;
  /** The leader that received the last attempt. */
  leader: PartitionLeader | undefined;

  constructor(options: BatchOptions, limits: BatchLimits, memory: Buffer, nowMs: number, order: number) {
    this.#options = options;
    this.#limits = limits;
    this.memory = memory;
    this.#builder = new BatchBuilder(options, memory);
    this.createdAtMs = nowMs;
    this.order = order;
  }

  get recordCount(): number {
    return this.#recordCount;
  }

  get baseSequence(): number {
    return this.#state.baseSequence;
  }

  get isFull(): boolean {
    return this.sizeInBytes > this.#limits.fullBytes - MIN_ROOM;
  }

  /** Returns whether the batch has room for another record. An empty batch accepts a record of any size. */
  hasRoomFor(recordBytes: number): boolean {
    if (this.#builder === undefined) return false;
    return this.#recordCount === 0 || this.sizeInBytes + recordBytes <= this.#limits.maxBytes;
  }

  append(record: TextRecord, delivery: Delivery | undefined): void {
    const builder = this.#builder!;
    builder.append(record);
    this.sizeInBytes = builder.uncompressedSizeInBytes;
    this.countedBytes = this.sizeInBytes;
    if (delivery !== undefined) {
      delivery.index = this.#recordCount;
      this.deliveries.push(delivery);
      if (delivery.timeoutMs !== undefined) this.timeoutMs = Math.max(this.timeoutMs ?? 0, delivery.timeoutMs);
    }
    this.#recordCount++;
  }

  /**
   * Fills the batch with records that are already encoded. This is an alternative to `append`. Only the producer ID,
   * epoch and sequence in the batch header change afterwards.
   */
  protected adopt(bytes: Uint8Array, recordCount: number): void {
    this.#builder = undefined;
    this.#bytes = bytes;
    this.#recordCount = recordCount;
    this.sizeInBytes = bytes.length;
    this.countedBytes = bytes.length;
  }

  /** Assigns sequence numbers. No record may be appended afterwards. */
  number({ producerId, producerEpoch }: ProducerIdentity, baseSequence: number): void {
    this.#state = { producerId, producerEpoch, baseSequence };
    if (this.#bytes !== undefined) setProducerState(this.#bytes, this.#state);
  }

  /** The builder whose records still need compressing, or undefined if `bytes` has nothing to compress. */
  get uncompressed(): BatchBuilder | undefined {
    const { compression = 'none' } = this.#options;
    return compression === 'none' || this.#builder?.compressed !== undefined ? undefined : this.#builder;
  }

  /** The encoded batch. No record may be appended once it has been read. */
  get bytes(): Uint8Array {
    if (this.#bytes === undefined) {
      this.#bytes = this.#builder!.build(this.#state);
      this.#builder = undefined;
    }
    return this.#bytes;
  }

  /**
   * Divides a batch that is too large for the broker into two halves, which still need sequence numbers. Returns
   * undefined if the batch has a single record, or if all its records must stay together (`Delivery.isTied`).
   */
  split(): BatchHalves | undefined {
    const middle = this.#recordCount / 2;
    const [, ...starts] = new Set(this.#firstOfTied());
    if (starts.length === 0) return undefined;
    const cut = starts.find((start) => start >= middle) ?? starts.at(-1)!;
    return this.#divide((index) => index < cut);
  }

  /**
   * Divides a batch into two parts. One part has the records that the broker has refused, and the records that are tied
   * to them. The other part has the records that may still be written.
   *
   * `refused` contains indexes of records in this batch. Returns undefined if a part would be empty.
   */
  without(refused: readonly number[]): BatchHalves | undefined {
    const firsts = this.#firstOfTied();
    const failed = new Set(refused.map((index) => firsts[index]));
    const isKept = firsts.map((first) => !failed.has(first));
    return isKept.includes(true) && isKept.includes(false) ? this.#divide((index) => isKept[index]!) : undefined;
  }

  /**
   * Tied records (`Delivery.isTied`) form groups that must stay together. For each record, this returns the index at
   * which its group starts. A record outside any group gets its own index.
   */
  #firstOfTied(): number[] {
    const firsts = Array.from({ length: this.#recordCount }, (_, index) => index);
    for (const { index, isTied } of this.deliveries)
      if (isTied === true && index > 0) firsts[index] = firsts[index - 1]!;
    return firsts;
  }

  #divide(isInFirst: (index: number) => boolean): BatchHalves {
    const newPart = (): ProducerBatch =>
      new ProducerBatch(this.#options, SINGLE, Buffer.alloc(this.sizeInBytes), this.createdAtMs, this.order);
    const first = newPart();
    const second = newPart();
    const deliveries = new Map(this.deliveries.map((delivery) => [delivery.index, delivery]));
    for (const [index, { timestamp, key, value, headers }] of [...new RecordBatch(this.bytes).records()].entries())
      (isInFirst(index) ? first : second).append({ timestamp, key, value, headers }, deliveries.get(index));
    second.countedBytes = Math.min(second.sizeInBytes, this.countedBytes);
    first.countedBytes = this.countedBytes - second.countedBytes;
    return [first, second];
  }
}

export type BatchHalves = readonly [ProducerBatch, ProducerBatch];
