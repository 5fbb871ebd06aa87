/**
 * The untyped form of a table. As in Java, a table is materialized only if its options or a downstream operation
 * require it. The same holds for sending old values.
 */
import type { Mapper } from '../core/operators/stateless.ts';
import { suppress, suppressValueGetter } from '../core/operators/suppress.ts';
import { computedTable, type TableState, tableSource } from '../core/operators/tables.ts';
import { computedValueGetter, storeValueGetter, type ValueGetterSupplier } from '../core/operators/value-getter.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { GraphNode } from '../core/topology/graph-node.ts';
import type { StoreLayout, StoreSpec } from '../core/topology/store-plan.ts';
import {
  append,
  checkOptions,
  type Flow,
  parseCount,
  parseDurationMs,
  repartition,
  requireSerde,
  withSerdes,
} from './flow.ts';
import { requireMatchingKeys } from './matching-keys.ts';
import type { ResultOptions, SuppressOptions, TableOptions, ToTableOptions } from './options.ts';

export interface TableFlow extends Flow {
  readonly isVersioned: boolean;
  /**
   * The window settings of the upstream aggregation, which `suppress` needs. It is undefined for a non-windowed table.
   */
  readonly windows: { readonly graceMs: number; readonly idleMs: number | undefined } | undefined;
  /** Returns the table's queryable store, or undefined if it has none. */
  store(): StoreSpec | undefined;
  /**
   * Asks the table to send the old value with each update, and returns whether it will. If that requires a store, the
   * table is materialized only when `force` is true.
   */
  enableSendingOldValues(force: boolean): boolean;
  valueGetter(): ValueGetterSupplier;
}

export const TABLE_OPTIONS = ['ttl', 'history', 'changelog'];

export function tableStore(
  name: string,
  { key, value }: Pick<Flow, 'key' | 'value'>,
  options: TableOptions,
  operation: string,
): StoreSpec {
  const ttlMs = parseDurationMs(options.ttl, 'ttl', 1);
  const historyMs = parseDurationMs(options.history, 'history');
  if (ttlMs !== undefined && historyMs !== undefined)
    throwTopologyError(`${operation} cannot have both ttl and history: remove one`);
  const layout: StoreLayout = historyMs === undefined ? { kind: 'key-value', ttlMs } : { kind: 'versioned', historyMs };
  return {
    name,
    layout,
    key: requireSerde(key, operation, 'key'),
    value: requireSerde(value, operation, 'value'),
    changelog: options.changelog ?? {},
  };
}

/** Whether any of the options requires the table to be materialized. */
export const wantsStore = ({ name, ttl, history, changelog }: TableOptions): boolean =>
  (name ?? ttl ?? history ?? changelog) !== undefined;

/** Returns the table for a node that is materialized in `store`. */
export function storedTable(
  flow: Flow,
  store: StoreSpec,
  state: { sendsOldValues: boolean },
  windows?: TableFlow['windows'],
): TableFlow {
  const enableSendingOldValues = (): boolean => {
    state.sendsOldValues = true;
    return true;
  };

  return {
    ...flow,
    repartitionRequired: false,
    isVersioned: store.layout.kind === 'versioned',
    windows,
    store: () => store,
    enableSendingOldValues,
    valueGetter: () => storeValueGetter(store),
  };
}

/**
 * Adds the processor that turns a stream into a table. The store is created immediately if `isEager` is set, and
 * otherwise when an operation first needs it.
 */
export function sourceTable(flow: Flow, name: string, makeStore: () => StoreSpec, isEager: boolean): TableFlow {
  const state: TableState = { store: undefined, sendsOldValues: false };
  const table = append(flow, name, tableSource(state), 'nothing');
  const store = (): StoreSpec => {
    state.store ??= addStore(table.node, makeStore());
    return state.store;
  };

  const enableSendingOldValues = (force: boolean): boolean => {
    if (force) store();
    state.sendsOldValues = state.store !== undefined;
    return state.sendsOldValues;
  };

  const isVersioned = isEager && store().layout.kind === 'versioned';
  return {
    ...table,
    repartitionRequired: false,
    isVersioned,
    windows: undefined,
    store,
    enableSendingOldValues,
    valueGetter: () => storeValueGetter(store()),
  };
}

function addStore(node: GraphNode, store: StoreSpec): StoreSpec {
  node.stores.push(store);
  return store;
}

export function toTable(stream: Flow, options: ToTableOptions<unknown, unknown>): TableFlow {
  checkOptions(options, 'toTable', ['key', 'value', 'store', ...TABLE_OPTIONS]);
  const { graph } = stream;
  const name = graph.name('KSTREAM-TOTABLE', options.name ?? (graph.generatesNames ? undefined : options.store));
  const storeName = graph.storeName('KSTREAM-TOTABLE', options.store ?? options.name, 'toTable');
  const typed = withSerdes(stream, options);
  const flow = typed.repartitionRequired ? repartition(typed, name, 'toTable') : typed;
  requireMatchingKeys(flow.sources);
  const isEager = options.store !== undefined || wantsStore(options);
  return sourceTable(flow, name, () => tableStore(storeName, flow, options, 'toTable'), isEager);
}

