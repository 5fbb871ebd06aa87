/**
 * The base of the consumers' iterators. An iterator starts as `new`. It then alternates between `waiting` for an item
 * and `holding` an item, until it is `ended`.
 *
 * Asking for the next item marks the previous item as done. After `break` or an error, the item stays undone and is
 * delivered again.
 *
 * This is not a generator, because a generator's `return` would be queued behind a `next` that is waiting for records.
 */
import { StateError } from '@skarab/base';
import { readerOf } from './callers.ts';
import type { Worker } from './in-progress-work.ts';

const END: IteratorReturnResult<undefined> = Object.freeze({ done: true, value: undefined });

export abstract class LoopIterator<Item> implements AsyncGenerator<Item, undefined, undefined> {
  protected readonly worker: Worker;
  readonly #streamAdvice: string | undefined;
  #state: 'new' | 'waiting' | 'holding' | 'ended' = 'new';

  /**
   * `streamAdvice` is the error message to throw if a stream reads from the iterator, or undefined if streams are
   * allowed. `callers` are the functions that have created the iterator.
   */
  constructor(streamAdvice: string | undefined, callers: readonly string[]) {
    this.worker = { isOver: false, callers };
    this.#streamAdvice = streamAdvice;
  }

  /**
   * @throws StateError if the iterator has ended.
   * @throws StateError if the caller reads ahead, as a stream does.
   */
  [Symbol.asyncIterator](): this {
    if (this.#state === 'ended') throw new StateError('this iterator has ended: get a new one for each loop');
    // Record the callers again, because the loop may run in a different function than the one that created the
    // iterator.
    this.worker.callers = readerOf(this[Symbol.asyncIterator], this.#streamAdvice);
    return this;
  }

  /**
   * Code path: client-consume, step 7 — hands the record to the application's loop, and marks it as done when the loop
   * asks for the next one.
   *
   * @throws ClientError
   * @throws StateError if the previous call is still pending.
   * @throws StateError if the consumer was closed before the first call.
   */
  next(): Promise<IteratorResult<Item, undefined>> {
    if (this.#state === 'holding') {
      const value = this.advance();
      if (value !== undefined) return Promise.resolve({ done: false, value });
    } else if (this.#state === 'ended') return Promise.resolve(END);
    else if (this.#state === 'waiting') {
      const text = 'next() was called before its last call has settled, which would mark an unhandled record as done';
      return Promise.reject(new StateError(`${text}: give each worker a loop of its own, or use forEach()`));
    }
    return this.#wait();
  }

  /** Ends the iteration, even if a `next` call is still waiting for an item. */
  return(): Promise<IteratorReturnResult<undefined>> {
    this.#end();
    return Promise.resolve(END);
  }

  throw(error: unknown): Promise<IteratorReturnResult<undefined>> {
    this.#end();
    return Promise.reject(error);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end();
  }

  /**
   * Called before the first `take`.
   *
   * @throws StateError if the consumer may not be read.
   */
  protected abstract begin(): void;

  /** Marks the current item as done. Returns the next item if it can be handed out at once. */
  protected abstract advance(): Item | undefined;

  /** Resolves with the next item. Resolves with undefined if there are no more items or `worker.isOver` is set. */
  protected abstract take(): Promise<Item | undefined>;

  /** Gives back the items that are not done, and wakes a waiting `take`. It may be called more than once. */
  protected abstract release(): void;

  async #wait(): Promise<IteratorResult<Item, undefined>> {
    const isNew = this.#state === 'new';
    this.#state = 'waiting';

    try {
      if (isNew) {
        this.worker.callers = [...this.worker.callers!, ...readerOf(this.next, this.#streamAdvice)];
        this.begin();
      }
      const value = await this.take();
      if (value !== undefined && !this.worker.isOver) {
        this.#state = 'holding';
        return { done: false, value };
      }
    } catch (error) {
      this.#end();
      throw error;
    }

    this.#end();
    return END;
  }

  #end(): void {
    this.#state = 'ended';
    this.worker.isOver = true;
    this.release();
  }
}
