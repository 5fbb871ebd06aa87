/**
 * The ordered queue of one partition's batches that have not yet succeeded or failed. The queue also assigns the
 * sequence numbers that the broker uses to detect duplicates.
 *
 * These rules make sure that every record is written exactly once and in order:
 * 1. A batch gets its sequence numbers when it is first sent, and keeps them when it is retried.
 * 2. Only the oldest batch in the queue is retried. New batches wait until it has been sent again.
 * 3. A broker may reject the oldest batch as out of order. This means that the broker lacks an earlier batch, which the
 *    producer has abandoned. The producer waits until no request is in flight, and then renumbers all batches under the
 *    next epoch. If the abandoned batch still arrives, the broker rejects its old epoch.
 * 4. Only one batch is in flight while the broker may not know the producer. This applies until the first batch of this
 *    producer ID is acknowledged for the topic, and again after the producer was idle. Brokers accept any first
 *    sequence number from an unknown producer, so they could otherwise reject the first batch and write a later one.
 *
 * Source: org.apache.kafka.clients.producer.internals.TransactionManager, TxnPartitionMap. In contrast to Java's
 * producer, each partition has its own epoch, because brokers compare epochs by partition.
 */
import type { Uuid } from '@skarab/base';
import { incrementSequence } from '@skarab/records';
import type { ProducerBatch } from './producer-batch.ts';
import { MAX_PRODUCER_EPOCH, NO_IDENTITY, type ProducerIdentity } from './producer-identity.ts';

/** The number of recent batches that brokers remember per producer and partition in order to detect duplicates. */
const MAX_SENT = 5;
/**
 * Brokers may have forgotten a producer that was idle for this long. Their setting `producer.id.expiration.ms` is a day
 * by default.
 */
