/** Builds the joins of two tables, by key or by foreign key. */
import { bytes } from '@skarab/client';
import { type Response, responseSerde, subscriptionSerde } from '../core/formats/subscription.ts';
import {
  type ForeignKeyJoinSpec,
  notifySubscribers,
  receiveSubscription,
  resolveResponse,
  respondToSubscription,
  subscribe,
} from '../core/operators/foreign-key-join.ts';
import { passThrough } from '../core/operators/stateless.ts';
import type { Joiner, JoinKind } from '../core/operators/stream-join.ts';
import { joinValueGetter, type TableJoinSpec, tableJoinSide } from '../core/operators/table-join.ts';
import { type TableState, tableSource } from '../core/operators/tables.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { Operator } from '../core/task/processor-node.ts';
import type { GraphNode } from '../core/topology/graph-node.ts';
import type { StoreSpec } from '../core/topology/store-plan.ts';
import {
  addInternalSource,
  addSink,
  append,
  checkOptions,
  codecFor,
  copartition,
  type Flow,
  requireSyncFunction,
} from './flow.ts';
import type { ForeignKeyOptions, ResultOptions } from './options.ts';
import {
  requireTableSerdes,
  sourceTable,
  storedTable,
  TABLE_OPTIONS,
  type TableFlow,
  tableStore,
  wantsStore,
} from './table-flow.ts';

export function joinTables(
  kind: JoinKind,
  left: TableFlow,
  right: TableFlow,
  joiner: Joiner,
  options: ResultOptions<unknown>,
): TableFlow {
  if ('foreignKey' in options) {
    if (kind === 'outer') throwTopologyError('there is no outer join by foreign key: use leftJoin');
    return joinByForeignKey(kind === 'left', left, right, joiner, options as Options);
  }

  checkOptions(options, 'a join of tables', ['value', 'foreignKey', ...TABLE_OPTIONS]);
  const { graph } = left;
  const serdes = { key: left.key ?? right.key, value: options.value };
  const store = wantsStore(options)
    ? tableStore(graph.storeName('KTABLE-MERGE', options.name, 'the join'), serdes, options, 'the join')
    : undefined;
  const mergeName = graph.name('KTABLE-MERGE');
  if (kind !== 'inner') left.enableSendingOldValues(true);
  if (kind === 'outer') right.enableSendingOldValues(true);

  const state: TableState = { store, sendsOldValues: false };
  const spec: TableJoinSpec = {
    kind,
    joiner,
    left: left.valueGetter(),
    right: right.valueGetter(),
    forwarding: store === undefined ? state : { sendsOldValues: false },
  };

  const sides = [
    graph.process(
      graph.name('KTABLE-JOINTHIS'),
      [left.node],
      tableJoinSide(spec, true, left.isVersioned),
      spec.right.stores,
    ),
    graph.process(
      graph.name('KTABLE-JOINOTHER'),
      [right.node],
      tableJoinSide(spec, false, right.isVersioned),
      spec.left.stores,
    ),
  ];

  const node = graph.process(
    mergeName,
    sides,
    store === undefined ? passThrough : tableSource(state),
    store && [store],
  );
  const flow = { graph, node, ...serdes, sources: copartition(left, right), repartitionRequired: false };
  const windows = left.windows?.graceMs === right.windows?.graceMs ? left.windows : undefined;
  if (store !== undefined) return storedTable(flow, store, state, windows);

  const enableSendingOldValues = (): boolean => {
    state.sendsOldValues = left.enableSendingOldValues(true) && right.enableSendingOldValues(true);
    return true;
  };

  return {
    ...flow,
    isVersioned: false,
    windows,
    store: () => undefined,
    enableSendingOldValues,
    valueGetter: () => joinValueGetter(spec),
  };
}

type Options = ForeignKeyOptions<unknown, unknown, unknown, unknown>;

const OPERATION = 'a join by foreign key';
const GENERATED = 'KTABLE-FK-JOIN-SUBSCRIPTION';

/**
 * Names a node, topic or store of a foreign-key join: the join's name plus `suffix`, or else a generated name that
 * starts with `prefix`.
 */
type Namer = (prefix: string, suffix: string) => string;

