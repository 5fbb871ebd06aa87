/** Builds the joins of a stream: with a stream, a table or a global table. */
import { bytes } from '@skarab/client';
import { lookupJoin } from '../core/operators/lookup-join.ts';
import { type Mapper, passThrough } from '../core/operators/stateless.ts';
import {
  type Joiner,
  type JoinKind,
  joinSide,
  joinWindow,
  type StreamJoinSpec,
} from '../core/operators/stream-join.ts';
import { storeValueGetter } from '../core/operators/value-getter.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { GraphNode } from '../core/topology/graph-node.ts';
import type { StoreSpec } from '../core/topology/store-plan.ts';
import {
  append,
  checkOptions,
  copartition,
  type Flow,
  keepNullKeys,
  parseDurationMs,
  repartition,
  requireSerde,
  requireSyncFunction,
  withSerdes,
} from './flow.ts';
import type { GlobalJoinOptions, LookupOptions, StreamJoinOptions } from './options.ts';
import type { TableFlow } from './table-flow.ts';

type Options = StreamJoinOptions<unknown, unknown, unknown>;
type Times = Pick<StreamJoinSpec, 'beforeMs' | 'afterMs' | 'graceMs' | 'idleMs'>;

const OTHER_TOPOLOGY = 'the join connects two topologies: build both sides on the same';
const STREAM_JOIN_OPTIONS = ['within', 'grace', 'closeIdleAfter', 'key', 'value', 'otherValue', 'changelog'];

export function joinStreams(kind: JoinKind, first: Flow, second: Flow, joiner: Joiner, options: Options): Flow {
  checkOptions(options, 'a join of streams', STREAM_JOIN_OPTIONS);
  const { graph } = first;
  const { name } = options;
  graph.requireName(name, 'a join of streams');
  const key = requireSerde(options.key ?? first.key ?? second.key, 'the join', 'key');

  const prepareSide = (flow: Flow, side: string, option: 'value' | 'otherValue'): Flow => {
    const typed = withSerdes(flow, {
      key,
      value: requireSerde(options[option] ?? flow.value, 'the join', option, 'values'),
    });
    return flow.repartitionRequired ? repartitionForJoin(typed, name && `${name}-${side}`) : typed;
  };

  const left = prepareSide(first, 'left', 'value');
  const right = prepareSide(second, 'right', 'otherValue');
  const windowed = [
    graph.name('KSTREAM-WINDOWED', name, '-this-windowed'),
    graph.name('KSTREAM-WINDOWED', name, '-other-windowed'),
  ];

  const leftName =
    kind === 'outer'
      ? graph.name('KSTREAM-OUTERTHIS', name, '-outer-this-join')
      : graph.name('KSTREAM-JOINTHIS', name, '-this-join');
  const rightName =
    kind === 'inner'
      ? graph.name('KSTREAM-JOINOTHER', name, '-other-join')
      : graph.name('KSTREAM-OUTEROTHER', name, '-outer-other-join');
  const sharedName = name === undefined ? `KSTREAM-OUTERSHARED-${leftName.slice(-10)}` : `${name}-${kind}-shared-join`;

  const times = parseJoinWindow(kind, options);
  const stores = joinStores(
    [leftName, rightName, kind === 'inner' ? undefined : sharedName],
    left,
    right,
    times,
    options,
  );
  const spec: StreamJoinSpec = { kind, joiner, ...times, ...stores };
  const shared = spec.unmatched === undefined ? [] : [spec.unmatched];

  const leftWindow = graph.process(windowed[0]!, [left.node], joinWindow(spec, true), [spec.left]);
  const rightWindow = graph.process(windowed[1]!, [right.node], joinWindow(spec, false), [spec.right]);
  const sides = [
    graph.process(leftName, [leftWindow], joinSide(spec, true), [spec.right, ...shared]),
    graph.process(rightName, [rightWindow], joinSide(spec, false), [spec.left, ...shared]),
  ];
  const node = graph.process(graph.name('KSTREAM-MERGE', name, '-merge'), sides, passThrough);
  if (kind !== 'inner') keepNullKeys(node);
  return { graph, node, key, value: undefined, sources: copartition(left, right), repartitionRequired: false };
}

const lastRepartitions = new WeakMap<GraphNode, Flow>();

/**
 * As in Java, a join without a name shares the topic of the stream's previous join, and still uses up three numbers.
 */
function repartitionForJoin(flow: Flow, name: string | undefined): Flow {
  const last = name === undefined ? lastRepartitions.get(flow.node) : undefined;
  if (last !== undefined) for (let count = 0; count < 3; count++) flow.graph.name('');
  const repartitioned = last ?? repartition(flow, name ?? flow.node.name, 'the join');
  lastRepartitions.set(flow.node, repartitioned);
  return repartitioned;
}

