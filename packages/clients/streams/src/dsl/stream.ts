/**
 * The typed classes of the DSL. They share one file because their methods return instances of each other. The other
 * files in this directory build the topology nodes.
 */
import type { CallContext } from '../core/operators/async-calls.ts';
import type { Mapper } from '../core/operators/stateless.ts';
import * as stateless from '../core/operators/stateless.ts';
import type { JoinKind } from '../core/operators/stream-join.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import {
  aggregateStream,
  aggregateTable,
  defineAggregate,
  defineCount,
  defineReduce,
  type Grouping,
  groupTable,
} from './aggregations.ts';
import { appendStateless, type Flow, not, requireSyncFunction } from './flow.ts';
import { GlobalTable } from './global-table.ts';
import type * as O from './options.ts';
import type { Joiner } from './options.ts';
import { processFlow, transformTable } from './process-operations.ts';
import type { OpenStores, OutputRecord, ProcessContext, ProcessOptions, Results, Stores } from './process-options.ts';
import { joinGlobalTable, joinStreams, joinTable } from './stream-joins.ts';
import { callAsync, groupFlow, mergeFlows, repartitionFlow, splitFlow, writeTo } from './stream-operations.ts';
import { filterTable, getStoreHandle, mapTable, suppressTable, type TableFlow, toTable } from './table-flow.ts';
import { joinTables } from './table-joins.ts';

type Some<T> = NonNullable<T>;

/**
 * A stream of records, like Java's `KStream`. Each method adds an operation to the topology, and a stream may feed any
 * number of operations. Unlike in Java, functions receive the value first and the key second.
 */
export class Stream<K, V> {
  /** Only for the compiler. It does not exist at run time. */
  declare readonly types?: { readonly kind: 'stream'; readonly key: K; readonly value: V };
  readonly #flow: Flow;

  /** @internal Use `Topology.stream` instead. */
  constructor(flow: Flow) {
    this.#flow = flow;
  }

  /**
   * Keeps the records whose value passes a type guard, and narrows the value type. It does not cause repartitioning.
   *
   * @example
   * customers.toStream().filter((customer) => customer !== null);
   */
  filter<Kept extends V>(predicate: (value: V, key: K) => value is Kept, options?: O.Named): Stream<K, Kept>;
  /**
   * Keeps the records for which the predicate returns true. It does not cause repartitioning.
   *
   * @example
   * orders.filter((order) => order.cents >= 10_000);
   */
  filter(predicate: (value: V, key: K) => boolean, options?: O.Named): Stream<K, V>;
  filter(predicate: unknown, options?: O.Named): unknown {
    return new Stream(
      appendStateless(
        this.#flow,
        'KSTREAM-FILTER',
        stateless.filter(requireSyncFunction(predicate)),
        'nothing',
        options,
      ),
    );
  }

  /**
   * Drops the records for which the predicate returns true. It does not cause repartitioning.
   *
   * @example
   * orders.filterNot((order) => order.cents === 0);
   */
  filterNot(predicate: (value: V, key: K) => boolean, options?: O.Named): Stream<K, V> {
    return this.filter(not(predicate), options);
  }

  /**
   * Transforms the value of each record, and keeps its key. Prefer it to `map`, because it does not cause
   * repartitioning. The mapper may return null, but undefined is an error.
   *
   * @example
   * orders.mapValues((order) => order.cents / 100);
   */
  mapValues<R, P = never>(mapper: (value: V, key: K) => O.Sync<R, P>, options?: O.Named): Stream<K, R> {
    return new Stream(
      appendStateless(
        this.#flow,
        'KSTREAM-MAPVALUES',
        stateless.mapValues(requireSyncFunction(mapper)),
        'value',
        options,
      ),
    );
  }

  /**
   * Turns each record into zero or more records with the same key. The mapper returns an array or is a generator. It
   * does not cause repartitioning.
   *
   * @example
   * lines.flatMapValues((line) => line.split(' '));
   */
  flatMapValues<R>(mapper: (value: V, key: K) => Iterable<R> & object, options?: O.Named): Stream<K, R> {
    return new Stream(
      appendStateless(
        this.#flow,
        'KSTREAM-FLATMAPVALUES',
        stateless.flatMapValues(requireSyncFunction(mapper)),
        'value',
        options,
      ),
    );
  }

