/** Builds the nodes for aggregating a grouped stream, a cogroup, or a grouped table. */
import { changeSerde } from '../core/formats/change.ts';
import { long, sessionWindowed, timeWindowed } from '../core/formats/serdes.ts';
import { type Adder, type AggregateSpec, aggregate, aggregateChanges } from '../core/operators/aggregate.ts';
import { sessionWindows } from '../core/operators/session-windows.ts';
import { slidingWindows } from '../core/operators/sliding-windows.ts';
import { type Mapper, type Pair, passThrough } from '../core/operators/stateless.ts';
import { regroup } from '../core/operators/tables.ts';
import { timeWindows } from '../core/operators/time-windows.ts';
import type { WindowSpec } from '../core/operators/window-results.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { Operator } from '../core/task/processor-node.ts';
import type { StoreLayout, StoreSpec } from '../core/topology/store-plan.ts';
import {
  type AnySerde,
  type AnySerdes,
  addInternalSource,
  addSink,
  append,
  checkOptions,
  codecFor,
  copartition,
  type Flow,
  parseDurationMs,
  repartition,
  requireSerde,
  requireSyncFunction,
} from './flow.ts';
import { requireMatchingKeys } from './matching-keys.ts';
import type { SessionWindows, SlidingWindows, TableOptions, TimeWindows, WindowedOptions, Windows } from './options.ts';
import { storedTable, TABLE_OPTIONS, type TableFlow, tableStore } from './table-flow.ts';
import { parseTimeWindows } from './time-windows.ts';

/** A grouped stream or table, which is the input of an aggregation. */
export interface Grouping {
  readonly flow: Flow;
  /**
   * The name of the repartition topic that all aggregations of this grouping share. If it is undefined, each
   * aggregation has its own topic, which is named after the aggregation's store.
   */
  readonly name: string | undefined;
  repartitioned?: Flow;
}

/** The functions of an aggregation, with the options of its store. */
export interface AggregationDefinition {
  readonly operation: 'count' | 'reduce' | 'aggregate' | 'cogroup';
  readonly options: TableOptions & WindowedOptions;
  readonly value: AnySerde | undefined;
  readonly initial: () => unknown;
  readonly add: Adder;
  readonly subtract: Adder | undefined;
  readonly merge: Adder | undefined;
}

export function defineCount(options: object): AggregationDefinition {
  const by =
    (amount: number): Adder =>
    (count) =>
      (count as number) + amount;
  return {
    operation: 'count',
    options,
    value: long,
    initial: () => 0,
    add: by(1),
    subtract: by(-1),
    merge: (a, b) => (a as number) + (b as number),
  };
}

export function defineReduce(
  { flow }: Grouping,
  reducer: unknown,
  subtractor: unknown,
  options: object,
): AggregationDefinition {
  const reduce = requireSyncFunction<Adder>(reducer);
  const add: Adder = (sum, value, key) => (sum === null ? value : reduce(sum, value, key));
  return {
    operation: 'reduce',
    options,
    value: flow.value,
    initial: () => null,
    add,
    subtract: subtractor === undefined ? undefined : requireSyncFunction(subtractor),
    merge: add,
  };
}

export function defineAggregate(all: object): AggregationDefinition {
  const { value, initial, add, subtract, merge, ...options } = all as Record<string, unknown>;
  const optional = (fn: unknown) => (fn === undefined ? undefined : requireSyncFunction<Adder>(fn));
  return {
    operation: 'aggregate',
    options,
    value: value as AnySerde,
    initial: requireSyncFunction(initial),
    add: requireSyncFunction(add),
    subtract: optional(subtract),
    merge: optional(merge),
  };
}

/** The store layout, key serde and operator for one kind of window. */
interface WindowKind {
  readonly graceMs: number;
  /** Whether a record at the very end of a window still belongs to it, so that the window closes 1 ms later. */
  readonly includesEnd: boolean;
  readonly leastRetentionMs: number;
  layout(retentionMs: number): StoreLayout;
  key(inner: AnySerde): AnySerde;
  operator(spec: WindowSpec, merge: Adder | undefined): Operator;
}

/** A window in a time zone is at most this much longer than its size, when the clock is put back. */
const MAX_CLOCK_CHANGE_MS = 3 * 3_600_000;

