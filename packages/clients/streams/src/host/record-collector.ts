/**
 * Produces the records of all tasks, and commits them together with the input offsets. After any failure, it is
 * replaced by a new collector.
 *
 * The new collector uses the same transactional ID, so initializing it completes or aborts the previous transaction,
 * even if that transaction's outcome was unknown.
 */
import { KafkaError } from '@skarab/base';
import {
  ClientError,
  type Cluster,
  createProducer,
  type OffsetToCommit,
  type OpenTransaction,
  type Producer,
  type ProducerOptions,
} from '@skarab/client';
import { type RecordDelivery, sizeOf } from '@skarab/client/internal';
import type { OutgoingRecord } from '../core/task/task-ports.ts';
import type { WriteLimits } from '../core/task/write-limits.ts';
import type { GroupSession } from './group-session.ts';
import { causedError, type RejectedRecords } from './rejected-records.ts';
import type { RoutedTargets } from './routed-targets.ts';

/** Tracks how far a changelog partition has been written. */
export interface WrittenOffset {
  /** The offset after the last record that was acknowledged. */
  nextOffset: number;
  /** It is set by each record that is sent. */
  hasSent: boolean;
}

interface CollectorDependencies {
  readonly cluster: Cluster;
  /** The producer's options. They include a `transactionalId` if the guarantee is exactly-once. */
  readonly options: ProducerOptions;
  readonly group: GroupSession;
  readonly rejected: RejectedRecords;
  readonly targets: RoutedTargets;
  readonly config: { readonly deadLetters: string | undefined };
  readonly wake: () => void;
}

class Delivery implements RecordDelivery {
  index = 0;
  readonly #collector: RecordCollector;
  readonly #written: WrittenOffset | undefined;
  readonly #record: OutgoingRecord | undefined;

  constructor(collector: RecordCollector, written: WrittenOffset | undefined, record: OutgoingRecord | undefined) {
    this.#collector = collector;
    this.#written = written;
    this.#record = record;
  }

  onWritten(offset: number): void {
    if (this.#written !== undefined && offset >= this.#written.nextOffset) this.#written.nextOffset = offset + 1;
  }

  onFailed(error: KafkaError): void {
    this.#collector.onFailed(error, this.#record, this.#written !== undefined);
  }
}

export class RecordCollector {
  /** The first produce error. Once it is set, this collector commits nothing. */
  failure: Error | undefined;
  /** Whether the producer's buffer is full. The tasks should then wait for `drained`. */
  isFull = false;
  readonly #dependencies: CollectorDependencies;
  readonly #producer: Producer;
  readonly #closed = new AbortController();
  #transaction: OpenTransaction<string | Uint8Array, string | Uint8Array> | undefined;

  constructor(dependencies: CollectorDependencies) {
    const { cluster, options } = dependencies;
    this.#dependencies = dependencies;
    this.#producer = createProducer(cluster, {
      ...options,
      onError: ({ error }) => this.onFailed(error, undefined, false),
    });
  }

  get limits(): WriteLimits {
    return this.#dependencies.rejected.limits;
  }

  get metrics(): ReturnType<Producer['metrics']> {
    return this.#producer.metrics();
  }

  /**
   * Begins a transaction. With at-least-once, it does nothing.
   *
   * @throws ClientError
   */
  async begin(): Promise<void> {
    if (this.#dependencies.options.transactionalId !== undefined)
      this.#transaction = await this.#producer.beginTransaction();
  }

  /** Produces a record. Returns an error if only this record is invalid. Any other error is stored in `failure`. */
  send(record: OutgoingRecord, written: WrittenOffset | undefined): Error | undefined {
    const { rejected, targets } = this.#dependencies;
    const { topic, partition, partitionKey, key, value, headers, timestamp } = record;
    const size = sizeOf(key, value, headers);
    if (!(size <= rejected.limits.maxSizeOf(topic) && timestamp >= 0 && Number.isSafeInteger(timestamp)))
      return this.#invalid(record, size);
    const rejection =
      (record.isRouted ? targets.errorOf(topic, partition) : undefined) ??
      (rejected.isTracking ? rejected.errorOf(record) : undefined);
    if (rejection !== undefined || this.failure !== undefined) return rejection;
    if (written !== undefined) written.hasSent = true;
    const watched = rejected.isTracking ? record : undefined;
    const delivery = written === undefined && watched === undefined ? undefined : new Delivery(this, written, watched);
    try {
      const entry = { partition, partitionKey, key, value, headers, size, timestamp, delivery };
      if (!this.#producer.writeEntry(topic, entry)) this.isFull = true;
    } catch (error) {
      this.failure = error as Error;
    }
    return undefined;
  }

  /** Handles a produce error. `record` is known only while `RejectedRecords` is tracking individual records. */
  onFailed(error: KafkaError, record: OutgoingRecord | undefined, isChangelog: boolean): void {
    const { rejected, config } = this.#dependencies;
    const role = isChangelog ? 'changelog' : record?.topic === config.deadLetters ? 'dead-letter' : 'result';
    if (record !== undefined && causedError(error, this.failure === undefined)) rejected.add(record, role, error);
    this.failure ??= error;
    this.#dependencies.wake();
  }

  async drained(): Promise<void> {
    await this.#producer.drained();
    this.isFull = false;
  }

  /**
   * Commits all records so far with these offsets. After an error, the outcome may be unknown.
   *
   * `sendLast` may send records that say how far the others have come. They never count without those others.
   *
   * @throws KafkaError
   */
  async commit(offsets: readonly OffsetToCommit[], sendLast: () => void): Promise<void> {
    const { group } = this.#dependencies;
    if (this.#transaction === undefined) await this.#flush();
    sendLast();
    if (this.#transaction === undefined) {
      await this.#flush();
      return group.commit(offsets, this.#closed.signal);
    }

    if (this.failure !== undefined) throw this.failure;
    await this.#transaction.sendOffsets(offsets, group.metadata);
    await this.#transaction.commit();
  }

  /** Aborts the open transaction. Never rejects. */
  close(timeoutMs: number): Promise<void> {
    this.#closed.abort(new KafkaError('TIMEOUT', 'the last commit took too long'));
    return this.#producer.close({ timeoutMs }).catch(() => {});
  }

  async #flush(): Promise<void> {
    if (this.failure === undefined) await this.#producer.flush();
    if (this.failure !== undefined) throw this.failure;
  }

  #invalid({ topic, timestamp }: OutgoingRecord, size: number): ClientError {
    const maxSize = this.limits.maxSizeOf(topic);
    if (size > maxSize) {
      const text = `the record has ${size} bytes, and producer.maxRequestSize or the topic's max.message.bytes allow about ${maxSize}`;
      return new ClientError('MESSAGE_TOO_LARGE', `cannot write to ${topic}: ${text}`);
    }
    const text = Number.isNaN(size)
      ? 'a serializer has returned neither bytes nor a string'
      : `the timestamp is ${timestamp}`;
    return new ClientError('INVALID_RECORD', `cannot write to ${topic}: ${text}`);
  }
}
