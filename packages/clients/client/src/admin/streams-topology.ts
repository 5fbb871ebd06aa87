/** The description of a streams group's topology, which its members have sent to the coordinator (KIP-1331). */
import { getOrInsert } from '@skarab/base';
import type { StreamsGroupDescribeResponseTopologyDescription as WireDescription } from '@skarab/protocol';

type WireNode = WireDescription['globalStores'][number]['source'];

/** A source, processor or sink of a topology. */
export interface StreamsTopologyNode {
  /** The name of the node, which is unique in its topology. */
  readonly name: string;
  /** `unknown` is a type of a later Kafka version. */
  readonly type: 'source' | 'processor' | 'sink' | 'unknown';
  /** The topics that a source reads, or the topic that a sink writes. Empty if they are chosen at run time. */
  readonly topics: readonly string[];
  /** The state stores of a processor. */
  readonly stores: readonly string[];
  /** The names of the nodes that this node gets records from. */
  readonly predecessors: readonly string[];
  /** The names of the nodes that this node forwards records to. */
  readonly successors: readonly string[];
}

/** The processing graph of a streams application. */
export interface StreamsTopologyDescription {
  /** The nodes of each subtopology. */
  readonly subtopologies: readonly { readonly subtopologyId: string; readonly nodes: readonly StreamsTopologyNode[] }[];
  /** The two nodes that fill each global store. They run on every member, without tasks. */
  readonly globalStores: readonly { readonly source: StreamsTopologyNode; readonly processor: StreamsTopologyNode }[];
}

/** Indexed by the node type on the wire. */
const TYPES = ['unknown', 'source', 'processor', 'sink'] as const;

export function topologyDescriptionOf({ subtopologies, globalStores }: WireDescription): StreamsTopologyDescription {
  return {
    subtopologies: subtopologies.map(({ subtopologyId, nodes }) => ({ subtopologyId, nodes: nodesOf(nodes) })),
    globalStores: globalStores.map((store) => {
      const [source, processor] = nodesOf([store.source, store.processor]);
      return { source: source!, processor: processor! };
    }),
  };
}

function nodesOf(nodes: readonly WireNode[]): StreamsTopologyNode[] {
  const predecessors = new Map<string, string[]>();
  for (const { name, successors } of nodes)
    for (const successor of successors) getOrInsert(predecessors, successor, () => []).push(name);
  return nodes.map(({ name, nodeType, sourceTopics, sinkTopic, stores, successors }) => ({
    name,
    type: TYPES[nodeType] ?? 'unknown',
    topics: sinkTopic === null ? sourceTopics : [sinkTopic],
    stores,
    predecessors: predecessors.get(name) ?? [],
    successors,
  }));
}
