import type { Duration } from '@skarab/base';
import type { Topic } from '@skarab/client';
import { passThrough } from '../core/operators/stateless.ts';
import type * as S from '../core/state/store-types.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import { describeAsMermaid, describeAsText } from '../core/topology/describe.ts';
import { Graph } from '../core/topology/graph.ts';
import type { Extractor, Source } from '../core/topology/graph-node.ts';
import { makePlan } from '../core/topology/make-plan.ts';
import type { Plan } from '../core/topology/plan.ts';
import type { StoreLayout, StoreSpec } from '../core/topology/store-plan.ts';
import { Cogroup } from './cogroup.ts';
import { checkOptions, type Flow, parseDurationMs, requireSerde, requireSyncFunction } from './flow.ts';
import { GlobalTable } from './global-table.ts';
import type * as O from './options.ts';
import { Stream, Table } from './stream.ts';
import { checkTopic } from './stream-operations.ts';
import { sourceTable, TABLE_OPTIONS, tableStore, wantsStore } from './table-flow.ts';

/** The options of a topology. */
export interface TopologyOptions {
  /**
   * With `java`, stores and topics that you do not name get generated names, as in Kafka Streams for Java. Use it to
   * take over the state of a Java application.
   */
  readonly names?: 'java' | undefined;
}

/** The options of `Topology.table`. */
export interface TableSourceOptions<Key, Value> extends O.SourceOptions<Key, Value>, Omit<O.TableOptions, 'changelog'> {
  /**
   * The changelog's topic configuration, or `false` to disable the changelog. With `source`, the table is restored from
   * its input topic instead, which must be compacted. This corresponds to Java's `reuse.ktable.source.topics`.
   */
  readonly changelog?: O.StoreOptions['changelog'] | 'source';
}

/** The serdes and the changelog of a store. */
export type StoreDeclaration<Key, Value> = Omit<Topic<Key, Value>, 'name'> & O.StoreOptions;

type AnyTopic = O.Input<unknown, unknown>;
type Some<T> = NonNullable<T>;

/**
 * The processing graph of an application, from its input topics to its outputs. It combines Java's `StreamsBuilder` and
 * `Topology`. It is only a description: run it with `startStreams` or a `TestDriver`.
 *
 * Its methods throw a `StreamsError` with the code TOPOLOGY if an operation lacks a name or a serde, or has an invalid
 * option.
 *
 * @example
 * const app = new Topology();
 * app
 *   .stream(topic('lines', { value: text }))
 *   .flatMapValues((line) => line.split(' '))
 *   .groupBy((word) => word, { key: text, value: text })
 *   .count({ name: 'words' })
 *   .to(topic('counts', { key: text, value: long }));
 */
export class Topology {
  readonly #graph: Graph;

  /** Creates an empty topology. */
  constructor(options: TopologyOptions = {}) {
    checkOptions(options, 'a topology', ['names']);
    this.#graph = new Graph(options.names === 'java');
  }

