/**
 * Calls a handler for several records at a time, and preserves the record order within each partition or key.
 *
 * The offset that can be committed for a partition advances only up to the partition's first unfinished record.
 */
import { ConfigError } from '@skarab/base';
import type { Delivery } from '../core/consumer/assigned-partition.ts';
import type { ConsumerRecord } from '../core/consumer/consumer-record.ts';
import { checkInteger } from './check-integer.ts';
import { runAs, type Worker } from './in-progress-work.ts';
import type { RecordSupply } from './record-supply.ts';

/** The options of `Consumer.forEach`. */
export interface HandlerOptions {
  /** How many calls of the handler may be in progress. Default: 16. */
  readonly concurrency?: number;
  /**
   * Which records are handled one after the other:
   *
   * - `partition` (the default): the records of a partition.
   * - `key`: the records that have the same key and partition.
   * - `none`: records may be handled in any order.
   */
  readonly order?: 'partition' | 'key' | 'none';
}

export type AnyHandler = (record: ConsumerRecord<unknown, unknown>) => unknown;

/**
 * Validates the handler early. Otherwise, the mistake would only show when the first record arrives.
 *
 * @throws ConfigError
 */
export function checkHandler(handler: unknown): void {
  if (typeof handler !== 'function')
    throw new ConfigError('handler', null, '', 'forEach() takes a function, and then its options');
}

export class HandlerPool {
  readonly #supply: RecordSupply;
  readonly #handler: AnyHandler;
  readonly #concurrency: number;
  readonly #order: 'partition' | 'key' | 'none';
  #running = 0;
  #error: { readonly cause: unknown } | undefined;
  /** The worker that takes deliveries from the consumer. It stops once a call of the handler has failed. */
  readonly #taker: Worker = { isOver: false };
  /** Called when a lane (a sequence of records that are handled in order) has ended. */
  #onFree: () => void = () => {};

  constructor(supply: RecordSupply, handler: AnyHandler, { concurrency = 16, order = 'partition' }: HandlerOptions) {
    this.#supply = supply;
    this.#handler = handler;
    this.#concurrency = concurrency;
    this.#order = order;
  }

  /**
   * Handles records until the consumer stops or the handler fails. `max` is the largest number of records in a
   * delivery.
   */
  async run(max: number): Promise<void> {
    if (this.#concurrency !== Number.POSITIVE_INFINITY) checkInteger('concurrency', this.#concurrency, 1);
    if (!['partition', 'key', 'none'].includes(this.#order))
      throw new ConfigError('order', String(this.#order), 'must be partition, key or none');
    this.#supply.checkReadable();
    const works = new Set<Promise<void>>();

    try {
      while (this.#error === undefined) {
        const delivery = await this.#supply.take(max, this.#taker);
        if (delivery === undefined) break;

        const lanes: Promise<void>[] = [];
        for (const lane of this.#lanesOf(delivery).values()) {
          if (this.#running >= this.#concurrency) await this.#freed();
          const worker = { isOver: false };
          lanes.push(runAs(worker, () => this.#runLane(delivery, lane, worker)));
        }

        const work = Promise.all(lanes).then(() => {
          works.delete(work);
          this.#supply.finish(delivery);
        });
        works.add(work);
        if (this.#running >= this.#concurrency) await this.#freed();
      }
    } finally {
      await Promise.all(works);
    }

    if (this.#error !== undefined) throw this.#error.cause;
  }

  /** Divides a delivery into lanes. A lane holds the indexes of records that must be handled in order. */
  #lanesOf({ records }: Delivery): Map<string, number[]> {
    const lanes = new Map<string, number[]>();
    for (const [index, record] of records.entries()) {
      const name = this.#laneOf(record, index);
      const lane = lanes.get(name);
      if (lane === undefined) lanes.set(name, [index]);
      else lane.push(index);
    }
    return lanes;
  }

  #laneOf(record: ConsumerRecord<unknown, unknown>, index: number): string {
    if (this.#order === 'partition') return '';
    if (this.#order === 'none') return String(index);
    return record.keyBytes?.toString('latin1') ?? '';
  }

  /** Handles the records of a lane one after the other. Each running lane uses one of the `concurrency` slots. */
  async #runLane(delivery: Delivery, lane: readonly number[], worker: Worker): Promise<void> {
    const { finished } = delivery;
    const { slice, inHand } = this.#supply;
    this.#running++;
    inHand.begin(worker);

    for (const index of lane) {
      if (slice.isOver) await slice.renew();
      if (this.#error !== undefined || !this.#supply.mayContinue(delivery)) break;

      try {
        await this.#handler(delivery.records[index]!);
        finished[index] = true;
        while (finished[delivery.done] === true) delivery.done++;
        // Tell the stall detection that the handler has made progress, even if an earlier record is still waiting for
        // its lane to start.
        delivery.checkedDone = -1;
      } catch (cause) {
        // A handler that was aborted by `record.signal` has not failed: another member gets the record.
        const isAborted = (cause as Error | undefined)?.name === 'AbortError' && delivery.partition.lifetime.isOver;
        if (!isAborted) {
          this.#error ??= { cause };
          this.#taker.isOver = true;
          this.#supply.wake();
        }
      }
    }

    this.#running--;
    inHand.end(worker);
    this.#onFree();
  }

  /** Resolves when a lane (a sequence of records that are handled in order) has ended. Only `run` waits for this. */
  #freed(): Promise<void> {
    return new Promise((resolve) => {
      this.#onFree = resolve;
    });
  }
}
