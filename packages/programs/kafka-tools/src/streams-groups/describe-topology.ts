/**
 * `--describe --topology` of `skarab streams-groups`.
 * Source: org.apache.kafka.tools.streams.TopologyDescriptionFormatter.
 */
import type { StreamsGroupDescription, StreamsTopologyDescription, StreamsTopologyNode } from '@skarab/client';
import type { StreamsGroupsContext } from './streams-groups-options.ts';

/** Returns false if the group has no description. */
export function printTopology(group: StreamsGroupDescription, { args, stdout }: StreamsGroupsContext): boolean {
  const { groupId, topologyDescription: topology, topologyDescriptionStatus: status } = group;
  if (args.has('json')) stdout.write(`${JSON.stringify({ group: groupId, status, topology })}\n`);
  else if (topology !== null) stdout.write(`${topologyText(topology)}\n`);
  else if (status === 'ERROR')
    stdout.write(
      `\nError: The broker failed to fetch the topology description for streams group '${groupId}'. See the broker logs for details.\n`,
    );
  else stdout.write(`\nError: No topology description is stored for streams group '${groupId}'.\n`);
  return topology !== null;
}

function topologyText({ subtopologies, globalStores }: StreamsTopologyDescription): string {
  const block = (title: string, nodes: readonly StreamsTopologyNode[]): string =>
    `   Sub-topology: ${title}\n${nodes.map((node) => `    ${nodeText(node)}\n`).join('')}\n`;
  return [
    'Topologies:\n',
    ...subtopologies.map(({ subtopologyId, nodes }) => block(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, index) =>
      block(`${subtopologies.length + index} for global store (will not generate tasks)`, [source, processor]),
    ),
  ].join('');
}

function nodeText({ name, type, topics, stores, predecessors, successors }: StreamsTopologyNode): string {
  const listed = (names: readonly string[]): string => names.toSorted().join(', ');
  const after = `\n      --> ${listed(successors) || 'none'}`;
  const before = `\n      <-- ${listed(predecessors) || 'none'}`;
  if (type === 'source') return `Source: ${name} (topics: [${listed(topics)}])${after}`;
  if (type === 'sink') return `Sink: ${name} (topic: ${topics[0] ?? 'null'})${before}`;
  return `Processor: ${name} (stores: [${listed(stores)}])${after}${before}`;
}
