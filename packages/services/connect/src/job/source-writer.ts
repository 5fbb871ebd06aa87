/**
 * Writes the records of a source task to Kafka, and stores its offsets afterwards, so that each record arrives at least
 * once.
 */
import { type KafkaError, messageOf, withDeadline } from '@skarab/base';
import type { Producer } from '@skarab/client';
import { writeBatch } from '@skarab/client/batches';
import type { PartitionOffset, SourceBatch, SourcePosition, SourceRecord, SourceTask } from '@skarab/connector';
import { isRetriable } from '../core/connect-error.ts';
import { SourceProgress, type SubmittedRecord } from '../core/source-progress.ts';
import { offsetRecord } from '../core/stored-offsets.ts';
import { type DeliveryWatch, type InFlight, settle } from './delivery-watch.ts';
import type { JobScope } from './job-scope.ts';
import type { RecordErrors } from './record-errors.ts';
import type { EncodedRecord, Stage } from './record-stages.ts';
import { isRecordError, type Rejection } from './rejection.ts';

/**
 * Writes a source task's records and offsets to Kafka. There is one implementation for at-least-once and one for
 * exactly-once.
 */
export interface SourceWriter {
  /** Runs `send`, which makes the `write` and `skip` calls for one batch from the task. */
  withBatch(send: () => Promise<void>): Promise<void>;
  /** Produces a record. Returns false if the caller must await `drained` before the next one. */
  write(record: SourceRecord, encoded: EncodedRecord): boolean;
  /**
   * Advances the source offset without producing a record. Use it for an offset-only item, and for a record that was
   * filtered out or skipped.
   */
  skip(position: Partial<SourcePosition>, dropped?: SourceRecord): void;
  drained(): Promise<void>;
  /** Commits or aborts at a connector-defined transaction boundary. */
  endTransaction(isCommit: boolean): Promise<void>;
  /** Commits offsets. It is called periodically, and when the task requests it. */
  commit(): Promise<void>;
  /** Makes the final commit. It is called once, when the task stops or has failed. */
  finish(): Promise<void>;
}

export interface WriterDependencies {
  readonly scope: JobScope;
  readonly task: SourceTask;
  readonly producer: Producer;
  readonly errors: RecordErrors<SourceRecord>;
  readonly deliveries: DeliveryWatch;
  readonly rejection: Rejection;
}

/** The producer callback for one record. It reports the record's offset or error to `onOutcome`. */
export class Delivery {
  index = 0;
  counts!: InFlight;
  readonly record: SourceRecord;
  readonly submitted: SubmittedRecord | undefined;
  readonly #onOutcome: OnOutcome;
  #topic = '';
  #partition = -1;

  constructor(record: SourceRecord, submitted: SubmittedRecord | undefined, onOutcome: OnOutcome) {
    this.record = record;
    this.submitted = submitted;
    this.#onOutcome = onOutcome;
  }

  assign(topic: string, partition: number): void {
    this.#topic = topic;
    this.#partition = partition;
    if (this.record.partition == null && partition > this.counts.highestChosen) this.counts.highestChosen = partition;
  }

  onWritten(offset: number): void {
    settle(this.counts);
    this.#onOutcome(this, { topic: this.#topic, partition: this.#partition, offset }, undefined);
  }

  onFailed(error: KafkaError): void {
    settle(this.counts);
    this.#onOutcome(this, undefined, error);
  }
}

export const isBatch = (record: SourceRecord): record is SourceBatch => 'recordCount' in record;

/** Passes a record or a whole batch to the producer. Returns false if the caller must await `drained`. */
export function produce(
  { producer, deliveries }: WriterDependencies,
  encoded: EncodedRecord,
  delivery: Delivery,
): boolean {
  const { record } = delivery;
  delivery.counts = deliveries.add(encoded.topic);
  try {
    if (!isBatch(record)) return producer.writeTracked(encoded, delivery);
    return writeBatch(producer, { topic: record.topic, partition: record.partition, bytes: record.value }, delivery);
  } catch (error) {
    settle(delivery.counts);
    throw error;
  }
}

type OnOutcome = (delivery: Delivery, metadata: PartitionOffset | undefined, error: unknown) => void;

/**
 * The limit on unacknowledged records. The producer limits only bytes, so tiny records could otherwise keep too many
 * objects alive.
 */
const MAX_IN_FLIGHT = 16_384;
const PRODUCE: Stage = { name: 'KAFKA_PRODUCE', className: 'org.apache.kafka.clients.producer.KafkaProducer' };

export class AtLeastOnceWriter implements SourceWriter {
  readonly #dependencies: WriterDependencies;
  readonly #progress = new SourceProgress();
  readonly #onOutcome: OnOutcome = (delivery, metadata, error) => this.#settle(delivery, metadata, error);
  #inFlight = 0;
  #onRoom: (() => void) | undefined;
  #flushing: Promise<boolean> | undefined;
  #isFinished = false;

