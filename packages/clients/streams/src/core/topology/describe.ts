/**
 * Renders a topology in the text format of Java's `Topology.describe()`, as a Mermaid flowchart, or for the group
 * coordinator (KIP-1331).
 */
import { getOrInsert } from '@skarab/base';
import { type DescriptionNode, DescriptionNodeType, type TopologyDescription } from '@skarab/protocol/streams';
import { fullNameOf, type GraphNode } from './graph-node.ts';
import { groupConnectedNodes, isGlobalGroup } from './node-groups.ts';

const ownStoresOf = ({ stores, parents }: GraphNode): string[] => [
  ...new Set(
    stores.filter(({ isGlobal }) => !isGlobal || parents[0]?.source?.role === 'global').map(({ name }) => name),
  ),
];

export function describeAsText(nodes: readonly GraphNode[]): string {
  const childrenOf = (node: GraphNode) => nodes.filter(({ parents }) => parents.includes(node));
  const sizes = new Map<GraphNode, number>();
  const sizeOf = (node: GraphNode): number =>
    getOrInsert(sizes, node, () => childrenOf(node).reduce((sum, child) => sum + sizeOf(child), 1));
  const sorted = (some: readonly GraphNode[]) =>
    some.toSorted((a, b) => sizeOf(b) - sizeOf(a) || (a.name < b.name ? -1 : 1));
  const listed = (some: readonly GraphNode[]) =>
    sorted(some)
      .map(({ name }) => name)
      .join(', ') || 'none';

  const textOf = (node: GraphNode): string => {
    const { name, source, sink } = node;
    const children = `\n      --> ${listed(childrenOf(node))}`;
    const parents = `\n      <-- ${listed([...new Set(node.parents)])}`;
    if (source !== undefined)
      return `Source: ${name} (topics: [${source.topics.map((topic) => topic.name).join(', ')}])${children}`;
    if (sink !== undefined)
      return `Sink: ${name} (${sink === 'routed' ? 'extractor class: function' : `topic: ${sink.name}`})${parents}`;
    return `Processor: ${name} (stores: [${ownStoresOf(node).join(', ')}])${children}${parents}`;
  };

  const groups = groupConnectedNodes(nodes).map((group, id) => {
    const lines = sorted(group)
      .map((node) => `    ${textOf(node)}\n`)
      .join('');
    return isGlobalGroup(group)
      ? `  Sub-topology: ${id} for global store (will not generate tasks)\n${lines}`
      : `  Sub-topology: ${id}\n${lines}\n`;
  });
  return `Topologies:\n ${groups.join('')}`;
}

/** Renders a Mermaid flowchart, with topics as parallelograms and stores as cylinders. */
export function describeAsMermaid(nodes: readonly GraphNode[]): string {
  const ids = new Map<string, string>();
  const shapes: string[] = [];
  const outside = (open: string, name: string, close: string): string =>
    getOrInsert(ids, open + name, () => {
      shapes.push(`  x${ids.size}${open}"${name}"${close}`);
      return `x${ids.size}`;
    });

  const idOf = (node: GraphNode) => `n${nodes.indexOf(node)}`;
  const boxes = groupConnectedNodes(nodes).flatMap((group, id) => [
    `  subgraph s${id} ["${isGlobalGroup(group) ? 'Global table' : `Sub-topology ${id}`}"]`,
    ...group.map((node) => `    ${idOf(node)}("${node.name}")`),
    '  end',
  ]);

  const edges = nodes.flatMap((node) => [
    ...(node.source?.topics ?? []).map(({ name }) => `  ${outside('[/', name, '/]')} --> ${idOf(node)}`),
    ...node.parents.map((parent) => `  ${idOf(parent)} --> ${idOf(node)}`),
    ...node.stores.map(({ name }) => `  ${idOf(node)} -.- ${outside('[(', name, ')]')}`),
    ...(typeof node.sink === 'object' ? [`  ${idOf(node)} --> ${outside('[/', node.sink.name, '/]')}`] : []),
  ]);
  return `${['flowchart TD', ...boxes, ...shapes, ...edges].join('\n')}\n`;
}

/** Describes the groups of connected nodes as Java does: with full topic names, and with all lists sorted. */
export function describeForBrokers(
  groups: readonly (readonly GraphNode[])[],
  applicationId: string,
): TopologyDescription {
  const { SOURCE, PROCESSOR, SINK } = DescriptionNodeType;
  const nodesOf = (group: readonly GraphNode[]): DescriptionNode[] =>
    group.map((node) => {
      const { name, source, sink } = node;
      const nodeType = source !== undefined ? SOURCE : sink !== undefined ? SINK : PROCESSOR;
      return {
        name,
        nodeType,
        sourceTopics: (source?.topics ?? []).map((topic) => fullNameOf(topic, applicationId)).sort(),
        sinkTopic: typeof sink === 'object' ? fullNameOf(sink, applicationId) : null,
        stores: nodeType === PROCESSOR ? ownStoresOf(node).sort() : [],
        successors: group.flatMap((child) => (child.parents.includes(node) ? [child.name] : [])).sort(),
      };
    });

  return {
    subtopologies: groups.flatMap((group, id) =>
      isGlobalGroup(group)
        ? []
        : [{ subtopologyId: String(id), nodes: nodesOf(group).sort((a, b) => (a.name < b.name ? -1 : 1)) }],
    ),
    globalStores: groups.filter(isGlobalGroup).map((group) => {
      const [source, processor] = nodesOf(group);
      return { source: source!, processor: processor! };
    }),
  };
}
