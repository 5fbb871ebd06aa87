/**
 * Plans what the tasks must do so that each stream record sees a table as of its own timestamp.
 *
 * A task takes the oldest record of its inputs, which is enough if they are all in the order of time. Otherwise:
 *
 * - A table must be *computed* in the order of time. So the internal topics before it are sorted as they are read, and
 *   the other inputs of their tasks wait for that; see `SortBuffer`.
 * - A stream may be out of order, as it is behind a repartition or an outer join. It is not delayed. The table keeps
 *   the values that it may still need instead; see `ReplacedValues`.
 */
import { getOrInsert } from '@skarab/base';
import { Dependencies, isRepartition, withAncestors } from './dependencies.ts';
import type { GraphNode } from './graph-node.ts';
import { InputOrder } from './input-order.ts';
import type { StoreSpec } from './store-plan.ts';

export interface LookupPlan {
  /** The sources whose topics are sorted by time. */
  readonly sorted: ReadonlySet<GraphNode>;
  /** For each source, the sorted sources of its subtopology that it waits for. */
  readonly awaited: ReadonlyMap<GraphNode, readonly GraphNode[]>;
  /** Of two records with equal timestamps, the one whose source has the lower rank comes first. The default is 0. */
  readonly ranks: ReadonlyMap<GraphNode, number>;
  /** For each node whose records can be older than the tables that it reads, the stores of those tables. */
  readonly trailing: ReadonlyMap<GraphNode, readonly StoreSpec[]>;
  /** The nodes whose tasks use no record cache, because a stream needs every update of a table before them. */
  readonly uncached: ReadonlySet<GraphNode>;
  /** A sentence for each lookup whose results depend on timing nevertheless. */
  readonly warnings: readonly string[];
}

interface Lookup {
  readonly reader: GraphNode;
  readonly store: StoreSpec;
  readonly writers: readonly GraphNode[];
}

const REASONS = {
  delayed:
    'the table is computed from results that an earlier step holds back beyond their timestamps; compute it from updates, or join the two streams',
  cyclic:
    'an input must go ahead to compute the table, and the same task also needs it in order; repartition the stream, or join it with each table by itself',
  windowed: 'the stream is out of order, and windows keep no earlier values; join the windows of both as tables',
};

/** `groups` has the nodes of each subtopology, in topological order. */
export function planLookups(groups: readonly (readonly GraphNode[])[]): LookupPlan {
  const dependencies = new Dependencies(groups);
  const lookups = groups
    .flat()
    .filter(({ readsTables }) => readsTables)
    .flatMap((reader) => reader.stores.map((store) => ({ reader, store, writers: dependencies.writersOf(store) })))
    .filter(({ writers: [writer] }) => writer !== undefined && !writer.readsTables);

  const warnings: string[] = [];
  const warn = ({ reader, store }: Lookup, reason: keyof typeof REASONS): void => {
    warnings.push(`what ${reader.name} finds in ${store.name} depends on timing: ${REASONS[reason]}`);
  };

  let order = new InputOrder(dependencies, new Set());
  for (const lookup of lookups) {
    const upstream = [...dependencies.acrossTasks(lookup.writers)];
    const internal = upstream.filter(({ source }) => source?.writer !== undefined);
    const wider = new InputOrder(dependencies, new Set([...order.sorted, ...internal]));
    // A stream that waited for held results would lag by the length of their window, or for ever if their input is
    // quiet.
    if (upstream.some(holdsRecords)) warn(lookup, 'delayed');
    else if (wider.isPossible) order = wider;
    else warn(lookup, 'cyclic');
  }

  const { sorted, awaited } = order;
  const trailing = new Map([...order.trailing].map(([node, stores]) => [node, [...stores]]));
  for (const lookup of lookups.filter(({ reader }) => isOutOfOrder(reader, sorted))) {
    getOrInsert(trailing, lookup.reader, () => []).push(lookup.store);
    if ('retentionMs' in lookup.store.layout) warn(lookup, 'windowed');
  }

  const readers = [...lookups.flatMap(({ writers }) => writers), ...[...sorted].map(({ source }) => source!.writer!)];
  const uncached = new Set(readers.filter(({ parents }) => [...withAncestors(parents)].some(mayCache)));
  return { sorted, awaited, ranks: rankSources(lookups), trailing, uncached, warnings };
}

/** Whether the node emits records after later ones have passed. */
function holdsRecords({ stores, emitsFinal }: GraphNode): boolean {
  return emitsFinal || stores.some(({ layout }) => layout.kind === 'plain' || layout.kind === 'suppress');
}

const mayCache = ({ stores, readsTables }: GraphNode) => !readsTables && stores.some(({ isGlobal }) => !isGlobal);

function isOutOfOrder({ parents }: GraphNode, sorted: ReadonlySet<GraphNode>): boolean {
  return [...withAncestors(parents)].some((node) => holdsRecords(node) || (isRepartition(node) && !sorted.has(node)));
}

/** Ranks the inputs of each stream after those of the tables that it reads. */
function rankSources(lookups: readonly Lookup[]): Map<GraphNode, number> {
  const sourcesOf = (nodes: readonly GraphNode[]) => [...withAncestors(nodes)].filter(({ source }) => source);
  const ranks = new Map<GraphNode, number>();
  // Each round settles one more link of a chain of lookups.
  for (const { reader, writers } of lookups.flatMap(() => lookups)) {
    const tables = sourcesOf(writers);
    const rank = 1 + Math.max(...tables.map((source) => ranks.get(source) ?? 0));
    for (const stream of sourcesOf([reader]))
      if (!tables.includes(stream)) ranks.set(stream, Math.max(ranks.get(stream) ?? 0, rank));
  }
  return ranks;
}
