/** The producer, which connects `RecordIntake`, `Sender`, `ProduceLoop` and `Transactions`. */
import { type KafkaError, StateError } from '@skarab/base';
import { ClientError } from '../client-error.ts';
import type { CallLimits } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { ClientLifecycle } from '../cluster/client-lifecycle.ts';
import { Sender, type SettledBatch } from '../core/producer/sender.ts';
import type { ClientMetric } from '../telemetry/client-metrics.ts';
import { ProducerTelemetry } from '../telemetry/producer-telemetry.ts';
import { AbortableSends } from './abortable-sends.ts';
import { tiedDeliveries } from './grouped-deliveries.ts';
import { ProduceLoop } from './produce-loop.ts';
import type { ProducerConfig } from './producer-config.ts';
import { requestProducerId } from './producer-id.ts';
import {
  type AnyRecord,
  checkRecord,
  type ProducerRecord,
  type RecordMetadata,
  type SendOptions,
  type TopicRecord,
  type WrittenRecords,
} from './producer-record.ts';
import type { Entry, RecordDelivery } from './record-entry.ts';
import { RecordIntake, type Serializers, type Turn } from './record-intake.ts';
import { SendDelivery } from './send-delivery.ts';
import type { OpenTransaction, Transaction } from './transaction.ts';
import { handleOfCurrent, type TransactionHandle, withoutEnd } from './transaction-handle.ts';
import { Transactions } from './transactions.ts';
import { FailedWrites } from './write-error.ts';
import { WriteFailures } from './write-failures.ts';

interface Flush {
  /**
   * `ticket` identifies the last waiting record that this flush must wait for, and `order` identifies the last batch.
   * The flush ends once all records and batches up to these have succeeded or failed.
   */
  readonly ticket: number;
  order: number | undefined;
  readonly resolve: () => void;
  readonly reject: (error: StateError) => void;
}

/**
 * `write` returns false after this many bytes in one turn of the event loop, so that the caller yields and the records
 * can be sent.
 */
const BYTES_PER_TURN = 256 * 1024;

/**
 * Writes records to topics. Create an instance with `Kafka.producer()`.
 *
 * `send` returns a promise for each record. `write` is for many records: it returns whether there is room for more, and
 * `flush` reports failures. The records of both calls share the same batches.
 *
 * @example
 * const producer = kafka.producer({ key: text, value: json<Order>() });
 * const { partition, offset } = await producer.send({ topic: 'orders', key: 'customer-7', value: order });
 */
