/** Writes the records of a source task to Kafka, and stores its offsets afterwards, so that each record arrives at least once. */
import { type KafkaError, withDeadline } from '@skarab/base';
import type { Producer } from '@skarab/client';
import { writeBatch } from '@skarab/client/batches';
import type { PartitionOffset, SourceBatch, SourcePosition, SourceRecord, SourceTask } from '@skarab/connector';
import { codeOf, isRetriable } from '../core/connect-error.ts';
import { SourceProgress, type Ticket } from '../core/source-progress.ts';
import { offsetRecord } from '../core/stored-offsets.ts';
import type { JobScope } from './job-scope.ts';
import type { RecordErrors } from './record-errors.ts';
import type { EncodedRecord, Stage } from './record-stages.ts';

/** The way of a source task's items into Kafka, with or without transactions. */
export interface SourceWriter {
  /** Surrounds the calls for one batch of the task. */
  withBatch(send: () => Promise<void>): Promise<void>;
  /** Returns false if the caller must await `drained` before the next record. */
  write(record: SourceRecord, encoded: EncodedRecord): boolean;
  /** Takes a position without a record, or a record that was dropped on purpose. */
  pass(position: Partial<SourcePosition>, dropped?: SourceRecord): void;
  drained(): Promise<void>;
  /** Takes the end of a transaction, as the connector defines it. */
  endTransaction(isCommit: boolean): Promise<void>;
  /** Called regularly, and when the task requests it. */
  commit(): Promise<void>;
  /** Called once, when the task stops or has failed. */
  finish(): Promise<void>;
}

export interface WriterParts {
  readonly scope: JobScope;
  readonly task: SourceTask;
  readonly producer: Producer;
  readonly errors: RecordErrors<SourceRecord>;
}

/** Waits for the outcome of one record. The producer calls its methods. */
export class Delivery {
  index = 0;
  readonly record: SourceRecord;
  readonly ticket: Ticket | undefined;
  readonly #onOutcome: OnOutcome;
  #topic = '';
  #partition = -1;

  constructor(record: SourceRecord, ticket: Ticket | undefined, onOutcome: OnOutcome) {
    this.record = record;
    this.ticket = ticket;
    this.#onOutcome = onOutcome;
  }

  assign(topic: string, partition: number): void {
    this.#topic = topic;
    this.#partition = partition;
  }

  onWritten(offset: number): void {
    this.#onOutcome(this, { topic: this.#topic, partition: this.#partition, offset }, undefined);
  }

  onFailed(error: KafkaError): void {
    this.#onOutcome(this, undefined, error);
  }
}

export const isBatch = (record: SourceRecord): record is SourceBatch => 'recordCount' in record;

/** Passes a record or a whole batch to the producer. Returns false if the caller must await `drained`. */
export function produce(producer: Producer, encoded: EncodedRecord, delivery: Delivery): boolean {
  const { record } = delivery;
  if (!isBatch(record)) return producer.writeTracked(encoded, delivery);
  return writeBatch(producer, { topic: record.topic, partition: record.partition, bytes: record.value }, delivery);
}

type OnOutcome = (delivery: Delivery, place: PartitionOffset | undefined, error: unknown) => void;

/** The producer limits the bytes in flight. This limits the objects that small records keep alive. */
const MAX_IN_FLIGHT = 16_384;
const PRODUCE: Stage = { name: 'KAFKA_PRODUCE', className: 'org.apache.kafka.clients.producer.KafkaProducer' };
/** Only errors that concern the record itself can be tolerated. Any other one would skip all records. */
const OF_RECORD =
  /^(MESSAGE_TOO_LARGE|RECORD_LIST_TOO_LARGE|INVALID_(RECORD|TIMESTAMP|TOPIC_EXCEPTION)|CORRUPT_MESSAGE)$/;

export class AtLeastOnceWriter implements SourceWriter {
  readonly #parts: WriterParts;
  readonly #progress = new SourceProgress();
  readonly #onOutcome: OnOutcome = (delivery, place, error) => this.#settle(delivery, place, error);
  #inFlight = 0;
  #onRoom: (() => void) | undefined;
  #flushing: Promise<boolean> | undefined;
  #isFinished = false;

