/**
 * Takes records from the application: serializes them, selects their partition and appends them to that partition's
 * open batch.
 *
 * A record has to wait in these cases:
 *
 * - The partitions of its topic are unknown.
 * - A serializer returns a promise.
 * - The memory is full.
 *
 * Later records of the topic wait behind it, so that their order is kept. The exception is a record for a partition
 * that does not exist: it does not block later records.
 */
import { type KafkaError, type Random, StateError, TransportError } from '@skarab/base';
import type { ClusterClient } from '@skarab/connections';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { BatchOptions } from '@skarab/records';
import { ClientError, clientError } from '../client-error.ts';
import { BatchMemory } from '../core/producer/batch-memory.ts';
import { PartitionQueue } from '../core/producer/partition-queue.ts';
import { type BatchLimits, ProducerBatch, SINGLE } from '../core/producer/producer-batch.ts';
import type { Sender } from '../core/producer/sender.ts';
import { type Leaders, type PartitionerSettings, TopicQueues } from '../core/producer/topic-queues.ts';
import type { SerdeContext, Serializer } from '../serde/serde.ts';
import { headersOf, type ProducerRecord } from './producer-record.ts';
import {
  checkNumbers,
  copyOf,
  type Entry,
  type PendingRecord,
  plainField,
  RECORD_OVERHEAD,
  type RecordDelivery,
  type SerializedField,
  sizeOf,
  sizeOfHeaders,
  withCopies,
  withHeadersOf,
} from './record-entry.ts';

export interface IntakeSettings extends PartitionerSettings {
  /** The rack whose leaders get the records without a key; undefined unless the producer is rack-aware. */
  readonly preferredRack?: string | undefined;
  /** Batches may grow to this size until they are sent. */
  readonly maxBatchSize: number;
  readonly bufferMemory: number;
  readonly maxRequestSize: number;
  readonly maxBlockMs: number;
  /** How long the producer keeps requesting a topic's metadata after the topic's last batch. */
  readonly topicMaxIdleMs: number;
  readonly batchOptions: BatchOptions;
}

export interface Serializers {
  readonly key: Serializer<unknown>;
  readonly value: Serializer<unknown>;
}

/** The current time, read once per turn of the event loop. */
export interface Turn {
  readonly timestamp: number;
  readonly nowMs: number;
}

interface WaitingRecord {
  /** The waiting record. Its key and value are null until the serializers have finished. */
  entry: Entry;
  isSerialized: boolean;
  /** The error with which the record fails. It is reported when the record reaches the front of the queue. */
  error: KafkaError | undefined;
  readonly deadlineMs: number;
  /** An increasing number that orders the waiting records of all topics. */
  readonly ticket: number;
}

interface TopicIntake {
  readonly queues: TopicQueues;
  readonly keyContext: SerdeContext;
  readonly valueContext: SerdeContext;
  readonly leaders: Leaders;
  waiting: WaitingRecord[];
}

/** An estimate of the memory of a record whose serializer has not finished. */
const UNSERIALIZED_BYTES = 1024;

/** Source: org.apache.kafka.common.internals.Topic. */
const MAX_TOPIC_LENGTH = 249;

export class RecordIntake {
  /** The total size of the batches that have not yet succeeded or failed. */
  bufferedBytes = 0;
  /** The total size of the records that are waiting to be appended to a batch. */
  waitingBytes = 0;
  /** The `order` of the last batch. */
  lastOrder = 0;
  /** The `ticket` of the last record that had to wait. */
  lastTicket = 0;
  readonly #settings: IntakeSettings;
  readonly #cluster: ClusterClient;
  readonly #sender: Sender;
  readonly #random: Random;
  /** Called when a serializer has finished. */
  readonly #onSerialized: () => void;
  readonly #memory: BatchMemory;
  readonly #limits: BatchLimits;
  /** The batch size limits for partitions whose broker has rejected a batch as too large. */
  readonly #smallLimits: BatchLimits;
  /** Why the last metadata request has failed. */
  #metadataError: KafkaError | undefined;
  readonly #topics = new Map<string, TopicIntake>();
  /** Topics with waiting records. */
  readonly #waiting = new Set<TopicIntake>();

  constructor(
    settings: IntakeSettings,
    { cluster, random }: { readonly cluster: ClusterClient; readonly random: Random },
    sender: Sender,
    onSerialized: () => void,
  ) {
    this.#settings = settings;
    this.#cluster = cluster;
    cluster.topicMaxIdleMs = settings.topicMaxIdleMs;
    this.#sender = sender;
    this.#random = random;
    this.#onSerialized = onSerialized;
    const { batchSize, maxBatchSize, bufferMemory } = settings;
    this.#memory = new BatchMemory(batchSize, bufferMemory / 4);
    this.#limits = { fullBytes: batchSize, maxBytes: maxBatchSize };
    this.#smallLimits = { fullBytes: batchSize, maxBytes: batchSize };
  }

