/** The untyped form of a stream, and the basic helpers with which the DSL adds nodes and validates options. */
import { type Duration, durationMs, messageOf, nearest } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { type SinkSpec, sink } from '../core/operators/sink.ts';
import { Codec } from '../core/state/codec.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { Operator } from '../core/task/processor-node.ts';
import type { TaskContext } from '../core/task/task-context.ts';
import type { Graph } from '../core/topology/graph.ts';
import type { GraphNode, TopicRef } from '../core/topology/graph-node.ts';
import type { StoreSpec } from '../core/topology/store-plan.ts';
import { requireMatchingKeys } from './matching-keys.ts';
import type { Named, Serdes } from './options.ts';

export type AnySerde = Serde<unknown>;
export type AnySerdes = Serdes<unknown, unknown>;

/**
 * The output of one node of the topology, together with its serdes and partitioning as far as the DSL knows them.
 * `Stream` is a typed wrapper around it.
 */
export interface Flow {
  readonly graph: Graph;
  readonly node: GraphNode;
  /**
   * The key serde. This field and `value` are undefined after an operation that may have changed the respective type.
   */
  readonly key: AnySerde | undefined;
  readonly value: AnySerde | undefined;
  /** The source nodes whose partitioning determines which task processes each record. */
  readonly sources: readonly GraphNode[];
  /** Whether an upstream operation may have changed the keys, so that a join or aggregation must repartition first. */
  readonly repartitionRequired: boolean;
}

/** Which parts of a record an operation may change. */
export type Changes = 'nothing' | 'key' | 'value' | 'both';

export function append(
  flow: Flow,
  name: string,
  operator: Operator,
  changes: Changes,
  stores: readonly StoreSpec[] = [],
): Flow {
  const { graph, sources } = flow;
  const keepsKey = changes === 'nothing' || changes === 'value';
  const keepsValue = changes === 'nothing' || changes === 'key';
  const node = graph.process(name, [flow.node], operator, stores);

  return {
    graph,
    node,
    sources,
    key: keepsKey ? flow.key : undefined,
    value: keepsValue ? flow.value : undefined,
    repartitionRequired: flow.repartitionRequired || !keepsKey,
  };
}

/** Adds a stateless processor whose only option is `name`. */
export function appendStateless(
  flow: Flow,
  prefix: string,
  operator: Operator,
  changes: Changes,
  options: Named = {},
): Flow {
  checkOptions(options, 'this operation', []);
  return append(flow, flow.graph.name(prefix, options.name), operator, changes);
}

export function withSerdes(flow: Flow, { key = flow.key, value = flow.value }: Pick<AnySerdes, 'key' | 'value'>): Flow {
  return { ...flow, key, value };
}

/** Returns `serde`, or throws an error that tells the user to pass it as `option`. */
export function requireSerde(
  serde: AnySerde | undefined,
  operation: string,
  option: string,
  of = `${option}s`,
): AnySerde {
  if (typeof serde?.serialize === 'function') return serde;
  if (serde !== undefined)
    throwTopologyError(
      `the option ${option} of ${operation} is not a serde; write json() with its parentheses, and text without`,
    );
  return throwTopologyError(
    `${operation} writes ${of} whose type an earlier operation has changed, so it needs their serde: pass { ${option}: … }, such as text or json()`,
  );
}

export function addSink(graph: Graph, name: string, parents: readonly GraphNode[], spec: SinkSpec): GraphNode {
  return graph.add({
    name,
    parents,
    stores: [],
    operator: sink(spec),
    choosesPartition: spec.partition !== undefined,
    sink: spec.route === undefined ? spec.topic : 'routed',
  });
}

export function addInternalSource(graph: Graph, name: string, writer: GraphNode, key: AnySerde, value: AnySerde): Flow {
  const node = graph.add({
    name,
    parents: [],
    stores: [],
    source: { topics: [writer.sink as TopicRef], key, value, role: 'internal', writer },
  });
  return { graph, node, key, value, sources: [node], repartitionRequired: false };
}

/**
 * Sends the records through the internal topic `PREFIX-repartition`, so that all records with the same key reach the
 * same task.
 */