function createWindowKind(windows: Partial<TimeWindows & SlidingWindows & SessionWindows>): WindowKind {
  const graceMs = parseDurationMs(windows.grace, 'grace') ?? 0;
  const own =
    windows.gap !== undefined
      ? ['gap']
      : windows.sliding !== undefined
        ? ['sliding']
        : ['size', 'advance', 'offset', 'timeZone'];
  checkOptions(windows, 'this kind of windows', [...own, 'grace', 'closeIdleAfter']);

  if (windows.gap !== undefined) {
    const gapMs = parseDurationMs(windows.gap, 'gap');
    return {
      graceMs: graceMs + gapMs,
      includesEnd: true,
      leastRetentionMs: graceMs + gapMs,
      layout: (retentionMs) => ({ kind: 'session', retentionMs, isInclusive: true }),
      key: sessionWindowed,
      operator: (spec, merge) =>
        sessionWindows(
          spec,
          gapMs,
          merge ?? throwTopologyError('an aggregation over sessions needs merge, which makes one aggregate of two'),
        ),
    };
  }

  if (windows.sliding !== undefined) {
    const sizeMs = parseDurationMs(windows.sliding, 'sliding');
    return {
      graceMs,
      includesEnd: true,
      leastRetentionMs: graceMs + 2 * sizeMs,
      layout: (retentionMs) => ({
        kind: 'window',
        sizeMs,
        retentionMs,
        order: 'key',
        hasDuplicates: false,
        isInclusive: true,
      }),
      key: (inner) => timeWindowed(inner, (startMs) => startMs + sizeMs),
      operator: (spec) => slidingWindows(spec, sizeMs),
    };
  }

  const { sizeMs, grid } = parseTimeWindows(windows);
  return {
    graceMs,
    includesEnd: false,
    leastRetentionMs: graceMs + sizeMs,
    layout: (retentionMs) => ({
      kind: 'window',
      sizeMs,
      endOf: grid.endOf,
      retentionMs: retentionMs + (windows.timeZone === undefined ? 0 : MAX_CLOCK_CHANGE_MS),
      order: 'time',
      hasDuplicates: false,
    }),
    key: (inner) => timeWindowed(inner, grid.endOf),
    operator: (spec) => timeWindows(spec, grid),
  };
}

/** The store and operators of one aggregation. In a cogroup, several processors write to the same store. */
class Aggregation {
  readonly store: StoreSpec;
  readonly #definition: AggregationDefinition;
  readonly #kind: WindowKind | undefined;
  readonly #idleMs: number | undefined;
  readonly #forwarding = { sendsOldValues: false };

  constructor(
    name: string,
    key: AnySerde | undefined,
    definition: AggregationDefinition,
    windows: Windows | undefined,
  ) {
    const { operation, options, value } = definition;
    checkOptions(options, operation, windows === undefined ? TABLE_OPTIONS : ['emit', 'retention', 'changelog']);
    if (![undefined, 'updates', 'final'].includes(options.emit))
      throwTopologyError(`emit must be 'updates' or 'final', but is ${options.emit}`);

    const kind = windows && createWindowKind(windows);
    const serdes = {
      key: requireSerde(key, 'the grouping', 'key'),
      value: requireSerde(value, operation === 'reduce' ? 'the grouping' : operation, 'value'),
    };
    const store = tableStore(name, serdes, options, operation);

    this.store =
      kind === undefined
        ? store
        : {
            ...store,
            layout: kind.layout(
              parseDurationMs(options.retention, 'retention', kind.leastRetentionMs) ?? kind.leastRetentionMs,
            ),
          };

    this.#definition = definition;
    this.#kind = kind;
    this.#idleMs = parseDurationMs(windows?.closeIdleAfter, 'closeIdleAfter', 1);
  }