const MAX_IDLE_MS = 60_000;

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** The batches that were sent but have not yet succeeded or failed, ordered by sequence number. */
  readonly #sent: ProducerBatch[] = [];
  /** Batches that were never sent. The last one may accept more records. */
  readonly #unsent: ProducerBatch[] = [];
  /** The producer ID and epoch under which the current sequence numbers were assigned. */
  #identity = NO_IDENTITY;
  #epoch = NO_IDENTITY.producerEpoch;
  #nextSequence = 0;
  #mustRestart = false;
  /** The topic and the producer ID of the last acknowledged batch. */
  #knownTopicId: Uuid | undefined;
  #knownProducerId = NO_IDENTITY.producerId;
  #acknowledgedAtMs = 0;
  /** True once the broker has refused a batch because of its size. */
  hasSplit = false;
  /** The size of the most recently sent batch. It is used to estimate the buffer size for the next batch. */
  usualBytes = 0;
  /** The offset of the last acknowledged record, or -1 if it is unknown. */
  lastOffset = -1;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  /** The number of batches that have not yet succeeded or failed. */
  get size(): number {
    return this.#sent.length + this.#unsent.length;
  }

  get hasFullBatch(): boolean {
    return this.#unsent.length > 1 || this.#unsent[0]?.isFull === true;
  }

  /** The batch that the next record may join. */
  get last(): ProducerBatch | undefined {
    return this.#unsent.at(-1);
  }

  /** The oldest batch whose callers have not been notified. */
  get oldest(): ProducerBatch | undefined {
    return this.#sent.find(({ isSettled }) => !isSettled) ?? this.#unsent[0];
  }

  add(batch: ProducerBatch): void {
    this.#unsent.push(batch);
  }

  isOldest(batch: ProducerBatch): boolean {
    return this.#sent[0] === batch;
  }

  /** Returns the batch to send next; undefined while all batches must wait for a response. */
  next(identity: ProducerIdentity): ProducerBatch | undefined {
    const sent = this.#sent;
    const repeated = sent.find(({ isInFlight }) => !isInFlight);
    if (repeated !== undefined) {
      if (repeated !== sent[0]) return undefined;
      return this.#mustRestart && sent.some(({ isInFlight }) => isInFlight) ? undefined : repeated;
    }
    if (sent.length >= MAX_SENT || (sent.length > 0 && identity !== this.#identity)) return undefined;
    return this.#unsent[0];
  }

  /**
   * Returns whether the batch from `next` must wait, because a batch is in flight and the broker may not know this
   * producer (rule 4 at the top of this file).
   */
  awaitsFirst(topicId: Uuid, nowMs: number): boolean {
    const { producerId } = this.#identity;
    const isRecent = nowMs - this.#acknowledgedAtMs < MAX_IDLE_MS;
    const isKnown = isRecent && producerId === this.#knownProducerId && topicId === this.#knownTopicId;
    return !isKnown && producerId !== NO_IDENTITY.producerId && this.#sent.some(({ isInFlight }) => isInFlight);
  }

  /** Call this when a broker has acknowledged a batch for the topic with this ID. */
  onAcknowledged(topicId: Uuid, nowMs: number): void {
    this.#acknowledgedAtMs = nowMs;
    this.#knownTopicId = topicId;
    this.#knownProducerId = this.#identity.producerId;
  }

  /**
   * Marks the batch that `next` has returned as in flight. Assigns its sequence numbers if it has none yet.
   *
   * Code path: client-produce, step 7 — assigns the producer ID, epoch and sequence numbers when the batch is first
   * sent.
   */
  begin(batch: ProducerBatch, identity: ProducerIdentity): void {
    if (this.#mustRestart || (this.#sent.length === 0 && identity !== this.#identity)) this.#restart(identity);
    if (batch === this.#unsent[0]) {
      this.#unsent.shift();
      this.usualBytes = batch.sizeInBytes;
      this.#sent.push(batch);
      this.#number(batch);
    }
    batch.attempts++;
    batch.isInFlight = true;
  }

  /**
   * Requests new sequence numbers for all batches. They are assigned once no batch is in flight (rule 3 at the top of
   * this file).
   */
  restart(): void {
    this.#mustRestart = true;
    // The broker may have forgotten the producer.
    this.#knownTopicId = undefined;
  }

  /**
   * Returns whether the partition needs a new producer ID, because the epoch of the current producer ID cannot be
   * raised any more.
   */
  exhausts(identity: ProducerIdentity | undefined): boolean {
    return this.#mustRestart && this.#epoch === MAX_PRODUCER_EPOCH && identity === this.#identity;
  }

  /** Removes a batch that has succeeded or failed. */
  remove(batch: ProducerBatch): void {
    const batches = batch.attempts > 0 ? this.#sent : this.#unsent;
    const index = batches.indexOf(batch);
    if (index >= 0) batches.splice(index, 1);
  }

  /** Replaces a rejected batch with its parts, which take over its sequence numbers. */
  replace(batch: ProducerBatch, parts: readonly ProducerBatch[]): void {
    this.hasSplit ||= parts.length > 1;
    let sequence = batch.baseSequence;
    const identity = { ...this.#identity, producerEpoch: this.#epoch };
    for (const part of parts) {
      part.number(identity, sequence);
      part.attempts = batch.attempts;
      if (sequence >= 0) sequence = incrementSequence(sequence, part.recordCount);
    }
    this.#sent.splice(this.#sent.indexOf(batch), 1, ...parts);
  }

  /**
   * Returns the batches that are at least `timeoutMs` old and whose callers have not been notified. The deadline is the
   * same sum as the sender's timer uses: a difference may round the other way, and the timer would fire in vain.
   */
  overdue(timeoutMs: number, nowMs: number): ProducerBatch[] {
    const { oldest } = this;
    if (oldest === undefined || oldest.createdAtMs + timeoutMs > nowMs) return [];
    return this.all().filter((batch) => !batch.isSettled && batch.createdAtMs + timeoutMs <= nowMs);
  }

  all(): ProducerBatch[] {
    return [...this.#sent, ...this.#unsent];
  }

  #restart(identity: ProducerIdentity): void {
    this.#epoch = identity === this.#identity ? this.#epoch + 1 : identity.producerEpoch;
    this.#identity = identity;
    this.#nextSequence = 0;
    this.#mustRestart = false;
    for (const batch of this.#sent) this.#number(batch);
  }

  #number(batch: ProducerBatch): void {
    if (this.#identity === NO_IDENTITY) {
      batch.number(NO_IDENTITY, -1);
      return;
    }
    batch.number({ producerId: this.#identity.producerId, producerEpoch: this.#epoch }, this.#nextSequence);
    this.#nextSequence = incrementSequence(this.#nextSequence, batch.recordCount);
  }
}
