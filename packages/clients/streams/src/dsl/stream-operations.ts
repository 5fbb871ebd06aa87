/** Builds the stream operations that need extra validation or more than one node. */
import type { SerdeTraits } from '../core/formats/serdes.ts';
import { asyncCalls, type CallSpec } from '../core/operators/async-calls.ts';
import { type Mapper, passThrough, selectKey, split } from '../core/operators/stateless.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { Grouping } from './aggregations.ts';
import {
  type AnySerde,
  type AnySerdes,
  addSink,
  append,
  appendStateless,
  checkOptions,
  type Flow,
  parseCount,
  parseDurationMs,
  repartition,
  requireSerde,
  requireSyncFunction,
  withSerdes,
} from './flow.ts';
import type { AsyncOptions, Named, Output, RepartitionOptions, SinkOptions } from './options.ts';

export function checkTopic(topic: unknown, operation: string): void {
  const { name, value } = (topic ?? {}) as Partial<Output<never, never>>;
  if (typeof name === 'string' && value === undefined)
    throwTopologyError(
      `the topic ${name} has no serde for its values: declare it with topic('${name}', { key, value })`,
    );
  if (typeof name === 'string') return;
  throwTopologyError(
    `${operation} takes a topic with its serdes: pass topic(${typeof topic === 'string' ? `'${topic}'` : 'name'}, { key, value })`,
  );
}

export function writeTo(
  { graph, node, key }: Flow,
  topic: Output<never, never>,
  options: SinkOptions<never, never>,
): void {
  checkTopic(topic, 'to');
  checkOptions(options, 'to', ['route', 'partition']);
  const [given, taken] = [key, topic.key].map((serde) => (serde as SerdeTraits | undefined)?.windowSize ?? 0);
  if (taken! > 0 && given! > taken!)
    throwTopologyError(
      `the keys of ${topic.name} would lose the ends of the sessions: declare them with sessionWindowed(…)`,
    );

  addSink(graph, graph.name('KSTREAM-SINK', options.name), [node], {
    topic: { name: topic.name, isInternal: false },
    key: requireSerde(topic.key as AnySerde, 'to', 'key'),
    value: requireSerde(topic.value as AnySerde, 'to', 'value'),
    usesInnerKey: true,
    route: options.route && requireSyncFunction<Mapper<string>>(options.route),
    partition: options.partition && requireSyncFunction<Mapper<number>>(options.partition),
  });
}

export function callAsync(flow: Flow, call: unknown, options: AsyncOptions): Flow {
  checkOptions(options, 'mapAsync', [
    'concurrency',
    'maxCallsPerRecord',
    'timeout',
    'retries',
    'retryDelay',
    'retryIf',
  ]);
  const concurrency = parseCount(options.concurrency, 'concurrency') ?? 16;
  const { retries = 0, retryDelay, retryIf } = options;
  if (!(retries >= 0 && Math.floor(retries) === retries))
    throwTopologyError(`retries must be a whole number of at least 0, or Infinity, but is ${retries}`);
  if (retries === 0 && (retryDelay ?? retryIf) !== undefined)
    throwTopologyError('without retries, retryDelay and retryIf would do nothing: pass { retries: 3 }, or remove them');

  const operator = asyncCalls({
    call: call as CallSpec['call'],
    concurrency,
    maxCallsPerRecord: parseCount(options.maxCallsPerRecord, 'maxCallsPerRecord') ?? 250_000,
    timeoutMs: parseDurationMs(options.timeout ?? '30s', 'timeout', 1),
    retries,
    retryDelayMs: parseDurationMs(retryDelay ?? '100ms', 'retryDelay'),
    retryIf: retryIf && requireSyncFunction<CallSpec['retryIf']>(retryIf),
  });
  const result = appendStateless(flow, 'KSTREAM-MAPASYNC', operator, 'value', { name: options.name });
  result.node.isAsync = true;
  return result;
}

export function mergeFlows(first: Flow, second: Flow, options: Named): Flow {
  checkOptions(options, 'merge', []);
  const { graph } = first;
  const node = graph.process(graph.name('KSTREAM-MERGE', options.name), [first.node, second.node], passThrough);
  const common = (part: 'key' | 'value') => (first[part] === second[part] ? first[part] : undefined);
  return {
    graph,
    node,
    key: common('key'),
    value: common('value'),
    sources: [...first.sources, ...second.sources],
    repartitionRequired: first.repartitionRequired || second.repartitionRequired,
  };
}

/** Builds `split`. Like Java's default branch, the `otherwise` node is added only if the application uses it. */
export function splitFlow<Branch>(
  flow: Flow,
  predicates: object,
  options: Named,
  wrap: (flow: Flow) => Branch,
): Record<string, Branch> {
  if ('otherwise' in predicates)
    throwTopologyError('split adds the branch otherwise by itself, for the records that no predicate takes: remove it');
  const splitter = appendStateless(
    flow,
    'KSTREAM-BRANCH',
    split(Object.values(predicates).map(requireSyncFunction<Mapper>)),
    'nothing',
    options,
  );

  const branch = (label: string, index: number): Branch =>
    wrap(
      append(
        splitter,
        flow.graph.name('', splitter.node.name + (options.name === undefined ? index : label)),
        passThrough,
        'nothing',
      ),
    );

  const branches = Object.fromEntries(Object.keys(predicates).map((label, index) => [label, branch(label, index + 1)]));
  let otherwise: Branch | undefined;
  const get = (): Branch => {
    otherwise ??= branch('otherwise', 0);
    return otherwise;
  };
  return Object.defineProperty(branches, 'otherwise', { get, enumerable: true });
}

export function repartitionFlow(flow: Flow, options: RepartitionOptions<unknown, unknown>): Flow {
  checkOptions(options, 'repartition', ['key', 'value', 'partitions']);
  flow.graph.requireName(options.name, 'repartition');
  const name = options.name ?? flow.graph.name('KSTREAM-REPARTITION');
  return repartition(withSerdes(flow, options), name, 'repartition', parseCount(options.partitions, 'partitions'));
}

export function groupFlow(flow: Flow, selector: Mapper | undefined, options: AnySerdes): Grouping {
  checkOptions(options, 'the grouping', ['key', 'value']);
  const { name } = options;
  const keyed =
    selector === undefined ? flow : appendStateless(flow, 'KSTREAM-KEY-SELECT', selectKey(selector), 'key', { name });
  return { flow: withSerdes(keyed, options), name };
}