function joinByForeignKey(
  isLeft: boolean,
  left: TableFlow,
  right: TableFlow,
  joiner: Joiner,
  options: Options,
): TableFlow {
  checkOptions(options, OPERATION, ['foreignKey', 'value', 'store', ...TABLE_OPTIONS]);
  const { graph } = left;
  graph.requireName(options.name, OPERATION);

  const nameOf: Namer = (prefix, suffix) => graph.name(prefix, options.name, `-${suffix}`);
  const { spec, requests } = addRequests(left, right, nameOf, {
    isLeft,
    joiner,
    foreignKeyOf: requireSyncFunction(options.foreignKey),
  });
  const responses = addResponses(spec, requests, left, right, nameOf);
  const resolverName = nameOf(`${GENERATED}-RESPONSE-RESOLVER-PROCESSOR`, 'subscription-response-resolver');
  const resolved = append(
    responses,
    resolverName,
    resolveResponse(spec, requests.node.source!.writer!.operator!),
    'value',
    spec.left.stores,
  );
  resolved.node.resolvesResponses = true;

  const flow = { ...resolved, value: options.value, sources: copartition(left, responses) };
  const name = nameOf('KTABLE-FK-JOIN-OUTPUT', 'result');
  const storeName = graph.storeName(
    'KTABLE-FK-JOIN-OUTPUT',
    options.store ?? (graph.generatesNames ? undefined : name),
    OPERATION,
  );
  const isEager = wantsStore({ ...options, name: options.store });
  return sourceTable(flow, name, () => tableStore(storeName, flow, options, OPERATION), isEager);
}

/** Adds the nodes and the topic that carry subscriptions from the left table to the right table's tasks. */
function addRequests(
  left: TableFlow,
  right: TableFlow,
  nameOf: Namer,
  functions: Pick<ForeignKeyJoinSpec, 'isLeft' | 'joiner' | 'foreignKeyOf'>,
): { spec: ForeignKeyJoinSpec; requests: Flow } {
  const { graph } = left;
  const own = requireTableSerdes(left, OPERATION);
  const { key } = requireTableSerdes(right, OPERATION);
  left.enableSendingOldValues(true);
  right.enableSendingOldValues(true);
  const topic = { name: `${nameOf(`${GENERATED}-REGISTRATION`, 'subscription-registration')}-topic`, isInternal: true };
  const senderName = nameOf(`${GENERATED}-REGISTRATION`, 'subscription-registration-processor');
  const sinkName = nameOf('KTABLE-SINK', 'subscription-registration-sink');
  const sourceName = nameOf('KTABLE-SOURCE', 'subscription-registration-source');
  const name = nameOf(`${GENERATED}-STATE-STORE`, 'subscription-store');

  const spec: ForeignKeyJoinSpec = {
    ...functions,
    left: left.valueGetter(),
    right: right.valueGetter(),
    topic: topic.name,
    subscriptions: { name, layout: { kind: 'key-value' }, key: bytes, value: subscriptionSerde, changelog: {} },
    primaryKey: codecFor(own.key, `${topic.name}-pk`, true),
    foreignKey: codecFor(key, `${topic.name}-fk`, true),
    leftValue: codecFor(own.value, `${topic.name}-vh`, false),
  };

  const sender = graph.process(senderName, [left.node], subscribe(spec, left.isVersioned));
  const sink = addSink(graph, sinkName, [sender], { topic, key, value: subscriptionSerde, usesInnerKey: true });
  const requests = addInternalSource(graph, sourceName, sink, key, subscriptionSerde);
  copartition(right, requests);
  return { spec, requests };
}

/** Adds the nodes and the topic that carry responses back to the left table's tasks. */
function addResponses(spec: ForeignKeyJoinSpec, requests: Flow, left: Flow, right: TableFlow, nameOf: Namer): Flow {
  const { graph } = left;
  const add = (suffix: string, parent: GraphNode, operator: Operator, stores: readonly StoreSpec[]) =>
    graph.process(nameOf(`${GENERATED}-PROCESSOR`, suffix), [parent], operator, stores);
  const received = add('subscription-receive', requests.node, receiveSubscription(spec), [spec.subscriptions]);
  const responders = [
    add('subscription-join-foreign', received, respondToSubscription(spec), spec.right.stores),
    add('foreign-join-subscription', right.node, notifySubscribers(spec, right.isVersioned), [spec.subscriptions]),
  ];
  const topic = { name: `${nameOf(`${GENERATED}-RESPONSE`, 'subscription-response')}-topic`, isInternal: true };
  const value = responseSerde(right.value!);
  const partition = (response: unknown) => (response as Response).partition;
  const sinkName = nameOf('KTABLE-SINK', 'subscription-response-sink');
  const sink = addSink(graph, sinkName, responders, { topic, key: bytes, value, usesInnerKey: false, partition });
  return addInternalSource(graph, nameOf('KTABLE-SOURCE', 'subscription-response-source'), sink, left.key!, value);
}
