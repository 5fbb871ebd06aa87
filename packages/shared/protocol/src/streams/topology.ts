/**
 * The topology of a streams application: its subtopologies with their topics, as sent by members and stored in the log.
 *
 * The topology of a group never changes. Source: org.apache.kafka.coordinator.group.streams.StreamsTopology.
 */

import { inHashOrder } from '@skarab/base/java';
import {
  newStreamsGroupTopologyValue,
  newStreamsGroupTopologyValueTopicInfo,
  type StreamsGroupHeartbeatRequestTopicInfo,
  type StreamsGroupHeartbeatRequestTopology,
  type StreamsGroupTopologyValue,
  type StreamsGroupTopologyValueSubtopology as Subtopology,
  type StreamsGroupTopologyValueTopicInfo as TopicInfo,
} from '../generated/index.ts';

export type { Subtopology, TopicInfo };

export interface Topology {
  readonly epoch: number;
  /** The subtopologies by ID, in the iteration order of a Java `HashMap`. */
  readonly subtopologies: ReadonlyMap<string, Subtopology>;
  /** Maps each source topic to the ID of the subtopology that reads it. */
  readonly subtopologyOfSource: ReadonlyMap<string, string>;
}

/** Converts the value of a topology record to a `Topology`. */
export function topologyOf({ epoch, subtopologies }: StreamsGroupTopologyValue): Topology {
  const byId = new Map(subtopologies.map((subtopology) => [subtopology.subtopologyId, subtopology]));
  const ordered = inHashOrder([...byId.keys()]).map((id) => byId.get(id)!);
  return {
    epoch,
    subtopologies: new Map(ordered.map((subtopology) => [subtopology.subtopologyId, subtopology])),
    subtopologyOfSource: new Map(
      ordered.flatMap((subtopology) => sourcesOf(subtopology).map((topic) => [topic, subtopology.subtopologyId])),
    ),
  };
}

/** Returns the topics that a subtopology reads, including repartition topics. */
export function sourcesOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)];
}

/** Returns all topics that must exist, in the order of a `HashSet`. */
export function requiredTopics({ subtopologies }: Topology): string[] {
  const names = [...subtopologies.values()].flatMap((subtopology) => [
    ...sourcesOf(subtopology),
    ...subtopology.stateChangelogTopics.map(({ name }) => name),
  ]);
  return inHashOrder([...new Set(names)]);
}

/** Converts the topology in a member's request to the value of a topology record. */
export function toTopologyValue({
  epoch,
  subtopologies,
}: StreamsGroupHeartbeatRequestTopology): StreamsGroupTopologyValue {
  return newStreamsGroupTopologyValue({
    epoch,
    subtopologies: subtopologies.map((subtopology) => ({
      subtopologyId: subtopology.subtopologyId,
      sourceTopics: subtopology.sourceTopics,
      sourceTopicRegex: subtopology.sourceTopicRegex,
      repartitionSinkTopics: subtopology.repartitionSinkTopics,
      repartitionSourceTopics: subtopology.repartitionSourceTopics.map(topicInfoOf),
      stateChangelogTopics: subtopology.stateChangelogTopics.map(topicInfoOf),
      copartitionGroups: subtopology.copartitionGroups.map(
        ({ sourceTopics, sourceTopicRegex, repartitionSourceTopics }) => ({
          sourceTopics,
          sourceTopicRegex,
          repartitionSourceTopics,
        }),
      ),
    })),
  });
}

function topicInfoOf({ name, partitions, replicationFactor, topicConfigs }: StreamsGroupHeartbeatRequestTopicInfo) {
  const configs = topicConfigs.map(({ key, value }) => ({ key, value }));
  return newStreamsGroupTopologyValueTopicInfo({ name, partitions, replicationFactor, topicConfigs: configs });
}

/** Whether two topologies are equal apart from the order of their subtopologies. */
export function isSameTopology(a: Topology, b: Topology): boolean {
  if (a.epoch !== b.epoch || a.subtopologies.size !== b.subtopologies.size) return false;
  return [...a.subtopologies].every(([id, subtopology]) => {
    const other = b.subtopologies.get(id);
    return other !== undefined && textOf(other) === textOf(subtopology);
  });
}

/** Serializes a subtopology with a fixed order of fields, for comparisons. */
function textOf(subtopology: Subtopology): string {
  const topics = (infos: readonly TopicInfo[]) =>
    infos.map(({ name, partitions, replicationFactor, topicConfigs }) => [
      name,
      partitions,
      replicationFactor,
      topicConfigs.map(({ key, value }) => [key, value]),
    ]);

  return JSON.stringify([
    subtopology.sourceTopics,
    subtopology.sourceTopicRegex,
    subtopology.repartitionSinkTopics,
    topics(subtopology.repartitionSourceTopics),
    topics(subtopology.stateChangelogTopics),
    subtopology.copartitionGroups.map((group) => [
      group.sourceTopics,
      group.sourceTopicRegex,
      group.repartitionSourceTopics,
    ]),
  ]);
}
