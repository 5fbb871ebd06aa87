/**
 * Records that were passed to `Producer.write` and have not been written.
 */
import { type DecodedRecord, RecordBatch } from '@skarab/records';
import { ClientError } from '../client-error.ts';
import type { SettledBatch } from '../core/producer/sender.ts';

/** The failed records of one batch. */
export class FailedWrites {
  /** The name of the topic that the records were meant for. */
  readonly topic: string;
  /** The number of the partition that the records were meant for. */
  readonly partition: number;
  /** Why the batch has failed. */
  readonly error: ClientError;
  /**
   * The number of records in the batch that were passed to `write`. Records that were passed to `send` are not counted.
   */
  readonly count: number;
  readonly #settled: SettledBatch;

  /** @internal */
  constructor(settled: SettledBatch, error: ClientError) {
    const { queue, batch } = settled;
    this.topic = queue.topic;
    this.partition = queue.partition;
    this.error = error;
    this.count = batch.recordCount - batch.deliveries.length;
    this.#settled = settled;
  }

  /**
   * Decodes the failed records of `write`. Records of `send` are left out, because their promises have been rejected.
   * Records whose serializer failed or did not finish in time are left out too.
   */
  records(): DecodedRecord[] {
    const { batch } = this.#settled;
    if (!batch.isSerialized) return [];
    const sent = new Set(batch.deliveries.map(({ index }) => index));
    return [...new RecordBatch(batch.bytes).records()].filter((_, index) => !sent.has(index));
  }
}

/**
 * The error that `flush` and `close` throw if records that were passed to `write` could not be written. `code` is the
 * code of the first failure.
 */
export class WriteError extends ClientError {
  readonly #failures: readonly FailedWrites[];

  /**
   * Takes the code from the first of `failures`, which must not be empty. `unlisted` is the number of failed records
   * that are not included in `failures`.
   */
  constructor(failures: readonly FailedWrites[], unlisted: number) {
    const [{ error }] = failures as [FailedWrites];
    const count = failures.reduce((sum, failure) => sum + failure.count, unlisted);
    const { code, retriable, abortable, fatal } = error;
    const text = `${count} ${count === 1 ? 'record was' : 'records were'} not written; the first: ${error.message}`;
    super(code, text, { retriable, abortable, fatal, cause: error });
    this.#failures = failures;
  }

  /**
   * The failed batches, at most 100. This is a getter, because Node.js prints all properties of an uncaught error in
   * full.
   */
  get failures(): readonly FailedWrites[] {
    return this.#failures;
  }
}
