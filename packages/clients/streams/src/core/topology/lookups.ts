/** Finds what a subtopology must do so that its streams see each table as of their own records. */
import type { GraphNode } from './graph-node.ts';
import { topicsOf, withAncestors } from './lineage.ts';
import type { StoreSpec } from './store-plan.ts';

interface Lookup {
  readonly reader: GraphNode;
  readonly store: StoreSpec;
  /** The node that maintains the table. */
  readonly writer: GraphNode;
}

/** Returns the reads of tables by streams. `nodes` must be in topological order. */
function findLookups(nodes: readonly GraphNode[]): Lookup[] {
  return nodes
    .filter(({ readsTables }) => readsTables)
    .flatMap((reader) =>
      reader.stores.map((store) => ({ reader, store, writer: nodes.find(({ stores }) => stores.includes(store))! })),
    )
    .filter(({ store, writer }) => !store.isGlobal && !writer.readsTables);
}

/** Whether a stream reads a table that is computed from another, whose record cache would keep updates from it. */
export function readsBehindCache(nodes: readonly GraphNode[]): boolean {
  const mayCache = ({ stores, readsTables }: GraphNode) => !readsTables && stores.some(({ isGlobal }) => !isGlobal);
  return findLookups(nodes).some(({ writer }) => [...withAncestors(writer.parents)].some(mayCache));
}

/**
 * Returns the input topics that may be processed ahead of the others: they feed a table with a history that a stream
 * reads, and their own records read no table.
 */
export function findHistoryInputs(nodes: readonly GraphNode[], applicationId: string): string[] {
  const lookups = findLookups(nodes);
  const inputsOf = (some: GraphNode[]) => topicsOf(withAncestors(some), applicationId);
  const streams = inputsOf(lookups.map(({ reader }) => reader));
  const writers = lookups.filter(({ store }) => store.layout.kind === 'versioned').map(({ writer }) => writer);
  return inputsOf(writers).filter((topic) => !streams.includes(topic));
}