  constructor(parts: WriterParts) {
    this.#parts = parts;
    parts.scope.addMetric(
      'gauge',
      'kafka_connect_source_task_source_record_active_count',
      'Records in flight',
      () => this.#inFlight,
    );
  }

  withBatch(send: () => Promise<void>): Promise<void> {
    return send();
  }

  /** Walk: connect-source 3 — gives the record its place among those of its source partition, and passes it to the producer. */
  write(record: SourceRecord, encoded: EncodedRecord): boolean {
    const delivery = new Delivery(record, this.#ticketOf(record), this.#onOutcome);
    this.#inFlight++;
    try {
      return produce(this.#parts.producer, encoded, delivery) && this.#inFlight < MAX_IN_FLIGHT;
    } catch (error) {
      this.#settle(delivery, undefined, error);
      return false;
    }
  }

  pass(position: Partial<SourcePosition>, dropped?: SourceRecord): void {
    const ticket = this.#ticketOf(position);
    if (ticket !== undefined) this.#progress.done(ticket);
    if (dropped !== undefined) this.#parts.task.onWritten?.(dropped, undefined);
  }

  async drained(): Promise<void> {
    await this.#parts.producer.drained();
    if (this.#inFlight < MAX_IN_FLIGHT) return;
    await new Promise<void>((resolve) => {
      this.#onRoom = resolve;
    });
  }

  async endTransaction(): Promise<void> {}

  commit(): Promise<void> {
    return this.#commit(this.#parts.scope.spec.worker.settings.commitTimeoutMs);
  }

  async finish(): Promise<void> {
    const { commitTimeoutMs, stopTimeoutMs } = this.#parts.scope.spec.worker.settings;
    this.#flushing = undefined;
    try {
      await this.#commit(Math.min(commitTimeoutMs, stopTimeoutMs / 2));
    } finally {
      this.#isFinished = true;
      this.#onRoom?.();
    }
  }

  #ticketOf({ sourcePartition, sourceOffset }: Partial<SourcePosition>): Ticket | undefined {
    return sourcePartition === undefined ? undefined : this.#progress.add(sourcePartition, sourceOffset);
  }

  /** Walk: connect-source 4 — when Kafka has acknowledged the record, moves the offset of its source partition up to the first record still in flight. */
  #settle({ record, ticket }: Delivery, place: PartitionOffset | undefined, error: unknown): void {
    const { scope, task, errors } = this.#parts;
    if (this.#isFinished) return;
    if (--this.#inFlight === MAX_IN_FLIGHT / 2) this.#onRoom?.();
    try {
      if (place === undefined) {
        if (!OF_RECORD.test(codeOf(error) ?? '')) throw error;
        errors.giveUp(record, PRODUCE, error);
      }
      if (ticket !== undefined) this.#progress.done(ticket);
      task.onWritten?.(record, place);
    } catch (failure) {
      scope.fail(failure);
    }
  }

  /** Walk: connect-source 5 — stores the offsets that have moved, and only then notifies the task, which may confirm them to its source. */
  async #commit(timeoutMs: number): Promise<void> {
    const { scope, task } = this.#parts;
    if (this.#inFlight > 0 && !(await withDeadline(scope.clock, timeoutMs, this.#flush(), () => false)))
      scope.logger.warn(
        { records: this.#inFlight },
        'Kafka does not take the records: check that it is up and that their topics exist',
      );
    const positions = this.#progress.ready();
    if (positions.length === 0) return;
    try {
      await scope.link.writeOffsets(positions.map((position) => offsetRecord(scope.spec.job.connector, position)));
    } catch (error) {
      if (!isRetriable(error)) throw error;
      return scope.logger.warn({ error }, 'cannot store the offsets yet');
    }
    this.#progress.onStored(positions);
    await task.onCommitted?.(positions);
  }

  /** Commits share a flush, so that they do not pile up while Kafka is away. */
  #flush(): Promise<boolean> {
    const end = (): boolean => {
      this.#flushing = undefined;
      return true;
    };
    this.#flushing ??= this.#parts.producer.flush().then(end, end);
    return this.#flushing;
  }
}