function joinStores(
  [leftName, rightName, sharedName]: readonly (string | undefined)[],
  left: Flow,
  right: Flow,
  { beforeMs, afterMs, graceMs }: Times,
  { changelog = {} }: Options,
): Pick<StreamJoinSpec, 'left' | 'right' | 'unmatched'> {
  const sizeMs = beforeMs + afterMs;
  const layout = {
    kind: 'window',
    sizeMs,
    retentionMs: sizeMs + graceMs,
    order: 'key',
    hasDuplicates: true,
    isInclusive: beforeMs === 0 || afterMs === 0,
  } as const;
  const windows = (name: string | undefined, { key, value }: Flow): StoreSpec => ({
    name: `${name}-store`,
    layout,
    key: key!,
    value: value!,
    changelog,
  });

  const shared: StoreSpec = {
    name: `${sharedName}-store`,
    layout: { kind: 'plain' },
    key: bytes,
    value: bytes,
    changelog,
  };
  return {
    left: windows(leftName, left),
    right: windows(rightName, right),
    unmatched: sharedName === undefined ? undefined : shared,
  };
}

function parseJoinWindow(kind: JoinKind, { within, grace, closeIdleAfter }: Options): Times {
  const { before, after } = typeof within === 'object' ? within : { before: within, after: within };
  if (before === undefined || after === undefined)
    throwTopologyError(
      "a join of streams needs to know how far apart two records may be: pass { within: '5m' }, or { before, after } as within",
    );
  if (kind === 'inner' && closeIdleAfter !== undefined)
    throwTopologyError('an inner join sends each result at once, so closeIdleAfter would do nothing: remove it');
  return {
    beforeMs: parseDurationMs(before, 'within'),
    afterMs: parseDurationMs(after, 'within'),
    graceMs: parseDurationMs(grace, 'grace') ?? 0,
    idleMs: parseDurationMs(closeIdleAfter, 'closeIdleAfter', 1),
  };
}

export function joinTable(
  isLeft: boolean,
  stream: Flow,
  table: TableFlow,
  joiner: Joiner,
  options: LookupOptions<unknown, unknown>,
): Flow {
  checkOptions(options, 'a join with a table', ['grace', 'closeIdleAfter', 'key', 'value']);
  const { graph } = stream;
  if (table.graph !== graph) throwTopologyError(OTHER_TOPOLOGY);

  const graceMs = parseDurationMs(options.grace, 'grace');
  const idleMs = parseDurationMs(options.closeIdleAfter, 'closeIdleAfter', 1);
  if (graceMs !== undefined && !table.isVersioned)
    throwTopologyError(
      "a join with a grace needs the earlier values of the table: give that a history, such as { history: '1h' }",
    );

  if (graceMs === undefined && idleMs !== undefined)
    throwTopologyError('without a grace no record waits, so closeIdleAfter would do nothing: remove it');
  if (stream.repartitionRequired || graceMs !== undefined) graph.requireName(options.name, 'this join');
  const typed = withSerdes(stream, { key: options.key ?? stream.key ?? table.key, value: options.value });
  const flow = stream.repartitionRequired ? repartitionForJoin(typed, options.name) : typed;
  const name = graph.name(isLeft ? 'KSTREAM-LEFTJOIN' : 'KSTREAM-JOIN', options.name);

  const buffer = (): StoreSpec => ({
    name: `${name}-Buffer`,
    layout: { kind: 'plain' },
    key: requireSerde(flow.key, 'the join', 'key'),
    value: requireSerde(flow.value, 'the join', 'value'),
    changelog: {},
  });

  const grace = graceMs === undefined ? undefined : { store: buffer(), graceMs, idleMs };
  const valueGetter = table.valueGetter();
  const joined = append(flow, name, lookupJoin({ valueGetter, joiner, isLeft, grace }), 'value', [
    ...valueGetter.stores,
    ...(grace ? [grace.store] : []),
  ]);
  if (isLeft) keepNullKeys(joined.node);
  joined.node.usesEventTime = true;
  joined.node.readsTables = true;
  return { ...joined, sources: copartition(flow, table) };
}

export function joinGlobalTable(
  isLeft: boolean,
  stream: Flow,
  store: StoreSpec,
  joiner: Joiner,
  options: Partial<GlobalJoinOptions<unknown, unknown, unknown>>,
): Flow {
  checkOptions(options, 'a join with a global table', ['foreignKey']);
  if (stream.graph.tables.get(store.name)?.spec !== store) throwTopologyError(OTHER_TOPOLOGY);
  const keyOf = options.foreignKey && requireSyncFunction<Mapper>(options.foreignKey);
  const operator = lookupJoin({ valueGetter: storeValueGetter(store), joiner, isLeft, keyOf });
  const joined = append(stream, stream.graph.name('KSTREAM-LEFTJOIN', options.name), operator, 'value', [store]);
  if (isLeft) keepNullKeys(joined.node);
  return joined;
}