  /**
   * Reads one or more topics as a stream. Several topics must share the same serde objects.
   *
   * @example
   * const orders = app.stream(topic('orders', { key: text, value: json<Order>() }), {
   *   timestamp: (order) => order.placedAtMs,
   * });
   */
  stream<K, V>(topics: O.Input<K, V> | readonly O.Input<K, V>[], options: O.SourceOptions<K, V> = {}): Stream<K, V> {
    checkOptions(options, 'stream', ['timestamp']);
    return new Stream(
      this.#source(
        this.#graph.name('KSTREAM-SOURCE', options.name),
        [topics].flat() as AnyTopic[],
        'stream',
        options.timestamp,
      ),
    );
  }

  /**
   * Reads a topic as a table: each record sets the value of its key, and a null value deletes the key. The store is
   * named `TOPIC-table`, unless you pass a `name`.
   *
   * @example
   * const customers = app.table(topic('customers', { key: text, value: json<Customer>() }));
   */
  table<K, V>(topic: O.Input<K, V>, options: TableSourceOptions<Some<K>, Some<V>> = {}): Table<Some<K>, Some<V>> {
    checkOptions(options, 'table', ['timestamp', ...TABLE_OPTIONS]);
    const { changelog, timestamp, ttl } = options;
    const isOwnChangelog = changelog === 'source';
    if (isOwnChangelog && (ttl ?? timestamp) !== undefined)
      throwTopologyError(
        "with changelog: 'source', a restore would bring back expired keys and Kafka's timestamps: remove it, or ttl and timestamp",
      );
    const storeName = this.#resolveStoreName(topic, options.name);
    const flow = this.#source(this.#graph.name('KSTREAM-SOURCE'), [topic], 'table', timestamp);
    const own = { ...options, changelog: isOwnChangelog ? undefined : changelog };
    const store = (): StoreSpec => ({
      ...tableStore(storeName, flow, own, 'table'),
      sourceTopic: isOwnChangelog ? topic.name : undefined,
    });
    return new Table(sourceTable(flow, this.#graph.name('KTABLE-SOURCE'), store, wantsStore(own)));
  }

  /**
   * Reads all partitions of a topic into a table on every instance. Use it for small reference data that streams join
   * without repartitioning.
   *
   * @example
   * const products = app.globalTable(topic('products', { key: text, value: json<Product>() }));
   */
  globalTable<K, V>(topic: O.Input<K, V>, options: O.Named = {}): GlobalTable<Some<K>, Some<V>> {
    checkOptions(options, 'globalTable', []);
    const graph = this.#graph;
    const name = this.#resolveStoreName(topic, options.name);
    const flow = this.#source(graph.name('KSTREAM-SOURCE'), [topic], 'global', undefined);
    const spec: StoreSpec = { ...tableStore(name, flow, {}, 'globalTable'), sourceTopic: topic.name, isGlobal: true };
    graph.process(graph.name('KTABLE-SOURCE'), [flow.node], passThrough, [spec]);
    return new GlobalTable(graph, spec);
  }

  /**
   * Starts an aggregation of several grouped streams into one table, optionally by `windows`. It needs one state store,
   * whereas joining separate aggregations needs one per stream. In Java, this starts with `KGroupedStream.cogroup`.
   *
   * @example
   * const balances = app
   *   .cogroup({ name: 'balances', value: long, initial: () => 0 })
   *   .add(orders.groupByKey(), (balance, order) => balance - order.cents)
   *   .add(payments.groupByKey(), (balance, payment) => balance + payment.cents)
   *   .toTable();
   */
  cogroup<R, W extends O.Windows | undefined = undefined>(
    options: O.InitializerOptions<R> & { readonly windows?: W } & O.SessionMergeOptions<
        unknown,
        NoInfer<R>,
        NoInfer<W>
      > &
      Omit<O.AggregationOptions<NoInfer<W>>, 'emit'>,
  ): Cogroup<unknown, R, W> {
    if ('emit' in options)
      throwTopologyError("a cogroup sends all updates; for final results, add suppress({ until: 'window-closes' })");
    return new Cogroup(options, []);
  }

  /**
   * Declares a key-value store for `process`. With `ttl`, a key is deleted when the stream time is that far past its
   * last `set`. In Java, this is `addStateStore` with `Stores.keyValueStoreBuilder`.
   *
   * @example
   * const lastSeen = app.store('last-seen', { key: text, value: long, ttl: '7d' });
   * orders.processValues({ lastSeen }, (order, { timestamp, lastSeen }) => lastSeen.set(order.customerId, timestamp));
   */
  store<K, V>(
    name: string,
    options: StoreDeclaration<K, V> & { readonly ttl?: Duration },
  ): S.Store<S.KeyValueReader<K, V>, S.KeyValueWriter<K, V>> {
    return this.#declare(name, options, ['ttl'], { kind: 'key-value', ttlMs: parseDurationMs(options.ttl, 'ttl', 1) });
  }

  /**
   * Declares a window store for `process`. A window expires once the store contains another window that starts at least
   * `retention` after it. In Java, this is `addStateStore` with `Stores.windowStoreBuilder`.
   *
   * @example
   * const hourly = app.windowStore('hourly', { key: text, value: long, size: '1h', retention: '1d' });
   * orders.processValues({ hourly }, (order, { key, timestamp, hourly }) => {
   *   const start = timestamp - (timestamp % 3_600_000);
   *   hourly.set(key, start, (hourly.get(key, start) ?? 0) + order.cents);
   * });
   */
  windowStore<K, V>(
    name: string,
    options: StoreDeclaration<K, V> & Record<'size' | 'retention', Duration>,
  ): S.Store<S.WindowReader<K, V>, S.WindowWriter<K, V>> {
    const sizeMs = required(options.size, 'size', 0);
    const retentionMs = required(options.retention, 'retention', sizeMs);
    return this.#declare(name, options, ['size', 'retention'], {
      kind: 'window',
      sizeMs,
      retentionMs,
      order: 'key',
      hasDuplicates: false,
    });
  }

  /**
   * Declares a session store for `process`. A session expires once the store contains another session that ends at
   * least `retention` after it. In Java, this is `addStateStore` with `Stores.sessionStoreBuilder`.
   *
   * @example
   * const visits = app.sessionStore('visits', { key: text, value: long, retention: '1d' });
   * orders.processValues({ visits }, (order, { key, timestamp, visits }) =>
   *   visits.set(key, { start: order.placedAtMs, end: timestamp }, order.cents),
   * );
   */
  sessionStore<K, V>(
    name: string,
    options: StoreDeclaration<K, V> & { readonly retention: Duration },
  ): S.Store<S.WindowReader<K, V>, S.SessionWriter<K, V>> {
    return this.#declare(name, options, ['retention'], {
      kind: 'session',
      retentionMs: required(options.retention, 'retention', 1),
    });
  }

  /**
   * Declares a versioned store for `process`, which keeps the earlier values of each key for the duration `history`. In
   * Java, this is `addStateStore` with `Stores.versionedKeyValueStoreBuilder`.
   *
   * @example
   * const amounts = app.versionedStore('amounts', { key: text, value: long, history: '1d' });
   * orders.processValues({ amounts }, function* (order, { key, timestamp, amounts }) {
   *   amounts.set(key, order.cents);
   *   yield { now: order.cents, anHourAgo: amounts.get(key, timestamp - 3_600_000)?.value };
   * });
   */
  versionedStore<K, V>(
    name: string,
    options: StoreDeclaration<K, V> & { readonly history: Duration },
  ): S.Store<S.VersionedReader<K, V>, S.VersionedWriter<K, V>> {
    return this.#declare(name, options, ['history'], {
      kind: 'versioned',
      historyMs: required(options.history, 'history', 0),
    });
  }

  /**
   * Describes the topology in the text format of Java's `Topology.describe()`, or as a Mermaid flowchart.
   *
   * @example
   * console.log(app.describe());
   * console.log(app.describe('mermaid'));
   */
  describe(format: 'text' | 'mermaid' = 'text'): string {
    return (format === 'mermaid' ? describeAsMermaid : describeAsText)(this.#graph.nodes);
  }

  /**
   * @internal Builds the execution plan for an application ID.
   * @throws StreamsError if the topology is empty, or if names collide.
   */
  plan(applicationId: string): Plan {
    return makePlan(this.#graph, applicationId);
  }

  #declare(
    name: string,
    options: StoreDeclaration<unknown, unknown>,
    own: readonly string[],
    layout: StoreLayout,
  ): { name: string } {
    const graph = this.#graph;
    checkOptions(options, `the store ${name}`, ['key', 'value', 'changelog', ...own]);
    if (graph.declared.has(name)) throwTopologyError(`two stores have the name ${name}: rename one of them`);

    graph.declared.set(name, {
      ...tableStore(
        graph.storeName('', name, 'a store'),
        options,
        { changelog: options.changelog },
        `the store ${name}`,
      ),
      layout,
    });
    return { name };
  }

  #resolveStoreName(topic: AnyTopic, given: string | undefined): string {
    checkTopic(topic, 'a table');
    return this.#graph.storeName(
      topic.name,
      given ?? (this.#graph.generatesNames ? undefined : `${topic.name}-table`),
      'a table',
    );
  }

  /**
   * Adds a source node. A topic can have only one source node, so streams that read the topic with the same serdes and
   * timestamp extractor share the node.
   */
  #source(name: string, topics: readonly AnyTopic[], role: Source['role'], timestamp: unknown): Flow {
    const graph = this.#graph;
    const first = topics[0] ?? throwTopologyError('stream needs at least one topic');
    for (const topic of topics) checkTopic(topic, role);

    const key = requireSerde(first.key, `the topic ${first.name}`, 'key');
    const value = requireSerde(first.value, `the topic ${first.name}`, 'value');
    if (topics.some((topic) => topic.key !== key || topic.value !== value))
      throwTopologyError(
        'the topics of one stream must share their serdes: use the same objects, or read each topic by itself and merge the streams',
      );

    const names = [...new Set(topics.map((topic) => topic.name))];
    const extractor = timestamp === undefined ? undefined : requireSyncFunction<Extractor>(timestamp);
    const source: Source = {
      topics: names.map((each) => ({ name: each, isInternal: false })),
      key,
      value,
      extractor,
      role,
    };

    const earlier = graph.nodes.find((node) =>
      node.source?.topics.some((topic) => !topic.isInternal && names.includes(topic.name)),
    );
    if (earlier !== undefined && !areAlike(earlier.source!, source))
      throwTopologyError(
        `${names.join(', ')} is read twice in different ways: read it once and use the result twice, with toStream or toTable if you need both`,
      );

    const node = earlier ?? graph.add({ name, parents: [], stores: [], source });
    return { graph, node, key, value, sources: [node], repartitionRequired: false };
  }
}

function areAlike(a: Source, b: Source): boolean {
  const namesOf = ({ topics }: Source) =>
    topics
      .map(({ name }) => name)
      .sort()
      .join();
  return (
    a.role === 'stream' &&
    b.role === 'stream' &&
    a.key === b.key &&
    a.value === b.value &&
    a.extractor === b.extractor &&
    namesOf(a) === namesOf(b)
  );
}

function required(duration: Duration | undefined, option: string, leastMs: number): number {
  return (
    parseDurationMs(duration, option, leastMs) ??
    throwTopologyError(`this store needs the option ${option}, such as '1h'`)
  );
}
