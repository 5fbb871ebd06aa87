/** Finds the nodes on which the results of a node depend. */
import type { GraphNode } from './graph-node.ts';
import type { StoreSpec } from './store-plan.ts';

/** Returns `nodes`, and all nodes that repeated calls of `next` lead to. */
export function reach(nodes: Iterable<GraphNode>, next: (node: GraphNode) => readonly GraphNode[]): Set<GraphNode> {
  const found = new Set(nodes);
  for (const node of found) for (const each of next(node)) found.add(each);
  return found;
}

/** Returns the nodes whose records can reach any of `nodes` within their subtopology, and `nodes` themselves. */
export function withAncestors(nodes: readonly GraphNode[]): Set<GraphNode> {
  return reach(nodes, ({ parents }) => parents);
}

/** Whether the node is the source of a repartition topic. The two topics of a foreign-key join do not count. */
export function isRepartition({ source }: GraphNode): boolean {
  return source?.writer !== undefined && source.topics[0]!.name.endsWith('-repartition');
}

/** A node depends on its parents, and on the nodes that maintain its stores. */
export class Dependencies {
  readonly #groups: readonly (readonly GraphNode[])[];
  readonly #writers = new Map<StoreSpec, GraphNode[]>();

  /** `groups` has the nodes of each subtopology, in topological order. */
  constructor(groups: readonly (readonly GraphNode[])[]) {
    this.#groups = groups;
    for (const nodes of groups)
      for (const node of nodes)
        for (const store of node.stores) {
          if (store.isGlobal || this.#writers.has(store)) continue;
          // The first node with a store maintains it. The other processors of a cogroup have the same child.
          const siblings = nodes.find(({ parents }) => parents.includes(node))?.parents ?? [node];
          const writers = siblings.filter(({ stores }) => stores.includes(store));
          this.#writers.set(store, writers);
        }
  }

  /** Returns the nodes of the node's subtopology. */
  homeOf(node: GraphNode): readonly GraphNode[] {
    return this.#groups.find((nodes) => nodes.includes(node))!;
  }

  /** Returns the nodes that maintain a store. A global store has none. */
  writersOf(store: StoreSpec): readonly GraphNode[] {
    return this.#writers.get(store) ?? [];
  }

  /** Returns the direct dependencies of a node within its task. */
  of({ parents, stores }: GraphNode): GraphNode[] {
    return [...parents, ...stores.flatMap((store) => this.writersOf(store))];
  }

  /** Returns `nodes` and all that they depend on, also through internal topics. */
  acrossTasks(nodes: readonly GraphNode[]): Set<GraphNode> {
    return reach(nodes, (node) => (node.source?.writer === undefined ? this.of(node) : [node.source.writer]));
  }
}
