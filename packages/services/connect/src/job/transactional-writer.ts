/**
 * Exactly-once delivery for source tasks. Source: KIP-618.
 *
 * Without transactions, records are written first and their source offset later, so a crash in between duplicates them.
 * Here the offset is a record in the offsets topic, written in the same transaction as the data. For example:
 *
 * ```text
 * transaction 1   records 1 to 100,   offset { position: 100 }   committed
 * transaction 2   records 101 to 160, and then the worker crashes
 * ```
 *
 * The next task first fences the old producer, which aborts transaction 2. Only then does it read its offset, finds
 * 100, and sends 101 onwards again. `read_committed` consumers never see the aborted records, so they see each record
 * once.
 *
 * A transaction must not commit in the middle of a batch, because a batch may carry its offset only in its last item.
 * Its first records would then be committed without the offset that covers them.
 */
import { ConcurrencyLimit } from '@skarab/base';
import type { OpenTransaction } from '@skarab/client';
import { type PartitionOffset, PermanentError, type SourcePosition, type SourceRecord } from '@skarab/connector';
import { SourceProgress } from '../core/source-progress.ts';
import { offsetRecord } from '../core/stored-offsets.ts';
import type { EncodedRecord } from './record-stages.ts';
import { isRecordError } from './rejection.ts';
import { Delivery, isBatch, produce, type SourceWriter, type WriterDependencies } from './source-writer.ts';

export interface TransactionDependencies extends WriterDependencies {
  /** The setting `transaction.boundary`: `poll`, `interval` or `connector`. */
  readonly boundary: string;
  readonly offsetTopic: string;
  /**
   * The first transaction. The writer always keeps a transaction open, which costs nothing until a record is written.
   */
  readonly transaction: OpenTransaction<string | Uint8Array, string | Uint8Array>;
}

export class TransactionalWriter implements SourceWriter {
  readonly #dependencies: TransactionDependencies;
  /** Keeps an interval commit from running in the middle of a batch, whose offset may be only in its last item. */
  readonly #exclusive = new ConcurrencyLimit(1);
  #transaction: TransactionDependencies['transaction'];
  #progress = new SourceProgress();
  /**
   * The records of the open transaction with their Kafka offsets. They are reported to `onWritten` after the
   * transaction ends.
   */
  #outcomes: [SourceRecord, PartitionOffset | undefined][] = [];
  #isEmpty = true;
  /**
   * Set while a batch or commit is in progress. If that fails, it stays set, so the partial transaction can never be
   * committed.
   */
  #isIncomplete = false;

  constructor(dependencies: TransactionDependencies) {
    this.#dependencies = dependencies;
    this.#transaction = dependencies.transaction;
  }

  withBatch(send: () => Promise<void>): Promise<void> {
    return this.#runAtomically(async () => {
      await send();
      if (this.#dependencies.boundary === 'poll') await this.#end(true);
    });
  }

  write(record: SourceRecord, encoded: EncodedRecord): boolean {
    const { producer, task, offsetTopic } = this.#dependencies;
    if (encoded.topic === offsetTopic)
      throw new PermanentError(
        'Source tasks may not produce to their own offsets topics when exactly-once support is enabled',
      );
    this.skip(record);
    if (task.onWritten === undefined && !isBatch(record)) return producer.write(encoded);
    try {
      return produce(this.#dependencies, encoded, new Delivery(record, undefined, this.#onOutcome));
    } catch (error) {
      if (isRecordError(error)) this.#dependencies.rejection.fail(record, error);
      throw error;
    }
  }

  skip({ sourcePartition, sourceOffset }: Partial<SourcePosition>, dropped?: SourceRecord): void {
    this.#isEmpty = false;
    if (sourcePartition !== undefined) this.#progress.done(this.#progress.add(sourcePartition, sourceOffset));
    if (dropped !== undefined && this.#dependencies.task.onWritten !== undefined)
      this.#outcomes.push([dropped, undefined]);
  }

  drained(): Promise<void> {
    return this.#dependencies.producer.drained();
  }

  async endTransaction(isCommit: boolean): Promise<void> {
    if (this.#dependencies.boundary === 'connector') await this.#end(isCommit);
  }

  async commit(): Promise<void> {
    if (this.#dependencies.boundary === 'interval') await this.#runAtomically(() => this.#end(true));
  }

  /**
   * With the boundary `interval`, commits the open transaction. Then closes the producer, which aborts anything
   * uncommitted, so that consumers need not wait for the transaction timeout.
   */
  async finish(): Promise<void> {
    const { producer, scope, boundary } = this.#dependencies;
    try {
      await this.#runAtomically(async () => (boundary === 'interval' ? this.#end(true) : undefined));
    } finally {
      this.#isIncomplete = true;
      await producer.close({ timeoutMs: scope.spec.worker.settings.stopTimeoutMs / 2 });
    }
  }

  readonly #onOutcome = ({ record }: Delivery, metadata: PartitionOffset | undefined, error: unknown): void => {
    const { scope, rejection } = this.#dependencies;
    this.#outcomes.push([record, metadata]);
    if (isRecordError(error) && !scope.signal.aborted) rejection.fail(record, error);
  };

  #runAtomically(work: () => Promise<void>): Promise<void> {
    return this.#exclusive.run(async () => {
      if (this.#isIncomplete) return;
      this.#isIncomplete = true;
      await work();
      this.#isIncomplete = false;
    });
  }

  async #end(isCommit: boolean): Promise<void> {
    if (this.#isEmpty) return;
    const { scope, task, producer, offsetTopic: topic } = this.#dependencies;
    const positions = isCommit ? this.#progress.ready() : [];
    const records = positions.map((position) => offsetRecord(scope.spec.job.connector, position));
    for (const [key, value] of records) if (!producer.write({ topic, key, value })) await producer.drained();
    if (isCommit && task.beforeCommit !== undefined) {
      await producer.flush();
      await task.beforeCommit({ written: this.#outcomes, write: (record) => void producer.write(record) });
    }
    await (isCommit ? this.#transaction.commit() : this.#transaction.abort());
    const outcomes = this.#outcomes;
    [this.#progress, this.#outcomes, this.#isEmpty] = [new SourceProgress(), [], true];
    this.#transaction = await producer.beginTransaction();
    for (const [record, metadata] of outcomes) task.onWritten?.(record, isCommit ? metadata : undefined);
    if (positions.length === 0) return;
    scope.link.copyOffsets(records);
    await task.onCommitted?.(positions);
  }
}