  /**
   * Transforms both the key and the value of each record. A later join or aggregation repartitions the stream.
   *
   * @example
   * orders.map((order) => ({ key: order.productId, value: order.cents }));
   */
  map<K2, V2>(mapper: (value: V, key: K) => O.KeyValue<K2, V2>, options?: O.Named): Stream<K2, V2> {
    return new Stream(
      appendStateless(this.#flow, 'KSTREAM-MAP', stateless.map(requireSyncFunction(mapper)), 'both', options),
    );
  }

  /**
   * Turns each record into zero or more records with new keys and values. A later join or aggregation repartitions the
   * stream.
   *
   * @example
   * orders.flatMap((order) => order.tags.map((tag) => ({ key: tag, value: order.cents })));
   */
  flatMap<K2, V2>(mapper: (value: V, key: K) => Iterable<O.KeyValue<K2, V2>>, options?: O.Named): Stream<K2, V2> {
    return new Stream(
      appendStateless(this.#flow, 'KSTREAM-FLATMAP', stateless.flatMap(requireSyncFunction(mapper)), 'both', options),
    );
  }

  /**
   * Sets a new key for each record. A later join or aggregation repartitions the stream.
   *
   * @example
   * orders.selectKey((order) => order.customerId);
   */
  selectKey<K2, P = never>(selector: (value: V, key: K) => O.Sync<K2, P>, options?: O.Named): Stream<K2, V> {
    return new Stream(
      appendStateless(
        this.#flow,
        'KSTREAM-KEY-SELECT',
        stateless.selectKey(requireSyncFunction(selector)),
        'key',
        options,
      ),
    );
  }

  /**
   * Transforms each value with an asynchronous function, such as an HTTP request. Calls run concurrently, and results
   * keep the order of their input records. After a crash or an aborted transaction, a call may run again. It does not
   * cause repartitioning. Java has no equivalent.
   *
   * @example
   * orders.mapAsync(
   *   async (order, { signal }) => {
   *     const response = await fetch(`https://risk.example.com/customers/${order.customerId}`, { signal });
   *     return { ...order, risk: await response.text() };
   *   },
   *   { concurrency: 8, timeout: '2s' },
   * );
   */
  mapAsync<R>(call: (value: V, context: CallContext<K>) => PromiseLike<R>, options: O.AsyncOptions = {}): Stream<K, R> {
    return new Stream(callAsync(this.#flow, call, options));
  }

  /**
   * Calls a function for its side effects, and passes each record on. After a crash or an aborted transaction, it may
   * see a record again. It does not cause repartitioning.
   *
   * @example
   * orders.peek((order, key) => console.log(key, order.cents)).to(ordersCopyTopic);
   */
  peek<R, P = never>(action: (value: V, key: K) => O.Sync<R, P>, options?: O.Named): Stream<K, V> {
    return new Stream(
      appendStateless(this.#flow, 'KSTREAM-PEEK', stateless.peek(requireSyncFunction(action)), 'nothing', options),
    );
  }

  /**
   * Calls a function for each record, as a terminal operation. After a crash or an aborted transaction, it may see a
   * record again. In Java, this is `foreach`.
   *
   * @example
   * orders.forEach((order, key) => console.log(key, order.cents));
   */
  forEach<R, P = never>(action: (value: V, key: K) => O.Sync<R, P>, options?: O.Named): void {
    appendStateless(this.#flow, 'KSTREAM-FOREACH', stateless.peek(requireSyncFunction(action)), 'nothing', options);
  }

  /**
   * Splits the stream into named branches. Each record goes to the first branch whose predicate returns true, or else
   * to the branch `otherwise`. It does not cause repartitioning. In Java, this is `split().branch(…)`.
   *
   * @example
   * const { large, free, otherwise } = orders.split({
   *   large: (order) => order.cents >= 10_000,
   *   free: (order) => order.cents === 0,
   * });
   */
  split<Predicates extends Record<string, (value: V, key: K) => boolean>>(
    predicates: Predicates,
    options: O.Named = {},
  ): { [Name in keyof Predicates]: Stream<K, O.Guarded<Predicates[Name], V>> } & { otherwise: Stream<K, V> } {
    return splitFlow(this.#flow, predicates, options, (flow) => new Stream<K, V>(flow)) as never;
  }

  /**
   * Merges two streams into one. The records of each stream keep their relative order. A later join or aggregation
   * repartitions the result if the key of either stream was changed.
   *
   * @example
   * const activity = orders.merge(payments);
   */
  merge<J, V2>(this: O.StreamOf<J, V>, other: O.StreamOf<J, V2>, options: O.Named = {}): Stream<J, V | V2> {
    return new Stream(mergeFlows((this as Stream<J, V>).#flow, (other as Stream<J, V2>).#flow, options));
  }

  /**
   * Repartitions the stream by its current key, through an internal topic. Joins and aggregations do this automatically
   * when needed. Call it to change the partition count, or before `process` after a key change.
   *
   * @example
   * orders.selectKey((order) => order.customerId).repartition({ name: 'by-customer', key: text, partitions: 12 });
   */
  repartition(options: O.RepartitionOptions<K, V> = {}): Stream<K, V> {
    return new Stream(repartitionFlow(this.#flow, options as never));
  }

  /**
   * Runs a function with state stores and timers, like Java's Processor API. The function emits whole records, so it
   * can change keys, timestamps and headers. The input is not repartitioned, but a later join or aggregation
   * repartitions the output.
   *
   * @example
   * const totals = app.store('totals', { key: text, value: long });
   * orders.process({ totals }, function* (order, { key, totals }) {
   *   const total = (totals.get(key) ?? 0) + order.cents;
   *   totals.set(key, total);
   *   yield { key: order.customerId, value: total };
   * });
   */
  process<S extends Stores, K2 = never, V2 = never>(
    stores: S,
    process: (value: V, context: ProcessContext<K> & OpenStores<S>) => Results<OutputRecord<K2, V2>>,
    options: ProcessOptions<S, K2, V2> = {},
  ): Stream<K2, V2> {
    return new Stream(processFlow(this.#flow, false, stores, process, options as never));
  }

  /**
   * Like `process`, but the function emits only values, which get the key of the input record. The output is not
   * repartitioned. Timers must therefore emit only keys that belong to their own task, such as keys from the task's
   * stores.
   *
   * @example
   * const seen = app.store('seen', { key: text, value: long, ttl: '1h' });
   * const deduplicated = orders.processValues({ seen }, function* (order, { key, timestamp, seen }) {
   *   if (seen.get(key) === undefined) yield order;
   *   seen.set(key, timestamp);
   * });
   */
  processValues<S extends Stores, R = never>(
    stores: S,
    process: (value: V, context: ProcessContext<K> & OpenStores<S>) => Results<R>,
    options: ProcessOptions<S, K, R> = {},
  ): Stream<K, R> {
    return new Stream(processFlow(this.#flow, true, stores, process, options as never));
  }

  /**
   * Groups the records by their current key, for an aggregation. The aggregation repartitions the stream only if an
   * upstream operation has changed the key.
   *
   * @example
   * orders.groupByKey().count({ name: 'order-updates' });
   */
  groupByKey(options: O.Serdes<K, V> = {}): GroupedStream<Some<K>, V> {
    return new GroupedStream(groupFlow(this.#flow, undefined, options as never), undefined);
  }

  /**
   * Groups the records by a new key, for an aggregation. The aggregation always repartitions the stream. Records whose
   * new key is null are dropped.
   *
   * @example
   * orders.groupBy((order) => order.customerId, { key: text }).count({ name: 'orders-per-customer' });
   */
  groupBy<K2, P = never>(
    selector: (value: V, key: K) => O.Sync<K2, P>,
    options: O.Serdes<NoInfer<K2>, V> & { readonly key: object },
  ): GroupedStream<Some<K2>, V> {
    return new GroupedStream(groupFlow(this.#flow, requireSyncFunction<Mapper>(selector), options as never), undefined);
  }

  /**
   * Inner stream-table join: joins each record with the table's value for the same key, and drops records without a
   * match. Table updates produce no output. The stream is repartitioned if its key was changed, and the join then needs
   * a `name`.
   *
   * @example
   * orders
   *   .selectKey((order) => order.customerId)
   *   .join(customers, (order, customer) => ({ ...order, country: customer.country }), { name: 'with-customer' });
   */
  join<J, W, R, P = never>(
    this: O.StreamOf<J, V>,
    table: O.TableOf<J, W>,
    joiner: Joiner<Some<V>, W, Some<K>, R, P>,
    options?: O.LookupOptions<K, V>,
  ): Stream<Some<K>, R>;
  /**
   * Inner join with a global table: joins each record with the table's value for the key that `foreignKey` returns, and
   * drops records without a match. It never repartitions.
   *
   * @example
   * orders.join(products, (order, product) => ({ ...order, title: product.title }), {
   *   foreignKey: (order) => order.productId,
   * });
   */
  join<FK, W, R, P = never>(
    table: GlobalTable<FK, W>,
    joiner: Joiner<Some<V>, W, K, R, P>,
    options: O.GlobalJoinOptions<K, Some<V>, NoInfer<FK>>,
  ): Stream<K, R>;
  /**
   * Inner stream-stream join: emits a result for each pair of records that have the same key and whose timestamps
   * differ by at most `within`. Each side is repartitioned if its key was changed.
   *
   * @example
   * orders.join(payments, (order, payment) => order.cents - payment.cents, { name: 'paid-orders', within: '10m' });
   */
  join<J, W, R, P = never>(
    this: O.StreamOf<J, V>,
    other: O.StreamOf<J, W>,
    joiner: Joiner<Some<V>, Some<W>, Some<K>, R, P>,
    options: O.StreamJoinOptions<K, V, NoInfer<W>>,
  ): Stream<Some<K>, R>;
  join(other: unknown, joiner: unknown, options?: object): unknown {
    return this.#join('inner', other, joiner, options);
  }

  /**
   * Left stream-table join: like `join` with a table, but a record without a match is joined with null. The stream is
   * repartitioned if its key was changed.
   *
   * @example
   * orders
   *   .selectKey((order) => order.customerId)
   *   .leftJoin(customers, (order, customer) => ({ ...order, country: customer?.country }), { name: 'with-customer' });
   */
  leftJoin<J, W, R, P = never>(
    this: O.StreamOf<J, V>,
    table: O.TableOf<J, W>,
    joiner: Joiner<Some<V>, W | null, K, R, P>,
    options?: O.LookupOptions<K, V>,
  ): Stream<K, R>;
  /**
   * Left join with a global table: like `join` with a global table, but a record without a match is joined with null.
   * It never repartitions.
   *
   * @example
   * orders.leftJoin(products, (order, product) => ({ ...order, title: product?.title ?? 'unknown' }), {
   *   foreignKey: (order) => order.productId,
   * });
   */
  leftJoin<FK, W, R, P = never>(
    table: GlobalTable<FK, W>,
    joiner: Joiner<Some<V>, W | null, K, R, P>,
    options: O.GlobalJoinOptions<K, Some<V>, NoInfer<FK>>,
  ): Stream<K, R>;
  /**
   * Left stream-stream join: like `join` with a stream, but a record of this stream without a match is joined with null
   * after its join window and grace period have ended. Each side is repartitioned if its key was changed.
   *
   * @example
   * orders.leftJoin(payments, (order, payment) => ({ ...order, isPaid: payment !== null }), {
   *   name: 'payment-status',
   *   within: { before: 0, after: '1h' },
   *   grace: '1m',
   * });
   */
  leftJoin<J, W, R, P = never>(
    this: O.StreamOf<J, V>,
    other: O.StreamOf<J, W>,
    joiner: Joiner<Some<V>, W | null, K, R, P>,
    options: O.StreamJoinOptions<K, V, NoInfer<W>>,
  ): Stream<K, R>;
  leftJoin(other: unknown, joiner: unknown, options?: object): unknown {
    return this.#join('left', other, joiner, options);
  }

  /**
   * Outer stream-stream join: like `leftJoin` with a stream, but unmatched records of both streams are joined with
   * null. Each side is repartitioned if its key was changed.
   *
   * @example
   * orders.outerJoin(payments, (order, payment) => ({ order, payment }), { name: 'reconciliation', within: '1h' });
   */
  outerJoin<J, W, R, P = never>(
    this: O.StreamOf<J, V>,
    other: O.StreamOf<J, W>,
    joiner: Joiner<V | null, W | null, J, R, P>,
    options: O.StreamJoinOptions<K, V, NoInfer<W>>,
  ): Stream<J, R> {
    return (this as Stream<J, V>).#join('outer', other, joiner, options) as never;
  }

  /**
   * Converts the stream to a table. Each record sets the value of its key, and a null value deletes the key. The stream
   * is repartitioned if its key was changed.
   *
   * @example
   * const latestOrders = orders.toTable({ name: 'latest-orders' });
   */
  toTable(options: O.ToTableOptions<K, V> = {}): Table<Some<K>, Some<V>> {
    return new Table(toTable(this.#flow, options as never));
  }

  /**
   * Writes the records to a topic, using that topic's serdes. By default, the hash of the key selects the partition.
   *
   * @example
   * orders.to(ordersCopyTopic);
   * orders.to(ordersCopyTopic, { route: (order) => (order.cents >= 10_000 ? 'large-orders' : 'small-orders') });
   */
  to(topic: O.Output<K, V>, options: O.SinkOptions<K, V> = {}): void {
    writeTo(this.#flow, topic, options);
  }

  #join(kind: JoinKind, other: unknown, joiner: unknown, options: object = {}): Stream<unknown, unknown> {
    const flow = this.#flow;
    const isLeft = kind === 'left';
    if (other instanceof Stream)
      return new Stream(joinStreams(kind, flow, other.#flow, requireSyncFunction(joiner), options as never));
    if (kind === 'outer')
      throwTopologyError('an outer join of a stream needs another stream; for a table, use leftJoin');
    if (other instanceof GlobalTable)
      return new Stream(joinGlobalTable(isLeft, flow, other.spec, requireSyncFunction(joiner), options));
    if (other instanceof Table)
      return new Stream(joinTable(isLeft, flow, other.flow, requireSyncFunction(joiner), options));
    return throwTopologyError(
      'a join takes a stream, a table or a global table; for a topic, pass stream(topic) or table(topic)',
    );
  }
}

/**
 * A table with the latest value of each key, like Java's `KTable`. A tombstone deletes its key and is passed
 * downstream; mappers and predicates are not called for it. `E` is `final` for a table of final results.
 */
export class Table<K, V, E extends O.Emit = O.Emit> {
  /** Only for the compiler. It does not exist at run time. */
  declare readonly types?: { readonly kind: 'table'; readonly key: K; readonly value: V; readonly emit: E };
  /** @internal */
  readonly flow: TableFlow;

  /** @internal Use `Topology.table` instead. */
  constructor(flow: TableFlow) {
    this.flow = flow;
  }

  /**
   * The table's state store, for interactive queries and for reading in `process`. Access it before the application
   * starts, because that may materialize the table.
   *
   * @throws StreamsError for a derived table that was given no `name`.
   * @example
   * const store = customers.store;
   * const streams = await startStreams(kafka, app, { applicationId: 'shop' });
   * const customer = await streams.query(store).get('c1');
   */
  get store(): O.StoreOfTable<K, V> {
    return getStoreHandle(this.flow);
  }

  /**
   * Keeps the keys whose value passes a type guard, and narrows the value type. Other keys are deleted from the result.
   * It never repartitions.
   *
   * @example
   * customers.filter((customer): customer is Customer & { email: string } => customer.email !== undefined);
   */
  filter<Kept extends V>(predicate: (value: V, key: K) => value is Kept, options?: O.ResultOptions<V>): Table<K, Kept>;
  /**
   * Keeps the keys for which the predicate returns true. An update that fails the predicate deletes its key from the
   * result. It never repartitions.
   *
   * @example
   * customers.filter((customer) => customer.country === 'NL');
   */
  filter(predicate: (value: V, key: K) => boolean, options?: O.ResultOptions<V>): Table<K, V>;
  filter(predicate: unknown, options: O.ResultOptions<V> = {}): unknown {
    return new Table(filterTable(this.flow, requireSyncFunction(predicate), options as never));
  }

  /**
   * Keeps the keys for which the predicate returns false. Other keys are deleted from the result. It never
   * repartitions.
   *
   * @example
   * customers.filterNot((customer) => customer.email === undefined);
   */
  filterNot(predicate: (value: V, key: K) => boolean, options?: O.ResultOptions<V>): Table<K, V> {
    return this.filter(not(predicate), options);
  }

  /**
   * Transforms each value. A null result deletes the key. The mapper must be deterministic, because it may be called
   * more than once for the same value. It never repartitions.
   *
   * @example
   * customers.mapValues((customer) => customer.country, { name: 'countries', value: text });
   */
  mapValues<R, P = never>(
    mapper: (value: V, key: K) => O.Sync<R, P>,
    options: O.ResultOptions<NoInfer<R>> = {},
  ): Table<K, Some<R>> {
    return new Table(mapTable(this.flow, requireSyncFunction(mapper), options as never));
  }

  /**
   * Like `mapValues`, but with access to state stores. The function runs once for each update, receives null for a
   * tombstone, and returns null to delete the key. The result is always materialized. It never repartitions.
   *
   * @example
   * const versions = app.store('versions', { key: text, value: long });
   * customers.transformValues(
   *   { versions },
   *   (customer, { key, versions }) => {
   *     const version = (versions.get(key) ?? 0) + 1;
   *     versions.set(key, version);
   *     return customer === null ? null : `${customer.name} v${version}`;
   *   },
   *   { name: 'labels', value: text },
   * );
   */
  transformValues<S extends Stores, R, P = never>(
    stores: S,
    transform: (value: V | null, context: ProcessContext<K> & OpenStores<S>) => O.Sync<R, P>,
    options: O.ResultOptions<NoInfer<R>>,
  ): Table<K, Some<R>> {
    return new Table(transformTable(this.flow, stores, transform, options as never));
  }

  /**
   * Groups the table by a new key, for an aggregation, which always repartitions. Each update subtracts the old value
   * from its group, and adds the new value to its group.
   *
   * @example
   * customers
   *   .groupBy((customer) => ({ key: customer.country, value: customer.name }), { key: text, value: text })
   *   .count({ name: 'customers-per-country' });
   */
  groupBy<K2, V2>(
    selector: (value: V, key: K) => O.KeyValue<K2, V2>,
    options: O.Serdes<NoInfer<K2>, NoInfer<V2>> & O.KeyValue<object, object>,
  ): GroupedTable<Some<K2>, Some<V2>> {
    return new GroupedTable(groupTable(this.flow, requireSyncFunction(selector), options as never));
  }

  /**
   * Inner foreign-key join: joins each value with the other table's value for the key that `foreignKey` returns. An
   * update on either side updates the result. The tables need not be co-partitioned, because the join uses two internal
   * topics.
   *
   * @example
   * openOrders.join(customers, (order, customer) => ({ ...order, country: customer.country }), {
   *   name: 'orders-with-customer',
   *   foreignKey: (order) => order.customerId,
   * });
   */
  join<FK, W, R, P = never>(
    other: Table<FK, W>,
    joiner: Joiner<V, W, K, R, P>,
    options: O.ForeignKeyOptions<K, V, NoInfer<FK>, NoInfer<R>>,
  ): Table<K, Some<R>>;
  /**
   * Inner primary-key join: joins the values that have the same key in both tables. An update on either side updates
   * the result. It never repartitions, so the tables must be co-partitioned.
   *
   * @example
   * customers.join(balances, (customer, balance) => ({ ...customer, balance }));
   */
  join<J, W, R, P = never>(
    this: O.TableOf<J, V>,
    other: O.TableOf<J, W>,
    joiner: Joiner<V, W, K, R, P>,
    options?: O.ResultOptions<NoInfer<R>>,
  ): Table<K, Some<R>>;
  join(other: unknown, joiner: unknown, options?: object): unknown {
    return this.#join('inner', other, joiner, options);
  }

  /**
   * Left foreign-key join: like `join` with `foreignKey`, but a value without a match is joined with null. It uses two
   * internal topics.
   *
   * @example
   * openOrders.leftJoin(customers, (order, customer) => ({ ...order, country: customer?.country }), {
   *   name: 'orders-with-customer',
   *   foreignKey: (order) => order.customerId,
   * });
   */
  leftJoin<FK, W, R, P = never>(
    other: Table<FK, W>,
    joiner: Joiner<V, W | null, K, R, P>,
    options: O.ForeignKeyOptions<K, V, NoInfer<FK>, NoInfer<R>>,
  ): Table<K, Some<R>>;
  /**
   * Left primary-key join: the result has every key of this table, joined with the other table's value or with null. It
   * never repartitions, so the tables must be co-partitioned.
   *
   * @example
   * customers.leftJoin(balances, (customer, balance) => ({ ...customer, balance: balance ?? 0 }));
   */
  leftJoin<J, W, R, P = never>(
    this: O.TableOf<J, V>,
    other: O.TableOf<J, W>,
    joiner: Joiner<V, W | null, K, R, P>,
    options?: O.ResultOptions<NoInfer<R>>,
  ): Table<K, Some<R>>;
  leftJoin(other: unknown, joiner: unknown, options?: object): unknown {
    return this.#join('left', other, joiner, options);
  }

  /**
   * Outer primary-key join: the result has every key of either table, and the joiner receives null for a missing side.
   * It never repartitions, so the tables must be co-partitioned.
   *
   * @example
   * customers.outerJoin(balances, (customer, balance) => ({ name: customer?.name, balance: balance ?? 0 }));
   */
  outerJoin<J, W, R, P = never>(
    this: O.TableOf<J, V>,
    other: O.TableOf<J, W>,
    joiner: Joiner<V | null, W | null, J, R, P>,
    options?: O.ResultOptions<NoInfer<R>>,
  ): Table<J, Some<R>> {
    return (this as Table<J, V>).#join('outer', other, joiner, options) as never;
  }

  /**
   * Buffers updates, and emits only the latest one for each key: after a time limit, or when its window closes. It
   * never repartitions. `until` corresponds to Java's `Suppressed.untilTimeLimit` and `untilWindowCloses`.
   *
   * @example
   * balances.suppress({ name: 'throttled', until: '30s' });
   *
   * orders
   *   .groupByKey()
   *   .windowedBy({ size: '1h', grace: '5m' })
   *   .count({ name: 'hourly' })
   *   .suppress({ name: 'hourly-final', until: 'window-closes' });
   */
  suppress<Until extends O.SuppressOptions<K>['until']>(
    options: O.SuppressOptions<K> & { readonly until: Until },
  ): Table<K, V, [Until] extends ['window-closes'] ? 'final' : O.Emit> {
    return new Table(suppressTable(this.flow, options));
  }

  /**
   * Converts a table of final results to a stream. None of its values is null, because a final result is never deleted.
   * It does not cause repartitioning.
   *
   * @example
   * orders
   *   .groupByKey()
   *   .windowedBy({ size: '1h' })
   *   .count({ name: 'hourly', emit: 'final' })
   *   .toStream()
   *   .filter((count) => count > 100);
   */
  toStream(this: { readonly types?: { readonly emit: 'final' } }, options?: O.Named): Stream<K, V>;
  /**
   * Converts the table to a stream of its updates. A deletion becomes a record with a null value. It does not cause
   * repartitioning.
   *
   * @example
   * customers.toStream().forEach((customer, id) => console.log(id, customer === null ? 'deleted' : customer.name));
   */
  toStream(options?: O.Named): Stream<K, V | null>;
  toStream(options?: O.Named): unknown {
    return new Stream(appendStateless(this.flow, 'KTABLE-TOSTREAM', stateless.passThrough, 'nothing', options));
  }

  /**
   * Writes the table's updates to a topic, with a tombstone for each deletion. In Java, this is `toStream().to(…)`.
   *
   * @example
   * balances.to(topic('balances-copy', { key: text, value: long }));
   */
  to(topic: O.Output<K, V>, options?: O.SinkOptions<K, V | null>): void {
    this.toStream().to(topic as O.Output<K, V | null>, options);
  }

  #join(kind: JoinKind, other: unknown, joiner: unknown, options: object = {}): Table<unknown, unknown> {
    if (!(other instanceof Table))
      throwTopologyError('a table joins only tables; to join a stream with it, call join on the stream');
    return new Table(joinTables(kind, this.flow, other.flow, requireSyncFunction(joiner), options));
  }
}

/**
 * A stream that is grouped by key, and also by window after `windowedBy`. It covers Java's `KGroupedStream`,
 * `TimeWindowedKStream` and `SessionWindowedKStream`.
 *
 * Aggregations drop records with a null key. Non-windowed and sliding-window aggregations also drop records with a null
 * value.
 */
export class GroupedStream<K, V, W extends O.Windows | undefined = undefined> {
  /** @internal */
  readonly grouping: Grouping;
  readonly #windows: W;

  /** @internal Use `groupBy` or `groupByKey` instead. */
  constructor(grouping: Grouping, windows: W) {
    this.grouping = grouping;
    this.#windows = windows;
  }

  /**
   * Groups the records of each key into session windows. A session ends after more than `gap` without a record. It adds
   * no repartitioning.
   *
   * @example
   * orders.groupByKey().windowedBy({ gap: '30m' }).count({ name: 'sessions' });
   */
  windowedBy(windows: O.SessionWindows): GroupedStream<K, V, O.SessionWindows>;
  /**
   * Groups the records of each key into time windows: `{ size }` for tumbling windows, `{ size, advance }` for hopping
   * windows, and `{ sliding }` for sliding windows. It adds no repartitioning.
   *
   * @example
   * orders.groupByKey().windowedBy({ size: '1h', advance: '10m', grace: '1m' }).count({ name: 'last-hour' });
   */
  windowedBy(windows: O.TimeWindows | O.SlidingWindows): GroupedStream<K, V, O.TimeWindows>;
  windowedBy(windows: O.Windows): unknown {
    return new GroupedStream(this.grouping, windows);
  }

  /**
   * Counts the records of each key, or of each key and window. The stream is repartitioned first if its key was
   * changed.
   *
   * @example
   * orders.groupBy((order) => order.productId, { key: text }).count({ name: 'orders-per-product' });
   */
  count<E extends O.Emit = O.Emit>(options?: O.AggregationOptions<W, E>): Table<O.ResultKey<K, W>, number, E> {
    return new Table(aggregateStream(this.grouping, defineCount(options ?? {}), this.#windows));
  }

  /**
   * Combines the values of each key, or of each key and window, into one value of the same type. The first value
   * becomes the initial result. The stream is repartitioned first if its key was changed.
   *
   * @example
   * orders.groupByKey().reduce((largest, order) => (order.cents > largest.cents ? order : largest), { name: 'largest' });
   */
  reduce<E extends O.Emit = O.Emit>(
    reducer: O.Aggregator<K, W extends undefined ? Some<V> : V, Some<V>>,
    options?: O.AggregationOptions<W, E>,
  ): Table<O.ResultKey<K, W>, Some<V>, E> {
    return new Table(
      aggregateStream(this.grouping, defineReduce(this.grouping, reducer, undefined, options ?? {}), this.#windows),
    );
  }

  /**
   * Aggregates the values of each key, or of each key and window, into a result of any type. The serde in `value`
   * determines that type. Session windows also need `merge`. The stream is repartitioned first if its key was changed.
   *
   * @example
   * orders
   *   .groupBy((order) => order.customerId, { key: text })
   *   .aggregate({ name: 'revenue', value: long, initial: () => 0, add: (sum, order) => sum + order.cents });
   */
  aggregate<R, E extends O.Emit = O.Emit>(
    options: O.InitializerOptions<R> & {
      readonly add: O.Aggregator<K, W extends undefined ? Some<V> : V, NoInfer<R>>;
    } & O.SessionMergeOptions<K, NoInfer<R>, W> &
      O.AggregationOptions<W, E>,
  ): Table<O.ResultKey<K, W>, R, E> {
    return new Table(aggregateStream(this.grouping, defineAggregate(options), this.#windows));
  }
}

/** A table that is grouped by a new key, like Java's `KGroupedTable`. Its aggregations always repartition. */
export class GroupedTable<K, V> {
  readonly #grouping: Grouping;

  /** @internal Use `Table.groupBy` instead. */
  constructor(grouping: Grouping) {
    this.#grouping = grouping;
  }

  /**
   * Counts the table entries in each group. The count decreases when an entry is deleted or moves to another group. It
   * always causes repartitioning.
   *
   * @example
   * customers
   *   .groupBy((customer) => ({ key: customer.country, value: customer.name }), { key: text, value: text })
   *   .count({ name: 'customers-per-country' });
   */
  count(options: O.TableOptions = {}): Table<K, number> {
    return new Table(aggregateTable(this.#grouping, defineCount(options)));
  }

  /**
   * Combines the values of each group into one value of the same type. For each update, `subtract` removes the old
   * value and `add` adds the new one. It always causes repartitioning.
   *
   * @example
   * openOrders
   *   .groupBy((order) => ({ key: order.customerId, value: order.cents }), { key: text, value: long })
   *   .reduce({ name: 'open-cents', add: (sum, cents) => sum + cents, subtract: (sum, cents) => sum - cents });
   */
  reduce(options: Record<'add' | 'subtract', O.Aggregator<K, V, V>> & O.TableOptions): Table<K, V> {
    const { add, subtract, ...rest } = options;
    return new Table(aggregateTable(this.#grouping, defineReduce(this.#grouping, add, subtract, rest)));
  }

  /**
   * Aggregates the values of each group into a result of any type. The serde in `value` determines that type. For each
   * update, `subtract` removes the old value and `add` adds the new one. It always causes repartitioning.
   *
   * @example
   * customers
   *   .groupBy((customer, id) => ({ key: customer.country, value: id }), { key: text, value: text })
   *   .aggregate({
   *     name: 'ids-per-country',
   *     value: json<string[]>(),
   *     initial: () => [],
   *     add: (ids, id) => [...ids, id],
   *     subtract: (ids, id) => ids.filter((other) => other !== id),
   *   });
   */
  aggregate<R>(
    options: O.InitializerOptions<R> & Record<'add' | 'subtract', O.Aggregator<K, V, NoInfer<R>>> & O.TableOptions,
  ): Table<K, R> {
    return new Table(aggregateTable(this.#grouping, defineAggregate(options)));
  }
}