export function repartition(
  flow: Flow,
  prefix: string,
  operation: string,
  partitions?: number,
  valueOption = 'value',
): Flow {
  const { graph } = flow;
  const key = requireSerde(flow.key, operation, 'key');
  const value = requireSerde(flow.value, operation, valueOption, 'values');

  const name = prefix.endsWith('-repartition') ? prefix : `${prefix}-repartition`;
  const given = /^KSTREAM.*-\d{10}$/.test(prefix) ? undefined : name;
  const [sinkName, filterName, sourceName] = ['sink', 'filter', 'source'].map((part) =>
    graph.name(`KSTREAM-${part.toUpperCase()}`, given, `-${part}`),
  );
  const filter: GraphNode = graph.process(filterName!, [flow.node], (context) => (record) => {
    if (filter.keepsNullKeys || !context.dropIfNull(record, false)) context.forward(record);
  });

  const writer = addSink(graph, sinkName!, [filter], {
    topic: { name, isInternal: true, partitions },
    key,
    value,
    usesInnerKey: false,
  });
  return addInternalSource(graph, sourceName!, writer, key, value);
}

/** Marks all nodes upstream of a left or outer join, so that repartitioning keeps records with a null key. */
export function keepNullKeys(node: GraphNode): void {
  if (node.keepsNullKeys) return;
  node.keepsNullKeys = true;
  for (const parent of node.source?.writer === undefined ? node.parents : [node.source.writer]) keepNullKeys(parent);
}

/** Records that the sources of these flows must be co-partitioned, and returns those sources. */
export function copartition(...flows: readonly Flow[]): GraphNode[] {
  const sources = [...new Set(flows.flatMap((flow) => flow.sources))];
  requireMatchingKeys(sources);
  flows[0]!.graph.copartitioned.push(sources);
  return sources;
}

/**
 * Returns a function that creates a task's codec for data that is not kept in a store. Such data is written to an
 * internal topic, or is only hashed or compared.
 */
export function codecFor(serde: AnySerde, name: string, isKey: boolean): (task: TaskContext) => Codec {
  return (task) => {
    const topic = `${task.applicationId}-${name}`;
    task.prepare(serde, topic, isKey, 'write');
    return new Codec(serde, topic, isKey);
  };
}

export function parseDurationMs(duration: Duration, option: string, leastMs?: number): number;
export function parseDurationMs(duration: Duration | undefined, option: string, leastMs?: number): number | undefined;
export function parseDurationMs(duration: Duration | undefined, option: string, leastMs = 0): number | undefined {
  if (duration === undefined) return undefined;
  let ms: number;
  try {
    // Round away floating-point error: '1.1s' is not exactly 1100 ms in binary.
    ms = Number(durationMs(duration).toFixed(3));
  } catch (error) {
    return throwTopologyError(`${option} has an ${messageOf(error)}`);
  }
  return Number.isSafeInteger(ms) && ms >= leastMs
    ? ms
    : throwTopologyError(`${option} must be whole milliseconds, at least ${leastMs}, but is ${duration}`);
}

export function parseCount(count: number | undefined, option: string): number | undefined {
  return count === undefined || (Number.isInteger(count) && count > 0)
    ? count
    : throwTopologyError(`${option} must be a positive integer, but is ${count}`);
}

/** Rejects unknown options, so that typos are also caught in plain JavaScript. `name` is always allowed. */
export function checkOptions(options: object, operation: string, known: readonly string[]): void {
  for (const [option, value] of Object.entries(options)) {
    if (option === 'name' || value === undefined || known.includes(option)) continue;
    const similar = nearest(option, known);
    throwTopologyError(
      `${operation} has no option ${option}; ${similar === undefined ? `it has ${['name', ...known].join(', ')}` : `did you mean ${similar}?`}`,
    );
  }
}

/**
 * Checks that a user callback is a synchronous function, and casts it to `F`. In plain JavaScript, an async function
 * would send promises downstream.
 */
export function requireSyncFunction<F>(fn: unknown): F {
  if (typeof fn !== 'function')
    throwTopologyError(`this operation needs a function, but got ${fn === null ? 'null' : typeof fn}`);
  if (fn.constructor.name.startsWith('Async'))
    throwTopologyError(
      'only mapAsync takes an async function: call the other system there, and use its result in the next operation',
    );
  return fn as F;
}

export function not<V, K>(predicate: (value: V, key: K) => boolean): (value: V, key: K) => boolean {
  const holds = requireSyncFunction<typeof predicate>(predicate);
  return (value, key) => !holds(value, key);
}
