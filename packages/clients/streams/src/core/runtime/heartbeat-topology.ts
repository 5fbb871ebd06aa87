/**
 * Converts the topology to the form that StreamsGroupHeartbeat requests carry. From this description, the group
 * coordinator creates the internal topics and derives the tasks. Source: KIP-1071.
 */
import type { StreamsGroupHeartbeatRequestTopicInfo, StreamsGroupHeartbeatRequestTopology } from '@skarab/protocol';
import type { InternalTopic, Plan, Subtopology } from '../topology/plan.ts';

/**
 * Builds the topology of a heartbeat request. An undefined `replicationFactor` selects the broker default. All lists
 * are sorted, because the coordinator compares the topologies of the members.
 */
export function heartbeatTopology(
  { subtopologies }: Plan,
  replicationFactor: number | undefined,
): StreamsGroupHeartbeatRequestTopology {
  const infoOf = ({ name, partitions = 0, configs }: InternalTopic): StreamsGroupHeartbeatRequestTopicInfo => ({
    name,
    partitions,
    replicationFactor: replicationFactor ?? 0,
    topicConfigs: Object.keys(configs)
      .sort()
      .map((key) => ({ key, value: configs[key]! })),
  });

  return {
    epoch: 0,
    subtopologies: subtopologies.map((subtopology) => {
      const sourceTopics = subtopology.sourceTopics.toSorted();
      const repartitionSources = byName(subtopology.repartitionSources);
      const repartitionNames = repartitionSources.map(({ name }) => name);
      return {
        subtopologyId: String(subtopology.id),
        sourceTopics,
        sourceTopicRegex: [],
        stateChangelogTopics: byName(changelogsOf(subtopology)).map(infoOf),
        repartitionSinkTopics: subtopology.repartitionSinks.toSorted(),
        repartitionSourceTopics: repartitionSources.map(infoOf),
        copartitionGroups: subtopology.copartitionGroups.map((group) => ({
          sourceTopics: indexesOf(group, sourceTopics),
          sourceTopicRegex: [],
          repartitionSourceTopics: indexesOf(group, repartitionNames),
        })),
      };
    }),
  };
}

function changelogsOf({ stores }: Subtopology): InternalTopic[] {
  return stores.flatMap(({ changelog: name, changelogConfigs: configs }) =>
    name === undefined || configs === undefined ? [] : [{ name, partitions: undefined, configs }],
  );
}

function byName(topics: readonly InternalTopic[]): InternalTopic[] {
  return topics.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function indexesOf(group: readonly string[], topics: readonly string[]): number[] {
  return topics.flatMap((topic, index) => (group.includes(topic) ? [index] : []));
}
