/**
 * Takes batches of a consumer for requests that wait only for a time.
 *
 * The consumer is asked once until a batch arrives. If no request waits for it by then, the batch goes back, so that it delays no rebalance.
 */
import { type Clock, StateError } from '@skarab/base';
import type { Consumer, ConsumerBatch } from '@skarab/client';

export class TakenBatch {
  readonly batch: ConsumerBatch;
  readonly #batches: AsyncGenerator<ConsumerBatch, void, undefined>;

  constructor(batch: ConsumerBatch, batches: AsyncGenerator<ConsumerBatch, void, undefined>) {
    this.batch = batch;
    this.#batches = batches;
  }

  /** Returns the records that are not marked as done to the consumer. */
  async release(): Promise<void> {
    await this.#batches.return();
  }
}

export class BatchTaker {
  readonly #consumer: Consumer;
  readonly #clock: Clock;
  #taking: Promise<TakenBatch | undefined> | undefined;
  /** Ends the wait of the current request. */
  #isWanted = false;
  /** An error that arrived when no request waited. */
  #error: unknown;

  constructor(consumer: Consumer, clock: Clock) {
    this.#consumer = consumer;
    this.#clock = clock;
  }

  /**
   * Resolves with undefined after `waitMs`, and when the signal aborts or the consumer is closed. One call at a time. Release the batch before the next.
   * Errors: ClientError.
   */
  async take(waitMs: number, signal: AbortSignal | undefined): Promise<TakenBatch | undefined> {
    const error = this.#error;
    this.#error = undefined;
    if (error !== undefined) throw error;
    if (signal?.aborted) return undefined;
    this.#isWanted = true;
    this.#taking ??= this.#takeNext();
    const end = Promise.withResolvers<undefined>();
    const stop = (): void => {
      this.#isWanted = false;
      end.resolve(undefined);
    };
    const timer = this.#clock.after(waitMs, stop);
    signal?.addEventListener('abort', stop, { once: true });
    try {
      return await Promise.race([this.#taking, end.promise]);
    } finally {
      timer.cancel();
      signal?.removeEventListener('abort', stop);
    }
  }

  /** Has the next call of `take` fail instead. */
  postpone(error: unknown): void {
    this.#error = error;
  }

  async #takeNext(): Promise<TakenBatch | undefined> {
    const batches = this.#consumer.batches();
    try {
      const { value } = await batches.next();
      this.#taking = undefined;
      if (value === undefined) return undefined;
      if (this.#isWanted) return new TakenBatch(value, batches);
      await batches.return();
    } catch (error) {
      this.#taking = undefined;
      // Another request has closed the consumer.
      if (error instanceof StateError) return undefined;
      if (this.#isWanted) throw error;
      this.#error = error;
    }
    return undefined;
  }
}
