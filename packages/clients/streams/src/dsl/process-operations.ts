/**
 * Builds the nodes for `process`, `processValues` and `transformValues`, which run a user function with state stores.
 */
import { type ProcessorSpec, processor } from '../core/operators/processor.ts';
import { type TableState, tableSource } from '../core/operators/tables.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import { type Operator, ProcessorNode } from '../core/task/processor-node.ts';
import { append, checkOptions, type Flow, parseDurationMs, requireSyncFunction } from './flow.ts';
import type { ResultOptions } from './options.ts';
import type { ProcessOptions, Stores } from './process-options.ts';
import { storedTable, TABLE_OPTIONS, type TableFlow, tableStore } from './table-flow.ts';

const CONTEXT_NAMES = ['key', 'timestamp', 'headers', 'streamTime', 'topic', 'partition', 'offset'];

export function processFlow(
  flow: Flow,
  keepsKey: boolean,
  handles: Stores,
  process: unknown,
  options: ProcessOptions<never, unknown, unknown>,
): Flow {
  checkOptions(options, 'process', ['timers']);
  const stores = resolveStores(flow, handles);
  const timers = (options.timers ?? []).map(({ every, by, run }): ProcessorSpec['timers'][number] => {
    if (by !== 'clock' && by !== 'stream-time') throwTopologyError("a timer needs by: 'clock' or by: 'stream-time'");
    return {
      everyMs:
        parseDurationMs(every, 'every', 1) ?? throwTopologyError("a timer needs an interval, such as every: '1m'"),
      by,
      run: requireSyncFunction(run),
    };
  });
  const operator = processor({ stores, process: requireSyncFunction(process), keepsKey, timers });
  const name = options.name ?? flow.graph.name(keepsKey ? 'KSTREAM-PROCESSVALUES' : 'KSTREAM-PROCESSOR');
  const result = append(flow, name, operator, keepsKey ? 'value' : 'both', specsOf(stores));
  const readsTable = Object.values(stores).some(({ isReadOnly, spec }) => isReadOnly && !spec.isGlobal);
  result.node.usesEventTime = readsTable || timers.some(({ by }) => by === 'stream-time');
  result.node.readsTables = true;
  return result;
}

/**
 * Builds `transformValues`. The result is always materialized, because recomputing a value would repeat the function's
 * side effects.
 */
export function transformTable(
  parent: TableFlow,
  handles: Stores,
  transform: unknown,
  options: ResultOptions<unknown> = {},
): TableFlow {
  const operation = 'transformValues';
  checkOptions(options, operation, ['value', ...TABLE_OPTIONS]);
  const { graph } = parent;
  const stores = resolveStores(parent, handles);
  const name = graph.name('KTABLE-TRANSFORMVALUES');
  const serdes = { key: parent.key, value: options.value };

  const store = tableStore(
    graph.storeName('KTABLE-TRANSFORMVALUES', options.name, operation),
    serdes,
    options,
    operation,
  );
  const state: TableState = { store, sendsOldValues: false };
  const compute = requireSyncFunction<(value: unknown, context: object) => unknown>(transform);

  const computing = processor({
    stores,
    process: (value, context) => [compute(value, context)],
    keepsKey: true,
    timers: [],
  });
  const operator: Operator = (own) => computing(new ProcessorNode(name, own.task, [tableSource(state)(own)]));
  const flow = append(parent, name, operator, 'nothing', [...specsOf(stores), store]);
  return storedTable({ ...flow, ...serdes }, store, state, parent.windows);
}

const specsOf = (stores: ProcessorSpec['stores']) => Object.values(stores).map(({ spec }) => spec);

function resolveStores({ graph, sources }: Flow, handles: Stores): ProcessorSpec['stores'] {
  if (typeof handles !== 'object')
    throwTopologyError('the first argument has the stores of the function: pass {} if it needs none');
  const entries = Object.entries(handles).map(([alias, handle]) => {
    if (CONTEXT_NAMES.includes(alias))
      throwTopologyError(`the function already gets the record's ${alias}, so pass the store under another name`);
    const table = graph.tables.get(handle?.name);
    if (table?.spec.isGlobal !== true && table !== undefined) graph.copartitioned.push([...sources, ...table.sources]);
    const spec =
      table?.spec ??
      graph.declared.get(handle?.name) ??
      throwTopologyError(
        `${alias} is not a store of this topology: pass the store of a table, or declare one with store, windowStore, sessionStore or versionedStore`,
      );
    return [alias, { spec, isReadOnly: table !== undefined }] as const;
  });
  return Object.fromEntries(entries);
}