  constructor(dependencies: WriterDependencies) {
    this.#dependencies = dependencies;
    dependencies.scope.addMetric(
      'gauge',
      'kafka_connect_source_task_source_record_active_count',
      'Records in flight',
      () => this.#inFlight,
    );
  }

  withBatch(send: () => Promise<void>): Promise<void> {
    return send();
  }

  /**
   * Queues the record in its source partition, and produces it.
   *
   * Code path: connect-source, step 3 — queues the record in its source partition, and passes it to the producer.
   */
  write(record: SourceRecord, encoded: EncodedRecord): boolean {
    const delivery = new Delivery(record, this.#submit(record), this.#onOutcome);
    this.#inFlight++;
    try {
      return produce(this.#dependencies, encoded, delivery) && this.#inFlight < MAX_IN_FLIGHT;
    } catch (error) {
      this.#settle(delivery, undefined, error);
      return false;
    }
  }

  skip(position: Partial<SourcePosition>, dropped?: SourceRecord): void {
    const submitted = this.#submit(position);
    if (submitted !== undefined) this.#progress.done(submitted);
    if (dropped !== undefined) this.#dependencies.task.onWritten?.(dropped, undefined);
  }

  async drained(): Promise<void> {
    await this.#dependencies.producer.drained();
    if (this.#inFlight < MAX_IN_FLIGHT) return;
    await new Promise<void>((resolve) => {
      this.#onRoom = resolve;
    });
  }

  async endTransaction(): Promise<void> {}

  commit(): Promise<void> {
    return this.#commit(this.#dependencies.scope.spec.worker.settings.commitTimeoutMs);
  }

  async finish(): Promise<void> {
    const { commitTimeoutMs, stopTimeoutMs } = this.#dependencies.scope.spec.worker.settings;
    this.#flushing = undefined;
    try {
      await this.#commit(Math.min(commitTimeoutMs, stopTimeoutMs / 2));
    } finally {
      this.#isFinished = true;
      this.#onRoom?.();
    }
  }

  #submit({ sourcePartition, sourceOffset }: Partial<SourcePosition>): SubmittedRecord | undefined {
    return sourcePartition === undefined ? undefined : this.#progress.add(sourcePartition, sourceOffset);
  }

  /**
   * Handles the acknowledgement or failure of one record.
   *
   * Code path: connect-source, step 4 — when Kafka has acknowledged the record, moves the offset of its source
   * partition up to the first record still in flight.
   */
  #settle({ record, submitted }: Delivery, metadata: PartitionOffset | undefined, error: unknown): void {
    const { scope, task, errors, rejection } = this.#dependencies;
    if (this.#isFinished) return;
    if (--this.#inFlight === MAX_IN_FLIGHT / 2) this.#onRoom?.();
    try {
      if (metadata === undefined) {
        if (!isRecordError(error)) throw error;
        errors.handleFailure(record, PRODUCE, error);
      }
      if (submitted !== undefined) this.#progress.done(submitted);
      task.onWritten?.(record, metadata);
    } catch (failure) {
      if (metadata !== undefined) scope.fail(failure);
      else if (!scope.signal.aborted) rejection.fail(record, error, failure);
    }
  }

  /**
   * Waits up to `timeoutMs` for records in flight, and stores the offsets that are safe.
   *
   * Code path: connect-source, step 5 — stores the offsets that have moved, and only then notifies the task, which may
   * confirm them to its source.
   */
  async #commit(timeoutMs: number): Promise<void> {
    const { scope, task } = this.#dependencies;
    if (this.#inFlight > 0 && !(await withDeadline(scope.clock, timeoutMs, this.#flush(), () => false)))
      scope.logger.warn(
        { records: this.#inFlight },
        'Kafka does not accept the records: check that it is up and that their topics exist',
      );
    const positions = this.#progress.ready();
    if (positions.length === 0) return;
    await task.beforeCommit?.(undefined);
    try {
      await scope.link.writeOffsets(positions.map((position) => offsetRecord(scope.spec.job.connector, position)));
    } catch (error) {
      if (!isRetriable(error)) throw error;
      scope.stalls.report('offsets', `The offsets cannot be stored: ${messageOf(error)}`);
      return scope.logger.warn({ error }, 'cannot store the offsets yet');
    }
    scope.stalls.report('offsets', undefined);
    this.#progress.onStored(positions);
    await task.onCommitted?.(positions);
  }

  /**
   * Flushes the producer. Concurrent commits share one flush, so that flushes do not pile up while Kafka is
   * unavailable.
   */
  #flush(): Promise<boolean> {
    const end = (): boolean => {
      this.#flushing = undefined;
      return true;
    };
    this.#flushing ??= this.#dependencies.producer.flush().then(end, end);
    return this.#flushing;
  }
}
