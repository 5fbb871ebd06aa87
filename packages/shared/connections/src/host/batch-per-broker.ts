/**
 * Batches items into requests, with at most one request in flight per broker. Items that arrive while a request is in
 * flight go into the next request.
 *
 * Source: org.apache.kafka.server.transaction.AddPartitionsToTxnManager,
 * kafka.coordinator.transaction.TransactionMarkerChannelManager.
 */
import { getOrInsert } from '@skarab/base';

export interface BatchPerBrokerOptions<Item, Result> {
  /**
   * Returns the key of an item. Items with equal keys never share a request, because their results in the response
   * could not be told apart.
   */
  readonly keyOf: (item: Item) => unknown;
  /**
   * Sends one request and resolves with a result for each item, in order. A rejection rejects all items of the request.
   */
  readonly send: (brokerId: number, items: readonly Item[]) => Promise<readonly Result[]>;
}

interface Pending<Item, Result> {
  readonly item: Item;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

/** Maximum number of items per request, which keeps requests below the size limit of brokers. */
export const MAX_BATCH_ITEMS = 1000;

export class BatchPerBroker<Item, Result> {
  readonly #options: BatchPerBrokerOptions<Item, Result>;
  readonly #pending = new Map<number, Pending<Item, Result>[]>();
  readonly #busy = new Set<number>();

  constructor(options: BatchPerBrokerOptions<Item, Result>) {
    this.#options = options;
  }

  /** Resolves with the result for one item. */
  submit(brokerId: number, item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      getOrInsert(this.#pending, brokerId, () => []).push({ item, resolve, reject });
      if (!this.#busy.has(brokerId)) void this.#run(brokerId);
    });
  }

  async #run(brokerId: number): Promise<void> {
    this.#busy.add(brokerId);
    // Wait for a microtask, so that items that are submitted by the same synchronous code share the first request.
    await Promise.resolve();
    for (let batch = this.#take(brokerId); batch.length > 0; batch = this.#take(brokerId)) {
      const items = batch.map(({ item }) => item);
      try {
        const results = await this.#options.send(brokerId, items);
        for (const [index, { resolve }] of batch.entries()) resolve(results[index]!);
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    this.#busy.delete(brokerId);
  }

  /** Removes the items for the next request from the queue: the oldest items, with at most one item for each key. */
  #take(brokerId: number): Pending<Item, Result>[] {
    const batch: Pending<Item, Result>[] = [];
    const rest: Pending<Item, Result>[] = [];
    const keys = new Set<unknown>();
    for (const pending of this.#pending.get(brokerId) ?? []) {
      const key = this.#options.keyOf(pending.item);
      if (batch.length >= MAX_BATCH_ITEMS || keys.has(key)) rest.push(pending);
      else batch.push(pending);
      keys.add(key);
    }
    if (rest.length > 0) this.#pending.set(brokerId, rest);
    else this.#pending.delete(brokerId);
    return batch;
  }
}