export function getStoreHandle(table: TableFlow): { name: string } {
  const spec =
    table.store() ??
    throwTopologyError(
      'this table is computed and has no store: pass { name, value } to the operation that creates it',
    );
  return table.graph.registerStore(spec, table.sources);
}

export function filterTable(parent: TableFlow, holds: Mapper, options: ResultOptions<unknown>): TableFlow {
  return deriveTable(parent, 'filter', (value, key) => (holds(value, key) ? value : null), options);
}

export function mapTable(parent: TableFlow, compute: Mapper, options: ResultOptions<unknown>): TableFlow {
  return deriveTable(parent, 'mapValues', (value, key) => compute(value, key) ?? null, options);
}

/** Builds `filter` or `mapValues` on a table. `compute` returns null for a key that is absent from the result. */
function deriveTable(
  parent: TableFlow,
  operation: 'filter' | 'mapValues',
  compute: Mapper,
  options: ResultOptions<unknown>,
): TableFlow {
  checkOptions(options, operation, ['value', ...TABLE_OPTIONS]);
  const { graph } = parent;
  const isFilter = operation === 'filter';
  const prefix = `KTABLE-${operation.toUpperCase()}`;
  const serdes = { key: parent.key, value: options.value ?? (isFilter ? parent.value : undefined) };
  const store = wantsStore(options)
    ? tableStore(graph.storeName(prefix, options.name, operation), serdes, options, operation)
    : undefined;
  const state: TableState = { store, sendsOldValues: isFilter && parent.enableSendingOldValues(false) };
  const operator = computedTable(state, compute, isFilter && !parent.isVersioned);
  const flow = { ...append(parent, graph.name(prefix), operator, 'nothing', store && [store]), ...serdes };
  if (store !== undefined) return storedTable(flow, store, state, parent.windows);

  const enableSendingOldValues = (force: boolean): boolean => {
    state.sendsOldValues ||= parent.enableSendingOldValues(force);
    return state.sendsOldValues;
  };

  const { isVersioned, windows } = parent;
  return {
    ...flow,
    isVersioned,
    windows,
    store: () => undefined,
    enableSendingOldValues,
    valueGetter: () => computedValueGetter(parent.valueGetter(), compute),
  };
}

export function suppressTable(
  parent: TableFlow,
  options: Omit<SuppressOptions<unknown>, 'until'> & { until: unknown },
): TableFlow {
  checkOptions(options, 'suppress', ['until', 'maxKeys', 'closeIdleAfter', 'changelog']);
  const { graph, windows } = parent;
  const isFinal = options.until === 'window-closes';
  const maxKeys = parseCount(options.maxKeys, 'maxKeys');
  if (parent.isVersioned)
    throwTopologyError('suppress cannot follow a table with a history, because it would lose versions');
  if (isFinal && windows === undefined)
    throwTopologyError("suppress until 'window-closes' must follow a windowed aggregation; otherwise pass a duration");
  if (isFinal && maxKeys !== undefined)
    throwTopologyError(
      "maxKeys would send results before they are final: remove it, or pass a duration instead of 'window-closes'",
    );

  const waitMs = isFinal
    ? windows!.graceMs
    : (parseDurationMs(options.until as number | undefined, 'until') ??
      throwTopologyError('suppress needs the option until'));
  const idleMs = parseDurationMs(options.closeIdleAfter, 'closeIdleAfter', 1);
  if (isFinal && idleMs !== undefined)
    throwTopologyError('set closeIdleAfter in windowedBy, so that the windows close when suppress sends them');

  const name = options.name ?? graph.name('KTABLE-SUPPRESS');
  const storeName = graph.storeName('KTABLE-SUPPRESS', options.name && `${options.name}-store`, 'suppress');
  const store: StoreSpec = {
    name: storeName,
    layout: { kind: 'suppress' },
    ...requireTableSerdes(parent, 'suppress'),
    changelog: options.changelog ?? {},
  };
  parent.enableSendingOldValues(true);

  const flow = append(
    parent,
    name,
    suppress({ store, isFinal, waitMs, maxKeys, idleMs: idleMs ?? windows?.idleMs }),
    'nothing',
    [store],
  );

  return {
    ...flow,
    isVersioned: false,
    windows,
    store: () => undefined,
    enableSendingOldValues: () => true,
    valueGetter: () => suppressValueGetter(parent.valueGetter(), store),
  };
}

/**
 * Returns the serdes of a table, for operations that have no serde options of their own. It throws if the key serde or
 * the value serde is unknown.
 */
export function requireTableSerdes({ key, value, node }: Flow, operation: string): Pick<StoreSpec, 'key' | 'value'> {
  const lack = (option: string) =>
    throwTopologyError(
      `${operation} needs the serde of the ${option}s of ${node.name}: pass { ${option}: … } to the operation that creates that table`,
    );
  return { key: key ?? lack('key'), value: value ?? lack('value') };
}
