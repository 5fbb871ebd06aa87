import type { GraphNode } from './graph-node.ts';

/**
 * Groups the nodes that are connected by edges or shared stores. A group's index is its subtopology ID. As in Java,
 * each global table also takes an ID.
 */
export function groupConnectedNodes(nodes: readonly GraphNode[]): GraphNode[][] {
  const groups = mergeOverlapping(
    nodes.map((node) => [node, ...node.parents, ...node.stores.filter(({ isGlobal }) => !isGlobal)]),
  );
  return groups.map((group) => nodes.filter((node) => group.has(node)));
}

/**
 * Merges sets that have an element in common. The merged sets are in the order in which they first appear in `sets`.
 */
export function mergeOverlapping<T>(sets: readonly (readonly T[])[]): Set<T>[] {
  let merged: Set<T>[] = [];
  for (const set of sets) {
    const [first = new Set<T>(), ...others] = merged.filter((each) => set.some((element) => each.has(element)));
    if (first.size === 0) merged.push(first);
    for (const element of [...set, ...others.flatMap((other) => [...other])]) first.add(element);
    merged = merged.filter((each) => !others.includes(each));
  }
  return merged;
}

export const isGlobalGroup = (group: readonly GraphNode[]): boolean => group[0]!.source?.role === 'global';