export class Producer<Key = string | Uint8Array, Value = string | Uint8Array> implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #config: ProducerConfig;
  readonly #sender: Sender;
  readonly #intake: RecordIntake;
  readonly #loop: ProduceLoop;
  readonly #transactions: Transactions | undefined;
  readonly #abortable = new AbortableSends(() => this.#loop.schedule());
  #turn: Turn | undefined;
  /** `write` returns false once this many bytes are buffered. */
  #fullAtBytes: number;
  #drains: (() => void)[] = [];
  #flushes: Flush[] = [];
  readonly #failures: WriteFailures;
  readonly #lifecycle: ClientLifecycle;
  /** The promise that all concurrent calls of `close` share. */
  #closeOutcome: Promise<void> | undefined;
  #isIdentifying = false;
  readonly #onAbort = (): void => void this.#close(0);

  /** @internal Use `Kafka.producer()` instead. */
  constructor(context: ClientContext, config: ProducerConfig) {
    this.#context = context;
    this.#config = config;
    this.#lifecycle = new ClientLifecycle('producer', context.clock);
    this.#failures = new WriteFailures(config.onError, context.logger);
    this.#sender = new Sender(config.sender, context.cluster.metadata, context.random);
    this.#intake = new RecordIntake(config.intake, context, this.#sender, () => this.#loop.schedule());

    const telemetry = new ProducerTelemetry(context, config.intake.bufferMemory, () => this.#buffered());
    this.#loop = new ProduceLoop(context, this.#sender, telemetry, {
      beforeStep: (nowMs) => this.#intake.advance(nowMs),
      isBusy: () => this.#buffered() > 0 || this.#flushes.length > 0,
      onSettled: (settled) => this.#onSettled(settled),
      needsIdentity: () => void this.#identify(),
      onMetadata: (error) => this.#intake.onMetadata(error),
      onResponded: () => this.#endFlushes(),
      onStepped: () => this.#onStepped(),
    });
    this.#fullAtBytes = this.#roomAfter(0);
    config.signal?.addEventListener('abort', this.#onAbort, { once: true });

    const { transactionalId } = config.sender;
    if (transactionalId !== undefined)
      this.#transactions = new Transactions(context, { ...config.transactions, transactionalId }, this.#sender, {
        settled: () => this.#settled(),
        dropUnsent: (error) => this.#dropUnsent(error),
        schedule: () => this.#loop.schedule(),
        checkOpen: () => this.#lifecycle.checkOpen(),
      });

    if (config.signal?.aborted === true) this.#onAbort();
  }

  /**
   * Writes one record.
   *
   * @throws ClientError if the record was not written. With the code TIMEOUT, it is unknown whether it was written.
   * @throws the signal's abort reason.
   */
  send(record: ProducerRecord<Key, Value>, options?: SendOptions): Promise<RecordMetadata>;
  /**
   * Writes one record with the serializers of a topic from `Kafka.topic`.
   *
   * @throws the same errors as with a topic name.
   */
  send<K, V>(record: TopicRecord<K, V>, options?: SendOptions): Promise<RecordMetadata>;
  /**
   * Writes one record with the serializers of a topic from `Kafka.topic`.
   *
   * @throws the same errors as with a topic name.
   */
  send(
    record: ProducerRecord<Key, Value> | TopicRecord<unknown, unknown>,
    options?: SendOptions,
  ): Promise<RecordMetadata> {
    const { tracing } = this.#context;
    const signal = options?.signal;
    try {
      checkRecord(record);
      if (tracing === undefined) return this.#send(record, signal);
      return tracing.send(record, (traced) => this.#send(traced, signal));
    } catch (error) {
      return Promise.reject(this.#refused(error));
    }
  }

  /**
   * Writes records atomically per partition: each partition stores either all of its records or none. Every record must
   * have a `partition`, and the serializers must be synchronous. `timeoutMs` is how long brokers may wait for replicas.
   *
   * @internal
   * @throws ClientError of the first failed partition, after all partitions have finished.
   */
  async sendTogether(records: readonly ProducerRecord<Key, Value>[], timeoutMs?: number): Promise<WrittenRecords[]> {
    const { parts, written } = tiedDeliveries(records, timeoutMs);
    try {
      this.#intake.addAll(parts, this.#config.serializers, this.#beginRecord());
    } catch (error) {
      throw this.#refused(error);
    }
    return await written();
  }

  /**
   * Writes one record without a promise. Returns false if the caller should await `drained()` before it writes more.
   *
   * @throws ClientError if the record is invalid.
   * @throws ClientError if `bufferMemory` is full because the caller kept writing after `write` returned false.
   */
  write(record: ProducerRecord<Key, Value>): boolean;
  /**
   * Writes one record with the serializers of a topic from `Kafka.topic`, without a promise. Result and errors are the
   * same as with a topic name.
   */
  write<K, V>(record: TopicRecord<K, V>): boolean;
  /**
   * Writes one record with the serializers of a topic from `Kafka.topic`, without a promise. Result and errors are the
   * same as with a topic name.
   */
  write(record: ProducerRecord<Key, Value> | TopicRecord<unknown, unknown>): boolean {
    return this.#write(record, undefined);
  }

  /**
   * Like `write`, but passes the record's outcome to `delivery`, whose methods must not throw. It costs less than a
   * promise. @internal
   */
  writeTracked(record: ProducerRecord<Key, Value>, delivery: RecordDelivery): boolean {
    return this.#write(record, delivery);
  }

  #write(record: AnyRecord, delivery: RecordDelivery | undefined): boolean {
    try {
      checkRecord(record);
      if (this.#buffered() >= this.#config.intake.bufferMemory)
        throw new ClientError('BUFFER_FULL', 'bufferMemory is full: await drained() when write() returns false');
      this.#add(this.#context.tracing?.write(record) ?? record, delivery);
    } catch (error) {
      throw this.#refused(error);
    }
    return this.#buffered() < this.#fullAtBytes;
  }

  /**
   * @internal Like `write`, but takes an entry that the caller has already serialized and checked, such as a batch from
   * `writeBatch`.
   */
  writeEntry(topic: string, entry: Entry): boolean {
    this.#intake.addEntry(topic, entry, this.#beginRecord());
    return this.#buffered() < this.#fullAtBytes;
  }

  /** Resolves when there is room for more records, or the producer is closed. */
  drained(): Promise<void> {
    if (this.#buffered() < this.#fullAtBytes || this.#lifecycle.isClosed) return Promise.resolve();
    return new Promise((resolve) => this.#drains.push(resolve));
  }

  /**
   * Sends all incomplete batches, and resolves when all records so far have been written or have failed. In a
   * transaction, the commit reports failures.
   *
   * @throws WriteError if records passed to `write` have failed since the last flush, and there is no `onError`.
   * @throws StateError if the producer closes first.
   */
  async flush(): Promise<void> {
    if (this.#lifecycle.isClosed) this.#failures.report();
    await this.#settled();
    this.#failures.report();
  }

  /**
   * Runs `work` in a transaction and commits it, or aborts it if `work` throws.
   *
   * If the coordinator is unavailable, the call waits for the outcome without a time limit, so that the caller never
   * repeats work that was committed. Only closing the producer ends this wait.
   *
   * @throws the errors of `work`.
   * @throws ClientError if the transaction was aborted (`abortable`) or the producer has become unusable (`fatal`).
   */
  async transaction<Result>(work: (transaction: Transaction<Key, Value>) => Promise<Result>): Promise<Result> {
    const { transaction, check } = await this.#begin();
    try {
      const result = await work(withoutEnd(transaction));
      check();
      await this.#transactions!.commitForCertain();
      return result;
    } catch (error) {
      // Ignore an error of the abort, because the original error is more informative.
      await transaction.abort().catch(() => {});
      throw error;
    }
  }

  /**
   * Begins a transaction that the caller must commit or abort. Records from the producer's own `send` and `write` also
   * become part of the transaction.
   *
   * @throws StateError if the previous transaction is still open.
   */
  async beginTransaction(): Promise<OpenTransaction<Key, Value>> {
    return (await this.#begin()).transaction;
  }

  /**
   * Writes all records, aborts an open transaction, and closes the connections. After `timeoutMs`, the remaining
   * records fail. Further calls wait for the first call.
   *
   * @throws WriteError if records passed to `write` have failed, and neither `flush` nor `onError` has reported them.
   */
  close({ timeoutMs = this.#config.sender.deliveryTimeoutMs }: { readonly timeoutMs?: number } = {}): Promise<void> {
    const closed = this.#close(timeoutMs);
    this.#closeOutcome ??= closed.then(() => {
      this.#closeOutcome = undefined;
      this.#failures.report();
    });
    return this.#closeOutcome;
  }

  /** Returns the current metrics of this producer. The metric names are the same as in the Java clients. */
  metrics(): ClientMetric[] {
    return this.#context.metrics.read();
  }

  /**
   * Returns the ID that identifies this client when it pushes metrics to brokers. The ID never changes.
   *
   * @throws ClientError
   * @throws StateError if `metricsPush` is disabled.
   */
  clientInstanceId({ timeoutMs = this.#config.intake.maxBlockMs, signal }: CallLimits = {}): Promise<string> {
    return this.#context.clientInstanceId({ timeoutMs, signal });
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #buffered(): number {
    return this.#intake.bufferedBytes + this.#intake.waitingBytes;
  }

  async #begin(): Promise<TransactionHandle<Key, Value>> {
    const transactions = this.#transactions;
    if (transactions === undefined) throw new StateError('transactions require the option transactionalId');
    this.#lifecycle.checkOpen();
    await transactions.begin();
    return handleOfCurrent<Key, Value>(transactions, this);
  }

  /** Closes the producer without reporting failed writes. Never rejects. */
  #close(timeoutMs: number): Promise<void> {
    const finish = (): Promise<void> => this.#transactions?.close() ?? this.#settled();
    return this.#lifecycle.close(timeoutMs, { finish, end: () => this.#end() });
  }

  #end(): Promise<void> {
    const error = new StateError('the producer was closed before the record was written');
    this.#intake.failWaiting(error, this.#context.clock.monotonicMs());
    this.#sender.failAll(error);
    this.#loop.close();
    for (const resolve of this.#drains.splice(0)) resolve();
    for (const { reject } of this.#flushes.splice(0))
      reject(new StateError('the producer was closed before all records were written'));
    this.#config.signal?.removeEventListener('abort', this.#onAbort);
    return this.#context.close();
  }

  #send(record: AnyRecord, signal: AbortSignal | undefined): Promise<RecordMetadata> {
    const delivery = new SendDelivery();
    try {
      signal?.throwIfAborted();
      this.#add(record, delivery);
    } catch (error) {
      return Promise.reject(this.#refused(error));
    }
    return signal === undefined ? delivery.promise : this.#abortable.wait(delivery, signal);
  }

  /** Fails the open transaction, because one of its records was rejected. Returns the error. */
  #refused(error: unknown): unknown {
    this.#transactions?.onRefused(error);
    return error;
  }

  /**
   * Code path: client-produce, step 1 — takes the record from `send` or `write`, checks that the producer and its
   * transaction are open, and schedules a step.
   */
  #add(record: AnyRecord, delivery: RecordDelivery | undefined): void {
    const turn = this.#beginRecord();
    const { topic } = record;
    if (typeof topic === 'string')
      this.#intake.add(record as ProducerRecord<unknown, unknown>, this.#config.serializers, delivery, turn);
    else this.#intake.add({ ...record, topic: topic.name }, topic as Serializers, delivery, turn);
  }

  /**
   * Checks that the producer accepts records, and returns the current time for the new record.
   *
   * @throws StateError if the producer accepts no records now.
   * @throws the transaction's error if the transaction has failed.
   */
  #beginRecord(): Turn {
    this.#lifecycle.checkOpen();
    this.#transactions?.checkOpen();
    const { clock } = this.#context;
    this.#turn ??= { timestamp: clock.nowMs(), nowMs: clock.monotonicMs() };
    // Schedule a step even if the record is rejected, because the step clears the time that is cached for this turn of
    // the event loop.
    this.#loop.schedule();
    return this.#turn;
  }

  #roomAfter(bytes: number): number {
    const { bufferMemory } = this.#config.intake;
    return Math.min(bytes + BYTES_PER_TURN, (bufferMemory * 3) / 4);
  }

  #dropUnsent(error: KafkaError): void {
    this.#intake.failWaiting(error, this.#context.clock.monotonicMs());
    this.#sender.failUnsent(error);
    this.#loop.schedule();
  }

  /**
   * Resolves when all records so far have been written or have failed.
   *
   * @throws StateError if the producer is closed first.
   */
  #settled(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#lifecycle.checkNotClosed();
      this.#flushes.push({ ticket: this.#intake.lastTicket, order: undefined, resolve, reject });
      this.#sender.isFlushing = true;
      this.#loop.schedule();
    });
  }

  #onStepped(): void {
    this.#turn = undefined;
    this.#transactions?.onStepped();
    if (this.#intake.needsMetadata) this.#loop.refreshMetadata();
    this.#fullAtBytes = this.#roomAfter(this.#buffered());
    if (this.#buffered() < this.#fullAtBytes) for (const resolve of this.#drains.splice(0)) resolve();
    this.#endFlushes();
  }

  #endFlushes(): void {
    if (this.#flushes.length === 0) return;
    const intake = this.#intake;
    this.#flushes = this.#flushes.filter((flush) => {
      if (intake.isWaitingUpTo(flush.ticket)) return true;
      flush.order ??= intake.lastOrder;
      if (!this.#sender.isSettledUpTo(flush.order)) return true;
      flush.resolve();
      return false;
    });
    this.#sender.isFlushing = this.#flushes.length > 0;
  }

  /**
   * Code path: client-produce, step 10 — releases the batch's memory, settles the promises of `send`, and reports the
   * failures of `write`.
   */
  #onSettled(settled: SettledBatch): void {
    const { batch, recordErrors, baseOffset, logAppendTimeMs } = settled;
    this.#intake.release(batch, settled.error === undefined);
    if (settled.error === undefined) {
      for (const delivery of batch.deliveries)
        delivery.onWritten(baseOffset < 0 ? -1 : baseOffset + delivery.index, logAppendTimeMs, settled.logStartOffset);
      return;
    }
    const error = this.#transactions?.onBatchFailed(settled.error) ?? settled.error;
    for (const delivery of batch.deliveries) {
      const reason = recordErrors.get(delivery.index);
      delivery.onFailed(reason === undefined ? error : new ClientError(error.code, reason, { cause: error }));
    }
    // In a transaction, the commit reports failures instead.
    if (this.#transactions === undefined && batch.deliveries.length < batch.recordCount)
      this.#failures.add(new FailedWrites(settled, error));
  }

  async #identify(): Promise<void> {
    if (this.#isIdentifying || this.#transactions !== undefined) return;
    this.#isIdentifying = true;
    try {
      this.#sender.identity = await requestProducerId(this.#context.cluster);
    } catch (error) {
      const failure = error as KafkaError;
      this.#sender.identityError = failure;
      // After a retriable error, the next step requests the ID again, until the records time out.
      if (!failure.retriable) this.#sender.failAll(failure);
    }
    this.#isIdentifying = false;
    this.#loop.schedule();
  }
}
