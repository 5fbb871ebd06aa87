/**
 * Starts work on items as they arrive, and yields the results in the same order as soon as they are known.
 *
 * Reading pauses while too many results are pending, so that a client that reads no results costs only bounded memory.
 */
import { type Clock, nextTurn } from '@skarab/base';

/** How long the work on buffered items may run before it yields to the event loop. */
const SLICE_MS = 5;
/** The limit for the total size of the items whose results have not been delivered. */
const MAX_PENDING_BYTES = 4 << 20;
const MAX_PENDING = 10_000;

export interface StartedWork<Result> {
  /** The result of the work. This promise must never reject. */
  readonly result: Promise<Result>;
  /** The memory that the item takes, in bytes. */
  readonly size: number;
}

/** Starts the work on an item. The promise resolves once the next item may start. */
export type StartWork<Item, Result> = (item: Item) => Promise<StartedWork<Result>>;

export class OrderedResults<Item, Result> implements AsyncIterable<Result> {
  readonly #items: AsyncIterable<Item>;
  readonly #start: StartWork<Item, Result>;
  readonly #clock: Clock;
  readonly #pending: StartedWork<Result>[] = [];
  #pendingBytes = 0;
  #isEnded = false;
  #failure: { readonly error: unknown } | undefined;
  /**
   * Signals that a new result is ready, or that there is room for another item. It is replaced each time it is
   * resolved.
   */
  #change = Promise.withResolvers<void>();

  constructor(items: AsyncIterable<Item>, start: StartWork<Item, Result>, clock: Clock) {
    this.#clock = clock;
    this.#items = items;
    this.#start = start;
  }

  /** @throws any error of `items` or `start`, which is thrown after the results of all earlier items. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Result> {
    void this.#read();

    try {
      for (;;) {
        const next = this.#pending[0];
        if (next === undefined) {
          if (this.#isEnded) break;
          await this.#change.promise;
          continue;
        }
        const result = await next.result;
        this.#pending.shift();
        this.#pendingBytes -= next.size;
        this.#notify();
        yield result;
      }

      if (this.#failure !== undefined) throw this.#failure.error;
    } finally {
      this.#isEnded = true;
      this.#notify();
    }
  }

  async #read(): Promise<void> {
    let busyMs = 0;

    try {
      for await (const item of this.#items) {
        if (this.#isEnded) return;
        const startMs = this.#clock.monotonicMs();
        const work = await this.#start(item);
        this.#pending.push(work);
        this.#pendingBytes += work.size;
        this.#notify();
        busyMs += this.#clock.monotonicMs() - startMs;
        if (busyMs > SLICE_MS) {
          busyMs = 0;
          await nextTurn(this.#clock);
        }

        while (!this.#isEnded && (this.#pendingBytes > MAX_PENDING_BYTES || this.#pending.length > MAX_PENDING))
          await this.#change.promise;
      }
    } catch (error) {
      this.#failure = { error };
    }

    this.#isEnded = true;
    this.#notify();
  }

  #notify(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }
}
