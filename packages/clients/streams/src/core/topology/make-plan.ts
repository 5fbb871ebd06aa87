/**
 * Splits a graph into subtopologies. The internal topics get the same names and configurations as in Kafka Streams for
 * Java.
 */
import { reasonInvalidTopicName } from '@skarab/base';
import { bytes } from '@skarab/client';
import { throwTopologyError } from '../streams-error.ts';
import { describeForBrokers } from './describe.ts';
import type { Graph } from './graph.ts';
import { fullNameOf, type GraphNode, type TopicRef } from './graph-node.ts';
import { type LookupPlan, planLookups } from './lookups.ts';
import { groupConnectedNodes, isGlobalGroup, mergeOverlapping } from './node-groups.ts';
import type { Plan, Subtopology } from './plan.ts';
import {
  REPLACED_LAYOUT,
  replacedNameOf,
  type StoreLayout,
  type StorePlan,
  type StoreSpec,
  sortedNameOf,
  type TopicConfigs,
} from './store-plan.ts';

const DAY_MS = 86_400_000;
const CREATE_TIME = { 'message.timestamp.type': 'CreateTime' };
/**
 * The configuration of repartition topics. Retention is unlimited, because the application purges records after
 * processing them.
 */
const REPARTITION = { ...CREATE_TIME, 'cleanup.policy': 'delete', 'retention.ms': '-1', 'segment.bytes': '52428800' };

export function makePlan(graph: Graph, applicationId: string): Plan {
  const groups = groupConnectedNodes(graph.nodes);
  if (groups.length === 0) throwTopologyError('the topology is empty: begin it with stream(topic) or table(topic)');
  const lookups = planLookups(groups);
  const subtopologies = groups.flatMap((nodes, id) =>
    isGlobalGroup(nodes) ? [] : [buildSubtopology(graph, id, nodes, applicationId, lookups)],
  );
  const globalStores = groups
    .filter(isGlobalGroup)
    .flatMap((nodes) => nodes.flatMap(({ stores }) => stores))
    .map((spec) => buildStorePlan(spec, applicationId));

  const stores = [...subtopologies.flatMap((each) => each.stores), ...globalStores];
  const repartitions = subtopologies.flatMap(({ repartitionSources }) => repartitionSources.map(({ name }) => name));
  for (const names of [stores.map(({ name }) => name), repartitions]) {
    const repeated = names.find((name, index) => names.indexOf(name) !== index);
    if (repeated !== undefined)
      throwTopologyError(`two stores or repartition topics have the name ${repeated}: rename one of them`);
  }

  for (const topic of [...repartitions, ...stores.flatMap(({ changelog }) => changelog ?? [])]) {
    const reason = reasonInvalidTopicName(topic);
    if (reason !== null)
      throwTopologyError(`the application ID and a name together make an invalid topic name: ${reason}`);
  }

  return {
    applicationId,
    subtopologies,
    globalStores,
    lookups,
    description: describeForBrokers(groups, applicationId),
  };
}

function buildSubtopology(
  graph: Graph,
  id: number,
  nodes: readonly GraphNode[],
  applicationId: string,
  lookups: LookupPlan,
): Subtopology {
  const nameOf = (topic: TopicRef) => fullNameOf(topic, applicationId);
  const topicsOf = (sources: readonly GraphNode[]) => sources.flatMap(({ source }) => source?.topics ?? []);
  const namesOf = (topics: readonly TopicRef[], isInternal: boolean) => [
    ...new Set(topics.filter((topic) => topic.isInternal === isInternal).map(nameOf)),
  ];

  const sinks = nodes.flatMap(({ sink }) => (sink === undefined || sink === 'routed' ? [] : [sink]));
  const copartitioned = graph.copartitioned
    .filter(([first]) => nodes.includes(first!))
    .map((sources) => topicsOf(sources).map(nameOf));
  const specs = new Set(nodes.flatMap(({ stores }) => stores).filter(({ isGlobal }) => !isGlobal));

  return {
    id,
    sourceTopics: namesOf(topicsOf(nodes), false),
    repartitionSources: topicsOf(nodes)
      .filter(({ isInternal }) => isInternal)
      .map((topic) => ({ name: nameOf(topic), partitions: topic.partitions, configs: REPARTITION })),
    repartitionSinks: namesOf(sinks, true),
    sinkTopics: namesOf(sinks, false),
    copartitionGroups: mergeOverlapping(copartitioned)
      .filter(({ size }) => size > 1)
      .map((topics) => [...topics]),
    stores: [...specs, ...declareLookupStores(nodes, lookups)].map((spec) => buildStorePlan(spec, applicationId)),
    nodes,
  };
}

/** Returns the stores that Java does not have, and that `describe` therefore leaves out. */
function declareLookupStores(nodes: readonly GraphNode[], { sorted, trailing }: LookupPlan): StoreSpec[] {
  const serdes = { key: bytes, value: bytes };
  const tables = new Set(nodes.flatMap((node) => trailing.get(node) ?? []));
  const replaced = [...tables]
    .filter(({ layout }) => layout.kind === 'key-value')
    .map(
      (table): StoreSpec => ({
        ...serdes,
        name: replacedNameOf(table),
        layout: REPLACED_LAYOUT,
        changelog: table.changelog,
      }),
    );
  const buffers = nodes
    .filter((node) => sorted.has(node))
    .map(
      ({ source }): StoreSpec => ({
        ...serdes,
        name: sortedNameOf(source!.topics[0]!),
        layout: { kind: 'plain' },
        changelog: false,
      }),
    );
  return [...replaced, ...buffers];
}

function buildStorePlan(
  { name, layout, key, value, changelog, sourceTopic }: StoreSpec,
  applicationId: string,
): StorePlan {
  const serdeTopic = sourceTopic ?? `${applicationId}-${name}-changelog`;
  const isOwn = sourceTopic === undefined && changelog !== false;
  const changelogConfigs = isOwn ? { ...CREATE_TIME, ...buildChangelogConfigs(layout), ...changelog } : undefined;
  return { name, layout, key, value, serdeTopic, changelog: isOwn ? serdeTopic : sourceTopic, changelogConfigs };
}

function buildChangelogConfigs(layout: StoreLayout): TopicConfigs {
  if (layout.kind === 'versioned')
    return { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': String(layout.historyMs + DAY_MS) };
  if (!('retentionMs' in layout)) return { 'cleanup.policy': 'compact' };
  const policy = layout.kind === 'window' && layout.hasDuplicates ? 'delete' : 'compact,delete';
  return { 'cleanup.policy': policy, 'retention.ms': String(layout.retentionMs + DAY_MS) };
}
