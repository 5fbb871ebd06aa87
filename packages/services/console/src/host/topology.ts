/** Reads the topology of a streams group, with its processors if the brokers keep descriptions (KIP-1331). */
import { KafkaError } from '@skarab/base';
import type { StreamsGroupDescription, StreamsTopologyNode } from '@skarab/client';
import type { GroupTopology, TopologyNode, TopologyPart } from '../api/groups.ts';
import type { ClusterView } from './cluster-view.ts';

const MISSING_REASONS = {
  AVAILABLE: undefined,
  NOT_REQUESTED: 'Brokers know the processors of a topology only from Kafka 4.4 on.',
  NOT_STORED:
    'The processors are not known. The brokers need group.streams.topology.description.plugin.class, and a running member must send its description.',
  ERROR: 'The coordinator cannot read the description of the processors. Its log has the reason.',
};

export async function readTopology({ admin }: ClusterView, groupId: string): Promise<GroupTopology> {
  const group = await admin.describeStreamsGroups(groupId, { includeTopologyDescription: true }).catch((error) => {
    if (!(error instanceof KafkaError) || error.code !== 'UNSUPPORTED_VERSION') throw error;
    return admin.describeStreamsGroups(groupId);
  });
  return { parts: partsOf(group), missingReason: MISSING_REASONS[group.topologyDescriptionStatus] };
}

function partsOf({ subtopologies, topologyDescription: described }: StreamsGroupDescription): TopologyPart[] {
  const nodes = new Map(described?.subtopologies.map((one) => [one.subtopologyId, one.nodes]));
  const namesOf = (topics: readonly { name: string }[]): string[] => topics.map(({ name }) => name);
  return [
    ...subtopologies
      .toSorted((a, b) => a.subtopologyId.localeCompare(b.subtopologyId, 'en', { numeric: true }))
      .map((one) => ({
        title: `Subtopology ${one.subtopologyId}`,
        inputs: [...one.sourceTopics, ...namesOf(one.repartitionSourceTopics)],
        internalTopics: [...one.repartitionSinkTopics, ...namesOf(one.stateChangelogTopics)],
        nodes: inFlowOrder(nodes.get(one.subtopologyId) ?? []),
      })),
    ...(described?.globalStores ?? []).map(({ source, processor }) => ({
      title: `Global store ${processor.stores.join(', ')}`,
      inputs: source.topics,
      internalTopics: [],
      nodes: inFlowOrder([source, processor]),
    })),
  ];
}

/** Puts each node after its predecessors. A client can send a cycle, whose nodes come last. */
function inFlowOrder(nodes: readonly StreamsTopologyNode[]): TopologyNode[] {
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const waiting = new Map(nodes.map(({ name, predecessors }) => [name, predecessors.length]));
  const ordered = new Set(nodes.filter(({ predecessors }) => predecessors.length === 0));
  for (const { successors } of ordered)
    for (const name of successors.filter((one) => byName.has(one))) {
      waiting.set(name, waiting.get(name)! - 1);
      if (waiting.get(name) === 0) ordered.add(byName.get(name)!);
    }
  return [...ordered.union(new Set(nodes))].map(({ predecessors: _, ...node }) => node);
}
