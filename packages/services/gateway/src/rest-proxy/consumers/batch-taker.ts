/**
 * Takes batches from a consumer on behalf of HTTP requests, each of which waits only for a limited time.
 *
 * One call to the consumer stays pending across requests until a batch arrives. If no request is waiting by then, the
 * batch is returned to the consumer, so that it does not delay a rebalance.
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

  /** Hands the batch back to the consumer, which redelivers the records that have not been marked as done. */
  async release(): Promise<void> {
    await this.#batches.return();
  }
}

export class BatchTaker {
  readonly #consumer: Consumer;
  readonly #clock: Clock;
  #taking: Promise<TakenBatch | undefined> | undefined;
  /** True from the start of a `take` until its wait times out or is aborted. */
  #isWanted = false;
  /** An error that arrived while no request was waiting. The next `take` throws it. */
  #error: unknown;

  constructor(consumer: Consumer, clock: Clock) {
    this.#consumer = consumer;
    this.#clock = clock;
  }

  /**
   * Resolves with the next batch, or with undefined after `waitMs`, when the signal aborts, or when the consumer is
   * closed. Calls must not overlap, and the batch must be released before the next call.
   *
   * @throws ClientError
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

  /** Makes the next call of `take` throw this error. */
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
      // A StateError means that another request has closed the consumer.
      if (error instanceof StateError) return undefined;
      if (this.#isWanted) throw error;
      this.#error = error;
    }
    return undefined;
  }
}