  /** True if a record waits for the partitions of its topic. */
  get needsMetadata(): boolean {
    for (const { queues, waiting } of this.#waiting) if (!hasPartition(queues, waiting[0]!.entry)) return true;
    return false;
  }

  /** Returns whether any record with this `ticket` or a lower one is still waiting. */
  isWaitingUpTo(ticket: number): boolean {
    for (const { waiting } of this.#waiting) if (waiting[0]!.ticket <= ticket) return true;
    return false;
  }

  /**
   * Appends a record to a batch, or queues it if it must wait.
   *
   * @throws ClientError if the record is invalid or too large.
   * @throws the errors of the serializers.
   */
  add(
    record: ProducerRecord<unknown, unknown>,
    serializers: Serializers,
    delivery: RecordDelivery | undefined,
    turn: Turn,
  ): void {
    const topic = this.#topics.get(record.topic) ?? this.#open(record.topic);
    const entry = this.#serialized(topic, record, serializers, delivery, turn);
    if (entry !== undefined) this.#place(topic, entry, turn.nowMs);
  }

  /**
   * Like `add`, but for several records. If one record is invalid, no record is added. The serializers must be
   * synchronous.
   */
  addAll(records: readonly PendingRecord[], serializers: Serializers, turn: Turn): void {
    const entries = records.map(({ record, delivery }) => {
      const topic = this.#topics.get(record.topic) ?? this.#open(record.topic);
      return { topic, entry: this.#serialized(topic, record, serializers, delivery, turn)! };
    });
    for (const { topic, entry } of entries) this.#place(topic, entry, turn.nowMs);
  }

  /** Like `add`, but takes an entry that is already serialized. */
  addEntry(name: string, entry: Entry, turn: Turn): void {
    this.#place(this.#topics.get(name) ?? this.#open(name), entry, turn.nowMs);
  }

  /**
   * Serializes and checks a record. Returns undefined if the record was queued to wait for an asynchronous serializer.
   *
   * Code path: client-produce, step 2 — runs the serializers and checks the record's size.
   */
  #serialized(
    topic: TopicIntake,
    record: ProducerRecord<unknown, unknown>,
    serializers: Serializers,
    delivery: RecordDelivery | undefined,
    turn: Turn,
  ): Entry | undefined {
    const { nowMs } = turn;
    const { partition } = record;
    const timestamp = record.timestamp ?? turn.timestamp;
    const headers = headersOf(record.headers);
    checkNumbers(record.topic, partition ?? 0, timestamp);

    const sizeWithoutFields = this.#checkedSize(record.topic, RECORD_OVERHEAD + sizeOfHeaders(headers));
    const keyField = record.key == null ? null : serializers.key.serialize(record.key, topic.keyContext);
    let valueField: SerializedField | Promise<SerializedField>;
    try {
      valueField = record.value == null ? null : serializers.value.serialize(record.value, topic.valueContext);
    } catch (error) {
      // The value's serializer has failed, and the caller receives that error. If the key's serializer rejects too,
      // that must not become an unhandled rejection.
      if (keyField instanceof Promise) keyField.catch(() => {});
      throw error;
    }

    if (keyField instanceof Promise || valueField instanceof Promise) {
      const size = sizeWithoutFields + UNSERIALIZED_BYTES;
      const unserialized = { partition, key: null, value: null, headers, size, timestamp, delivery };
      const waiting = this.#wait(topic, unserialized, false, nowMs);
      void this.#serialize(record.topic, waiting, copyOf(keyField), copyOf(valueField));
      return undefined;
    }

    const key = plainField(keyField);
    const value = plainField(valueField);
    const allHeaders = withHeadersOf(valueField, withHeadersOf(keyField, headers));
    const size = this.#checkedSize(record.topic, sizeOf(key, value, allHeaders));
    return { partition, key, value, headers: allHeaders, size, timestamp, delivery };
  }

  /**
   * Code path: client-produce, step 3 — queues the record if it lacks metadata or memory, or if earlier records of its
   * topic are waiting.
   */
  #place(topic: TopicIntake, entry: Entry, nowMs: number): void {
    const canAppend = topic.waiting.length === 0 && hasPartition(topic.queues, entry) && this.#hasMemoryFor(entry);
    if (canAppend) this.#append(topic, entry, nowMs);
    else this.#wait(topic, entry, true, nowMs);
  }

  /**
   * Appends the waiting records that can be appended now. Returns the earliest deadline of the records that still wait.
   */
  advance(nowMs: number): number {
    let deadlineMs = Number.POSITIVE_INFINITY;

    for (const topic of this.#waiting) {
      const { queues, waiting } = topic;
      this.#resize(queues);
      const passed: WaitingRecord[] = [];
      let taken = 0;

      for (const next of waiting) {
        next.error ??= this.#obstacleOf(queues, next, nowMs);
        const canAppend = next.isSerialized && hasPartition(queues, next.entry) && this.#hasMemoryFor(next.entry);
        const mustWait = next.error === undefined && !canAppend;
        if (mustWait && (queues.partitions.length === 0 || hasPartition(queues, next.entry))) break;

        taken++;
        if (mustWait) {
          passed.push(next);
          continue;
        }

        this.waitingBytes -= next.entry.size;
        if (next.error === undefined) this.#append(topic, next.entry, nowMs);
        else this.#reject(queues, next, next.error, nowMs);
      }

      // Remove the handled records all at once, because each `shift` would move all remaining elements of a long array.
      if (taken > passed.length) topic.waiting = passed.concat(waiting.slice(taken));
      const [first] = topic.waiting;
      if (first === undefined) this.#waiting.delete(topic);
      else deadlineMs = Math.min(deadlineMs, first.deadlineMs);
    }

    return deadlineMs;
  }

  /** Frees the memory of a batch. Call this after the batch's callers have been notified. */
  release(batch: ProducerBatch, isWritten: boolean): void {
    this.bufferedBytes -= batch.countedBytes;
    // Reuse the batch's buffer only if the first attempt succeeded. After a retry, the socket of an earlier attempt may
    // still hold the buffer.
    if (isWritten && batch.attempts === 1) this.#memory.release(batch.memory);
  }

  /** Applies the partition counts after a metadata request. `error` is the request's error, if it failed. */
  onMetadata(error: KafkaError | undefined): void {
    this.#metadataError = error;
    for (const { queues } of this.#topics.values()) this.#resize(queues);
  }

  /** Fails all waiting records. */
  failWaiting(error: KafkaError, nowMs: number): void {
    for (const { queues, waiting } of this.#waiting)
      for (const record of waiting.splice(0)) {
        record.error = error;
        this.#reject(queues, record, error, nowMs);
      }
    this.#waiting.clear();
    this.waitingBytes = 0;
  }

  /**
   * Returns whether `bufferMemory` has room for a record.
   *
   * A record that is tied to the previous record is always admitted, because both must be in the same batch. If the
   * record waited for memory, that batch could be sent without it.
   */
  #hasMemoryFor({ delivery }: Entry): boolean {
    return this.bufferedBytes < this.#settings.bufferMemory || delivery?.isTied === true;
  }

  #open(name: string): TopicIntake {
    // A name that is too long to be encoded would fail the metadata requests for all topics.
    if (name.length > MAX_TOPIC_LENGTH)
      throw new ClientError(
        'INVALID_TOPIC_EXCEPTION',
        `the name of a topic has at most ${MAX_TOPIC_LENGTH} characters`,
      );
    const { metadata } = this.#cluster;
    const { preferredRack } = this.#settings;
    const topic: TopicIntake = {
      queues: new TopicQueues(name, this.#settings, this.#random),
      keyContext: { topic: name, isKey: true },
      valueContext: { topic: name, isKey: false },
      leaders: {
        isAvailable: (partition) => metadata.leaderOf(name, partition) !== undefined,
        isNear:
          preferredRack === undefined
            ? undefined
            : (partition) => metadata.leaderRackOf(name, partition) === preferredRack,
      },
      waiting: [],
    };
    this.#topics.set(name, topic);
    this.#resize(topic.queues);
    return topic;
  }

  #resize(queues: TopicQueues): void {
    queues.resize(this.#cluster.metadata.partitionCountOf(queues.name));
  }

  /**
   * Code path: client-produce, step 4 — selects the partition and encodes the record into that partition's open batch.
   */
  #append({ queues, leaders }: TopicIntake, entry: Entry, nowMs: number): void {
    const { key, size, timestamp, delivery } = entry;
    const partition = entry.partition ?? queues.select(entry.partitionKey ?? key, size, leaders);
    const queue = queues.partitions[partition]!;
    let batch = queue.last;

    if (entry.toBatch !== undefined) {
      batch = this.#enqueue(queue, entry.toBatch(this.#settings.batchOptions, nowMs, ++this.lastOrder));
    } else {
      if (batch === undefined || !(delivery?.isTied === true || batch.hasRoomFor(size))) {
        const memory = this.#memory.acquire(batch?.sizeInBytes ?? queue.usualBytes);
        const limits = queue.hasSplit ? this.#smallLimits : this.#limits;
        batch = new ProducerBatch(this.#settings.batchOptions, limits, memory, nowMs, ++this.lastOrder);
        this.#enqueue(queue, batch);
      }
      this.bufferedBytes -= batch.countedBytes;
      batch.append(entry, delivery);
    }

    this.bufferedBytes += batch.countedBytes;
    delivery?.assign?.(queues.name, partition, timestamp);
  }

  #enqueue(queue: PartitionQueue, batch: ProducerBatch): ProducerBatch {
    queue.add(batch);
    this.#sender.activate(queue);
    this.#cluster.useTopic(queue.topic);
    return batch;
  }

  /**
   * Validates and returns `size`.
   *
   * @throws ClientError if `size` is NaN, which means that a field has the wrong type.
   * @throws ClientError if the record is too large.
   */
  #checkedSize(topic: string, size: number): number {
    const { maxRequestSize } = this.#settings;
    if (size <= maxRequestSize) return size;
    const [code, reason] = Number.isNaN(size)
      ? ['INVALID_RECORD', 'keys, values and headers must be strings, Uint8Array or null; use a serde for other types']
      : ['MESSAGE_TOO_LARGE', `the record has ${size} bytes, maxRequestSize is ${maxRequestSize}`];
    throw new ClientError(code!, `cannot write to ${topic}: ${reason}`);
  }

