import type { Adder } from '../core/operators/aggregate.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import { cogroup, defineAggregate, type Grouping } from './aggregations.ts';
import { requireSyncFunction } from './flow.ts';
import type { Aggregator, ResultKey, Windows } from './options.ts';
import { type GroupedStream, Table } from './stream.ts';

/**
 * An aggregation of several grouped streams into one table, like Java's `CogroupedKStream`. The key type `K` is
 * `unknown` until the first stream is added.
 */
export class Cogroup<K, Result, W extends Windows | undefined> {
  readonly #options: { readonly windows?: W };
  readonly #members: readonly (readonly [Grouping, Adder])[];

  /** @internal Use `Topology.cogroup` instead. */
  constructor(options: { readonly windows?: W }, members: readonly (readonly [Grouping, Adder])[]) {
    this.#options = options;
    this.#members = members;
  }

  /**
   * Adds a grouped stream, with the aggregator for its values. The stream is repartitioned if its key was changed. In
   * Java, this is `cogroup`.
   *
   * @example
   * app
   *   .cogroup({ name: 'balances', value: long, initial: () => 0 })
   *   .add(orders.groupByKey(), (balance, order) => balance - order.cents)
   *   .add(payments.groupByKey(), (balance, payment) => balance + payment.cents);
   */
  add<Key extends K, V>(
    stream: GroupedStream<Key, V>,
    add: Aggregator<Key, W extends undefined ? NonNullable<V> : V, Result>,
  ): Cogroup<Key, Result, W> {
    const grouping =
      stream.grouping ?? throwTopologyError('a cogroup takes grouped streams: call groupByKey or groupBy first');
    return new Cogroup(this.#options, [...this.#members, [grouping, requireSyncFunction(add)]]);
  }

  /**
   * Finishes the cogroup, and returns the table of aggregates. At least one stream must have been added. In Java, this
   * is `aggregate`.
   *
   * @example
   * const balances = app
   *   .cogroup({ name: 'balances', value: long, initial: () => 0 })
   *   .add(orders.groupByKey(), (balance, order) => balance - order.cents)
   *   .add(payments.groupByKey(), (balance, payment) => balance + payment.cents)
   *   .toTable();
   */
  toTable(): Table<ResultKey<K, W>, Result> {
    const { windows, ...options } = this.#options;
    const definition = defineAggregate({ ...options, add: () => null });
    return new Table(cogroup(this.#members, { ...definition, operation: 'cogroup' }, windows));
  }
}
