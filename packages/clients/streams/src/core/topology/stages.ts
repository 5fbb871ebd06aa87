import type { GraphNode } from './graph-node.ts';

/**
 * Divides a subtopology into stages at its `mapAsync` nodes, and returns the stage of each node. The sources are in
 * stage 0, and the sinks in the last stage. A `mapAsync` node is in the stage that gets its results.
 *
 * Each node is in the latest possible stage, except that the node that maintains a store is never later than the nodes
 * that read it. `nodes` must be in topological order.
 */
export function assignStages(nodes: readonly GraphNode[]): Map<GraphNode, number> {
  const distances = new Map(nodes.map((node) => [node, 0]));
  const raise = (node: GraphNode, distance: number) => distances.set(node, Math.max(distances.get(node)!, distance));

  for (const node of nodes.toReversed()) {
    const distance = distances.get(node)!;
    for (const parent of node.parents) raise(parent, node.isAsync ? distance + 1 : distance);
    for (const store of node.stores)
      if (!store.isGlobal) raise(nodes.find(({ stores }) => stores.includes(store))!, distance);
  }

  const last = Math.max(...distances.values());
  return new Map(nodes.map((node) => [node, node.source === undefined ? last - distances.get(node)! : 0]));
}