  #wait(topic: TopicIntake, entry: Entry, isSerialized: boolean, nowMs: number): WaitingRecord {
    this.#cluster.useTopic(topic.queues.name);
    const deadlineMs = nowMs + this.#settings.maxBlockMs;
    const record = { entry: withCopies(entry), isSerialized, error: undefined, deadlineMs, ticket: ++this.lastTicket };
    topic.waiting.push(record);
    this.waitingBytes += entry.size;
    this.#waiting.add(topic);
    return record;
  }

  async #serialize(
    topic: string,
    waiting: WaitingRecord,
    key: SerializedField | Promise<SerializedField>,
    value: SerializedField | Promise<SerializedField>,
  ): Promise<void> {
    const { entry } = waiting;
    try {
      const fields = await Promise.all([key, value]);
      const serialized = { key: plainField(fields[0]), value: plainField(fields[1]) };
      const headers = withHeadersOf(fields[1], withHeadersOf(fields[0], entry.headers));
      const size = this.#checkedSize(topic, sizeOf(serialized.key, serialized.value, headers));
      // Skip a record that has already been rejected, because it no longer takes any memory.
      if (waiting.error !== undefined) return;
      waiting.entry = { ...entry, ...serialized, headers, size };
      waiting.isSerialized = true;
      this.waitingBytes += size - entry.size;
    } catch (error) {
      waiting.error ??= clientError(`cannot serialize a record for ${topic}`, error);
    }

    this.#onSerialized();
  }

  /** Returns the error with which a waiting record must fail, or undefined if it may still be appended. */
  #obstacleOf(
    queues: TopicQueues,
    { entry, isSerialized, deadlineMs }: WaitingRecord,
    nowMs: number,
  ): KafkaError | undefined {
    if (entry.delivery?.isAbandoned === true) return new StateError('the signal of the call was aborted');
    if (hasPartition(queues, entry) && nowMs < deadlineMs) return undefined;
    const errorCode = this.#cluster.metadata.errorOf(queues.name);
    const error = errorCode === ErrorCode.NONE ? this.#metadataError : new ApiError(errorCode);
    if (nowMs < deadlineMs) return error?.retriable === false ? error : undefined;
    if (error !== undefined) return error;
    const timeout = (missing: string, cause?: ApiError): TransportError => {
      const text = `no ${missing} within ${this.#settings.maxBlockMs} ms (maxBlockMs)`;
      return new TransportError('TIMEOUT', text, { retriable: true, cause });
    };
    if (hasPartition(queues, entry)) return timeout(isSerialized ? 'free memory' : 'result of the serializer');
    return timeout('such partition', new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
  }

  /**
   * Fails a record that was never appended. The record is wrapped in a batch of its own, so that it is reported like
   * any failed batch.
   */
  #reject({ name }: TopicQueues, { entry, isSerialized }: WaitingRecord, cause: KafkaError, nowMs: number): void {
    const { partition, key, value, headers, timestamp, delivery } = entry;
    const batch = new ProducerBatch({}, SINGLE, this.#memory.acquire(0), nowMs, 0);
    batch.isSerialized = isSerialized;
    batch.append({ timestamp, key, value, headers }, delivery);
    this.bufferedBytes += batch.countedBytes;
    this.#sender.reject({ queue: new PartitionQueue(name, partition ?? -1), batch }, cause);
  }
}

function hasPartition({ partitions }: TopicQueues, { partition }: Entry): boolean {
  return partitions.length > (partition ?? 0);
}