  spec(add: Adder): AggregateSpec {
    return { store: this.store, forwarding: this.#forwarding, initial: this.#definition.initial, add };
  }

  operator(add: Adder, index: number): Operator {
    const kind = this.#kind;
    if (kind === undefined) return aggregate(this.spec(add));
    const { options, merge } = this.#definition;
    return kind.operator(
      { ...this.spec(add), index, graceMs: kind.graceMs, isFinal: options.emit === 'final', idleMs: this.#idleMs },
      merge,
    );
  }

  table(flow: Flow): TableFlow {
    const { key, value } = this.store;
    const kind = this.#kind;
    return storedTable(
      { ...flow, key: kind?.key(key) ?? key, value },
      this.store,
      this.#forwarding,
      kind && { graceMs: kind.graceMs + Number(kind.includesEnd), idleMs: this.#idleMs },
    );
  }
}

function partitioned(grouping: Grouping, storeName: string): Flow {
  const { flow, name, repartitioned } = grouping;
  if (!flow.repartitionRequired) {
    requireMatchingKeys(flow.sources);
    return flow;
  }
  if (name === undefined) return repartition(flow, storeName, 'the grouping');
  // Java allocates three node names for each repartition, even when it reuses the topic. Skip them, so later generated
  // names match.
  if (repartitioned !== undefined) for (let count = 0; count < 3; count++) flow.graph.name('');
  grouping.repartitioned ??= repartition(flow, name, 'the grouping');
  return grouping.repartitioned;
}

export function aggregateStream(
  grouping: Grouping,
  definition: AggregationDefinition,
  windows: Windows | undefined,
): TableFlow {
  const { graph, key } = grouping.flow;
  const prefix = definition.operation === 'reduce' ? 'KSTREAM-REDUCE' : 'KSTREAM-AGGREGATE';
  const aggregation = new Aggregation(
    graph.storeName(prefix, definition.options.name, definition.operation),
    key,
    definition,
    windows,
  );
  const { store } = aggregation;
  const name = graph.name(prefix);
  const flow = append(partitioned(grouping, store.name), name, aggregation.operator(definition.add, 0), 'nothing', [
    store,
  ]);
  flow.node.emitsFinal = definition.options.emit === 'final';
  return aggregation.table(flow);
}

export function cogroup(
  members: readonly (readonly [Grouping, Adder])[],
  definition: AggregationDefinition,
  windows: Windows | undefined,
): TableFlow {
  const { graph, key } =
    members[0]?.[0].flow ?? throwTopologyError('a cogroup needs a stream: call add before toTable');
  const aggregation = new Aggregation(
    graph.storeName('COGROUPKSTREAM-AGGREGATE', definition.options.name, 'cogroup'),
    key,
    definition,
    windows,
  );

  const { store } = aggregation;
  const flows = members.map(([grouping]) => partitioned(grouping, store.name));
  const nodes = flows.map(({ node }, index) =>
    graph.process(graph.name('COGROUPKSTREAM-AGGREGATE'), [node], aggregation.operator(members[index]![1], index), [
      store,
    ]),
  );
  const node = graph.process(graph.name('COGROUPKSTREAM-MERGE'), nodes, passThrough);
  return aggregation.table({ ...flows[0]!, node, sources: copartition(...flows) });
}

export function groupTable(table: TableFlow, selector: Mapper<Pair>, options: AnySerdes): Grouping {
  checkOptions(options, 'groupBy', ['key', 'value']);
  const key = requireSerde(options.key, 'groupBy', 'key');
  const value = requireSerde(options.value, 'groupBy', 'value');
  const name = table.graph.name('KTABLE-SELECT', options.name);
  table.enableSendingOldValues(true);
  const operator = regroup(selector, codecFor(key, `${name}-repartition`, true), table.isVersioned);
  return { flow: { ...append(table, name, operator, 'both'), key, value }, name: options.name };
}

export function aggregateTable(grouping: Grouping, definition: AggregationDefinition): TableFlow {
  const { graph, node, key, value } = grouping.flow;
  const subtract =
    definition.subtract ??
    throwTopologyError(
      `${definition.operation} of a table needs subtract, which takes an old value out of the aggregate`,
    );

  const aggregation = new Aggregation(
    graph.storeName('KTABLE-AGGREGATE', definition.options.name, definition.operation),
    key,
    definition,
    undefined,
  );
  const { store } = aggregation;
  const sinkName = graph.name('KSTREAM-SINK');
  const sourceName = graph.name('KSTREAM-SOURCE');
  const name = graph.name(definition.operation === 'reduce' ? 'KTABLE-REDUCE' : 'KTABLE-AGGREGATE');

  if (grouping.repartitioned === undefined || grouping.name === undefined) {
    const changes = changeSerde(value!);
    const topic = { name: `${grouping.name ?? store.name}-repartition`, isInternal: true };
    const writer = addSink(graph, sinkName, [node], { topic, key: key!, value: changes, usesInnerKey: false });
    grouping.repartitioned = addInternalSource(graph, sourceName, writer, key!, changes);
  }

  return aggregation.table(
    append(grouping.repartitioned, name, aggregateChanges(aggregation.spec(definition.add), subtract), 'nothing', [
      store,
    ]),
  );
}
